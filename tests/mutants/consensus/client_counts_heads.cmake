# The client counts replies instead of the stake of their senders.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[stake_(*deployment.roster.find(options.replicas)),]]
        [[stake_(mutated("client_counts_heads") ? decltype(stake_)(replicas_.count) : decltype(stake_)(*deployment.roster.find(options.replicas))),]])
set(scenario tests/mutants/consensus/tendermint_light_false_replies.yaml)
set(checker belief)
