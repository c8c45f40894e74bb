# The root does not count a created task as open, so it ends the job too early.
set(source src/protocols/hierarchy/root/ledger.cpp)
replace([[    open_++;]] [[    open_ += lineage_[created].first == created;]])
set(scenario scenarios/hierarchy/review_loop.yaml)
set(checker completion)
