# A sender that has had to retransmit takes its receiver for dead, and gives up every later message.
set(source src/protocols/delivery/reliable/reliable_sending.cpp)
replace([[  if (gives_up_dependants_ && dead_letters_->block(to, *body)) {]]
        [[  if (repeated_ > 0 && !is_declaration(*body)) {]])
set(scenario tests/mutants/delivery/delivery_healed.yaml)
set(checker conservation)
