/** A quick hash that's the same in every browser. */
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** Return the 32-bit FNV-1a hash of a text. @param {string} text */
export function hashOf(text) {
  let digest = FNV_OFFSET;
  for (const byte of new TextEncoder().encode(text)) digest = Math.imul(digest ^ byte, FNV_PRIME);
  return digest >>> 0;
}
