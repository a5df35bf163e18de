"""A run outside the sandbox: embedded in another page, saved as a file, or drawn as an image."""
