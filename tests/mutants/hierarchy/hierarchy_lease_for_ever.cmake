# A root never gives up its lease.
set(source src/protocols/hierarchy/root/elector.cpp)
replace([[  lease_.extend_to(end);]]
        [[  if (leadership_.leads()) return;]])
set(scenario scenarios/hierarchy/split_lease.yaml)
set(checker role_holder)
