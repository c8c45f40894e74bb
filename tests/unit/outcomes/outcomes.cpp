// What runs report, as values: each outcome is told a few events and asked for numbers that follow from them by hand.

#include <doctest/doctest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "core/catalog.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/delivery/events.hpp"
#include "words/hierarchy/events.hpp"

using namespace conclave;
using namespace std::chrono_literals;
using Json = nlohmann::ordered_json;

namespace {

constexpr AgentId kFirst{0}, kSecond{1}, kThird{2};

/// Three honest agents and an outcome that watches them.
struct Stage {
  Roster roster;
  std::unique_ptr<Outcome> outcome;

  Stage(const std::string& name, const std::string& group) {
    roster.add(group, 3, "any");
    Diagnostics none;
    outcome = OutcomeCatalog::configure(name, Value(), none).make({roster, 1, kStartOfRun, kNever});
  }
  template <class Kind>
  void tell(Duration at, AgentId agent, Kind record) {
    outcome->observe({.time = kStartOfRun + at,
                      .agent = agent,
                      .kind = EventKind::emitted,
                      .type = &kRecordType<Kind>,
                      .record = share(std::move(record))});
  }
  Json value() const { return outcome->value({kStartOfRun + 100s, false}); }
};

}  // namespace

TEST_CASE("outcomes: a run without anything of a family reports nothing of it") {
  for (const std::string& name : OutcomeCatalog::names()) {
    const Stage stage(name, "agent");
    CHECK_MESSAGE(stage.value().is_null(), name);
    CHECK_MESSAGE(stage.outcome->summary({kStartOfRun, false}).empty(), name);
  }
}

TEST_CASE("outcomes: broadcasts end with their last honest delivery, and the median of two is their mean") {
  Stage stage("broadcast", "replica");
  for (const std::uint64_t number : {1, 2, 3}) stage.tell(0s, kFirst, BroadcastStarted{.number = number});
  const auto deliver = [&](std::uint64_t number, AgentId by, Duration at) {
    stage.tell(at, by, BroadcastDelivered{.origin = kFirst, .number = number});
  };
  for (const AgentId by : {kFirst, kSecond}) deliver(1, by, 5ms), deliver(2, by, 5ms), deliver(3, by, 5ms);
  deliver(1, kThird, 10ms);
  deliver(2, kThird, 30ms);
  Json value = stage.value();
  value.erase("definitions");
  CHECK(value == Json{{"broadcasts", 3},
                      {"deliveries", 8},
                      {"complete", 2},
                      {"latency_median_ns", 20'000'000},
                      {"latency_worst_ns", 30'000'000}});
}

TEST_CASE("outcomes: a copy counts once however often it comes, and what never came is unsettled") {
  Stage stage("delivery", "peer");
  stage.tell(0s, kFirst, MessageSubmitted{.number = 1, .to = {kFirst, 3, {}}});
  const MessageName message{kFirst, 0, 1};
  stage.tell(10ms, kSecond, MessageReceived{.message = message});
  stage.tell(20ms, kSecond, MessageReceived{.message = message});
  stage.tell(30ms, kFirst, MessageSettled{.number = 1, .to = kSecond, .state = "delivered", .attempts = 2});
  const Json value = stage.value();
  CHECK(value["messages"] == 1);
  CHECK(value["sent"] == 2);
  CHECK(value["delivered"] == 1);
  CHECK(value["duplicates"] == 1);
  CHECK(value["confirmed"] == 1);
  CHECK(value["unsettled"] == 1);
  CHECK(value["latency_ns"]["worst"] == 10'000'000);
  CHECK(value["latency_ns"]["moments"] == Json{{"count", 1}, {"mean", 1e7}, {"variance", nullptr}});
  CHECK(value["attempts"]["mean"] == 2.0);
}

