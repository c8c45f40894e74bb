// Parts of hierarchies on their own: who is said to favour or to miss others wrongly, which holders a role cannot do
// without, how work is lent and lost.

#include <doctest/doctest.h>

#include "protocols/hierarchy/member/discipline.hpp"
#include "protocols/hierarchy/member/fairness.hpp"
#include "protocols/hierarchy/root/assignment.hpp"
#include "protocols/hierarchy/root/planning.hpp"
#include "protocols/hierarchy/team/exchange.hpp"
#include "protocols/hierarchy/team/supervision.hpp"

namespace conclave {

namespace {

/// A root, two managers, and four workers for each: 3 to 6 and 7 to 10.
std::vector<OrgNode> two_teams() {
  std::vector<OrgNode> nodes{{.position = 0, .holder = agent(0)}};
  for (std::uint32_t i = 1; i <= 2; i++) nodes.push_back({.position = i, .holder = agent(i), .parent = 0});
  for (std::uint32_t i = 3; i <= 10; i++)
    nodes.push_back({.position = i, .holder = agent(i), .parent = i <= 6 ? 1u : 2u, .skills = 1});
  return nodes;
}

/// Returns the lowest manager that is suspected, or kNobody.
AgentId favouring_manager(const std::vector<OrgNode>& nodes, const std::map<AgentId, std::uint32_t>& done,
                          const std::map<AgentId, std::uint32_t>& queued) {
  const std::vector<FavourSuspicion> all = favour_suspicions(nodes, done, queued);
  return all.empty() ? kNobody : all.front().manager;
}

}  // namespace

TEST_CASE("hierarchy parts: a manager favours if one report has done much and two have done nothing") {
  std::map<AgentId, std::uint32_t> done;
  for (std::uint32_t i = 7; i <= 10; i++) done[agent(i)] = 5;
  done[agent(3)] = 3;
  CHECK(favouring_manager(two_teams(), done, done) == kNobody);  // three tasks are not much
  done[agent(3)] = 12;
  CHECK(favouring_manager(two_teams(), done, done) == agent(1));
  done[agent(4)] = done[agent(5)] = 1;
  CHECK(favouring_manager(two_teams(), done, done) == kNobody);  // that one has done nothing may be its own fault
}

TEST_CASE("hierarchy parts: who is given one task after the other is not favoured, nor who is faster") {
  std::map<AgentId, std::uint32_t> done;
  for (std::uint32_t i = 7; i <= 10; i++) done[agent(i)] = 5;
  done[agent(3)] = 12;
  CHECK(favouring_manager(two_teams(), done, {}) == kNobody);
  std::vector<OrgNode> nodes = two_teams();
  nodes[3].speed = 2;
  CHECK(favouring_manager(nodes, done, done) == kNobody);
}

TEST_CASE("hierarchy parts: workers with other skills are not compared") {
  std::vector<OrgNode> nodes = two_teams();
  for (std::uint32_t i = 4; i <= 6; i++) nodes[i].skills = 2;
  CHECK(favouring_manager(nodes, {{agent(3), 12}}, {{agent(3), 12}}) == kNobody);
}

TEST_CASE("hierarchy parts: a role gets the holders that it must have before a more critical one gets all") {
  AssignmentProblem problem;
  problem.agents = 3;
  problem.counts = {3, 3};
  problem.penalties = {50'000, 10'000};
  problem.slots = {1, 1, 1};
  problem.costs = {0, 0, 0, 900, 500, 900};
  const Solution free = assign_optimally(problem);
  CHECK(free.assignment.holders[1].empty());
  CHECK(free.certificate.bound == free.assignment.cost);
  problem.leasts = {0, 1};
  const Solution bound = assign_optimally(problem);
  CHECK(bound.assignment.holders == std::vector<std::vector<std::uint32_t>>{{0, 2}, {1}});
  CHECK(bound.assignment.cost == 50'000 + 500 + 2 * 10'000);
  CHECK(bound.certificate.bound == bound.assignment.cost);
  CHECK(assign_greedily(problem).holders == bound.assignment.holders);
}

TEST_CASE("hierarchy parts: exclusion holds whichever of two roles says it") {
  const std::vector<RoleSection> roles{
      {.skill = "build"}, {.skill = "test"}, {.skill = "review", .excludes = {"build"}}};
  CHECK(excluded_by(roles, 0) == 0b100);
  CHECK(excluded_by(roles, 1) == 0);
  CHECK(excluded_by(roles, 2) == 0b001);
}

namespace {

OrderPtr order_of(TaskName name) {
  HierarchyDelegate task;
  task.name = name;
  return share(std::move(task));
}

/// What a leader sees at some time.
class Instant {
 public:
  explicit Instant(Duration at = {}) : keys_(SignatureScheme::modelled, 1, 4), random_(Stream(1, "moment")), at_(at) {
    group_ = roster_.add("member", 4, "hierarchy_member");
  }
  View view() { return {agent(0), Time(at_), group_, roster_, random_, crypto_}; }

