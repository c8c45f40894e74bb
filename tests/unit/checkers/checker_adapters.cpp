// Shipped checkers inside a user's checker judge the events that it hands them, which the run itself never has.

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checkers/order_checker.hpp"
#include "core/catalog.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/events.hpp"
#include "words/delivery/events.hpp"

using namespace conclave;

namespace {

CheckerCatalog::Chosen configured_checker(std::string_view name) {
  Diagnostics diagnostics;
  return CheckerCatalog::configure(name, Value(), diagnostics);
}

const bool registered = [] {
  struct Silent final : Checker {
    void observe(const Event&) override {}
    Verdict conclude(const RunEnd&) override { return {.judged = 0}; }
  };
  return CheckerCatalog::add<Silent>({.name = "test_adapter", .family = "any", .summary = "a checker of the tests"});
}();

/// The events of two agents, a millisecond apart, which the run's WorkRecorder does not see.
class HandedEvents {
 public:
  HandedEvents() { roster_.add("node", 2, "raft"); }

  template <class Kind>
  void emit(std::uint32_t by, Kind record) {
    events_.push_back({.time = Time(std::chrono::milliseconds(events_.size())),
                       .agent = agent(by),
                       .number = events_.size(),
                       .kind = EventKind::emitted,
                       .type = &kRecordType<Kind>,
                       .record = share(std::move(record))});
  }
  void submit(std::uint64_t number) {
    emit(0, MessageSubmitted{.number = number, .to = {.first = agent(1), .count = 1}});
  }
  void receive(std::uint64_t number) { emit(1, MessageReceived{.message = {agent(0), 0, number}}); }

  /// Returns the violation that a shipped checker finds if it is made with the facts of a user's checker.
  std::string violation(std::string_view shipped) {
    CheckerCatalog::Chosen adapter = configured_checker("test_adapter");
    adapter.make = configured_checker(shipped).make;
    CheckerSet checkers({&adapter, 1}, facts_);
    checkers.replay(events_);
    const CheckResult result = checkers.conclude({Time(std::chrono::seconds(1)), false}).front();
    return result.violated() ? result.reported().detail : "";
  }
  /// Hands over the events since the last call.
  void hand_to(Checker& checker) {
    for (const Event& event : std::exchange(events_, {})) checker.observe(event);
  }
  RunFacts users_facts() const { return {roster_, 1, kStartOfRun, kNever}; }
  /// Whether a shipped checker reads a source of the run if it is made with the facts of the checker `holder`.
  bool shares_a_source(std::string_view shipped, std::string_view holder) {
    CheckerCatalog::Chosen check = configured_checker(holder);
    check.make = configured_checker(shipped).make;
    const CheckerSet checkers({&check, 1}, facts_);
    return work_.interests().contains(EventKind::emitted);
  }

 private:
  Roster roster_;
  WorkRecorder work_;
  const RunFacts facts_{.roster = roster_, .seed = 1, .heal_at = kStartOfRun, .stop_at = kNever, .work = &work_};
  std::vector<Event> events_;
};

}  // namespace

TEST_CASE("adapters: the consensus checkers judge the decisions that a user's checker hands them") {
  const Digest one = Digest::of("one"), other = Digest::of("other");
  HandedEvents run;
  run.emit(1, RequestIssued{.request = 1, .digest = one});
  run.emit(0, Decided{.sequence = 1, .digest = one});
  run.emit(0, Executed{.sequence = 1, .client = agent(1), .request = 1, .digest = one, .result = one});
  run.emit(1, RequestCompleted{.request = 1, .result = one});
  run.emit(0, Decided{.sequence = 1, .digest = other});
  run.emit(1, RequestCompleted{.request = 2, .result = other});
  CHECK(run.violation("agreement").starts_with("slot 1: node[0] decided"));
  CHECK(run.violation("integrity").find("decided slot 1 twice") != std::string::npos);
  CHECK(run.violation("durability").starts_with("request 1 of node[1] was executed at slot 1"));
  CHECK_FALSE(run.violation("belief").empty());
}

TEST_CASE("adapters: the delivery checkers judge the messages that a user's checker hands them") {
  HandedEvents run;
  for (const std::uint64_t number : {1, 2}) run.submit(number);
  for (const std::uint64_t number : {2, 1, 1}) run.receive(number);
  CHECK(run.violation("fifo_order").find("after message 2 of the same conversation") != std::string::npos);
  CHECK(run.violation("key_order").find("after message 2 of the same key") != std::string::npos);
  CHECK(run.violation("no_duplication").starts_with("node[1] was handed message 1 of node[0] again"));
}

TEST_CASE("adapters: the auction checkers judge the bids that a user's checker hands them") {
  HandedEvents run;
  run.emit(0, AuctionOpened{.auction = 1, .terms = {.mechanism = "first_price"}, .tasks = {{.number = 1}}});
  run.emit(0, BidScored{.auction = 1, .task = 1, .bidder = agent(1), .price = 1});
  CHECK(run.violation("auction_awards").find("more than the reserve") != std::string::npos);
}

TEST_CASE("adapters: an OrderChecker keeps its messages when it is moved, and its copy is independent") {
  struct OneLane final : OrderChecker {
    explicit OneLane(const RunFacts& facts) : OrderChecker("author", {}, facts) {}
    std::uint32_t lane_of(const MessageSubmitted&) const override { return 0; }
  };
  HandedEvents run;
  OneLane original(run.users_facts());
  for (const std::uint64_t number : {1, 2}) run.submit(number);
  run.hand_to(original);
  OneLane copy(original);
  OneLane moved(std::move(original));
  for (const std::uint64_t number : {1, 2}) run.receive(number);
  run.hand_to(moved);
  for (const std::uint64_t number : {2, 1}) run.receive(number);
  run.hand_to(copy);
  CHECK(moved.conclude({}).detail.starts_with("2 messages received, none after"));
  CHECK_FALSE(copy.conclude({}).holds);
}

TEST_CASE("adapters: a shipped checker that the scenario names shares the run's sources") {
  CHECK(HandedEvents().shares_a_source("agreement", "agreement"));
}

TEST_CASE("adapters: a liveness checker inside a user's checker judges the run's own work") {
  for (const char* shipped : {"progress", "completion", "conservation"})
    CHECK(HandedEvents().shares_a_source(shipped, "test_adapter"));
  CHECK_FALSE(HandedEvents().shares_a_source("agreement", "test_adapter"));
}
