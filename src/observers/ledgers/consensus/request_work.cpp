#include "observers/ledgers/consensus/request_work.hpp"

#include <algorithm>
#include <string>

#include "core/faults/agent_excuses.hpp"
#include "core/work/unpaced_workload.hpp"
#include "core/work_events.hpp"
#include "observers/ledgers/served_work.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave {

RequestWork::RequestWork(const RunFacts& facts)
    : roster_(facts.roster),
      stop_at_(facts.stop_at),
      clients_(facts),
      offers_(facts, clients_.timeline()),
      account_({.name = std::string(kRequestsWork),
                .definition = "a request of an honest client, started when the client sends it and completed when the "
                              "client accepts the result; in a closed loop it is offered when it is sent",
                .declared = declared_period(facts, kRequestsWork),
                .loops_run_until = [this](Time end) { return loops_run_until(end); },
                .parties = WorkParties::owner},
               clients_.timeline(), [this](Time end, const WorkAccount::Visit& visit) {
                 each_answered(visit);
                 each_open(end, [&](WorkUnit unit) {
                   unit.in_flight = is_in_running_loop(unit, end);
                   visit(unit);
                 });
                 for (const auto& [name, issued] : of_byzantine_clients_)
                   visit({.owner = name.first, .number = name.second, .offered = issued, .started = issued});
               }) {
  for (const Group& group : roster_.groups())
    if (traits_of(ProtocolKind::kName, group.protocol).instance.addresses_groups && served_by(group).empty() &&
        offered_load(facts.estimate, group.agents))
      submitting_groups_.insert(group.agents.first);

  for (const Group& group : roster_.groups()) {
    if (group.agents.count == 0 || !clients_.closed_loop(group.agents.first) || declared_period(facts, group)) continue;
    const OfferSchedule offers = offer_schedule(facts.estimate, group.agents.first);
    const bool has_duration = is_unpaced(offers) && offers.until > offers.start;
    loops_[group.agents.first] = {offers.requests * group.agents.count, has_duration ? offers.until : kNever};
  }
}

bool RequestWork::submits(AgentId id) const {
  return !submitting_groups_.empty() && submitting_groups_.contains(roster_.group_of(id).agents.first);
}

bool RequestWork::reads_record(const RecordType& kind) const {
  return is_kind_among<RequestQueued, RequestIssued, RequestCompleted, WorkUnitStarted, FaultInjected>(kind) ||
         is_kind_among<RefusalAccepted>(kind);
}

void RequestWork::observe(const Event& event) {
  if (event.kind == EventKind::emitted)
    if (const auto* refusal = event.record->as<RefusalAccepted>()) note_refusal(event, refusal->request);

  const RequestLedger::Change change = clients_.observe(event);
  if (event.kind != EventKind::requested || change.offered || submits(event.agent)) offers_.observe(event);
  if (event.kind == EventKind::emitted)
    if (const auto* own = event.record->as<WorkUnitStarted>(); own && own->request > 0)
      submitting_groups_.erase(roster_.group_of(event.agent).agents.first);
  if (event.kind == EventKind::emitted && !roster_.truthful(event.agent)) note_byzantine_request(event);
  if (event.kind == EventKind::requested && change.offered) served_.add(event.agent, event.message);

  const auto& request = change.completed;
  if (!request && !change.offered) return;
  if (const auto loop = loops_.empty() ? loops_.end() : loops_.find(roster_.group_of(event.agent).agents.first);
      loop != loops_.end()) {
    if (request) loop->second.last_completion = event.time;
    if (change.offered && loop->second.unoffered > 0) loop->second.unoffered--;
  }

  if (!request) return;
  completed_.push_back({index(event.agent), request->read, request->name.second, request->event.number, event.time,
                        event.time - request->offered, request->issued.value_or(request->offered) - request->offered});
  worst_ = std::max(worst_, event.time - request->offered);
}

