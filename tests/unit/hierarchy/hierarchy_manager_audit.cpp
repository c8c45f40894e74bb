// The root's audit of managers: which testimony leads to an accusation, and which does not.

#include <doctest/doctest.h>

#include "protocols/hierarchy/root/manager_audit.hpp"
#include "unit/hierarchy/lone_member.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// The root, with manager 1 above the workers 2, 3 and 4.
struct AuditingRoot : LoneMember {
  AuditingRoot() : LoneMember(0) {
    leadership.take_over(view.self, {3, 1});
    place.take(kNobody, {3, 1},
               {{.holder = agent(0)},
                {.position = 1, .holder = agent(1)},
                worker_node(2, 1),
                worker_node(3, 1),
                worker_node(4, 1)});
  }
  Team team{{}, kOrderSent};
  ClockTolerance clocks{ideal_network()};
  ManagerAudit audit{{leadership, place, team, clocks}, {.beat = 100ms, .calm = 5s, .probation = 30s}};
};

TEST_CASE_FIXTURE(AuditingRoot, "manager audit: a manager that calls most subordinates slow is accused instead") {
  CHECK(!audit.review_loss(agent(2), agent(1), LossReason::slow, Time()));
  CHECK(audit.is_dismissed(agent(2), Time(29s)));
  CHECK(!audit.is_dismissed(agent(2), Time(30s)));
  CHECK(audit.review_loss(agent(3), agent(1), LossReason::slow, Time()).value_or(MemberAccusation()).accused ==
        agent(1));
  CHECK(!audit.is_dismissed(agent(3), Time()));
}

TEST_CASE_FIXTURE(AuditingRoot, "manager audit: favouritism needs two idle workers that answer in this epoch") {
  const std::map<AgentId, std::uint32_t> tasks{{agent(2), 10}};
  const ManagerAudit::WorkCounts counts{tasks, tasks, Time()};
  audit.query_idle_workers(view, {1, 9}, counts, out);
  CHECK(receivers<HierarchyIdleQuery>() == std::vector{agent(3), agent(4)});
  CHECK(!audit.on_idle(agent(3), {.epoch = {3, 1}}, counts));
  CHECK(!audit.on_idle(agent(4), {.epoch = {3, 0}}, counts));
  const MemberAccusation accusation = audit.on_idle(agent(4), {.epoch = {3, 1}}, counts).value_or(MemberAccusation());
  CHECK(accusation.accused == agent(1));
  CHECK(accusation.task == TaskName{1, 9});
}

TEST_CASE_FIXTURE(AuditingRoot, "manager audit: the third false alarm leads to an accusation") {
  for (int alarms = 1; alarms <= 3; alarms++) {
    view.now += 1s;
    audit.review_loss(agent(2), agent(1), LossReason::silent, view.now);
    CHECK(audit.on_false_alarm(view, agent(2), {.manager = agent(1), .heard = view.now}).has_value() == (alarms == 3));
  }
}

}  // namespace
}  // namespace conclave
