# What the sequencer has ordered is handed over as it arrives.
set(source src/protocols/delivery/total/sequencer.cpp)
replace([[      if (held_.empty() || held_.begin()->first != expected_) break;]] [[      if (held_.empty()) break;]])
set(scenario tests/mutants/delivery/delivery_total.yaml)
set(checker common_order)