void RequestWork::note_refusal(const Event& event, std::uint64_t number) {
  const auto open = clients_.incomplete().find({event.agent, number});
  if (open == clients_.incomplete().end() || !roster_.truthful(event.agent)) return;

  const RequestLedger::Entry& request = open->second;
  refused_.push_back({.owner = event.agent,
                      .number = number,
                      .offered = request.offered,
                      .started = request.issued.value_or(request.offered),
                      .ended = event.time,
                      .state = WorkState::refused,
                      .event = request.event,
                      .answered = true});

  worst_ = std::max(worst_, event.time - request.offered);
  if (const auto loop = loops_.find(roster_.group_of(event.agent).agents.first); loop != loops_.end())
    loop->second.last_completion = event.time;
}

void RequestWork::note_byzantine_request(const Event& event) {
  const auto* issued = event.record->as<RequestIssued>();
  if (issued && !clients_.open_loop(event.agent) && !clients_.incomplete().contains({event.agent, issued->request}))
    of_byzantine_clients_.try_emplace({event.agent, issued->request}, event.time);
}

void RequestWork::each(Time end, const WorkAccount::Visit& visit) const {
  const WorkAccount::Visit visit_promised = [&](const WorkUnit& unit) {
    if (!AgentExcuses(roster_).for_work(unit.owner, {unit.offered, unit.offered}).is_permanent) visit(unit);
  };
  each_answered(roster_.standings().empty() ? visit : visit_promised);
  each_open(end, visit_promised);
}

[[gnu::flatten]] void RequestWork::each_answered(const WorkAccount::Visit& visit) const {
  WorkUnit unit{.state = WorkState::completed};
  completed_.each([&](std::uint64_t, const Completed& request) {
    unit.owner = agent(static_cast<std::uint32_t>(request.client));
    unit.number = request.number;
    unit.offered = request.at - request.latency;
    unit.started = unit.offered + request.wait;
    unit.started_in(request.event);
    unit.ended = request.at;
    visit(unit);
  });
  for (const WorkUnit& refused : refused_) visit(refused);
}

void RequestWork::each_open(Time end, const WorkAccount::Visit& visit) const {
  for (const auto& [name, request] : clients_.incomplete())
    visit({.owner = name.first,
           .number = name.second,
           .offered = request.offered,
           .started = request.issued.value_or(kNever),
           .taken_up = request.issued || !clients_.open_loop(name.first) || offers_.taken_up(name.first, name.second),
           .event = request.event});

  // Code that has been given an offer decides how many requests it becomes, which may be none.
  const WorkAccount::Visit visit_missed = [&](const WorkUnit& unit) {
    if (!unit.taken_up) visit(unit);
  };
  for (const Group& group : roster_.groups())
    for (const AgentId id : group.agents)
      if (clients_.open_loop(id) || submits(id))
        offers_.each_unserved(id, served_, 1, end, submits(id) ? visit_missed : visit);
}

bool RequestWork::is_in_running_loop(const WorkUnit& unit, Time end) const {
  return end >= stop_at_ && (!completed_.empty() || !refused_.empty()) && clients_.closed_loop(unit.owner) &&
         end - unit.offered <= 2 * worst_ && !lost_by_owner(unit, timeline(), end);
}

/// A loop runs until its last request has completed or is lost, or else until its `duration` ends.
Time RequestWork::loops_run_until(Time end) const {
  Time until = kStartOfRun;
  if (loops_.empty()) return until;
  for (const auto& [first, loop] : loops_) {
    const bool ends_by_duration = loop.unoffered > 0 && loop.offers_end != kNever;
    until = std::max(until, ends_by_duration ? std::min(loop.offers_end, end) : loop.last_completion);
  }

  each_open(end, [&](const WorkUnit& unit) {
    const auto loop = loops_.find(roster_.group_of(unit.owner).agents.first);
    if (loop != loops_.end() && !AgentExcuses(roster_, Standing::withholding).for_work(unit.owner, {unit.offered, end}))
      until = std::max(until, std::min(loop->second.offers_end, lost_by_owner(unit, timeline(), end).value_or(end)));
  });
  return until;
}

}  // namespace conclave
