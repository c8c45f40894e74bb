# Heartbeats send no IHAVE, so a peer that lost all copies from its mesh never gets the message.
set(source src/protocols/gossipsub/gossipsub.cpp)
replace([[      advertise(std::move(ids), sample_outside_mesh(gossip_fanout()), out);]] [[      static_cast<void>(ids);]])
set(scenario tests/mutants/gossip/gossipsub_lossy.yaml)
set(checker coverage)
