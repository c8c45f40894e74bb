"""The embedded interpreter: how it imports the user's modules, what it refuses, and what it reports."""