 private:
  Roster roster_;
  AgentRange group_;
  KeyRing keys_;
  Random random_;
  Crypto crypto_{keys_, agent(0), {}};
  Duration at_;
};

}  // namespace

TEST_CASE("hierarchy parts: the result of a loan that came back finds its way") {
  const AgentId a = agent(1), b = agent(2), c = agent(3);
  const TaskName name{1, 0};
  Instant now;
  Outbox out;
  Exchange first, second, third;  // of a, whose manager wants the result, of b and of c
  first.reset({b, c}), second.reset({a, c}), third.reset({a, b});
  first.lend(now.view(), b, order_of(name), {}, out), second.borrow(a, name);
  second.lend(now.view(), c, order_of(name), {}, out), third.borrow(b, name);
  third.lend(now.view(), a, order_of(name), {}, out), first.borrow(c, name);
  CHECK(first.lent(name));  // so it stays here, and is done
  CHECK(first.creditor(name) == c);
  CHECK(third.settle(a, name));
  CHECK(third.creditor(name) == b);
  CHECK(second.settle(c, name));
  CHECK(second.creditor(name) == a);
  CHECK(first.settle(b, name));
  CHECK(first.creditor(name) == std::nullopt);
  CHECK_FALSE(first.lent(name));
}

TEST_CASE("hierarchy parts: a leader that names no idle cores asks each peer once, and again after work") {
  Outbox out;
  Exchange exchange;
  exchange.reset({agent(1), agent(2)});
  for (const std::size_t asked : {2U, 4U}) {
    exchange.seek({}, 1, out);
    exchange.seek({}, 1, out);  // an answer is outstanding
    CHECK(out.effects().size() == asked - 1);
    exchange.refused({}, 1, out);
    exchange.refused({}, 1, out);
    CHECK(out.effects().size() == asked);
    exchange.busy();
  }
}

TEST_CASE("hierarchy parts: what was lent and not heard of is lent again, and counts once") {
  const AgentId a = agent(1), b = agent(2);
  const TaskName name{1, 0};
  Instant start, later(std::chrono::seconds(2));
  Outbox out;
  Exchange lender, borrower;
  lender.reset({b}), borrower.reset({a});
  lender.lend(start.view(), b, order_of(name), {}, out);
  out.clear();
  lender.repeat(start.view(), std::chrono::seconds(1), {}, out);
  CHECK(out.empty());
  lender.repeat(later.view(), std::chrono::seconds(1), {}, out);
  CHECK(out.effects().size() == 1);
  CHECK(borrower.borrow(a, name));
  CHECK_FALSE(borrower.borrow(a, name));
}

TEST_CASE("hierarchy parts: sites far apart are branches of their own, and small ones are not") {
  const ManagerCosts costs{std::chrono::milliseconds(1), std::chrono::microseconds(20), {}};
  const Shape shape = design_for_sites(StructureKind::tree, {3, 20, 9}, 4, costs);
  REQUIRE(shape.members() == 33);
  CHECK(shape.span <= 5);  // two managers, and three members beside the root
  for (std::uint32_t i = 1; i < shape.members(); i++) {
    CHECK(shape.parent[i] < i);
    CHECK(shape.level[i] == shape.level[shape.parent[i]] + 1);
    CHECK((shape.parent[i] == 0 || shape.site[i] == shape.site[shape.parent[i]]));
    CHECK(shape.parent[i] < shape.managers);
  }
}

TEST_CASE("hierarchy parts: a manager bears three losses, or half of a large team, or as many as is written") {
  const auto losses = [](std::uint32_t reports, std::optional<std::uint32_t> restarts) {
    Supervision supervision({.restarts = restarts, .period = std::chrono::seconds(5), .backoff = Duration(1)});
    std::vector<AgentId> team;
    for (std::uint32_t i = 1; i <= reports; i++) team.push_back(agent(i));
    supervision.set_reports(team);
    std::uint32_t borne = 0;
    for (const AgentId report : team) {
      if (supervision.lost(Time(), report).escalate) break;
      supervision.ended(report);
      borne++;
    }
    return borne;
  };
  CHECK(losses(6, std::nullopt) == 3);
  CHECK(losses(30, std::nullopt) == 10);  // a third of all: then half of the rest
  CHECK(losses(30, 2) == 2);
  CHECK(losses(6, 0) == 0);
}

TEST_CASE("hierarchy parts: who misses those who are there has to go, who misses those who were off has not") {
  using std::chrono::milliseconds;
  Discipline discipline({.beat = milliseconds(100), .calm = std::chrono::seconds(5), .probation = {}});
  const auto miss = [&](std::uint32_t second, Duration silence) {
    const Time at{std::chrono::seconds(second)};
    discipline.note_alarm(agent(5), agent(1), at);
    return discipline.note_return(agent(5), at - silence, at + milliseconds(300));
  };
  for (std::uint32_t second = 1; second < 9; second++) CHECK(miss(second, milliseconds(300)) == kNobody);
  CHECK(miss(10, milliseconds(50)) == kNobody);
  CHECK(miss(11, milliseconds(50)) == kNobody);
  CHECK(miss(12, milliseconds(50)) == agent(1));
  CHECK(miss(13, milliseconds(50)) == kNobody);
  CHECK(miss(14, milliseconds(50)) == kNobody);
  CHECK(miss(60, milliseconds(50)) == kNobody);  // the others are forgotten
}

}  // namespace conclave
