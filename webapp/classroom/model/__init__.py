"""What a class is: its commands, the events in its log, and the state that follows from them. Pure."""
