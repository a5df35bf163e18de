"""The people in a class: who gets in, who may do what, and what's stored about them."""
