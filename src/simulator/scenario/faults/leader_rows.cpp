#include "simulator/scenario/faults/leader_rows.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "core/faults/fault_traits.hpp"
#include "core/groups/group_stack.hpp"
#include "core/host/clock_options.hpp"
#include "core/leader_order.hpp"
#include "core/quorum.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

namespace {

/// Successive view changes take 2, 4, 8 and so on, up to 64, timeouts.
FailedViews doubling_views(std::uint64_t changes) {
  constexpr std::uint64_t kDoublingsMost = 6;
  std::uint64_t timeouts = 0;
  for (std::uint64_t change = 1; change <= changes; change++) timeouts += 1U << std::min(change, kDoublingsMost);
  return {.count = changes, .timeouts = timeouts};
}

/// The number of replicas without which a quorum remains. A low `f` makes some quorums smaller.
std::uint64_t spare_replicas(const GroupSection& group, QuorumRule rule) {
  if (rule == QuorumRule::majority) return most_crashed(group.count);
  const std::uint32_t most = most_faulty(group.count);
  if (rule != QuorumRule::byzantine) return most;

  const std::uint32_t f = option_in<std::uint32_t>(&group.protocol.options, "f").value_or(most);
  return group.count - byzantine_quorum(group.count, std::min(f, most));
}

/// Only the segments of a stream and the errors of a sound clock are known to leave a leader in office.
bool can_fail_view(const BehaviourFault& fault) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, fault.behaviour.name).fault;
  return traits.kind != BenignFault::segments && !traits.sets_clock_error;
}

bool outlasts_run(const BehaviourFault& fault, const Scenario& scenario) {
  return fault.behaviour.window.until >= Time(scenario.stop_at);
}

/// The replicas of one group that may fail as leaders.
class FaultyLeaders {
 public:
  FaultyLeaders(const Scenario& scenario, std::size_t group_position)
      : group_(scenario.roster.groups().at(group_position)),
        traits_(traits_of(ProtocolKind::kName, group_.protocol).replica),
        spare_(spare_replicas(scenario.groups.at(group_position), traits_.quorum)),
        by_rank_(group_.agents.count) {
    for (const AgentId id : group_.agents) by_rank_[group_.agents.rank(id)] = !scenario.roster.honest(id);
    for (const OutageSection& outage : scenario.outages) unidentified_ += !outage.until;
  }

  /// Adds the leaders that a fault selects during the run, any minority whose links have a lasting fault, and the
  /// replicas that count as honest although they have a fault.
  void add_unmarked(const Scenario& scenario) {
    for (const BehaviourFault& fault : scenario.faults)
      unidentified_ += fault.leader_only && group_.agents.contains(fault.agents.front());
    for (const LinkFault& fault : scenario.link_faults) {
      if (fault.until < Time(scenario.stop_at)) continue;
      for (const LinkDirection& direction : fault.directions) add_if_tolerated(direction.senders);
      const bool selects_leader = std::ranges::count(groups_with_unnamed_leader(fault), group_.agents) > 0;
      if (selects_leader && is_tolerated(count() + 1)) unidentified_++;
    }

    // The further faults may spare their replicas, and no view change would help if they left no quorum.
    if (!group_.stake) count_most_ = std::max(count(), spare_);
    for (const BehaviourFault& fault : scenario.faults)
      if (fault.has_suspects || outlasts_run(fault, scenario)) add_victims(fault);

    // If a quorum needs nearly all other replicas, a few lost votes end the view of an honest leader too.
    const auto is_random = [](const LinkFault& fault) { return fault.probability.value() < 1; };
    if (!is_tolerated(2 * count()) && std::ranges::any_of(scenario.link_faults, is_random)) unlucky_leaders_ = 3;

    // A bound has room for the period of a temporary fault, but not for the row of other leaders that it lengthens.
    if (count() == 0) return;
    for (const BehaviourFault& fault : scenario.faults)
      if (!fault.has_suspects && !outlasts_run(fault, scenario)) add_victims(fault);
  }

  std::uint64_t count() const { return std::min(candidates(), count_most_); }
  /// True if the replicas without any fault form a quorum.
  bool leave_sound_quorum() const { return !group_.stake && !has_common_fault_ && is_tolerated(candidates()); }
  std::uint64_t unlucky_leaders() const { return unlucky_leaders_; }
  bool exceed_fault_model() const { return !group_.stake && !is_tolerated(count()); }

