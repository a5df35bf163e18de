"""The course of version 2.0, whose assignments only stored their chapter and their extras. Never change this."""

from collections.abc import Collection

_KEYS = {
    "replication": """
        lesson-one-leader lesson-five-masters lesson-version-numbers lesson-sleeping-node lesson-read-by-majority
        challenge-beyond_repair challenge-slow_mail question-newest_reply question-after_restart question-after_ok
        exercise-one-node exercise-write-to-all
    """,
    "quorums": """
        lesson-one-random-node lesson-tune-w-r-n lesson-how-stale lesson-how-many-may-fail challenge-front_page
        challenge-amnesia question-slow_nodes question-stale_reads question-crashes exercise-majorities
        exercise-versions
    """,
    "failures": """
        lesson-fail-is-not-undone lesson-who-fans-out lesson-who-is-down challenge-coup challenge-succession
        question-after_fail question-copies question-coordinator_crashes
    """,
    "conflicts": """
        lesson-two-writers lesson-deletes lesson-values-that-merge challenge-double_vision challenge-undead
        question-two_clocks question-after_delete question-shared_cart exercise-two-writers
    """,
    "consistency": """
        lesson-new-old-inversion lesson-sessions lesson-compare-and-set challenge-perfect_crime challenge-last_ticket
        challenge-unfinished_business question-second_read question-with_session question-last_seat
        exercise-writing-back exercise-duplicates exercise-restarts exercise-paxos
    """,
    "scale": """
        lesson-consistent-hashing lesson-sloppy-quorums lesson-gossip-at-scale lesson-data-centers
        lesson-leader-or-leaderless challenge-never_say_no challenge-night_shift challenge-two_shores
        question-across_partition question-gossip_rounds question-across_datacenters exercise-gossip
    """,
}


def assigned_keys(chapter_id: str, extras: Collection[str]) -> tuple[str, ...] | None:
    """Return the keys of the items that such an assignment had, or None for a teacher's own chapter."""
    if chapter_id not in _KEYS:
        return None
    return tuple(key for key in _KEYS[chapter_id].split() if key.startswith(("lesson", "question")) or key in extras)
