# Among moving peers, flooding stops after four hops. The range must not excuse the peers that a longer path reaches.
set(source src/protocols/gossip/flood.cpp)
replace([[    out.put(Send{]] [[    if (!by_radio_ || copy->hops <= 4) out.put(Send{]])
set(scenario scenarios/gossip/moving_peers.yaml)
set(checker coverage)
