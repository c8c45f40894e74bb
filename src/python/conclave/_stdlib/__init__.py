"""Stand-ins for the clocks, randomness, threads and sockets of the standard library, and for some installed libraries."""
