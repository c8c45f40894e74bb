// What a run reports of its reliable broadcasts: how many were begun, how many everyone honest has delivered, and how
// long that took, from the broadcast by an honest origin to its last delivery. An agent with a crash behaviour, or
// whose host stays off, is excused from the broadcasts during which it was down.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/component.hpp"
#include "core/median.hpp"
#include "core/outcome.hpp"
#include "core/quorum.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observe/offer_schedule.hpp"
#include "outcomes/values.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {
namespace {

class BroadcastOutcome final : public Outcome {
 public:
  BroadcastOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), timeline_(facts.roster), backlog_(facts) {
    for (const Group& group : roster_.groups())
      if (group.protocol == "bracha")
        origins_[group.agents.first] =
            configured_option<std::uint32_t>(facts.estimate, group, "origins").value_or(group.agents.count);
  }

  EventKinds interests() const override { return FaultTimeline::kInterests | EventKinds{EventKind::requested}; }

  void observe(const Event& event) override {
    if (timeline_.observe(event) || !roster_.truthful(event.agent)) return;
    if (backlog_.observe(event)) return on_requested(event);
    if (const auto* started = event.record->as<BroadcastStarted>()) {
      broadcasts_[{event.agent, started->number}].started = event.time;
      unstarted_.erase({event.agent, started->number});
    } else if (const auto* delivered = event.record->as<BroadcastDelivered>()) {
      Broadcast& broadcast = broadcasts_[{delivered->origin, delivered->number}];
      const AgentRange group = roster_.group_of(event.agent).agents;
      deliveries_++;
      if (!broadcast.delivered.add(group.rank(event.agent), group.count)) return;
      broadcast.first = std::min(broadcast.first, event.time);
      broadcast.by = event.agent;
      broadcast.last = event.time;
    } else if (event.record->as<BroadcastRefused>()) {
      refused_++;
    }
  }

  OrderedJson value(const RunEnd&) const override {
    if (broadcasts_.empty()) return {};
    OrderedJson out{{"broadcasts", broadcasts_.size()}, {"deliveries", deliveries_}, {"complete", complete()}};
    if (const std::vector<Duration> latencies = sorted_latencies(); !latencies.empty()) {
      out["latency_median_ns"] = median(latencies).count();
      out["latency_worst_ns"] = latencies.back().count();
    }
    return out;
  }

  std::string summary(const RunEnd&) const override {
    if (broadcasts_.empty()) return {};
    std::string text = fmt::format("{} of {} broadcasts delivered by everyone honest", complete(), broadcasts_.size());
    const std::vector<Duration> latencies = sorted_latencies();
    if (latencies.empty()) return text;
    return text + fmt::format(" · latency to the last delivery {} median, {} worst", rounded(median(latencies)),
                              rounded(latencies.back()));
  }

  /// Counts the broadcasts of truthful origins. One fails if its origin was down and nobody delivered it.
  std::vector<WorkCount> work(const RunEnd& end) const override {
    WorkCount work{.kind = "broadcasts", .offered = unstarted_.size()};
    add_unseen(end.at, work);
    for (const auto& [name, offered] : unstarted_) work.failed += crashed_during(name.first, {offered, end.at});
    for (const auto& [name, broadcast] : broadcasts_) {
      if (!broadcast.started) continue;
      work.offered++;
      work.completed += is_complete(broadcast);
      work.failed += broadcast.delivered.count() == 0 && crashed_during(name.first, {*broadcast.started, kNever});
    }
    return {work};
  }

  std::vector<std::string> causes(const RunEnd& end) const override {
    std::vector<std::string> causes;
    const WorkCount all = work(end).front();
    if (all.failed > 0)
      causes.push_back(
          fmt::format("{} of {} broadcasts were lost because their origin was down", all.failed, all.offered));
    if (refused_ > 0) causes.push_back(fmt::format("agents rejected {} messages of broadcasts (`open`)", refused_));
    std::set<AgentId> absent;
    for (const auto& [name, broadcast] : broadcasts_)
      for (const AgentId id : roster_.group_of(name.first).agents)
        if (lacks(id, broadcast) && crashed_during(id, {broadcast.begun(), kNever})) absent.insert(id);
    if (!absent.empty())
      causes.push_back(fmt::format(
          "{}{} missed messages while down, and only a delivery layer retransmits them (`stack`)",
          roster_.name(*absent.begin()), absent.size() > 1 ? fmt::format(" and {} others", absent.size() - 1) : ""));
    for (const auto& [first, origins] : origins_) {
      const Group& group = roster_.group_of(first);
      const auto faulty = std::count_if(group.agents.begin(), group.agents.end(),
                                        [&](AgentId id) { return !timeline_.live(id, end.at); });
      if (faulty > most_faulty(group.agents.count))
        causes.push_back(fmt::format("{} of {} `{}` were Byzantine or down, and {} tolerates {} (`count`)", faulty,
                                     group.agents.count, group.name, group.protocol, most_faulty(group.agents.count)));
    }
    return causes;
  }

