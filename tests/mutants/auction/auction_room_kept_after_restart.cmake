# A bidder that restarts during a task never frees its core, so all later tasks fail.
set(source src/protocols/auction/bidder.cpp)
replace([[    running_.clear();
    cores_in_use_ = 0;]]
        [[    running_.clear();]])
set(scenario tests/mutants/auction/auction_room_kept_after_restart.yaml)
set(checker auction_progress)
set(explored tests/mutants/auction/auction_one_bidder.yaml auction_progress)
