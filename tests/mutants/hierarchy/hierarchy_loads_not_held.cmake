# A manager sends each report of its load at once.
set(source src/protocols/hierarchy/bundles/branch_bundler.cpp)
replace([[HierarchyRecall, HierarchyLoad,
                       HierarchyLoss>]]
        [[HierarchyRecall, HierarchyLoss>]])
set(scenario tests/mutants/hierarchy/hierarchy_bundles_after_redesign.yaml)
set(checker expect)
