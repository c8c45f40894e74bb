// What the two membership checkers share. Each has deadlines for pairs of an observer and a member. A pair is judged
// when its obligation ends: the observer's list changes, one of the two goes down or comes up, or the run ends.
//
// No deadline counts from before `heal_at`, or from before the last message of a member that a partition or a link
// outage dropped. That message can be well before the end of the partition, which no event reports.
#pragma once

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "words/membership/bounds.hpp"
#include "words/membership/model.hpp"

namespace conclave {

class MembershipChecker : public Checker, protected MembershipModel {
 public:
  explicit MembershipChecker(const RunFacts& facts)
      : MembershipModel(facts), heal_at_(facts.heal_at), connected_since_(facts.heal_at) {}

  EventKinds interests() const override { return kInterests | EventKinds{EventKind::dropped}; }

  void observe(const Event& event) override {
    if (event.kind != EventKind::dropped) return apply(event);
    const auto reason = static_cast<DropReason>(event.amount);
    if (reason != DropReason::partition && reason != DropReason::link_off) return;
    if (!is_member(event.agent) || !cluster_of(event.agent).agents.contains(event.peer)) return;
    advance(event.time);
    // Sides that list each other as dead rarely send. So only a long gap shows that this is a new partition, which
    // does not excuse a deadline that has passed.
    if (event.time - connected_since_ > derived_bound(cluster_of(event.agent), true)) judge_all(event.time);
    connected_since_ = std::max(connected_since_, event.time);
  }

 protected:
  virtual void judge_all(Time now) = 0;

  Time connected_since() const { return connected_since_; }
  std::string connection_text() const {
    return connected_since_ == heal_at_
               ? "`heal_at`"
               : "the last message that a partition dropped (set `heal_at` if it lasted longer)";
  }
  static std::string at(Time time) { return fmt::format("{:.3f} s", seconds(time)); }
  /// An observer that was down or cut off may have missed the gossip, and needs a full exchange.
  Duration derived_bound(const Cluster& cluster, bool missed_gossip) {
    const auto derive = missed_gossip ? repair_bound : detection_bound;
    const auto [known, added] = bounds_.try_emplace({cluster.agents.first, cluster.most_down, missed_gossip});
    if (added) known->second = derive(cluster.options, cluster.agents.count, cluster.most_down);
    return known->second;
  }

  Violation violation_;

 private:
  const Time heal_at_;
  Time connected_since_;
  std::map<std::tuple<AgentId, std::uint32_t, bool>, Duration> bounds_;
};

}  // namespace conclave
