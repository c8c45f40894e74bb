// What a manager gives to whom: by speed, by what waits there already, by where the data are, and a second time when
// somebody is late.

#include <doctest/doctest.h>

#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/team/speculation.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// A manager, agent 0, and workers 1, 2, … of these speeds, in Mf.
class Desk {
 public:
  explicit Desk(const std::vector<std::uint64_t>& speeds)
      : team_({.window = 2}, 1), keys_(SignatureScheme::modelled, 1, 9) {
    group_ = roster_.add("member", 9, "hierarchy_member");
    std::vector<OrgNode> nodes{{.position = 0, .holder = agent(0)}};
    for (std::uint32_t i = 1; i <= speeds.size(); i++)
      nodes.push_back(
          {.position = i, .holder = agent(i), .parent = 0, .skills = 1, .speed = speeds[i - 1] * 1'000'000});
    act([&](const View& view, Outbox&) {
      team_.reset(view, nodes, {});
      for (std::uint32_t i = 1; i <= speeds.size(); i++) team_.tasks().note_joined(view, agent(i), 1, {});
    });
  }

  void wait_until(Duration since_start) { now_ = Time(since_start); }

  void add(std::uint32_t task, std::uint64_t mflops, std::vector<std::uint32_t> after = {},
           std::vector<std::uint64_t> takes = {}) {
    HierarchyDelegate order;
    order.name = {1, task};
    order.urgency = 100 - task;
    order.task.flops = order.task.actual_flops = mflops * 1'000'000;
    order.task.after = std::move(after);
    order.task.takes = std::move(takes);
    team_.tasks().enqueue(share(std::move(order)));
  }

  using Given = std::map<std::uint32_t, std::uint32_t>;  ///< worker by task
  Given dispatch() {
    return act([&](const View& view, Outbox& out) { team_.dispatch(view, {}, out); });
  }
  Given dispatch_again() {
    return act([&](const View& view, Outbox& out) { start_speculative_copies(team_, view, {}, out); });
  }
  /// False if another has done it.
  bool finish(std::uint32_t task, std::uint32_t worker, Duration elapsed) {
    bool news = false;
    HierarchyResult result;
    result.name = {1, task};
    result.completed = true;
    result.worker = agent(worker);
    result.elapsed = elapsed;
    act([&](const View& view, Outbox& out) { news = team_.tasks().settle(view, agent(worker), result, out); });
    return news;
  }
  /// True if that is news.
  bool note_finished(std::uint32_t task, std::uint32_t worker) {
    return team_.tasks().note_finished(agent(worker), {1, task});
  }
  const std::vector<std::uint32_t>& recalled() const { return recalled_; }
  std::uint64_t bytes() const { return bytes_; }  ///< of data with the last orders

 private:
  template <class Step>
  Given act(Step&& step) {
    Random random(Stream(1, "desk"));
    Crypto crypto(keys_, agent(0), {});
    const View view{agent(0), now_, group_, roster_, random, crypto};
    Outbox out;
    step(view, out);
    Given given;
    bytes_ = 0;
    for (const Effect& effect : out.effects()) {
      const auto* send = std::get_if<Send>(&effect);
      const auto* transfer = std::get_if<Transfer>(&effect);
      const AgentId to = send ? send->to.only() : transfer->to;
      const RecordPtr& body = send ? send->body : transfer->body;
      if (const auto* order = body->as<HierarchyDelegate>())
        given[order->name.task] = index(to), bytes_ += size_of(order->input);
      else
        recalled_.push_back(index(to));
    }
    return given;
  }

  Team team_;
  Roster roster_;
  AgentRange group_;
  KeyRing keys_;
  Time now_{};
  std::vector<std::uint32_t> recalled_;
  std::uint64_t bytes_ = 0;
};

}  // namespace

