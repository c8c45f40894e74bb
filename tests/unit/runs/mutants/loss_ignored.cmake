# A copy that a link rule drops is delivered anyway.
set(source src/simulator/engine/network/wire.hpp)
replace([[if (!copy.lost) copy.lost = copy.fate.lost;]] [[if (!copy.lost && !mutated("loss_ignored")) copy.lost = copy.fate.lost;]])
set(case "every lost message is an event at its receiver when it would have arrived")
