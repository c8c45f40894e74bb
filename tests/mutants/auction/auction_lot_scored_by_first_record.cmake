# All tasks of a lot are scored by the record for the name of the first.
set(source src/protocols/auction/auctioneer.cpp)
replace([[assessments.at(record_of(session.tasks[at]))]]
        [[assessments.at(record_of(session.tasks.front()))]])
set(scenario tests/mutants/auction/auction_specialists.yaml)
set(checker auction_awards)
