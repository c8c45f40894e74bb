# A repeated reply leaves while its block is still being executed.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[if (!blocks_.empty() && is_reply_to_client(wanted)) {]]
        [[if (has_new_block_ && is_reply_to_client(wanted)) {]])
set(scenario tests/mutants/consensus/execution_retried.yaml)
set(checker expect)
