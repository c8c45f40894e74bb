// What the two membership checkers share. Each has deadlines for pairs of an observer and a member. A pair is judged
// when its obligation ends: the observer's list changes, one of the two goes down or comes up, or the run ends.
//
// No deadline counts from before `heal_at`. A default deadline also waits for the partitions and link outages that have
// dropped a message of the agents concerned. A given `within` does not. A short pause moves a deadline by its length.
//
// A member cannot detect a failure while it is itself down or cut off, so its deadline starts again. A pause of at
// least one `probe_interval` counts as a restart, and a shorter one moves the deadline by its length. Nothing else
// moves a stated `within`, so `heal_at` must be the end of a partition or of heavy loss.
//
// A failure detector is right to suspect a member that does not answer. A suspicion or a declaration of death is
// therefore not counted as false if it began during the member's downtime or shortly after it, or if a crash or a long
// pause kept the member from refuting it.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/membership/model.hpp"
#include "observers/ledgers/run_context.hpp"
#include "words/membership/bounds.hpp"

namespace conclave {

class MembershipChecker : public Checker, protected MembershipModel {
 public:
  MembershipChecker(const RunFacts& facts, std::optional<Duration> within)
      : MembershipModel(facts),
        heal_at_(facts_for_bound(facts, within).heal_at),
        within_(within),
        cuts_(facts),
        last_cut_(facts.roster.size(), kStartOfRun),
        cut_until_(facts.roster.size(), kStartOfRun) {}

  /// Without `within`, the bound also waits for the temporary faults.
  static RunFacts facts_for_bound(const RunFacts& facts, std::optional<Duration> within) {
    return within ? facts : facts_for_own_bound(facts, "membership");
  }

  EventKinds interests() const override { return kInterests | EventKinds{EventKind::dropped}; }

  void observe(const Event& event) override {
    cuts_.observe(event);
    if (event.kind != EventKind::dropped) apply(event);

    const std::optional<CutTimeline::Drop> drop = CutTimeline::drop_of(event);
    if (!drop || !is_member(drop->from) || !cluster_of(drop->from).agents.contains(drop->to)) return;
    advance(event.time);
    if (event.kind == EventKind::dropped && !drop_matters(event)) return;

    const Time until = cuts_->end_of_cut(*drop).value_or(kStartOfRun);
    for (const AgentId end : {drop->to, drop->from}) {
      // A cut does not excuse a deadline that has passed. None can have passed since a recent cut.
      if (event.time - last_cut(end) > bound(cluster_of(end), false)) judge_pairs_of(end, event.time);
      last_cut_[index(end)] = event.time;
      cut_until_[index(end)] = std::max(cut_until_[index(end)], until);
    }
  }

  Advisories advisories() const override { return advisories_; }

 protected:
  /// The time from which a deadline counts.
  struct Origin {
    Time time;
    std::string_view cause;
    bool inferred = false;  ///< The checker has inferred this origin, which the scenario does not state.

    void postpone(const Origin& other) {
      if (other.time > time) *this = other;
    }
  };

  virtual bool drop_matters(const Event&) const { return true; }
  /// Judges at least the pairs whose deadlines a cut of this agent postpones.
  virtual void judge_pairs_of(AgentId id, Time now) = 0;

  bool has_default_bound() const { return !within_; }
  Time last_cut(AgentId id) const { return last_cut_[index(id)]; }

  void wait_for_network(Origin& origin, Time cut) const {
    origin.postpone({heal_at_, "`heal_at`"});
    if (has_default_bound()) origin.postpone({cut, "a message that a partition or link outage dropped", true});
  }

  /// The last resort for a deadline that has passed: a cut that has dropped a message of this agent lasted longer.
  void wait_for_end_of_cut(Origin& origin, AgentId id, Time now) const {
    if (has_default_bound())
      origin.postpone({std::min(cut_until_[index(id)], now), "the end of a partition or link outage", true});
  }

  /// Returns a hint about cut-off messages for the text of a violation.
  static std::string cut_hint(const Origin& origin, Time cut) {
    if (cut < origin.time || cut == kStartOfRun) return {};
    return fmt::format("; messages were cut off as late as {} (set `heal_at` to the end of the partition)", at(cut));
  }

  /// Returns a text such as "40.000 s, 30 s after that". `origin` includes the restarts.
  static std::string deadline_text(Time due, const Origin& origin, Duration full_bound) {
    return fmt::format("{}, {} after {}{}", at(due), rounded(due - origin.time), origin.cause,
                       due - origin.time < full_bound ? ", because earlier restarts had used up the time" : "");
  }

  static std::string at(Time time) { return fmt::format("{:.3f} s", seconds(time)); }

  /// An observer that was down or cut off may have missed the gossip, and needs a full exchange.
  Duration bound(const Cluster& cluster, bool missed_gossip) {
    if (within_) return *within_;
    const auto derive = missed_gossip ? repair_bound : detection_bound;
    const auto [known, added] = bounds_.try_emplace({cluster.agents.first, cluster.most_down, missed_gossip});
    if (added) known->second = derive(cluster.options, cluster.agents.count, cluster.most_down);
    return known->second;
  }

  Duration longest_bound(bool missed_gossip) {
    Duration longest{};
    for (const Cluster& cluster : clusters()) longest = std::max(longest, bound(cluster, missed_gossip));
    return longest;
  }

  /// Records a pair that would have missed its deadline without this origin. The first inferred one is reported, or
  /// else the first.
  void note_extension(AgentId observer, AgentId member, const Origin& origin) {
    if (!extension_.empty() && (extension_inferred_ || !origin.inferred)) return;
    extension_ = fmt::format("the deadline of {} for {} was extended to count from {}, at {}", roster().name(observer),
                             roster().name(member), origin.cause, at(origin.time));
    extension_inferred_ = origin.inferred;
  }

  void report_extension(std::string& detail) {
    if (extension_.empty()) return;
    detail += "; " + extension_;
    if (extension_inferred_) warn("deadline_extended", extension_ + "; set `within` for a fixed deadline");
  }

  void warn(std::string_view kind, std::string text, NamedValues values = {}) {
    advisories_.warn(kind, std::move(text), std::move(values));
  }
  void warn(std::string text) { warn(kOtherAdvisory, std::move(text)); }

  Violation violation_;

 private:
  const Time heal_at_;
  const std::optional<Duration> within_;
  CutsView cuts_;
  /// The time of each agent's latest message, sent or due, that a partition or link outage dropped.
  std::vector<Time> last_cut_;
  std::vector<Time> cut_until_;  ///< The end of the last cut that dropped such a message.
  std::map<std::tuple<AgentId, std::uint32_t, bool>, Duration> bounds_;
  std::string extension_;
  bool extension_inferred_ = false;
  Advisories advisories_;
};

}  // namespace conclave
