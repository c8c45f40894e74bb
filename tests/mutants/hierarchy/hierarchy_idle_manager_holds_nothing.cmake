# A manager without open tasks sends every entry at once, such as the results that are repeated for a new root.
set(source src/protocols/hierarchy/bundles/branch_bundler.cpp)
replace([[std::exchange(has_closed_task_, false) && open_tasks_.empty();]]
        [[open_tasks_.empty();]])
set(scenario tests/mutants/hierarchy/hierarchy_bundles_for_new_root.yaml)
set(checker expect)
