# What is not acknowledged is not sent again.
set(source src/protocols/delivery/reliable/reliable_retransmission.cpp)
replace([[  repeated_++;
  send_again(view, to, stream, sequence, out);
]] [[  repeated_++;
  note_attempt(view, to, stream, sequence);
]])
set(scenario tests/mutants/delivery/delivery_lossy.yaml)
set(checker conservation)
