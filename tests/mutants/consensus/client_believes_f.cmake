# The client believes a result that only liars may have reported.
set(source src/protocols/consensus/client/reply_quorum.cpp)
replace([[return stake.witness(f);]]
        [[return f;]])
set(scenario tests/mutants/consensus/pbft_false_replies.yaml)
set(checker belief)
