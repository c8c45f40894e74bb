# Only the origin sends a message to its mesh. Other peers wait for a heartbeat and advertise it.
set(source src/protocols/gossipsub/gossipsub.cpp)
replace([[if (link.peer != from && link.peer != id.origin) receivers.push_back(link.peer);]] [[if (from == view.self) receivers.push_back(link.peer);]])
set(scenario tests/mutants/gossip/gossipsub_mesh.yaml)
set(checker coverage)
