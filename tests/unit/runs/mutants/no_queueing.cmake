# Messages never wait for the receiver's access link.
set(source src/simulator/engine/mechanics.hpp)
replace([[if (to.downlink.idle_for(takes, now_)) {]] [[if (mutated("no_queueing") || to.downlink.idle_for(takes, now_)) {]])
set(case "waiting at a receiver follows M/D/1 at a load of 0.5")
