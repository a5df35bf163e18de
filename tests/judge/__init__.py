"""A second judge for each check: slow, obvious, and straight from the definition.

It imports nothing from the product, so it can't share a mistake with it. It sees what an outsider sees: what clients
asked and were told, and the disks. Each function returns True if its condition holds.
"""
