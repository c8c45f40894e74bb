# The root never minds false alarms.
set(source src/protocols/hierarchy/member/discipline.cpp)
replace([[  if (recent.size() < kFalseAlarmsMost) return kNobody;]] [[  if (recent.size() < kFalseAlarmsMost + 1000) return kNobody;]])
set(scenario scenarios/hierarchy/flip_flop.yaml)
set(checker reorganisations)
