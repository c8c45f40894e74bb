#include "words/consensus/request_ledger.hpp"

#include <algorithm>

#include "core/fault_events.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

RequestLedger::RequestLedger(const RunFacts& facts) : roster_(facts.roster), timeline_(facts.roster) {
  for (const Group& group : roster_.groups()) {
    if (group.protocol != "consensus_client" || group.agents.count == 0) continue;
    const AgentsEstimate load = facts.estimate.of(group.agents);
    const std::uint64_t requests = load.requests / group.agents.count;
    const bool all_at_once = requests > 1 && load.every <= kClosedLoopEvery;
    if (configured_option<bool>(facts.estimate, group, "closed_loop").value_or(all_at_once))
      has_closed_loop_ = true;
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
  if (const auto* issued = event.record->as<RequestIssued>()) {
    const Name name{event.agent, issued->request};
    clients_.try_emplace(event.agent);
    const auto [known, fresh] = incomplete_.try_emplace(name, Entry{name, event.time, {}, event});
    Entry& request = known->second;
    if (!request.issued) {  // a read is issued again if it has to be ordered
      request.issued = event.time;
      request.event = event;
    }
    request.lost = false;
    return {fresh ? &request : nullptr, {}};
  }
  if (const auto* completed = event.record->as<RequestCompleted>())
    if (const auto request = incomplete_.extract({event.agent, completed->request})) return {nullptr, request.mapped()};
  return {};
}

const RequestLedger::Entry* RequestLedger::on_requested(const Event& event) {
  const auto workload = workloads_.find(roster_.group_of(event.agent).agents.first);
  if (workload == workloads_.end()) return nullptr;
  Client& client = clients_[event.agent];
  const std::uint64_t steps = event.message - client.last_number;
  // A busy client takes up a request later than the workload offers it.
  const bool scheduled = client.last_number > 0 && workload->second.requests > 0;
  client.last_offered =
      scheduled ? std::min(event.time, client.last_offered + repeated(workload->second.every, steps)) : event.time;
  client.last_number = event.message;
  skipped_ += steps - 1;
  const Name name{event.agent, event.message};
  return &incomplete_.try_emplace(name, Entry{name, client.last_offered, {}, event, client.crashed}).first->second;
}

void RequestLedger::on_fault(const Event& event) {
  const auto& fault = *event.record->as<FaultInjected>();
  if (fault.what == "crashed") {
    Client& client = clients_[event.agent];
    client.crashed = true;
    client.stopped = client.stopped || fault.behaviour == "crash";
    // The step that reports the crash may be the one that was given a request.
    const auto latest = incomplete_.find({event.agent, client.last_number});
    if (latest != incomplete_.end() && !latest->second.issued && latest->second.event.number + 1 == event.number)
      latest->second.lost = true;
  } else if (fault.what.starts_with("recovered")) {
    Client& client = clients_[event.agent];
    client.crashed = false;
    const bool state_lost = FaultTimeline::loses_state(event);
    for (auto next = incomplete_.lower_bound({event.agent, 0});
         next != incomplete_.end() && next->first.first == event.agent; ++next) {
      Entry& request = next->second;
      const bool given_to_this_step = !request.issued && request.event.number + 1 == event.number;
      request.lost = !given_to_this_step && (request.lost || state_lost);
    }
  }
}

RequestLedger::Unseen RequestLedger::unseen(Time end) const {
  Unseen unseen{.lost = skipped_};
  for (const auto& [id, client] : clients_) {
    if (client.last_number == 0 || end <= client.last_offered) continue;
    const Workload& workload = workloads_.at(roster_.group_of(id).agents.first);
    if (workload.requests <= client.last_number) continue;
    std::uint64_t count = workload.requests - client.last_number;
    if (workload.every > Duration::zero())
      count = std::min(count, static_cast<std::uint64_t>((end - client.last_offered - Duration(1)) / workload.every));
    (timeline_.down(id, end) ? unseen.lost : unseen.waiting) += count;
  }
  return unseen;
}

}  // namespace conclave
