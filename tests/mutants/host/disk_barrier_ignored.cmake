# Messages leave before the writes that precede their barrier are durable.
set(source src/core/host/disk_layer.cpp)
replace([[if (process_.barrier <= log_.synced()) return let_out(effect, out);]] [[if (process_.barrier <= log_.written()) return let_out(effect, out);]])
set(scenario tests/mutants/consensus/pbft_stalled_disks.yaml)
set(checker durability)
