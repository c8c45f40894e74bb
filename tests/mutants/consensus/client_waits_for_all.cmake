# The client believes nothing that one replica has not confirmed.
set(source src/protocols/consensus/client/reply_quorum.cpp)
replace([[return stake.witness(f);]]
        [[return stake.total();]])
set(scenario scenarios/consensus/pbft_4_silent.yaml)
set(checker progress)