 private:
  struct Broadcast {
    std::optional<Time> started;
    VoteSet delivered;
    AgentId by = kNobody;  ///< the last of them
    Time first = kNever;
    Time last{};

    Time begun() const { return started.value_or(first); }
  };

  void on_requested(const Event& event) {
    const AgentRange group = roster_.group_of(event.agent).agents;
    const auto origins = origins_.find(group.first);
    if (origins == origins_.end() || group.rank(event.agent) >= origins->second) return;
    unstarted_.emplace(std::pair(event.agent, event.message), event.time);
    taken_up_[event.agent]++;
  }

  /// Adds the requests that caused no event, because their origin's host was off or it was busy until the end.
  void add_unseen(Time end, WorkCount& work) const {
    for (const auto& [first, origins] : origins_) {
      const AgentRange group = roster_.group_of(first).agents;
      for (const AgentId id : AgentRange{first, std::min(origins, group.count)}) {
        if (!roster_.truthful(id)) continue;
        const std::uint64_t offered = backlog_.schedule(id).before(end);
        const auto taken = taken_up_.find(id);
        const std::uint64_t unseen = offered - std::min(offered, taken == taken_up_.end() ? 0 : taken->second);
        const auto oldest = backlog_.oldest(id, timeline_, end);
        const std::uint64_t waiting = oldest ? offered - oldest->number + 1 : 0;
        work.offered += unseen;
        if (crashed_during(id, {kStartOfRun, kNever})) work.failed += unseen - std::min(unseen, waiting);
      }
    }
  }

  /// True if the agent was down in a way that loses messages.
  bool crashed_during(AgentId id, TimeWindow during) const {
    const auto all = timeline_.downtimes(id);
    return std::any_of(all.begin(), all.end(), [&](const Downtime& downtime) {
      return downtime.cause != Downtime::Cause::pause && downtime.window.overlaps(during);
    });
  }

  bool stays_off(AgentId id) const {
    const auto all = timeline_.downtimes(id);
    return !all.empty() && all.back().window.until == kNever;
  }

  /// True if the agent should deliver the broadcast and has not.
  bool lacks(AgentId id, const Broadcast& broadcast) const {
    if (!roster_.truthful(id) || broadcast.delivered.contains(roster_.group_of(id).agents.rank(id))) return false;
    return (roster_.honest(id) && !stays_off(id)) || !crashed_during(id, {broadcast.begun(), kNever});
  }

  bool is_complete(const Broadcast& broadcast) const {
    if (broadcast.delivered.count() == 0) return false;
    const AgentRange group = roster_.group_of(broadcast.by).agents;
    return broadcast.delivered.count() == group.count ||
           std::none_of(group.begin(), group.end(), [&](AgentId member) { return lacks(member, broadcast); });
  }
  std::size_t complete() const {
    return static_cast<std::size_t>(std::count_if(broadcasts_.begin(), broadcasts_.end(),
                                                  [&](const auto& entry) { return is_complete(entry.second); }));
  }
  std::vector<Duration> sorted_latencies() const {
    std::vector<Duration> latencies;
    for (const auto& [name, broadcast] : broadcasts_)
      if (broadcast.started && is_complete(broadcast)) latencies.push_back(broadcast.last - *broadcast.started);
    std::sort(latencies.begin(), latencies.end());
    return latencies;
  }

  const Roster& roster_;
  FaultTimeline timeline_;
  OfferBacklog backlog_;
  std::map<AgentId, std::uint64_t> taken_up_;  ///< requests, by origin
  std::map<AgentId, std::uint32_t> origins_;  ///< by the first agent of each group: how many broadcast their workload
  std::map<std::pair<AgentId, std::uint64_t>, Broadcast> broadcasts_;
  std::map<std::pair<AgentId, std::uint64_t>, Time> unstarted_;  ///< offered by the workload, and when
  std::uint64_t deliveries_ = 0;
  std::uint64_t refused_ = 0;
};

const bool registered = OutcomeCatalog::add<BroadcastOutcome>(
    {.name = "broadcast",
     .family = "consensus",
     .summary = "reliable broadcasts: how many all honest agents delivered, and their latency"});

}  // namespace
}  // namespace conclave
