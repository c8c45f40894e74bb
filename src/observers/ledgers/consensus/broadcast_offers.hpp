// When broadcasts were offered, and which of them no honest origin has started.
#pragma once

#include <cstdint>
#include <map>

#include "observers/ledgers/offer_log.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

class BroadcastOffers final : public Observer {
 public:
  explicit BroadcastOffers(const RunFacts& facts) : roster_(facts.roster), timeline_(facts), offers_(facts, timeline_) {
    for (const Group& group : roster_.groups())
      if (!replica_traits(group).executes_requests)
        origins_[group.agents.first] =
            configured_option<std::uint32_t>(facts.estimate, group, "origins").value_or(group.agents.count);
  }

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || is_kind_among<BroadcastStarted>(kind);
  }
  void observe(const Event& event) override {
    timeline_.observe(event);
    if (!is_origin(event.agent)) return;
    offers_.observe(event);
    const auto* started = event.kind == EventKind::emitted ? event.record->as<BroadcastStarted>() : nullptr;
    if (started && roster_.truthful(event.agent) && offers_.has(event.agent, started->number))
      served_.add(event.agent, started->number);
  }

  const FaultTimeline& timeline() const { return timeline_; }
  /// The number of agents of each group that broadcast their workload. The key is the group's first agent.
  const std::map<AgentId, std::uint32_t>& origins() const { return origins_; }
  /// A broadcast that serves no request is offered when it starts.
  Time offered(AgentId origin, std::uint64_t number, Time started) const {
    return offers_.has(origin, number) ? offers_.offered(origin, number) : started;
  }
  void each_unstarted(Time end, const WorkAccount::Visit& visit) const {
    for (const Group& group : roster_.groups())
      for (const AgentId id : group.agents)
        if (is_origin(id)) offers_.each_unserved(id, served_, 1, end, visit);
  }

 private:
  bool is_origin(AgentId id) const {
    if (origins_.empty()) return false;
    const AgentRange group = roster_.group_of(id).agents;
    const auto known = origins_.find(group.first);
    return known != origins_.end() && group.rank(id) < known->second;
  }

  const Roster& roster_;
  FaultTimeline timeline_;
  OfferLog offers_;
  ServedRequests served_;
  std::map<AgentId, std::uint32_t> origins_;
};

}  // namespace conclave