  /// The most view changes that faulty leaders cause between two decisions.
  std::uint64_t longest_row(const LeaderOrder& order) const {
    const std::vector<Turn> turns = turns_of(order);
    if (turns.empty()) return count();

    // One view change skips the rest of a reign, and the length of every turn is a multiple of the reign.
    std::uint64_t reign = 0, honest_views = 0;
    for (const Turn& turn : turns) reign = std::gcd(reign, turn.views);
    if (traits_.honest_views == 1) reign = 1;

    std::vector<std::uint64_t> rows{0};
    for (const Turn& turn : turns) {
      honest_views = turn.is_faulty ? 0 : honest_views + turn.views;
      if (turn.is_faulty) rows.back() += turn.views / std::max<std::uint64_t>(reign, 1);
      if (honest_views >= traits_.honest_views && rows.back() > 0) rows.push_back(0);
    }

    // Each further leader that fails can join two rows.
    const std::uint64_t joins = unidentified_ + unlucky_leaders_;
    std::ranges::sort(rows, std::greater());
    rows.resize(joins + 1);
    // With short reigns, the view before a faulty leader fails too, because its votes go to that leader.
    const std::uint64_t changes_per_leader = reign < traits_.honest_views ? 2 : 1;
    return changes_per_leader * std::min(count(), std::accumulate(rows.begin(), rows.end(), unidentified_));
  }

  /// True if the group replaces only faulty leaders. A few lost or late messages do not end a view, because they are
  /// repeated several times within its timeout.
  bool keeps_honest_leader(const Scenario& scenario) const {
    constexpr double kHarmlessProbabilityMost = Probability::of(0.05).value();
    const auto is_harmless = [](const LinkFault& fault) {
      return fault.probability.value() <= kHarmlessProbabilityMost;
    };
    return !traits_.rotates_leader && !traits_.rounds_per_slot && unidentified_ + unlucky_leaders_ == 0 &&
           (count() == 0 || !has_common_fault_) && is_tolerated(count()) && scenario.outages.empty() &&
           std::ranges::all_of(scenario.link_faults, is_harmless);
  }

  /// The number of views before the first honest leader. A protocol can count its views from 0 or from 1.
  std::uint64_t first_row(const LeaderOrder& order) const {
    const auto row_from = [&](std::uint64_t first) {
      std::uint64_t row = 0;
      while (row < count() && is_faulty(order.leader(first + row, 1))) row++;
      return row;
    };
    return std::max(row_from(0), row_from(1));
  }

  /// A crashed replica is never elected, so all that crash at one time cost one election. Those that crash at a step
  /// of the protocol can each win one before.
  std::uint64_t most_elections(const Scenario& scenario) const {
    std::vector<bool> electable = by_rank_;
    std::uint64_t elections = unidentified_;
    for (const BehaviourFault& fault : scenario.faults) {
      if (benign_fault(fault.behaviour.name) != BenignFault::stop || fault.leader_only || fault.has_suspects) continue;
      elections++;
      for (const AgentId id : fault.agents)
        if (group_.agents.contains(id)) electable[group_.agents.rank(id)] = false;
    }
    return std::min(count(), elections + static_cast<std::uint64_t>(std::ranges::count(electable, true)));
  }

 private:
  /// Successive views with the same leaders.
  struct Turn {
    bool is_faulty;
    std::uint64_t views = 0;
  };

  bool is_faulty(AgentId id) const { return group_.agents.contains(id) && by_rank_[group_.agents.rank(id)]; }

  bool is_tolerated(std::uint64_t faulty) const { return faulty <= spare_; }

  std::uint64_t candidates() const {
    return static_cast<std::uint64_t>(std::ranges::count(by_rank_, true)) + unidentified_;
  }

  /// A fault of the whole group makes no leader worse than the next, unless a step of the protocol selects its victim.
  void add_victims(const BehaviourFault& fault) {
    if (fault.leader_only || !can_fail_view(fault)) return;

    const auto is_member = [this](AgentId id) { return group_.agents.contains(id); };
    if (std::cmp_less(std::ranges::count_if(fault.agents, is_member), group_.agents.count)) {
      for (const AgentId id : fault.agents)
        if (is_member(id)) by_rank_[group_.agents.rank(id)] = true;
    } else if (fault.has_suspects) {
      unidentified_++;
    } else {
      has_common_fault_ = true;
    }
  }

  void add_if_tolerated(const LinkSide& side) {
    const std::vector<bool> before = by_rank_;
    for (const AgentRange& range : side.agents)
      for (const AgentId id : range)
        if (group_.agents.contains(id)) by_rank_[group_.agents.rank(id)] = true;
    if (!is_tolerated(count())) by_rank_ = before;
  }

