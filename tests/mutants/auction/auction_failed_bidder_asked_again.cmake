# The bidder that has failed at a task with `due` wins its next auction too.
set(source src/protocols/auction/detail/auction_retries.cpp)
replace([[if (state.due && state.attempts > 0) exclude_failed_bidders(session, at);]]
        [[if (state.due && state.attempts > 9) exclude_failed_bidders(session, at);]])
set(scenario tests/mutants/auction/auction_runner_up.yaml)
set(checker auction_progress)
