# The other tasks of a failed job go on, despite `on_failure: stop_job`.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[if (!policy_.stops_failed_jobs || ledger.failed().empty()) return;]]
        [[if (!policy_.stops_failed_jobs || !ledger.over()) return;]])
set(scenario tests/mutants/hierarchy/hierarchy_failing.yaml)
set(checker job_stop)
