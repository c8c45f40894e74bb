# Members never contact the dead, so the sides of a long partition stay apart.
set(source src/protocols/membership/swim.cpp)
replace([[    case kReconnect: return reconnect(view, out);]] [[    case kReconnect: return;]])
set(scenario scenarios/membership/partition.yaml)
set(checker membership_accuracy)
