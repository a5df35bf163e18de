"""Find the run with the fewest faults that violates a guarantee. docs/guides/python.md says which runs are searched."""

from engine.counterexamples.deepening import Counterexample, SearchResult, find, search
from engine.counterexamples.space import FAULT_KINDS, InjectedFault, SearchSpace

__all__ = ["FAULT_KINDS", "Counterexample", "InjectedFault", "SearchResult", "SearchSpace", "find", "search"]
