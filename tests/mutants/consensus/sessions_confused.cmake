# All requests of a client are taken for one session: what comes later in a lower one looks as if it had been executed.
set(source src/protocols/consensus/service.cpp)
replace([[    Session& session = sessions_[request->session()];]]
        [[    Session& session = sessions_[ClientSession{request->client, 0}];]])
set(scenario tests/mutants/consensus/pbft_closed_loop.yaml)
set(checker progress)
