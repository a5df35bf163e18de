"""The live lecture: what the teacher does, and what everyone sees."""
