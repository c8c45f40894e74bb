# The client counts replies instead of the stake of their senders.
set(source src/protocols/consensus/client/settings.cpp)
replace([[ReplyQuorum(Stake(replicas)]]
        [[ReplyQuorum(Stake(replicas.agents.count)]])
set(scenario tests/mutants/consensus/tendermint_light_false_replies.yaml)
set(checker belief)
