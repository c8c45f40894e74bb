# What reports that are gone had been given is not given to anybody else.
set(source src/protocols/hierarchy/team/team_tasks.cpp)
replace([[  if (!subordinate) return {};]]
        [[  if (!subordinate || agent != kNobody) return {};]])
replace([[      deadlines_.note_ended(given);
      wait_again(given);]]
        [[      deadlines_.note_ended(given);]])
set(scenario scenarios/hierarchy/manager_crash.yaml)
set(checker completion)
