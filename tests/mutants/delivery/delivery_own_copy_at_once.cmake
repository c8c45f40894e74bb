# An author gets its own copy of a multicast at once, before the message has a place in the total order.
set(source src/protocols/delivery/total/own_copies.cpp)
replace([[Waiting{.copy = std::move(copy)}).second;]] [[Waiting{.copy = std::move(copy), .has_place = true}).second;
  release_placed();]])
replace([[} else if (!is_ordered(*ordered)) {]] [[} else if (!ordered) {]])
set(scenario scenarios/python/register.yaml)
set(checker common_order)
