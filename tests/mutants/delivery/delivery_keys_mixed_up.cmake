# Messages of one key are spread over two lanes.
set(source src/protocols/delivery/ordered/per_key.cpp)
replace([[return label_of(body).key;]] [[return static_cast<std::uint32_t>(label_of(body).number % 2);]])
set(scenario tests/mutants/delivery/delivery_keys.yaml)
set(checker key_order)
