# Only the first root designs an organisation, so one that has lost it builds none for the next job.
set(source src/protocols/hierarchy/root/reorganiser.cpp)
replace([[    office_.choose_staff(view, {}, team_, out);]]
        [[    if (view.now > Time(std::chrono::seconds(1))) return;
    office_.choose_staff(view, {}, team_, out);]])
set(scenario tests/mutants/hierarchy/hierarchy_forgetful_electors.yaml)
set(checker tree)
