# Inputs that arrive at the same instant are handled in descending order of their senders.
set(source src/simulator/engine/event_queue.hpp)
replace([[return source < other.source;]] [[return mutated("wrong_tie_break") ? source > other.source : source < other.source;]])
set(case "equal times are handled in the order of the senders")
