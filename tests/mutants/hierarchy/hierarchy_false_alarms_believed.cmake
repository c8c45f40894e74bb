# The root never minds false alarms.
set(source src/protocols/hierarchy/discipline.cpp)
replace([[  if (recent.size() < kFalseAlarmsMost) return kNobody;]] [[  if (!recent.empty()) return kNobody;]])
set(scenario scenarios/hierarchy/flip_flop.yaml)
set(checker reorganisations)
