# The other tasks of a failed job go on, despite `on_failure: stop_job`.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[if (!stops_failed_jobs_ || ledger.failed().empty()) return;]]
        [[if (!stops_failed_jobs_ || !ledger.over()) return;]])
set(scenario tests/mutants/hierarchy/hierarchy_failing.yaml)
set(checker job_stop)
