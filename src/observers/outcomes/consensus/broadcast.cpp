// What a run reports of its reliable broadcasts: how many were begun, how many everyone honest has delivered, and how
// long that took, from the offer to an honest origin to its last delivery. An agent with a crash behaviour, or
// whose host stays off, is excused from the broadcasts during which it was down. So is one that returns, unless a layer
// retransmits what it has missed.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/outcome.hpp"
#include "core/quorum.hpp"
#include "core/results/run_cause.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/consensus/broadcast_offers.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/consensus/group_size_advice.hpp"
#include "observers/outcomes/values.hpp"
#include "words/consensus/broadcast_events.hpp"

namespace conclave {
namespace {

class BroadcastOutcome final : public Outcome {
 public:
  BroadcastOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        offers_(facts),
        timeline_(offers_->timeline()),
        account_({.name = "broadcasts",
                  .definition = "a broadcast of an honest origin, completed at its last delivery once every honest "
                                "agent has delivered it or is excused",
                  .declared = declared_period(facts, kBroadcastsWork),
                  .parties = WorkParties::owner},
                 timeline_, [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {
    for (const Group& group : roster_.groups())
      if (layer_with(facts.estimate, group, StackRole::reliability)) retransmitting_groups_.insert(group.agents.first);
  }

  EventKinds interests() const override { return OfferLog::kInterests; }
  std::vector<const WorkAccount*> work_accounts() const override { return {&account_}; }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<BroadcastStarted, BroadcastDelivered, BroadcastRefused>(kind) || offers_.reads_record(kind);
  }

  void observe(const Event& event) override {
    offers_.observe(event);
    if (event.kind != EventKind::emitted || !roster_.truthful(event.agent)) return;
    if (const auto* started = event.record->as<BroadcastStarted>()) {
      broadcasts_[{event.agent, started->number}].started = event.time;
    } else if (const auto* delivered = event.record->as<BroadcastDelivered>()) {
      if (roster_.is_attacker(event.agent)) return;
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

  OrderedJson value(const RunEnd& end) const override {
    if (broadcasts_.empty()) return {};
    OrderedJson out{{"broadcasts", broadcasts_.size()}, {"deliveries", deliveries_}, {"complete", complete()}};
    const OrderedJson latency = account_.latency(end.at).value();
    out["latency_median_ns"] = latency["p50"];
    out["latency_worst_ns"] = latency["max"];
    out["definitions"] = {{"broadcasts",
                           "like `complete`, it counts what was started or delivered, also for Byzantine origins; "
                           "`work.broadcasts` and the latencies cover what was offered to honest ones"}};
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (broadcasts_.empty()) return {};
    SummaryFigures figures;
    figures.add(
        fmt::format("{} of {} delivered by all honest agents", complete(), counted(broadcasts_.size(), "broadcast")));
    if (const std::size_t missed = complete_without_returned(); missed > 0)
      figures.add(fmt::format("{} of them never reached an agent that was down at the time", missed));
    if (const DurationSummary latency = account_.latency(end.at); latency.count > 0)
      figures.add(
          fmt::format("latency to the last delivery {} median, {} worst", rounded(latency.p50), rounded(latency.max)));
    return figures;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    RunCauses causes;
    const WorkCount all = account_.count(end.at);
    if (all.failed > 0)
      causes.push_back(
          {fmt::format("{} of {} origin was down", all.failed,
                       counted(all.offered, "broadcast was lost because its", "broadcasts were lost because their"))});
    if (refused_ > 0)
      causes.push_back(
          {fmt::format("agents rejected {} of broadcasts", counted(refused_, "message")), RunCause::reason, {"open"}});
    std::set<AgentId> absent;
    for (const auto& [name, broadcast] : broadcasts_)
      for (const AgentId id : roster_.group_of(name.first).agents)
        if (lacks(id, broadcast) && crashed_during(id, {broadcast.begun(), kNever})) absent.insert(id);
    if (!absent.empty())
      causes.push_back(
          {fmt::format("{}{} missed messages while down, and only a delivery layer retransmits them",
                       roster_.name(*absent.begin()),
                       absent.size() > 1 ? fmt::format(" and {}", counted(absent.size() - 1, "other")) : ""),
           RunCause::reason,
           {"stack"}});
    for (const auto& [first, origins] : offers_->origins()) {
      const Group& group = roster_.group_of(first);
      const auto faulty = std::count_if(group.agents.begin(), group.agents.end(),
                                        [&](AgentId id) { return !timeline_.live(id, end.at); });
      if (faulty > most_faulty(group.agents.count))
        causes.push_back({fmt::format("{} of {} `{}` were Byzantine or down, and {} tolerates {}; {}", faulty,
                                      group.agents.count, group.name, group.protocol, most_faulty(group.agents.count),
                                      group_size_advice(group, static_cast<std::uint64_t>(faulty), false)),
                          RunCause::assumption});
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

  void list_units(Time end, const WorkAccount::Visit& visit) const {
    for (const auto& [name, broadcast] : broadcasts_) {
      if (!broadcast.started) continue;
      const auto& [origin, number] = name;
      WorkUnit unit{.owner = origin,
                    .number = number,
                    .offered = offers_->offered(origin, number, *broadcast.started),
                    .started = *broadcast.started};
      if (is_complete(broadcast)) unit.end(broadcast.last, true);
      visit(unit);
    }
    offers_->each_unstarted(end, visit);
  }

  /// True if the agent was down in a way that loses messages.
  bool crashed_during(AgentId id, TimeWindow during) const {
    const auto all = timeline_.downtimes(id, during);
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
    if (roster_.is_attacker(id) || broadcast.delivered.contains(roster_.group_of(id).agents.rank(id))) return false;
    if (has_missed(id, broadcast)) return false;
    return (roster_.honest(id) && !stays_off(id)) || !crashed_during(id, {broadcast.begun(), kNever});
  }

  /// True if the agent was down while the others exchanged the broadcast's messages, and none will be sent again.
  bool has_missed(AgentId id, const Broadcast& broadcast) const {
    return broadcast.delivered.count() > 0 && crashed_during(id, {broadcast.begun(), broadcast.last + Duration(1)}) &&
           !retransmitting_groups_.contains(roster_.group_of(id).agents.first);
  }

  /// The number of broadcasts that are complete although an agent has missed them and has returned.
  std::size_t complete_without_returned() const {
    return static_cast<std::size_t>(std::ranges::count_if(broadcasts_, [&](const auto& entry) {
      const Broadcast& broadcast = entry.second;
      if (!is_complete(broadcast)) return false;
      const AgentRange group = roster_.group_of(broadcast.by).agents;
      return std::any_of(group.begin(), group.end(), [&](AgentId id) {
        return !broadcast.delivered.contains(group.rank(id)) && !roster_.is_attacker(id) && !stays_off(id) &&
               has_missed(id, broadcast);
      });
    }));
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

  const Roster& roster_;
  WorkView<BroadcastOffers> offers_;
  const FaultTimeline& timeline_;
  std::map<std::pair<AgentId, std::uint64_t>, Broadcast> broadcasts_;
  std::set<AgentId> retransmitting_groups_;  ///< The first agent of each group with a reliable layer.
  std::uint64_t deliveries_ = 0;
  std::uint64_t refused_ = 0;
  WorkAccount account_;
};

const bool registered = OutcomeCatalog::add<BroadcastOutcome>(
    {.name = "broadcast",
     .family = "consensus",
     .summary = "reliable broadcasts: how many all honest agents delivered, and their latency",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
