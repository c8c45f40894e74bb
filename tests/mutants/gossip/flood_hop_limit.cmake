# Flooding stops after four hops, fewer than the overlay's diameter.
set(source src/protocols/gossip/flood.cpp)
replace([[    out.put(Send{peers().all_except(from), copy});]] [[    if (copy->hops <= 4) out.put(Send{peers().all_except(from), copy});]])
set(scenario scenarios/gossip/flood.yaml)
set(checker coverage)
