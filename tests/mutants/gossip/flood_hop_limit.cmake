# Flooding stops after four hops, fewer than the overlay's diameter.
set(source src/protocols/gossip/flood.cpp)
replace([[    out.put(Send{]] [[    if (copy->hops <= 4) out.put(Send{]])
set(scenario scenarios/gossip/flood.yaml)
set(checker coverage)
