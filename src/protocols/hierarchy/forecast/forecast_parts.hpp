// The models of links and processors that the root's forecasts share.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// Transfers that each have an equal share of one link.
class SharedLink {
 public:
  /// `alone` is the time that the transfer would take if it had the link to itself. Times must not go back.
  void add(std::uint32_t transfer, Duration at, Duration alone) {
    advance(at);
    ends_.emplace(served_ + alone, transfer);
  }
  /// When the next transfer ends, or Duration::max() if none is under way.
  Duration next() const {
    if (ends_.empty()) return Duration::max();
    return now_ + (ends_.begin()->first - served_) * static_cast<std::int64_t>(ends_.size());
  }
  std::uint32_t pop() {
    const Duration end = ends_.begin()->first;
    now_ = next();
    served_ = end;
    return ends_.extract(ends_.begin()).value().second;
  }

 private:
  void advance(Duration at) {
    if (!ends_.empty()) served_ += (at - now_) / static_cast<std::int64_t>(ends_.size());
    now_ = at;
  }

  /// Each transfer, with the value of `served_` at which it ends.
  std::set<std::pair<Duration, std::uint32_t>> ends_;
  /// The link's time that a transfer would have had if it had been under way from the start.
  Duration served_{};
  Duration now_{};
};

/// The time that members need for their inputs, which heartbeats stretch. By default it is zero.
class HandlingCosts {
 public:
  HandlingCosts() = default;
  /// The root hands `queued` of the `tasks` to its team leaders at once. A margin allows for the inputs that queue at
  /// a member although it is not the busiest, and does not rely on an overloaded manager reducing its span.
  HandlingCosts(const std::vector<OrgNode>& nodes, const PredictionLimits& limits, std::size_t tasks,
                std::size_t queued, bool with_margin)
      : limits_(limits), heartbeat_load_most_(with_margin ? 0.9 : 0.4) {
    if (with_margin) limits_.handling += limits.handling / 4;

    std::vector<std::uint32_t> subordinates(nodes.size());
    std::vector<double> power(nodes.size());  // the power of the workers in each node's branch
    for (std::size_t i = nodes.size() - 1; i > 0; i--) {
      if (nodes[i].skills != 0) power[i] += static_cast<double>(nodes[i].speed + 1) * nodes[i].cores;
      power[nodes[i].parent] += power[i];
      subordinates[nodes[i].parent]++;
    }

    Duration busiest{};  // the busiest manager's time for one message of each task in its branch
    for (std::size_t i = 1; i < nodes.size(); i++)
      if (subordinates[i] > 0 && power[i] > 0)
        busiest = std::max(busiest, scaled_time(input(subordinates[i]), power[i] / power[0]));

    // The root takes in each result. A manager takes in the order too.
    const double inputs = 2 - static_cast<double>(queued) / static_cast<double>(std::max<std::size_t>(1, tasks));
    per_task_ = std::max(input(subordinates[0]), scaled_time(busiest, inputs));
    intake_ = busiest * static_cast<std::int64_t>(queued);
    caps_heartbeats_ = heartbeat_load(std::ranges::max(subordinates)) > heartbeat_load_most_;
  }

  bool caps_heartbeats() const { return caps_heartbeats_; }
  /// The time for which the queued orders keep team leaders from their first results.
  Duration intake() const { return intake_; }
  /// The time for one input at an idle member.
  Duration per_input() const { return limits_.handling; }
  /// The time for one input at a member that also handles the heartbeats of so many subordinates.
  Duration input(std::uint32_t subordinates) const {
    if (limits_.heartbeat == Duration()) return limits_.handling;
    return scaled_time(limits_.handling, 1 / (1 - std::min(heartbeat_load(subordinates), heartbeat_load_most_)));
  }
  /// The least time between two tasks that leave the root.
  Duration per_task() const { return per_task_; }

  /// Returns for how long a core idles because of a task. The worker handles the end of each piece of the computation.
  /// That end can find it busy with an order, and all its cores share one queue of inputs.
  Duration pause(Duration task, std::uint32_t cores, bool gets_orders) const {
    constexpr std::int64_t kTaskPiecesMost = 16;
    if (limits_.handling == Duration()) return {};
    const Duration each = input(0), order = gets_orders ? each : Duration();
    const Duration ends = each * std::min(kTaskPiecesMost, 1 + (task - Duration(1)) / std::chrono::seconds(1));
    const Duration collision = scaled_time(order, seconds(each) / seconds(std::max(task, each)));
    return std::max(ends + collision, (ends + order) * cores - task);
  }

 private:
  /// In each period, a member handles its subordinates' heartbeats, its timer, and its manager's or the electors'.
  double heartbeat_load(std::uint32_t subordinates) const {
    if (limits_.heartbeat == Duration()) return 0;
    return seconds(limits_.handling) * (subordinates + 3) / seconds(limits_.heartbeat);
  }
  static Duration scaled_time(Duration time, double by) { return std::chrono::duration_cast<Duration>(time * by); }

  PredictionLimits limits_;
  double heartbeat_load_most_ = 0;  ///< The largest share of a member's time that heartbeats are assumed to take.
  bool caps_heartbeats_ = false;
  Duration per_task_{};
  Duration intake_{};
};

/// Changes the makespan, and with it the loads, because the work stays the same.
inline void set_makespan(PerformancePredicted& predicted, Duration makespan) {
  for (auto* load : {&predicted.load_mean, &predicted.load_max})
    *load = static_cast<std::uint64_t>(static_cast<double>(*load) * seconds(predicted.makespan) / seconds(makespan));
  predicted.makespan = makespan;
}

}  // namespace conclave
