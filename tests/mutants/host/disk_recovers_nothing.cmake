# A restarted process does not get its stored records.
set(source src/core/host/disk_layer.cpp)
replace([[recovered_ = log_.read();]] [[]])
set(scenario scenarios/raft/power_failure.yaml)
set(checker durability)
