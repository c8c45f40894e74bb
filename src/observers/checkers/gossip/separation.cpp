#include "observers/checkers/gossip/separation.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>

#include "core/containers/plane_grid.hpp"
#include "core/groups/geography.hpp"

namespace conclave {
namespace {

/// The agents that a search without an overlay has not found yet. A link that stays uncut is within range at the last
/// instant of the period, so under a range only the agents that are near at that instant need to be tried.
class UnfoundAgents {
 public:
  /// `cuts` may be null. Borrows it.
  UnfoundAgents(const std::vector<AgentId>& agents, const LinkCuts* cuts, Time instant)
      : cuts_(cuts), instant_(instant) {
    constexpr double kCellSideMin = 1e-6;
    for (const AgentId id : agents) {
      const std::optional<LinkCuts::Reach> reach = reach_of(id);
      if (!reach) {
        anywhere_.push_back(id);
        continue;
      }
      if (!grid_) grid_.emplace(agents.size(), std::max(reach->range, kCellSideMin));
      grid_->put(static_cast<std::uint32_t>(located_.size()), {reach->x, reach->y});
      located_.push_back(id);
    }
  }

  /// Calls visit() for each agent that can be a neighbour of `from`. It returns true if it has found the agent, and
  /// must ignore those that it has found before.
  template <class Visit>
  void each_candidate(AgentId from, const Visit& visit) {
    constexpr double kRoundingMargin = 1.000001;
    std::erase_if(anywhere_, visit);
    if (!grid_) return;
    if (const std::optional<LinkCuts::Reach> reach = reach_of(from)) {
      grid_->each_near({reach->x, reach->y}, reach->range * kRoundingMargin,
                       [&](std::uint32_t number) { visit(located_[number]); });
    } else {
      for (const AgentId id : located_) visit(id);
    }
  }

 private:
  std::optional<LinkCuts::Reach> reach_of(AgentId id) const {
    return cuts_ ? cuts_->reach(id, instant_) : std::nullopt;
  }

  const LinkCuts* cuts_;
  Time instant_;
  std::vector<AgentId> anywhere_;  ///< the agents to which no range applies
  std::vector<AgentId> located_;   ///< The index is the agent's number in the grid.
  std::optional<PlaneGrid> grid_;
};

/// Searches the truthful agents that lack a message, starting from its holders.
class PathSearch {
 public:
  /// Without `faults`, all paths are intact.
  PathSearch(const Roster& roster, const CoverageLedger::Publication& publication, TimeWindow period,
             const GossipFaults* faults, bool through_byzantine = false)
      : overlay_(overlay_of(roster, publication.published->agent)),
        faults_(faults),
        through_byzantine_(through_byzantine),
        found_(roster.size()) {
    std::vector<std::pair<AgentId, Time>> holders{{publication.published->agent, publication.published->time}};
    for (const CoverageLedger::Receipt& receipt : publication.receipts)
      if (receipt.time < period.until && !roster.is_attacker(receipt.agent))
        holders.emplace_back(receipt.agent, receipt.time);
    for (const auto& [holder, since] : holders) found_[index(holder)] = true;

    if (!overlay_) {
      std::vector<AgentId> lacking;
      for (const AgentId id : roster.group_of(publication.published->agent).agents)
        if (!found(id) && relays(roster, id)) lacking.push_back(id);
      const bool has_instant = std::max(period.from, publication.published->time) < period.until;
      remaining_.emplace(lacking, faults && has_instant ? faults->cuts : nullptr, period.until - Duration(1));
    }

    // The latest holder comes first. Its period is the shortest, so no other holder gets further from the same agent.
    for (auto holder = holders.rbegin(); holder != holders.rend(); ++holder)
      search_from(roster, holder->first, {std::max(holder->second, period.from), period.until});
  }

  bool found(AgentId id) const { return found_[index(id)]; }

 private:
  bool relays(const Roster& roster, AgentId id) const { return through_byzantine_ || !roster.is_attacker(id); }

  void search_from(const Roster& roster, AgentId holder, TimeWindow period) {
    if (!stays_up(holder, period)) return;
    for (std::vector<AgentId> pending{holder}; !pending.empty();) {
      const AgentId from = pending.back();
      pending.pop_back();
      bool blocked = false;
      const auto visit = [&](AgentId to) {
        if (found(to) || !relays(roster, to) || !stays_up(to, period) || is_cut(from, to, period)) return false;
        if (faults_ && faults_->blocked && faults_->blocked->contains({from, to})) {
          blocked = true;
          return false;
        }
        found_[index(to)] = true;
        pending.push_back(to);
        return true;
      };

      if (overlay_) {
        for (const AgentId to : overlay_->neighbours(from)) visit(to);
      } else if (const std::uint32_t side = side_of(from); !searched_sides_.contains(side)) {
        remaining_->each_candidate(from, visit);
        if (!blocked) searched_sides_.insert(side);
      }
    }
  }

  bool stays_up(AgentId id, TimeWindow period) const {
    if (!faults_) return true;
    return !(faults_->counts_pauses ? faults_->timeline.was_down(id, period)
                                    : faults_->timeline.lost_inputs(id, period));
  }

  bool is_cut(AgentId from, AgentId to, TimeWindow period) const {
    if (!faults_ || !faults_->cuts) return false;
    return faults_->cuts->cut(from, to, period) || (faults_->both_directions && faults_->cuts->cut(to, from, period));
  }

  std::uint32_t side_of(AgentId id) const { return faults_ && faults_->cuts ? faults_->cuts->side(id) : 0; }

  const Overlay* overlay_;
  const GossipFaults* faults_;
  bool through_byzantine_;
  std::vector<bool> found_;  ///< The index is the agent's number.
  // Without an overlay, all agents are neighbours. One agent of each side is enough, which avoids quadratic time.
  std::optional<UnfoundAgents> remaining_;
  std::set<std::uint32_t> searched_sides_;
};

}  // namespace

std::vector<AgentId> separated_receivers(const Roster& roster, const CoverageLedger::Publication& publication,
                                         const std::vector<AgentId>& missed, const GossipFaults& faults) {
  std::vector<AgentId> separated;
  if (missed.empty()) return separated;

  const PathSearch any(roster, publication, faults.period, nullptr);
  // A range takes the place of an overlay, so it does not excuse a peer that is in reach through Byzantine ones.
  const bool by_radio = has_radio_range(roster) && !overlay_of(roster, publication.published->agent);
  const PathSearch intact(roster, publication, faults.period, &faults, by_radio);

  std::ranges::copy_if(missed, std::back_inserter(separated),
                       [&](AgentId id) { return any.found(id) && !intact.found(id); });
  return separated;
}

}  // namespace conclave
