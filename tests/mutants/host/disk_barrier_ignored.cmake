# Messages leave before the writes that precede their barrier are durable.
set(source src/host/disk_layer.cpp)
replace([[if (process_.barrier <= log_.synced()) return out.put(effect);]] [[if (process_.barrier <= log_.written()) return out.put(effect);]])
set(scenario tests/mutants/consensus/pbft_stalled_disks.yaml)
set(checker durability)
