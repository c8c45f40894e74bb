#include "observers/checkers/gossip/excuses.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <queue>
#include <utility>

#include "core/estimate.hpp"

namespace conclave {
namespace {

/// A pause and the backlog after it last this many times as long as the pause, at a load of 80%.
constexpr std::uint64_t kDelayPerPause = 5;

/// The earliest time at which the faults of a period can have made a difference to each agent.
class FaultHorizon {
 public:
  FaultHorizon(const Roster& roster, AgentId origin, const GossipFaults& faults, const CutTimeline& cuts)
      : cuts_(cuts), earliest_(roster.size(), kNever) {
    const TimeWindow period = faults.period;
    bool everywhere = cuts.in_force(period.from);
    for (const CutTimeline::Drop& drop : cuts.drops(period)) {
      everywhere = everywhere || drop.to == kNobody;
      if (drop.to != kNobody) reach(drop.to, drop.time);
      // An isolated agent does not report the direction of a message.
      if (!faults.timeline.impairments(drop.from).empty()) reach(drop.from, drop.time);
    }

    for (const AgentId id : AgentRange{agent(0), roster.size()})
      for (const Downtime& down : faults.timeline.downtimes(id, period))
        if (down.window.overlaps(period)) reach(id, std::max(down.window.from, period.from));

    if (everywhere) {
      std::ranges::fill(earliest_, period.from);
    } else if (const Overlay* overlay = overlay_of(roster, origin)) {
      spread(*overlay);
    } else {
      spread_directly(roster.group_of(origin).agents);
    }
  }

  bool reaches(AgentId id, Time by) const { return earliest_[index(id)] <= by; }

 private:
  using Arrival = std::pair<Time, AgentId>;

  void reach(AgentId id, Time at) {
    if (at >= earliest_[index(id)]) return;
    earliest_[index(id)] = at;
    pending_.emplace(at, id);
  }

  void spread(const Overlay& overlay) {
    while (!pending_.empty()) {
      const auto [at, from] = pending_.top();
      pending_.pop();
      const auto has_it = [id = from](AgentRange group) { return group.contains(id); };
      if (at > earliest_[index(from)] || std::ranges::none_of(overlay.groups(), has_it)) continue;
      for (const AgentId to : overlay.neighbours(from)) reach(to, at + cuts_.least_latency(from, to));
    }
  }

  /// Without an overlay all agents are neighbours. Adding each agent's least latency to the first fault's time avoids
  /// quadratic time.
  void spread_directly(AgentRange group) {
    if (pending_.empty()) return;
    const Time first = pending_.top().first;
    for (const AgentId to : group)
      earliest_[index(to)] = std::min(earliest_[index(to)], first + cuts_.least_latency(to));
  }

  const CutTimeline& cuts_;
  std::vector<Time> earliest_;  ///< The index is the agent's number.
  std::priority_queue<Arrival, std::vector<Arrival>, std::greater<>> pending_;
};

/// How long pauses that overlap the period can have held a message up. They can follow each other on its path.
Duration pause_delay(const Roster& roster, const GossipFaults& faults) {
  std::vector<TimeWindow> pauses;
  for (const AgentId id : AgentRange{agent(0), roster.size()})
    for (const Downtime& down : faults.timeline.downtimes(id, faults.period))
      if (down.cause == Downtime::Cause::pause && down.window.overlaps(faults.period))
        pauses.push_back({down.began, down.window.until});
  std::ranges::sort(pauses, {}, &TimeWindow::from);

  Duration total{};
  Time covered = kStartOfRun;
  for (const TimeWindow& pause : pauses) {
    if (pause.until > covered) total += pause.until - std::max(covered, pause.from);
    covered = std::max(covered, pause.until);
  }
  return repeated(total, kDelayPerPause);
}

/// The time of each agent's first receipt, or kNever without one.
std::vector<Time> first_receipts(const Roster& roster, const CoverageLedger::Publication& publication) {
  std::vector<Time> first(roster.size(), kNever);
  for (const CoverageLedger::Receipt& receipt : publication.receipts)
    first[index(receipt.agent)] = std::min(first[index(receipt.agent)], receipt.time);
  return first;
}

}  // namespace

Excuses find_excuses(const Roster& roster, const LateMessage& message, const GossipFaults& faults,
                     const CutTimeline& cuts) {
  const CoverageLedger::Coverage& coverage = message.coverage;
  const std::vector<AgentId> separated = separated_receivers(roster, message.publication, coverage.missed, faults);
  if (separated.empty() && coverage.missed_while_down.empty()) return {.missed = coverage.missed};

  std::vector<AgentId> late;
  std::ranges::merge(coverage.missed, coverage.missed_while_down, std::back_inserter(late));
  const Duration paused = pause_delay(roster, faults);
  GossipFaults losses = faults;
  losses.counts_pauses = false;
  const std::vector<AgentId> lost =
      paused > Duration::zero() ? separated_receivers(roster, message.publication, late, losses) : separated;

  const FaultHorizon horizon(roster, message.publication.published->agent, faults, cuts);
  const std::vector<Time> received = first_receipts(roster, message.publication);
  const auto pauses_explain = [&](AgentId id) {
    if (paused == Duration::zero()) return false;
    if (received[index(id)] != kNever) return received[index(id)] <= message.due + paused;
    return message.has_timers || message.run_end < message.due + paused;
  };

  Excuses excuses;
  for (const AgentId id : late) {
    const bool down = std::ranges::binary_search(coverage.missed_while_down, id);
    const bool held_up = down || std::ranges::binary_search(separated, id);
    const bool excused =
        (down && faults.timeline.lost_inputs(id, faults.period)) ||
        (horizon.reaches(id, message.due) && (std::ranges::binary_search(lost, id) || (held_up && pauses_explain(id))));
    if (!excused) {
      excuses.missed.push_back(id);
    } else if (down) {
      excuses.down++;
    } else {
      excuses.cut_off++;
    }
  }
  return excuses;
}

}  // namespace conclave
