# A manager never gives up.
set(source src/protocols/hierarchy/team/supervision.cpp)
replace([[.escalate = incidents_.size() >= borne]] [[.escalate = incidents_.size() > borne + 1000]])
set(scenario scenarios/hierarchy/worker_crashes.yaml)
set(checker supervision)
