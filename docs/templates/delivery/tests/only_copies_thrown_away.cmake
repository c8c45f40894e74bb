# Only duplicates of the last delivered message are discarded, so older messages are delivered out of order.
set(source unison.cpp)
replace([[envelope->stamp <= newest]] [[envelope->stamp == newest]])
set(scenario scenarios/unison.yaml)
set(checker fifo_order)
