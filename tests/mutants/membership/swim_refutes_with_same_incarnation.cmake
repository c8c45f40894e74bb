# A member refutes without raising its incarnation number, so the others ignore it.
set(source src/protocols/membership/swim.cpp)
replace([[{self_, claim.incarnation + 1, MemberState::alive, kNobody}]] [[{self_, claim.incarnation, MemberState::alive, kNobody}]])
set(scenario scenarios/membership/false_suspicion.yaml)
set(checker membership_accuracy)
