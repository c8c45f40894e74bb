#include <doctest/doctest.h>

#include <vector>

#include "protocols/hierarchy/root/detail/role_coverage.hpp"

namespace conclave {

TEST_CASE("role coverage: a vacant role is reported once, falls to an able root, and is a newcomer's first choice") {
  const PlanningRules rules{.roles = {{.skill = "code"}, {.skill = "test"}, {.skill = "plan"}}};
  const Profile able{.abilities = {90, 90, 90, 90}};
  const Profiles profiles{{agent(0), {.abilities = {90, 90, 0, 90}}}, {agent(1), able}, {agent(2), able}};
  const Incumbency incumbency;
  RoleCoverage coverage(rules, profiles, incumbency);
  std::vector<OrgNode> nodes{{.holder = agent(0)}, {.holder = agent(1), .skills = 0b001}};
  CHECK(coverage.update(nodes, 0b111) == 0b110);
  CHECK(coverage.update(nodes, 0b111) == 0);
  CHECK(coverage.own_kinds() == 0b100);
  CHECK(coverage.is_uncovered(1));
  CHECK_FALSE(coverage.is_uncovered(2));

  nodes.push_back({.holder = agent(2)});
  coverage.put_to_work(nodes);
  CHECK(nodes[2].skills == 0b010);
  CHECK(coverage.vacancies(nodes, 0b111).first == 1);
}

TEST_CASE("role coverage: tasks wait at a lone root until no able member can come") {
  const PlanningRules rules{.roles = {{.skill = "code", .fallback = Fallback::report}, {.skill = "test"}}};
  Profiles profiles{{agent(0), {.abilities = {90, 0, 0}}}};
  const Incumbency incumbency;
  RoleCoverage coverage(rules, profiles, incumbency);
  coverage.update({{.holder = agent(0)}}, 0b11);
  CHECK(coverage.failing_kinds(1) == 0b01);
  CHECK(coverage.failing_kinds(2) == 0);

  profiles[agent(1)] = {.abilities = {90, 90, 0}};
  CHECK(coverage.failing_kinds(2) == 0);
  profiles[agent(1)] = {.abilities = {90, 0, 90}};
  CHECK(coverage.failing_kinds(2) == 0b01);

  coverage.update({{.holder = agent(0)}, {.holder = agent(1), .skills = 0b10}}, 0b11);
  CHECK(coverage.failing_kinds(3) == 0b01);
}

}  // namespace conclave
