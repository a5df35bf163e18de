"""All fuzzers. Their shares add up to 100."""

from tests.fuzz.runner import Fuzzer, main

FUZZERS = (
    Fuzzer("guarantees", "tests.fuzz.simulations:guarantees", share=9, usual_s=0.03),
    Fuzzer("elections", "tests.fuzz.simulations:elections", share=3, usual_s=0.02),
    Fuzzer("verdicts", "tests.fuzz.simulations:verdicts", share=4, usual_s=0.015),
    Fuzzer("card", "tests.fuzz.simulations:card", share=4, usual_s=0.03),
    Fuzzer("one_judge", "tests.fuzz.simulations:one_judge", share=3, usual_s=0.04),
    Fuzzer("forgetting", "tests.fuzz.simulations:forgetting", share=3, usual_s=0.25),
    Fuzzer("events", "tests.fuzz.events:events", share=9, usual_s=4, limit_s=120),
    Fuzzer("packets", "tests.fuzz.packets:packets", share=3, usual_s=5, limit_s=120),
    Fuzzer("endpoints", "tests.fuzz.endpoints:endpoints", share=3, usual_s=8, limit_s=240),
    Fuzzer("lab", "tests.fuzz.lab:lab", share=4, usual_s=1.5, limit_s=120),
    Fuzzer("truth", "tests.fuzz.truth:truth", share=4, usual_s=0.6, limit_s=60),
    Fuzzer("captions", "tests.fuzz.reruns:captions", share=8, usual_s=20, limit_s=200),
    Fuzzer("reads", "tests.fuzz.reruns:reads", share=3, usual_s=7, limit_s=120),
    Fuzzer("gossip", "tests.fuzz.reruns:gossip", share=3, usual_s=9, limit_s=120),
    Fuzzer("strip", "tests.fuzz.reruns:strip", share=4, usual_s=9, limit_s=120),
    Fuzzer("jobs", "tests.fuzz.reruns:jobs", share=2, usual_s=4, limit_s=120),
    Fuzzer("links", "tests.fuzz.reruns:links", share=1, usual_s=4, limit_s=120),
    Fuzzer("seeds", "tests.fuzz.reruns:seeds", share=7, usual_s=6, limit_s=240),
    Fuzzer("hypothesis", "tests.fuzz.reruns:hypothesis", share=5, usual_s=8, limit_s=240),
    Fuzzer("stalls", "tests.fuzz.stalls:stalls", share=6, usual_s=45, limit_s=600, depends_on_timing=True),
    Fuzzer("sigkills", "tests.fuzz.sigkills:sigkills", share=2, usual_s=15, limit_s=240, depends_on_timing=True),
    Fuzzer("monkey", "tests.fuzz.monkey:monkey", share=4, usual_s=25, limit_s=600, depends_on_timing=True),
    Fuzzer("controls", "tests.fuzz.controls:controls", share=6, usual_s=35, limit_s=600, depends_on_timing=True),
)

if __name__ == "__main__":
    raise SystemExit(main(FUZZERS, "tests.fuzz"))
