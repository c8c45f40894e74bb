# After two minutes, the tasks of a lost worker are no longer given to another one.
set(source src/protocols/hierarchy/team/team_tasks.cpp)
replace([[    wait_again(take(view, agent, name, Subordinates::Ending::dropped));
    queue_.pause(name, incident);]]
        [[    auto taken = take(view, agent, name, Subordinates::Ending::dropped);
    if (view.now > Time(std::chrono::minutes(2))) continue;
    wait_again(std::move(taken));
    queue_.pause(name, incident);]])
set(scenario tests/mutants/hierarchy/hierarchy_preempted.yaml)
set(checker completion)
