"""The event loop of an agent, and its simulated threads."""
