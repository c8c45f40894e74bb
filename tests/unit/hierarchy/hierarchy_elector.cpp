// One elector without the others: when it leads, when it steps down, and whose word it takes for that.

#include <doctest/doctest.h>

#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/elector.hpp"
#include "unit/hierarchy/lone_member.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// An elector that has started at time 0. The lease is 400 ms.
struct LoneElector final : LoneMember, TaskFlowCallbacks, ElectorCallbacks {
  explicit LoneElector(std::uint32_t rank) : LoneMember(rank) { elector.start(view, false, out); }

  void receive(AgentId from, const RecordPtr& body) { elector.on_message(view, {from, body}, out); }
  bool leads_at(Duration since_start) {
    view.now = Time(since_start);
    elector.check_lease(view, TimerFired{{.name = MemberTimer::kBeat}}, out);
    return leadership.leads();
  }

  void take_root_place(const View&, std::vector<OrgNode>, bool, Outbox&) override { FAIL("there is no job"); }
  void accuse(const View&, const MemberAccusation&, Outbox&) override {}
  void settle_at_root(const View&, const HierarchyResult&, Outbox&) override {}
  void note_effort_at_root(const View&, const HierarchyResult&, Outbox&) override {}
  std::uint32_t kinds_left_to_root() const override { return 0; }
  void forget_manager() override {}
  void leave_place(const View&, std::string, Outbox&) override {}
  void neighbours_changed(const View&, Outbox&) override {}
  void probe(const View&, AgentId, Outbox&) override {}
  void suspect(const View&, AgentId, Outbox&) override {}

  Profile profile{.abilities = {80, 80}};
  ClockTolerance clocks{ideal_network()};
  Oversight oversight{{.beat = options.heartbeat, .timeout = options.timeout}, MemberTimer::kSilence};
  SendQueue send_queue{kLongestDuration};
  std::unique_ptr<Scheduler> scheduler = make_scheduler(options, deployment());
  TaskFlow tasks{{options, profile, leadership, place}, *scheduler, deployment(), *this};
  Elector elector{
      {options, profile, clocks, place, oversight, send_queue, leadership, tasks}, *scheduler, deployment(), *this};
};

TEST_CASE("elector: the root leads for one lease after the latest heartbeat that a majority has confirmed") {
  LoneElector root(0);
  CHECK(root.leads_at(300ms));
  root.elector.on_elector_beat(root.view, agent(1), {.echo = Time(200ms)}, root.out);
  CHECK(root.leads_at(590ms));
  CHECK(!root.leads_at(600ms));
}

TEST_CASE("elector: an ordinary member cannot depose the root without proof of a later term") {
  LoneElector root(0);
  const RecordPtr superseded = share(HierarchySuperseded{.epoch = {7, 1}});
  root.receive(agent(5), superseded);
  CHECK(root.leadership.leads());
  root.receive(agent(1), superseded);
  CHECK(!root.leadership.leads());
  CHECK(root.leadership.known() == Epoch{7, 0});
}

TEST_CASE("elector: a candidate takes over with the grant of a second elector") {
  LoneElector candidate(1);
  candidate.view.now = Time(1s);
  candidate.elector.on_root_suspected(candidate.view, candidate.out);
  CHECK(candidate.receivers<ElectionCall>() == std::vector{agent(0), agent(2)});
  CHECK(!candidate.leadership.leads());
  candidate.receive(agent(2), share(ElectionAnswer{.epoch = {4, 1}}));
  CHECK(candidate.leadership.leads());
  CHECK(candidate.leadership.known() == Epoch{4, 1});
}

}  // namespace
}  // namespace conclave
