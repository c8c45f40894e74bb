# A suspect is never declared dead.
set(source src/protocols/membership/swim.cpp)
replace([[    case kSuspicion: return on_suspicion_timeout(view, agent(key.id), out);]] [[    case kSuspicion: return;]])
set(scenario scenarios/membership/crash.yaml)
set(checker failure_detection)
