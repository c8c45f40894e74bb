"""Declarations of messages, events, options and components, and the types of their fields."""
