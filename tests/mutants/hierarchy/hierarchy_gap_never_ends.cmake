# A manager sets no timer for the end of its gap, so held results wait for a later step.
set(source src/protocols/hierarchy/bundles/branch_bundler.cpp)
replace([[out.set_timer(timer(MemberTimer::kBundleGap), wait);]]
        [[out.set_timer(timer(MemberTimer::kBundleGap), std::chrono::hours(1));]])
set(scenario tests/mutants/hierarchy/hierarchy_held_result.yaml)
set(checker expect)
