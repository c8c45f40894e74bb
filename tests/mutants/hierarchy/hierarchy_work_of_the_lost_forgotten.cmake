# What reports that are gone had been given is not given to anybody else.
set(source src/protocols/hierarchy/team/team.cpp)
replace([[std::vector<TaskName> Team::take_back(const View& view, AgentId agent, std::uint64_t incident) {
  std::vector<TaskName> names;]]
        [[std::vector<TaskName> Team::take_back(const View& view, AgentId agent, std::uint64_t incident) {
  std::vector<TaskName> names;
  if (agent != kNobody) return names;]])
replace([[        wait_again(given);
      }
      continue;]]
        [[      }
      continue;]])
set(scenario scenarios/hierarchy/manager_crash.yaml)
set(checker completion)
