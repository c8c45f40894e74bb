"""Addresses, ports, connections and asyncio's transports, on the simulator's messages."""
