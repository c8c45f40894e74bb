"""The base classes of components, and what their methods use."""