TEST_CASE("hierarchy team: work goes where it is done soonest, also if that is behind other work") {
  Desk desk({100, 1000, 400});
  for (std::uint32_t task = 0; task < 4; task++) desk.add(task, 1000);
  CHECK(desk.dispatch() ==
        Desk::Given{{0, 2}, {1, 2}, {2, 3}});  // the fourth waits for the fast one, which has its fill
  desk.wait_until(1s);
  CHECK(desk.finish(0, 2, 1s));
  CHECK(desk.dispatch() == Desk::Given{{3, 2}});
}

TEST_CASE("hierarchy team: equal work is shared out evenly, and goes to who has been idle longest") {
  Desk desk({1000, 1000, 1000});
  for (std::uint32_t task = 0; task < 3; task++) desk.add(task, 1000);
  CHECK(desk.dispatch() == Desk::Given{{0, 1}, {1, 2}, {2, 3}});
  Duration now = 1s;
  for (const std::uint32_t worker : {2u, 3u, 1u}) {
    desk.wait_until(now += 1ms);
    CHECK(desk.finish(worker - 1, worker, 1s));
  }
  desk.add(3, 1000);
  CHECK(desk.dispatch() == Desk::Given{{3, 2}});
}

TEST_CASE("hierarchy team: a task goes to its data, which do not travel again") {
  Desk desk({1000, 1000});
  desk.add(0, 1000), desk.add(1, 1000);
  CHECK(desk.dispatch() == Desk::Given{{0, 1}, {1, 2}});
  desk.wait_until(1s);
  CHECK(desk.finish(0, 1, 1s));
  CHECK(desk.finish(1, 2, 1s));
  desk.add(2, 1000, {0, 1}, {1000, 50'000'000});
  CHECK(desk.dispatch() == Desk::Given{{2, 2}});
  CHECK(desk.bytes() == 1000);
}

TEST_CASE("hierarchy team: what is late is given out again, and the first result counts") {
  Desk desk({1000, 1000});
  desk.add(0, 1000), desk.add(1, 1000);
  CHECK(desk.dispatch() == Desk::Given{{0, 1}, {1, 2}});
  desk.wait_until(1s);
  CHECK(desk.finish(0, 1, 1s));
  desk.wait_until(1500ms);
  CHECK(desk.dispatch_again().empty());  // half as long again is nothing
  desk.wait_until(2400ms);
  CHECK(desk.dispatch_again() == Desk::Given{{1, 1}});
  CHECK(desk.dispatch_again().empty());
  desk.wait_until(3400ms);
  CHECK(desk.finish(1, 1, 1s));
  CHECK(desk.recalled() == std::vector<std::uint32_t>{2});
}

TEST_CASE("hierarchy team: what is done is not given out again while its result travels") {
  Desk desk({1000, 1000, 1000});
  for (std::uint32_t task = 0; task < 3; task++) desk.add(task, 1000);
  CHECK(desk.dispatch() == Desk::Given{{0, 1}, {1, 2}, {2, 3}});
  desk.wait_until(1s);
  CHECK(desk.finish(0, 1, 1s));
  CHECK(desk.note_finished(1, 2));
  CHECK_FALSE(desk.note_finished(1, 2));
  CHECK_FALSE(desk.note_finished(2, 2));  // another has it
  desk.wait_until(60s);
  CHECK(desk.dispatch_again() == Desk::Given{{2, 1}});  // still computed, as far as anybody knows
  CHECK(desk.finish(1, 2, 1s));
}

TEST_CASE("hierarchy team: HEFT keeps a chain on the fast machine and gives the slow one what fits beside it") {
  std::vector<JobTask> tasks{{.flops = 4000}, {.flops = 4000, .after = {0}}, {.flops = 2000}};
  std::vector<OrgNode> nodes{{.position = 0, .holder = agent(0)},
                             {.position = 1, .holder = agent(1), .parent = 0, .skills = 1, .speed = 2000},
                             {.position = 2, .holder = agent(2), .parent = 0, .skills = 1, .speed = 1000}};
  const std::vector<AgentId> chosen = plan_by_heft(tasks, nodes, {});
  CHECK(chosen == std::vector<AgentId>{agent(1), agent(1), agent(2)});
}

}  // namespace conclave
