"""Builds gossip scenarios for the tests."""

REGULAR_6 = {"random_regular": {"degree": 6}}
RING = {"small_world": {"degree": 2, "rewire": "0%"}}
LAYERS = ("flood", "forward_once", "push", "pull", "push_pull", "rumour", "gossipsub")


def peers(count, layer, options=None, name="peer", **more):
    """A group of `gossip_peer`. Other keys of the group, such as `overlay`, are in `more`."""
    return {"group": name, "count": count, "stack": [layer, "gossip_peer"], layer: options or {}, **more}


def scenario(*groups, latency="1ms", **more):
    """Each agent has a host of its own. A message takes twice the `latency`."""
    hosts = sum(group["count"] for group in groups)
    return {"seed": 1, "platform": {"star": {"hosts": hosts, "latency": latency}}, "agents": list(groups), "stop_at": "60s",
            **more}