  /// Returns the first turns of the order, or none if the leader hardly ever changes. Two rotations contain every row
  /// of a round robin. For a random order these turns are a sample, and the bound's other terms cover a slightly longer
  /// row.
  std::vector<Turn> turns_of(const LeaderOrder& order) const {
    constexpr std::uint64_t kTurnsLeast = 512, kViewsPerTurnMost = 64;
    const std::uint64_t wanted = std::max(kTurnsLeast, 2 * std::uint64_t{group_.agents.count});
    const auto fails = [this](AgentId id) { return is_faulty(id); };

    std::vector<Turn> turns;
    std::vector<AgentId> previous;
    for (std::uint64_t view = 1; view <= wanted * kViewsPerTurnMost; view++) {
      std::vector<AgentId> leaders = order.leaders(view, 1);
      if (turns.empty() || leaders != previous) {
        if (turns.size() == wanted) return turns;
        turns.push_back({std::ranges::any_of(leaders, fails)});
      }
      turns.back().views++;
      previous = std::move(leaders);
    }
    return {};
  }

  const Group& group_;
  const ReplicaTraits& traits_;
  std::uint64_t spare_;
  std::vector<bool> by_rank_;
  std::uint64_t count_most_ = UINT64_MAX;
  bool has_common_fault_ = false;
  std::uint64_t unidentified_ = 0;     ///< the number of further faulty leaders, whose ranks the scenario does not give
  std::uint64_t unlucky_leaders_ = 0;  ///< the number of honest leaders that may fail between two decisions
};

}  // namespace

FailedViews views_of_faulty_leaders(const Scenario& scenario, std::size_t group_position) {
  const Group& group = scenario.roster.groups().at(group_position);
  const ReplicaTraits& traits = traits_of(ProtocolKind::kName, group.protocol).replica;
  FaultyLeaders faulty(scenario, group_position);
  if (faulty.exceed_fault_model()) return {};

  faulty.add_unmarked(scenario);
  const Value& options = scenario.groups.at(group_position).protocol.options;
  if (const auto order = group.plan ? nullptr : leader_order(group.protocol, options, group)) {
    if (faulty.keeps_honest_leader(scenario)) {
      FailedViews views = doubling_views(faulty.first_row(*order));
      views.may_replace_honest_leader = false;
      return views;
    }
    if (faulty.count() > 1) return doubling_views(faulty.longest_row(*order) + faulty.unlucky_leaders());
  }

  // Randomised election timeouts do not back off.
  if (!traits.leader_timeout_spread.empty()) {
    const std::uint64_t elections = faulty.most_elections(scenario);
    return {.count = elections, .timeouts = elections * doubling_views(1).timeouts};
  }
  return doubling_views(faulty.count() + faulty.unlucky_leaders());
}

std::uint64_t electable_replicas(const Scenario& scenario, std::size_t group_position) {
  const Group& group = scenario.roster.groups().at(group_position);
  if (group.plan) return 1;

  FaultyLeaders faulty(scenario, group_position);
  faulty.add_unmarked(scenario);
  // If more replicas have faults than the group tolerates, either they take turns, or no election can succeed.
  const std::uint64_t tolerated = (group.agents.count - 1) / 2;
  return 1 + (faulty.count() > tolerated ? tolerated : tolerated - faulty.count());
}

std::uint64_t timer_slowdown(const Scenario& scenario, std::size_t group_position) {
  constexpr double kSlowdownMost = 1e6;
  const Group& group = scenario.roster.groups().at(group_position);

  // The rates of one agent's faults multiply. The timers of a frozen clock never expire, so no bound waits for them.
  std::map<AgentId, double> by_agent;
  double most = 1;
  for (const BehaviourFault& fault : scenario.faults) {
    if (!is_clock_fault(fault.behaviour.name) || !outlasts_run(fault, scenario)) continue;
    const double rate = clock_change(fault.behaviour).rate.value();
    if (rate <= 0 || rate >= 1) continue;
    for (const AgentId id : fault.agents)
      if (group.agents.contains(id)) most = std::max(most, by_agent.try_emplace(id, 1.0).first->second /= rate);
  }
  if (by_agent.empty()) return 1;

  if (!traits_of(ProtocolKind::kName, group.protocol).replica.leader_timeout.empty() && !group.plan) {
    FaultyLeaders faulty(scenario, group_position);
    faulty.add_unmarked(scenario);
    if (faulty.leave_sound_quorum()) return 1;
  }
  return static_cast<std::uint64_t>(std::llround(std::min(most, kSlowdownMost)));
}

}  // namespace conclave
