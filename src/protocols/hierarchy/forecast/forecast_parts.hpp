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
#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/root/organisation.hpp"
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

/// The longest time for which the managers on one path hold a result, if each waits for its whole gap.
inline Duration longest_hold(const std::vector<OrgNode>& nodes, const PredictionLimits& limits) {
  if (!limits.bundles) return {};
  const std::vector<std::uint32_t> subordinates = reports_of(nodes);
  std::vector<Duration> held(nodes.size());
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (const std::uint32_t manager = nodes[i].parent; subordinates[i] > 0)
      held[i] = held[manager] + bundle_gap(subordinates[manager], limits.handling);
  return std::ranges::max(held);
}

/// The time that members need for their inputs and signatures, which heartbeats stretch.
class HandlingCosts {
 public:
  /// A margin allows for the inputs that queue at a member although it is not the busiest, and does not rely on an
  /// overloaded manager reducing its span.
  HandlingCosts(const std::vector<OrgNode>& nodes, const PredictionFacts& facts, bool with_margin)
      : limits_(facts.limits), heartbeat_load_most_(with_margin ? 0.9 : 0.4) {
    if (with_margin) limits_.handling += limits_.handling / 4;

    const std::vector<std::uint32_t> subordinates = reports_of(nodes);
    std::vector<double> power(nodes.size());      // the power of the workers in each node's branch
    std::vector<double> own_power(nodes.size());  // the part of it that reports to the node directly
    std::vector<std::uint32_t> bundlers(nodes.size());
    for (std::size_t i = nodes.size() - 1; i > 0; i--) {
      const std::uint32_t manager = nodes[i].parent;
      if (nodes[i].skills != 0) power[i] += static_cast<double>(nodes[i].speed + 1) * nodes[i].cores;
      power[manager] += power[i];
      if (subordinates[i] == 0) own_power[manager] += power[i];
      if (subordinates[i] > 0) bundlers[manager]++;
    }

    // Each order occupies the root's link, unless the root plans with free messages.
    constexpr std::uint64_t kOrderBytes = 200;
    if (facts.message > Duration()) per_task_ = transfer_time(kOrderBytes, facts.bandwidth);

    // A manager handles the results of its own workers singly, and verifies all results of its branch. A weak leader
    // loses time on each of them, and below the root on each order too.
    for (std::size_t i = 0; i < nodes.size(); i++) {
      if (subordinates[i] == 0 || power[i] == 0) continue;
      const Duration leading = lead_delay(nodes[i].ability, limits_.lead_needs, limits_.lead_cost) * (i == 0 ? 1 : 2);
      const Duration needed = scaled_time(limits_.handling, own_power[i] / power[0]) +
                              scaled_time(limits_.verify + leading, power[i] / power[0]);
      const double bundle_load = limits_.handling > Duration() ? kBundleLoad * bundlers[i] / subordinates[i] : 0;
      per_task_ = std::max(per_task_, scaled_time(needed, stretch(subordinates[i]) / (1 - bundle_load)));
    }
    hold_ = longest_hold(nodes, limits_) / 2;
    caps_heartbeats_ = heartbeat_load(std::ranges::max(subordinates)) > heartbeat_load_most_;
  }

  bool caps_heartbeats() const { return caps_heartbeats_; }
  /// The mean time for which busy managers hold a result on its way to the root.
  Duration hold() const { return hold_; }
  /// The time for one input at an idle member.
  Duration per_input() const { return limits_.handling; }
  /// The time for one input at a member that also handles the heartbeats of so many subordinates.
  Duration input(std::uint32_t subordinates) const { return scaled_time(limits_.handling, stretch(subordinates)); }
  /// The least time between two tasks that leave the root.
  Duration per_task() const { return per_task_; }

  /// Returns for how long a core idles because of a task. The worker handles the end of the computation.
  /// That end can find it busy with an order, and all its cores share one queue of inputs.
  Duration pause(Duration task, std::uint32_t cores, bool gets_orders) const {
    if (limits_.handling == Duration()) return limits_.sign;
    const Duration each = input(0), order = gets_orders ? each : Duration();
    const Duration collision = scaled_time(order, seconds(each) / seconds(std::max(task, each)));
    return std::max(each + collision, (each + order) * cores - task) + limits_.sign;
  }

 private:
  /// The share of the time beside its heartbeats that a manager spends on bundles, if all subordinates send them.
  static constexpr double kBundleLoad = 0.5;

  double stretch(std::uint32_t subordinates) const {
    return 1 / (1 - std::min(heartbeat_load(subordinates), heartbeat_load_most_));
  }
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
  Duration hold_{};
};

/// Changes the makespan, and with it the loads, because the work stays the same.
inline void set_makespan(PerformancePredicted& predicted, Duration makespan) {
  for (auto* load : {&predicted.load_mean, &predicted.load_max})
    *load = static_cast<std::uint64_t>(static_cast<double>(*load) * seconds(predicted.makespan) / seconds(makespan));
  predicted.makespan = makespan;
}

}  // namespace conclave
