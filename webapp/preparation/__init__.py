"""A lesson as its teacher prepares it: its steps with stills, right answers, and notes."""
