"""A teacher's own chapters, with their lessons and pictures: check them, and save them."""
