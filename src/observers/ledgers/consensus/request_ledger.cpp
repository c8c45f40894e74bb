#include "observers/ledgers/consensus/request_ledger.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "observers/ledgers/served_work.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave {

RequestLedger::RequestLedger(const RunFacts& facts)
    : roster_(facts.roster), estimate_(facts.estimate), timeline_(facts) {
  for (const Group& group : roster_.groups()) {
    if (served_by(group) != kRequestsWork || group.agents.count == 0) continue;
    const AgentsEstimate load = facts.estimate.of(group.agents);
    const std::uint64_t requests = load.requests / group.agents.count;
    const OfferSchedule first = offer_schedule(facts.estimate, group.agents.first);
    const bool all_at_once = first.requests > 0 ? first.burst() : requests > 1 && load.every <= kClosedLoopEvery;
    if (configured_option<bool>(facts.estimate, group, "closed_loop").value_or(all_at_once))
      closed_loops_.insert(group.agents.first);
    else
      workloads_.emplace(group.agents.first, Workload{load.every, requests});
  }
}

RequestLedger::Change RequestLedger::observe(const Event& event) {
  if (timeline_.observe(event)) {
    if (event.kind == EventKind::emitted) on_fault(event);
    return {};
  }
  if (!roster_.truthful(event.agent)) return {};
  if (event.kind == EventKind::requested) return {on_requested(event), {}};
  if (event.kind != EventKind::emitted) return {};

  if (const auto* queued = event.record->as<RequestQueued>()) {
    const Name name{event.agent, queued->request};
    const Time offered =
        queued->offered_ns ? Time(Duration(static_cast<std::int64_t>(*queued->offered_ns))) : event.time;
    const auto [known, fresh] = add_incomplete({name, offered, {}, event});
    return {fresh ? known : nullptr, {}};
  }

  if (const auto* issued = event.record->as<RequestIssued>()) {
    const Name name{event.agent, issued->request};
    const auto [known, fresh] = add_incomplete({name, event.time, {}, event});
    Entry& request = *known;
    if (!request.issued) {  // A read is issued again if it has to be ordered.
      request.issued = event.time;
      request.event = event;
      request.read = issued->read_only;
    }
    request.lost = false;
    return {fresh ? &request : nullptr, {}};
  }

  if (const auto* completed = event.record->as<RequestCompleted>())
    if (const auto request = incomplete_.extract({event.agent, completed->request})) return {nullptr, request.mapped()};
  if (const auto* refusal = event.record->as<RefusalAccepted>()) incomplete_.erase({event.agent, refusal->request});
  return {};
}

std::pair<RequestLedger::Entry*, bool> RequestLedger::add_incomplete(const Entry& request) {
  const auto& [agent, number] = request.name;
  const auto [known, fresh] = incomplete_.try_emplace(request.name, request);

  Client& client = clients_[agent];
  client.first_kept = std::min(client.first_kept, number);
  if (fresh) client.latest_added = number;
  return {&known->second, fresh};
}

const RequestLedger::Entry* RequestLedger::on_requested(const Event& event) {
  const auto workload = workloads_.find(roster_.group_of(event.agent).agents.first);
  if (workload == workloads_.end()) return nullptr;

  Client& client = clients_[event.agent];
  if (client.last_number == 0) client.offers = offer_schedule(estimate_, event.agent);
  const std::uint64_t steps = event.message - client.last_number;

  // A busy client takes up a request later than the workload offers it.
  const bool scheduled = client.last_number > 0 && workload->second.requests > 0;
  client.last_offered =
      scheduled ? std::min(event.time, client.last_offered + repeated(workload->second.every, steps)) : event.time;
  if (client.offers.requests > 0) client.last_offered = std::min(event.time, client.offers.at(event.message));

  client.last_number = event.message;
  skipped_ += steps - 1;
  const Name name{event.agent, event.message};
  return add_incomplete({name, client.last_offered, {}, event, client.crashed}).first;
}

void RequestLedger::on_fault(const Event& event) {
  const auto& fault = *event.record->as<FaultInjected>();
  if (fault_effect(event) == FaultEffect::crashed) {
    Client& client = clients_[event.agent];
    client.crashed = true;
    client.stopped = client.stopped || benign_fault(fault.behaviour) == BenignFault::stop;

    // The step that reports the crash may be the one that was given a request.
    const auto latest = incomplete_.find({event.agent, client.last_number});
    if (latest != incomplete_.end() && !latest->second.issued && latest->second.event.number + 1 == event.number)
      latest->second.lost = true;
  } else if (is_process_restart(fault_effect(event))) {
    on_restart(event);
  }
}

void RequestLedger::on_restart(const Event& event) {
  Client& client = clients_[event.agent];
  client.crashed = false;

  if (FaultTimeline::loses_state(event)) {
    auto next = incomplete_.lower_bound({event.agent, client.first_kept});
    for (; next != incomplete_.end() && next->first.first == event.agent; ++next) next->second.lost = true;
    client.first_kept = UINT64_MAX;
  }

  // The step that reports the restart may be the one that was given a request.
  const auto latest = incomplete_.find({event.agent, client.latest_added});
  if (latest != incomplete_.end() && !latest->second.issued && latest->second.event.number + 1 == event.number) {
    latest->second.lost = false;
    client.first_kept = std::min(client.first_kept, client.latest_added);
  }
}

RequestLedger::Unseen RequestLedger::unseen(Time end) const {
  Unseen unseen{.lost = skipped_};
  for (const auto& [first, workload] : workloads_)
    for (const AgentId id : roster_.group_of(first).agents) {
      if (!roster_.truthful(id)) continue;
      const auto known = clients_.find(id);
      const Client client = known == clients_.end() ? Client{} : known->second;
      OfferSchedule offers = offer_schedule(estimate_, id);
      if (offers.requests == 0 && client.last_number > 0)
        offers = {client.last_offered - repeated(workload.every, client.last_number - 1), workload.every,
                  workload.requests};

      const std::uint64_t count = std::max(offers.before(end), client.last_number) - client.last_number;
      const std::uint64_t lost =
          timeline_.down(id, end) ? count : offers.lost(timeline_.downtimes(id), client.last_number, end);
      unseen.lost += lost;
      unseen.waiting += count - lost;
    }
  return unseen;
}

bool RequestLedger::closed_loop(AgentId id) const {
  return closed_loops_.contains(roster_.group_of(id).agents.first);
}

}  // namespace conclave
