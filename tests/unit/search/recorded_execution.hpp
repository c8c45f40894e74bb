// A fault-free execution of a small consensus protocol, written down by hand, from which tests derive schedules.
#pragma once

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

#include "simulator/scenario/load.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave::recorded {

struct Ask : RecordOf<Ask> {
  static constexpr std::string_view kName = "recorded_ask";
  std::uint64_t value = 0;
  Meaning meaning() const { return {MessageRole::request}; }
  static void fields(auto& self, auto& field) { field("value", self.value); }
};

struct Offer : RecordOf<Offer> {
  static constexpr std::string_view kName = "recorded_offer";
  std::uint64_t view = 0;
  std::uint64_t slot = 0;
  Meaning meaning() const { return {MessageRole::proposal, "offer", view, slot}; }
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("slot", self.slot);
  }
};

struct Accept : RecordOf<Accept> {
  static constexpr std::string_view kName = "recorded_accept";
  std::uint64_t view = 0;
  std::uint64_t slot = 0;
  Meaning meaning() const { return {MessageRole::vote, "accept", view, slot}; }
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("slot", self.slot);
  }
};

/// It has a view, but no slot.
struct Status : RecordOf<Status> {
  static constexpr std::string_view kName = "recorded_status";
  std::uint64_t view = 0;
  Meaning meaning() const { return {MessageRole::none, "status", view}; }
  static void fields(auto& self, auto& field) { field("view", self.view); }
};

struct Answer : RecordOf<Answer> {
  static constexpr std::string_view kName = "recorded_answer";
  std::uint64_t value = 0;
  Meaning meaning() const { return {MessageRole::reply}; }
  static void fields(auto& self, auto& field) { field("value", self.value); }
};

inline constexpr Duration kHop = std::chrono::milliseconds(1), kTimeout = std::chrono::milliseconds(100);
/// An option of the protocol that only a long outage outlasts.
inline constexpr Duration kLease = std::chrono::seconds(3);
inline constexpr std::uint64_t kFirstView = 5;
inline constexpr std::uint32_t kReplicaCount = 7;
inline constexpr AgentSet kReplicas = 0x7f, kClients = 0x180;

/// The leaders rotate with an offset, so that a generator has to infer it.
constexpr AgentId leader_of(std::uint64_t view) {
  return agent((view + 3) % kReplicaCount);
}

/// Seven replicas with disks, clocks, streams and files decide the slots 0 and 1 for two clients, each in its own view.
class Recording {
 public:
  Recording() {
    adversary.timeouts = {kTimeout};
    adversary.long_durations = {{kLease, "lease"}};
    adversary.set_streams(kReplicas);
    adversary.set_writers(kReplicas);

    for (const std::uint64_t slot : {0u, 1u}) record_slot(slot);
    for (int i = 0; i < 3; i++) send(leader_of(kFirstView + 1), share(Status{.view = kFirstView + 1}), only(agent(0)));
  }

  const Scenario scenario = load();
  Adversary adversary = adversary_of(scenario, {}, 0);
  Execution execution;

 private:
  static Scenario load() {
    const Loaded loaded = load_scenario_text(R"(
platform: { star: { latency: 1ms } }
agents:
  - { group: replica, count: 7, stack: [pbft], disk: { sync: 1ms }, clock: { offset: 1ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 1, every: 1s } }
heal_at: 5s
stop_at: 10s
)",
                                             "recorded.yaml");
    REQUIRE_MESSAGE(loaded.scenario, loaded.errors);
    return *loaded.scenario;
  }

  void record_slot(std::uint64_t slot) {
    const std::uint64_t view = kFirstView + slot;
    const AgentId client = agent(kReplicaCount + slot);
    const AgentRange replicas{agent(0), kReplicaCount};

    send(client, share(Ask{.value = slot}), kReplicas);
    send(leader_of(view), share(Offer{.view = view, .slot = slot}), kReplicas);
    for (const AgentId id : replicas) send(id, share(Accept{.view = view, .slot = slot}), kReplicas);
    for (const AgentId id : replicas) send(id, share(Answer{.value = slot}), only(client), Finality::decision);
  }

  /// Records a step that sends one message, sets a timer and, at a replica, writes.
  void send(AgentId from, const RecordPtr& message, AgentSet receivers, Finality finality = Finality::none) {
    now_ += 2 * kHop;
    const Meaning meaning = message->meaning();
    const NumberFilter view{meaning.view.value_or(NumberFilter::kAny)}, slot{meaning.slot.value_or(NumberFilter::kAny)};

    InjectionPoint& point = point_of({from, message->type, view, slot, 0, nullptr, false, now_, message});
    point.early.push_back({++point.count, now_, receivers & ~only(from)});
    execution.states.steps.push_back({now_, from, message->type, message->type->tag, finality});
    execution.moments.push_back(now_);
    execution.timers.push_back({from, {}, now_, now_ + kTimeout, now_ + kTimeout});

    if ((kReplicas & only(from)) == 0) return;
    execution.crash_points.push_back({now_ + Duration(1), from, 2, message->type->tag, view});
    execution.write_points.push_back({now_, from, execution.write_points.size() + 1, message->type->tag});
  }

  InjectionPoint& point_of(const InjectionPoint& fresh) {
    for (InjectionPoint& point : execution.injection_points)
      if (point.from == fresh.from && point.kind == fresh.kind && point.view == fresh.view && point.slot == fresh.slot)
        return point;
    return execution.injection_points.emplace_back(fresh);
  }

  Time now_ = kStartOfRun;
};

}  // namespace conclave::recorded
