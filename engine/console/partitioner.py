"""Cassandra's Murmur3Partitioner. A scan lists rows in the order of their tokens, the same in every cluster."""

_BITS = 64
_MASK = 2**_BITS - 1
_BLOCK = 16
_C1 = 0x87C37B91114253D5
_C2 = 0x4CF5AD432745937F


def token(key: str) -> int:
    """Return the first half of a key's 128-bit MurmurHash3, as a signed number."""
    data = key.encode()
    tail_start = len(data) - len(data) % _BLOCK
    h1 = h2 = 0
    for start in range(0, tail_start, _BLOCK):
        h1 ^= _mix(int.from_bytes(data[start : start + 8], "little"), _C1, 31, _C2)
        h1 = (5 * (_rotate(h1, 27) + h2) + 0x52DCE729) & _MASK
        h2 ^= _mix(int.from_bytes(data[start + 8 : start + _BLOCK], "little"), _C2, 33, _C1)
        h2 = (5 * (_rotate(h2, 31) + h1) + 0x38495AB5) & _MASK

    tail = data[tail_start:]
    h1 ^= _mix(_tail_word(tail[:8]), _C1, 31, _C2) ^ len(data)
    h2 ^= _mix(_tail_word(tail[8:]), _C2, 33, _C1) ^ len(data)
    h1 += h2
    h2 += h1
    unsigned = (_finalize(h1 & _MASK) + _finalize(h2 & _MASK)) & _MASK
    return int.from_bytes(unsigned.to_bytes(8), signed=True)


def _tail_word(data: bytes) -> int:
    """Unlike the original hash, Cassandra's takes the last bytes as signed."""
    word = 0
    for place, byte in enumerate(memoryview(data).cast("b")):
        word ^= byte << 8 * place
    return word


def _mix(word: int, first_factor: int, bits: int, second_factor: int) -> int:
    return _rotate(word * first_factor & _MASK, bits) * second_factor & _MASK


def _rotate(word: int, bits: int) -> int:
    return (word << bits | word >> _BITS - bits) & _MASK


def _finalize(word: int) -> int:
    for factor in (0xFF51AFD7ED558CCD, 0xC4CEB9FE1A85EC53):
        word = (word ^ word >> 33) * factor & _MASK
    return word ^ word >> 33
