// How the exact executor ends computations and flows early: for a cancellation, a crash, a pause or an outage. All of
// them ask SimGrid for a StopActivity. After a pause, the rest of a computation begins as a new activity.
//
// Crashes, pauses and `cancel_work` reach the executor as WorkControl records, which are no events.

#include <algorithm>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "simulator/engine/exact.hpp"

namespace conclave {

namespace {

/// Returns a copy of the agent's tickets, because stopping an activity can change the set.
std::vector<Ticket> tickets_of(const std::set<std::pair<AgentId, Ticket>>& all, AgentId agent) {
  std::vector<Ticket> tickets;
  for (auto each = all.lower_bound({agent, 0}); each != all.end() && each->first == agent; ++each)
    tickets.push_back(each->second);
  return tickets;
}

}  // namespace

void ExactExecutor::control_work(Agent& owner, Time at, const RecordPtr& record) {
  const WorkControl& control = *record->as<WorkControl>();
  if (simulation_.network.mobility) simulation_.network.mobility->control(owner.id, now_, control);
  if (control.action == WorkControl::Action::move) return;

  if (control.action == WorkControl::Action::annotate) {
    for (ComputationReader* reader : simulation_.meters.computation_readers)
      if (control.note) reader->annotated(at, *control.note);
    return;
  }

  if (control.action == WorkControl::Action::lose_unsent || control.action == WorkControl::Action::end_process)
    last_crashes_[owner.id] = control.source.value_or(FaultSources());

  const std::uint32_t slot = errands_.take();
  errands_[slot] = {.kind = Errand::Kind::control, .agent = owner.id, .body = record, .serial = ++serials_};
  // Its `source` puts it after all activities that the agent begins at that instant.
  queue_.push(
      {.time = at, .agent = owner.id, .what = Occurrence::activity, .source = 1, .slot = slot, .number = serials_});
}

bool ExactExecutor::computes(const Agent& owner) const {
  return std::ranges::any_of(tickets_of(begun_by_, owner.id),
                             [this](Ticket ticket) { return errands_[ticket].kind == Errand::Kind::compute; });
}

void ExactExecutor::apply_control(const Errand& request) {
  const WorkControl& control = *request.body->as<WorkControl>();
  for (const Ticket ticket : tickets_of(begun_by_, request.agent))
    if (errands_[ticket].serial < request.serial) apply_to_own(control, ticket);

  ended_.apply(request.agent, control);
  if (!ended_.is_down(request.agent)) return;
  for (const Ticket ticket : tickets_of(sent_to_, request.agent)) stop_activity(ticket, request.agent);
}

void ExactExecutor::apply_to_own(const WorkControl& control, Ticket ticket) {
  using Action = WorkControl::Action;
  Errand& errand = errands_[ticket];
  if (errand.kind == Errand::Kind::message) {
    if (control.action == Action::lose_unsent) stop_activity(ticket, errand.agent);
    return;
  }

  if (!control.covers(errand.work)) return;
  if (control.action == Action::cancel) return stop_activity(ticket);
  if (control.action == Action::end_process) return stop_activity(ticket, errand.agent);

  if (errand.kind != Errand::Kind::compute) return;
  if (control.action == Action::suspend) errand.paused_by.push_back(control.key.layer);
  if (control.action == Action::resume) std::erase(errand.paused_by, control.key.layer);
  const bool runs = errand.paused_by.empty();
  const Errand::State state = runs ? Errand::State::running : Errand::State::suspended;
  if (std::exchange(errand.state, state) != state) requests_.push_back(runs ? errand.request : StopActivity{ticket});
}

void ExactExecutor::note_lost_to_crash(const CopyId& id, AgentId to, AgentId crashed) {
  simulation_.network.note_lost_to_crash(simulation_.meters, id, to, last_crashes_.at(crashed));
}

void ExactExecutor::stop_activity(Ticket ticket, AgentId crashed) {
  if (const Errand& errand = errands_[ticket]; crashed != kNobody && errand.kind != Errand::Kind::compute)
    note_lost_to_crash(errand.id, errand.to, crashed);

  const Errand::State before = std::exchange(errands_[ticket].state, Errand::State::stopped);
  if (before == Errand::State::suspended)
    return finished(ticket, now_, false, std::numeric_limits<std::uint64_t>::max());
  CONCLAVE_ASSERT(before == Errand::State::running);
  if (is_carried(errands_[ticket])) return abort_transfer(ticket);
  requests_.emplace_back(StopActivity{ticket});
}

void ExactExecutor::stop_activities_of(std::uint32_t host) {
  std::vector<Ticket> tickets;
  for (const auto& [owner, ticket] : begun_by_) {
    const auto* flow = std::get_if<StartFlow>(&errands_[ticket].request);
    if (agent(owner).host == host || (flow && flow->to == host)) tickets.push_back(ticket);
  }
  for (const Ticket ticket : tickets) stop_activity(ticket);
}

/// The sender learns of the refusal after a round trip, so time passes if it tries again at once.
void ExactExecutor::refuse_transfer(Ticket ticket) {
  errands_[ticket].state = Errand::State::stopped;
  note_lost_to_crash(errands_[ticket].id, errands_[ticket].to, errands_[ticket].to);

  const StartFlow& flow = std::get<StartFlow>(errands_[ticket].request);
  const RouteTable& routes = simulation_.topology.routes;
  simulation_.topology.look_up_if_new(flow.from, flow.to);
  finished(ticket, now_ + 2 * routes.latency(flow.from, flow.to), false, flow.bytes);
}

}  // namespace conclave
