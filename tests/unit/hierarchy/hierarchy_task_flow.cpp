// The tasks of one member: which orders it accepts, and which results it passes on.

#include <doctest/doctest.h>

#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "unit/hierarchy/lone_member.hpp"

namespace conclave {
namespace {

/// Member 3, which member 0 manages in the epoch {3, 2}.
struct ManagedMember : LoneMember, TaskFlowCallbacks {
  ManagedMember() : LoneMember(3) {}

  void take_place(std::vector<OrgNode> nodes) {
    place.take(agent(0), {3, 2}, std::move(nodes));
    tasks.on_new_place(view, {.kept = {}, .new_manager = true});
  }
  void order(AgentId from, Epoch epoch, std::uint32_t task) {
    tasks.on_order(
        view, from,
        share(HierarchyDelegate{.epoch = epoch, .name = {1, task}, .task = {.flops = 1000, .actual_flops = 1000}}),
        out);
  }
  /// Delivers a result that member 4 has signed.
  void result(std::uint32_t task, std::uint64_t value) {
    HierarchyResult done{.name = {1, task}, .completed = true, .worker = agent(4), .value = value};
    tasks.on_result(view, agent(4), Crypto(keys, agent(4), {}).sign(std::move(done)), out);
  }

  void accuse(const View&, const MemberAccusation& accusation, Outbox&) override {
    accused.push_back(accusation.accused);
  }
  void settle_at_root(const View&, const HierarchyResult&, Outbox&) override { FAIL("it is not the root"); }
  void note_effort_at_root(const View&, const HierarchyResult&, Outbox&) override { FAIL("it is not the root"); }
  std::uint32_t kinds_left_to_root() const override { return 0; }

  std::vector<AgentId> accused;
  Profile profile{.abilities = {80, 80}};
  std::unique_ptr<Scheduler> scheduler = make_scheduler(options, deployment());
  TaskFlow tasks{{options, profile, leadership, place}, *scheduler, deployment(), *this};
};

TEST_CASE_FIXTURE(ManagedMember, "task flow: a worker executes only current orders of its manager") {
  take_place({worker_node(3, 0)});
  order(agent(0), {3, 1}, 0);
  order(agent(5), {3, 2}, 1);
  order(agent(0), {3, 2}, 2);
  CHECK(events<StaleRefused>().size() == 1);
  CHECK(tasks.held() == std::vector{TaskName{1, 2}});
}

TEST_CASE_FIXTURE(ManagedMember,
                  "task flow: a manager passes on a true result, and accuses the worker of a false one") {
  take_place({{.holder = agent(3)}, worker_node(4, 0)});
  tasks.on_joined(view, agent(4), {.members = 1}, out);
  order(agent(0), {3, 2}, 0);
  CHECK(receivers<HierarchyDelegate>() == std::vector{agent(4)});
  result(0, 42);
  CHECK(accused == std::vector{agent(4)});
  CHECK(receivers<HierarchyResult>().empty());
  result(0, true_value({1, 0}));
  CHECK(receivers<HierarchyResult>() == std::vector{agent(0)});
  CHECK(tasks.held().empty());
}

TEST_CASE_FIXTURE(ManagedMember, "task flow: a manager that escalates returns its waiting tasks") {
  take_place({{.holder = agent(3)}, worker_node(4, 0)});
  order(agent(0), {3, 2}, 0);
  order(agent(0), {3, 2}, 1);
  tasks.escalate(view, 1, out);
  CHECK(receivers<HierarchyResult>() == std::vector{agent(0), agent(0)});
  CHECK(tasks.held().empty());
}

}  // namespace
}  // namespace conclave
