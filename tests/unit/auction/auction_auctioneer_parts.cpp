// The parts of an auctioneer, each without the auctioneer and without bidders.

#include <doctest/doctest.h>

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "protocols/auction/detail/auction_retries.hpp"
#include "protocols/auction/detail/auction_sessions.hpp"
#include "protocols/auction/detail/call_queue.hpp"
#include "protocols/auction/detail/call_schedule.hpp"
#include "protocols/auction/detail/call_times.hpp"
#include "protocols/auction/selling/input_link.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;
using CallDelays = std::map<std::uint64_t, Duration>;

/// A network without delays, whose hosts compute 1 Gflop/s and whose bidders have the default options.
class PlainBidders final : public NetworkEstimate {
 public:
  AgentsEstimate of(AgentRange agents) const override { return {.count = agents.count, .speed = {1'000'000'000}}; }
  const Value* options(std::string_view /*group*/, std::string_view component) const override {
    return component == "bidder" ? &defaults_ : nullptr;
  }

 private:
  Value defaults_ = Value::map();
};

/// One auctioneer and three bidders. A task computes for 2 s, for which a bidder promises 3.1 s. The bidding and the
/// answer to an award may each take 100 ms, and `call_again` is 1 s.
struct PartsMarket {
  static constexpr std::uint32_t kBidders = 3;
  static constexpr Time kDue{10s};

  static Roster make_roster() {
    Roster roster;
    roster.add("auctioneer", 1, "auctioneer");
    roster.add("bidder", kBidders, "bidder");
    return roster;
  }
  static AuctioneerOptions make_options() {
    AuctioneerOptions options;
    TaskOptions plan;
    plan.operations = {2'000'000'000};
    plan.due = 10s;
    options.tasks = {plan};
    return options;
  }
  AuctionTask task(std::uint64_t number) const { return options.task(number, Stream()); }
  /// Opens an auction for the task, and ends its bidding without any answer.
  Session& settle(std::uint64_t number) {
    AuctionTask offered = task(number);
    if (schedule.contains(number)) schedule.begin_call(view.now, offered);
    Session& session = sessions.open({offered});
    schedule.prepare(view.now, session);
    queue.prepare(session);
    session.settled = true;
    return session;
  }
  static void decline_all(Session& session, std::string_view reason) {
    for (std::uint32_t bidder = 1; bidder <= kBidders; bidder++) session.declined[agent(bidder)] = reason;
  }
  /// Ends an auction whose task is to be offered again.
  void end_unsold(Session& session) {
    sessions.give_back(session, 0);
    sessions.release_bidders(session);
    queue.note_call_result(view, session, out);
    sessions.forget(session);
  }
  /// The delay of each task's timer that has been set since the last time, and not cancelled.
  CallDelays take_timers() {
    CallDelays delays;
    for (const Effect& effect : out.effects()) {
      if (const auto* set = std::get_if<SetTimer>(&effect)) delays[set->key.id] = set->after;
      if (const auto* cancel = std::get_if<CancelTimer>(&effect)) delays.erase(cancel->key.id);
    }
    out.clear();
    return delays;
  }

  Roster roster = make_roster();
  PlainBidders estimate;
  Deployment deployment{roster, roster.groups()[0], agent(0), 1, 0, estimate};
  AuctioneerOptions options = make_options();
  std::unique_ptr<Mechanism> mechanism = options.make_mechanism();
  TaskLimits limits{options, deployment};
  CallTimes times{options, *mechanism, limits, deployment};
  AuctionSessions sessions;
  CallSchedule schedule{0, 3, times, sessions};
  InputLink input_link{AgentsEstimate()};
  CallQueue queue{{options, *mechanism, kBidders, times, sessions, input_link, nullptr, schedule}};
  AuctionRetries retries{{options, *mechanism, kBidders, times, limits, schedule, queue}};
  KeyRing keys{SignatureScheme::modelled, 1, kBidders + 1};
  Crypto crypto{keys, agent(0), {}};
  Random random{Stream(1, "agent")};
  View view{agent(0), Time(), roster.groups()[0].agents, roster, random, crypto};
  Outbox out;
};

}  // namespace

TEST_CASE_FIXTURE(PartsMarket, "call times: a plain call leaves the promise, and a rushed one only the computation") {
  CHECK(times.last_plain_call(task(1), kDue) == kDue - 3300ms);
  CHECK(times.plain_limit(kDue - 3300ms, task(1), kDue) == 3100ms);
  CHECK(times.next_forced_call(Time(), task(1), kDue) == kDue - 3300ms);
  const Time last = times.last_call(task(1), kDue);
  CHECK(last == kDue - 2s - 1ns);
  CHECK(times.next_forced_call(kDue - 3300ms, task(1), kDue) == last);
  CHECK(times.rushed_limit(last, task(1), kDue) >= 3100ms);
  CHECK(times.rushed_limit(last + 1ns, task(1), kDue) == 0s);
  times.note_speed(agent(2), 2'000'000'000);
  CHECK(times.last_call(task(1), kDue) == last + 1s);
}

TEST_CASE_FIXTURE(PartsMarket, "call times: slow answers advance the last call, but not beyond the last plain call") {
  Session session;
  session.settled = session.closed_early = true;
  session.slowest_answer = 8ms;
  const Time last = times.last_call(task(1), kDue);
  times.measure_answers(Time(8ms), session, kBidders);
  CHECK(times.last_call(task(1), kDue) == last - 25ms);  // 2.5 round trips with a margin of 25%
  session.slowest_answer = 5s;
  times.measure_answers(Time(5s), session, kBidders);
  CHECK(times.last_call(task(1), kDue) == times.last_plain_call(task(1), kDue));
}

TEST_CASE_FIXTURE(PartsMarket, "call times: a full window with a missing answer shortens urgent calls for a while") {
  Session session;
  session.settled = true;
  session.deadline = Time(100ms);
  session.slowest_answer = 2ms;
  times.measure_answers(session.deadline, session, kBidders);
  Session next;
  next.opened = Time(1s);
  CHECK(times.bid_window(next, true) == 8ms);
  CHECK(times.bid_window(next, false) == 100ms);
  next.opened = Time(6s);
  CHECK(times.bid_window(next, true) == 100ms);
}

TEST_CASE_FIXTURE(PartsMarket, "auction sessions: a task that is offered again outlasts its first auction") {
  sessions.number_from(40);
  Session& first = sessions.open({task(1), task(2)});
  CHECK(sessions.find(41) == &first);
  CHECK(!sessions.settled_of_task(1));
  first.settled = first.states[0].closed = true;
  CHECK(sessions.settled_of_task(1) == &first);
  sessions.give_back(first, 1);
  const Session& second = sessions.open({task(2)});
  CHECK((second.overlapped && !first.overlapped));
  CHECK(sessions.release_bidders(first));
  CHECK(!sessions.release_bidders(first));
  sessions.forget(first);
  CHECK((!sessions.find(41) && !sessions.has_task(1)));
  CHECK(sessions.of_task(2) == &second);
  CHECK_THROWS_AS(sessions.forget(second), std::logic_error);
  CHECK_THROWS_AS(sessions.open({task(2)}), std::logic_error);
}

TEST_CASE_FIXTURE(PartsMarket, "call schedule: tasks of one request share a call unless they exclude other bidders") {
  for (std::uint64_t number = 1; number <= 5; number++) schedule.add(Time(), task(number), kDue, 1s, out);
  CHECK(schedule.exclude(5, {agent(1)}) == 1);
  const auto none_queued = [](std::uint64_t) { return false; };
  CHECK(schedule.gather_lot(2, none_queued, out).size() == 3);
  CHECK(schedule.gather_lot(4, none_queued, out).size() == 1);
  CHECK((take_timers() == CallDelays{{2, 1s}, {4, 1s}, {5, 1s}}));
  sessions.open({task(1), task(2), task(3)});
  schedule.set_timers_again(Time(2s), out);
  CHECK((take_timers() == CallDelays{{4, 0s}, {5, 0s}}));
}

TEST_CASE_FIXTURE(PartsMarket, "call schedule: the time until a task is due limits its next call and its promises") {
  AuctionTask offered = task(1);
  schedule.add(Time(), offered, kDue, 0s, out);
  schedule.schedule_call(Time(), 1, kDue, out);
  schedule.advance_call(Time(1s), 1, 8s, out);
  CHECK((take_timers() == CallDelays{{1, 5700ms}}));
  schedule.begin_call(Time(5s), offered);
  CHECK(offered.within == 4800ms);
  CHECK(schedule.at(1).calls == 1);
  CHECK(!schedule.is_rushed(Time(5s), 1));
  schedule.rush(1);
  Session& session = sessions.open({offered});
  schedule.prepare(Time(5s), session);
  CHECK((session.due == kDue && session.states[0].rushed));
  CHECK(!schedule.is_rushed(Time(9s), 1));
}

TEST_CASE_FIXTURE(PartsMarket,
                  "call queue: a task without a deadline waits for reserved bidders `busy_retries` times") {
  options.busy_retries = 2;
  for (std::uint32_t waits = 0; waits < 2; waits++) {
    Session& session = settle(1);
    CHECK(!queue.wait_for_bidders(view, session, 0));  // Silent bidders are not busy.
    decline_all(session, kBusyReason);
    REQUIRE(queue.wait_for_bidders(view, session, 0));
    end_unsold(session);
    queue.withdraw(view, 1, out);
  }
  Session& last = settle(1);
  decline_all(last, kBusyReason);
  CHECK(!queue.wait_for_bidders(view, last, 0));
  queue.forget(1);
  CHECK(queue.wait_for_bidders(view, last, 0));
}

TEST_CASE_FIXTURE(PartsMarket, "call queue: a new task queues behind an older one, which free capacity calls at once") {
  for (std::uint64_t number = 3; number <= 4; number++) schedule.add(Time(), task(number), kDue, 0s, out);
  CHECK(!queue.queue_behind_others(view, {task(3)}, out));
  Session& session = settle(3);
  decline_all(session, kBusyReason);
  schedule.schedule_call(Time(), 3, queue.wait_for_bidders(view, session, 0).value_or(Time()), out);
  end_unsold(session);
  CHECK(queue.queue_behind_others(view, {task(4)}, out));
  CHECK(take_timers().at(3) > 0s);
  queue.note_free_capacity(view, out);
  CHECK((take_timers() == CallDelays{{3, 0s}}));
  std::vector<std::uint64_t> called;
  const auto note_call = [&](const std::vector<AuctionTask>& tasks) { called.push_back(tasks.front().number); };
  queue.call(3, note_call, out);
  CHECK(called.front() == 3);
  CHECK(!queue.contains(3));
}

TEST_CASE_FIXTURE(PartsMarket, "auction retries: silence doubles the delay until attempts and recalls are used up") {
  options.reawards = 2;
  options.recalls = 1;
  for (const Duration delay : {1s, 2s, 4s}) {
    Session& session = settle(1);
    CHECK(retries.has_awards_left(session, 0));
    REQUIRE(retries.schedule_retry(view, session, 0, out));
    CHECK((take_timers() == CallDelays{{1, delay}}));
    end_unsold(session);
    view.now += delay;
  }
  CHECK(!retries.schedule_retry(view, settle(1), 0, out));
}

TEST_CASE_FIXTURE(PartsMarket,
                  "auction retries: a task that all bidders refuse is offered again only until it is due") {
  Session& without_due = settle(1);
  decline_all(without_due, kTooExpensiveReason);
  CHECK(!retries.schedule_retry(view, without_due, 0, out));
  schedule.add(Time(), task(2), kDue, 0s, out);
  Session& with_due = settle(2);
  decline_all(with_due, kTooExpensiveReason);
  CHECK(retries.schedule_retry(view, with_due, 0, out));
  CHECK((take_timers() == CallDelays{{2, 1s}}));
  CHECK(!retries.cannot_meet_due(kDue - 2100ms, with_due, 0));
  CHECK(retries.cannot_meet_due(kDue - 2s, with_due, 0));
}

TEST_CASE_FIXTURE(PartsMarket, "auction retries: a recall starts at once, without the bidders that have failed") {
  options.reawards = 0;
  options.recalls = 1;
  Session& session = settle(1);
  session.evaluated.push_back({.bidder = agent(2), .offer = {.task = 1}});
  session.states[0].attempts = 1;
  session.states[0].tried = {agent(1)};
  CHECK(!retries.has_awards_left(session, 0));
  REQUIRE(retries.schedule_retry(view, session, 0, out));
  CHECK((take_timers() == CallDelays{{1, 0s}}));
  end_unsold(session);
  CHECK((settle(1).excluded == std::set{agent(1)}));
}

}  // namespace conclave
