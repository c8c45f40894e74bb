// The list of single deviations names messages that exist, and each of them once.

#include "tools/explorer/generation/single_deviations.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "tools/explorer/execution/message_receivers.hpp"
#include "unit/search/recorded_execution.hpp"

namespace conclave::recorded {
namespace {

/// The listed link faults that select a kind of message.
std::vector<Deviation> message_faults(const Recording& run) {
  std::vector<Deviation> faults = single_deviations(run.execution, run.scenario.roster, run.adversary, kHop);
  std::erase_if(faults, [](const Deviation& each) { return !each.of_link() || !each.kind; });
  return faults;
}

/// The agents at which the fault affects a message.
AgentSet affected_receivers(const Deviation& fault, const Execution& execution) {
  AgentSet receivers = 0;
  for (const InjectionPoint& point : execution.injection_points) {
    if (point.from != fault.agent || point.kind != fault.kind || point.view != fault.view || point.slot != fault.slot)
      continue;
    for (const EarlyMessage& message : point.early)
      if (fault.nth.any() || fault.nth.number == message.nth) receivers |= message.receivers & fault.others;
  }
  return receivers;
}

TEST_CASE("each single link fault affects all of its receivers, and is listed once") {
  for (const LinkAssumption links : {LinkAssumption::lossy, LinkAssumption::reliable, LinkAssumption::timely}) {
    Recording run;
    run.adversary.links = links;
    const std::vector<Deviation> faults = message_faults(run);
    REQUIRE(faults.size() > 100);

    CHECK(std::ranges::all_of(
        faults, [&](const Deviation& each) { return affected_receivers(each, run.execution) == each.others; }));
    CHECK(std::ranges::all_of(faults, [&](const Deviation& each) { return std::ranges::count(faults, each) == 1; }));
  }
}

TEST_CASE("a message is singled out only if its receiver gets several like it") {
  std::set<std::uint64_t> lost, late;
  for (const Deviation& fault : message_faults(Recording())) {
    if (fault.nth.any()) continue;
    CHECK(fault.kind == &kRecordType<Status>);
    if (fault.act == Deviation::Act::lose) lost.insert(fault.nth.number);
    if (fault.act == Deviation::Act::delay) late.insert(fault.nth.number);
  }
  CHECK(lost == std::set<std::uint64_t>{1, 2, 3});
  CHECK(late == lost);
}

TEST_CASE("no single link fault aims at a message that is sent after the faults have ended") {
  Recording run;
  const auto& points = run.execution.injection_points;
  run.adversary.heal_at = std::ranges::find(points, &kRecordType<Status>, &InjectionPoint::kind)->first;

  const std::vector<Deviation> faults = message_faults(run);
  CHECK(std::ranges::count(faults, &kRecordType<Accept>, &Deviation::kind) > 0);
  CHECK(std::ranges::count(faults, &kRecordType<Status>, &Deviation::kind) == 0);
}

Event sending(std::uint64_t number, AgentId to) {
  return {.time = kStartOfRun + Duration(number),
          .agent = agent(0),
          .kind = EventKind::sent,
          .peer = to,
          .message = number};
}

TEST_CASE("the receivers of a broadcast come from its copies, and a message to the sender only takes an ordinal") {
  MessageReceivers receivers;
  receivers.note_sent(sending(0, agent(0)), 0);
  receivers.note_sent(sending(1, agent(3)), 1);
  receivers.note_copy({.agent = agent(1), .kind = EventKind::delivered, .peer = agent(0), .message = 2});
  receivers.note_sent(sending(2, kNobody), 0);
  receivers.note_copy({.agent = agent(2), .kind = EventKind::dropped, .peer = agent(0), .message = 2});

  const std::vector<std::vector<EarlyMessage>> expected{{{2, kStartOfRun + Duration(2), 0x6}},
                                                        {{1, kStartOfRun + Duration(1), 0x8}}};
  CHECK(receivers.early_messages(2) == expected);
}

TEST_CASE("the first messages are counted for each link") {
  MessageReceivers receivers;
  for (std::uint64_t number = 0; number < 10; number++)
    receivers.note_sent(sending(number, agent(number < 5 ? 1 : 2)), 0);

  const std::vector<std::vector<EarlyMessage>> early = receivers.early_messages(1);
  std::vector<std::uint64_t> ordinals;
  for (const EarlyMessage& message : early.front()) ordinals.push_back(message.nth);
  CHECK(ordinals == std::vector<std::uint64_t>{1, 2, 3, 6, 7, 8});
}

}  // namespace
}  // namespace conclave::recorded