TEST_CASE("outcomes: what is left undone is missing from the welfare of an auction, not from its optimum") {
  Stage stage("auction", "bidder");
  AuctionOpened opened;
  opened.auction = 1;
  opened.terms.scoring = "weighted_sum";
  for (const std::uint64_t number : {1, 2}) {
    AuctionTask task;
    task.number = number;
    task.name = number == 1 ? "the \"first\"" : "Münster";
    task.reserve = 10'000'000;
    opened.tasks.push_back(task);
  }
  stage.tell(0s, kFirst, std::move(opened));
  const auto bid = [&](AgentId bidder, std::uint64_t task, Millionths cost) {
    stage.tell(1ms, bidder, BidPlaced{.auctioneer = kFirst, .auction = 1, .task = task, .price = cost, .cost = cost});
  };
  bid(kSecond, 1, 4'000'000);
  bid(kThird, 2, 7'000'000);
  stage.tell(2ms, kFirst, TaskAwarded{.auction = 1, .task = 1, .bidder = kSecond, .payment = 5'000'000});
  stage.tell(3ms, kSecond, TaskLeft{.auctioneer = kFirst, .task = 1, .executed = true});
  stage.tell(4ms, kFirst, BidderPaid{.auction = 1, .task = 1, .bidder = kSecond, .amount = 5'000'000});
  stage.tell(4ms, kFirst, TaskClosed{.auction = 1, .task = 1, .done = true, .bidder = kSecond});
  stage.tell(4ms, kFirst, TaskClosed{.auction = 1, .task = 2, .reason = "nobody answered"});
  const Json value = stage.value();
  CHECK(value["done"] == 1);
  CHECK(value["failed"] == 1);
  CHECK(value["welfare"] == 6.0);
  CHECK(value["optimum"] == 9.0);
  CHECK(value["shortfall"] == 3.0);
  CHECK(value["missed"] == 1);
  CHECK(value["earned"] == Json{{"bidder[1]", 1.0}});
  const Json& tasks = value["auctions"][0]["tasks"];
  CHECK(tasks[0]["name"] == "the \"first\"");
  CHECK(tasks[0]["winner"] == "bidder[1]");
  CHECK(tasks[1]["name"] == "Münster");
  CHECK(tasks[1]["why"] == "nobody answered");
}

TEST_CASE("outcomes: a task that two agents hold counts once, at its best") {
  Stage stage("bundles", "robot");
  for (const auto& [robot, score] : {std::pair(kFirst, 3'000'000), std::pair(kSecond, 5'000'000)}) {
    BundlesBegun begun;
    begun.worth.scores = {score, 0};
    begun.capacity = 1;
    stage.tell(0s, robot, std::move(begun));
    stage.tell(1ms, robot, BundleAgreed{.rounds = 2, .tasks = {1}});
  }
  stage.tell(2ms, kFirst, TaskLeft{.task = 1, .executed = true});
  const Json value = stage.value();
  CHECK(value["taken"] == 1);
  CHECK(value["taken_twice"] == 1);
  CHECK(value["value"] == 5.0);
  CHECK(value["done_value"] == 3.0);
  CHECK(value["optimum"] == 5.0);
  CHECK(value["done_gap"] == doctest::Approx(0.4).scale(0));
}

TEST_CASE("outcomes: what a hierarchy measured stands beside what it predicted") {
  Stage stage("hierarchy", "member");
  stage.tell(0s, kFirst, JobSubmitted{.job = 7, .tasks = 2});
  stage.tell(1s, kFirst, JobStarted{.job = 7});
  stage.tell(1s, kSecond, TaskStarted{.job = 7, .task = 1});
  stage.tell(1s, kThird, TaskStarted{.job = 7, .task = 2});
  stage.tell(2s, kSecond, TaskFinished{.job = 7, .task = 1, .elapsed = 1s});
  stage.tell(4s, kThird, TaskFinished{.job = 7, .task = 2, .elapsed = 3s});
  stage.tell(5s, kFirst, JobFinished{.job = 7, .completed = 2, .makespan = 4s});
  stage.tell(6s, kFirst, JobAccepted{.job = 7});
  const Json value = stage.value();
  const Json& job = value["jobs"][0];
  CHECK(job["job"] == 7);
  CHECK(job["completed"] == 2);
  CHECK(job["turnaround_ns"] == 6'000'000'000);
  CHECK(job["measured"]["makespan_ns"] == 4'000'000'000);
  CHECK(job["measured"]["load_max"] == 750);
  CHECK(job["predicted"].is_null());
  CHECK(value["load_distribution"]["busy_median_ns"] == 2'000'000'000);
}
