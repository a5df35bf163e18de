"""For each rule of the table of guarantees: a script for each missing need, caveat, and uncovered fault.

After a script's last step, all faults end, held messages arrive, and A reads x and y. Then the guarantee is checked.
"""

from tests.engine.properties.violations import cassandra, leader, quorum

VIOLATIONS = quorum.VIOLATIONS | leader.VIOLATIONS | cassandra.VIOLATIONS
