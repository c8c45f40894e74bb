#include "simulator/engine/ending/pausing_executor.hpp"

#include <algorithm>
#include <utility>

#include "observers/ledgers/movement_log.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/ending/idle_run.hpp"
#include "simulator/engine/network/usage.hpp"
#include "simulator/engine/windowed/windowed.hpp"

namespace conclave {

namespace {

std::optional<Time> last_platform_change(const Simulation& simulation) {
  if (simulation.changing_links.any()) return kNever;
  std::optional<Time> last;
  const auto note = [&last](Time at) { last = std::max(last.value_or(at), at); };
  for (const auto& [host, outages] : simulation.outages.hosts)
    for (const Outage& outage : outages) note(outage.until == kNever ? outage.from : outage.until);
  for (const auto& [link, outages] : simulation.outages.links)
    for (const Outage& outage : outages) note(outage.until);
  for (const auto& [link, cuts] : simulation.slow_times)
    for (const BandwidthCut& cut : cuts) note(cut.until);
  return last;
}

bool has_open_legs(const Simulation& simulation, Time now) {
  return simulation.mobility && std::ranges::any_of(simulation.mobility->log()->tracks, [now](const AgentTrack& track) {
           return !track.points.empty() && track.points.back().time >= now;
         });
}

}  // namespace

PausingExecutor::PausingExecutor(std::unique_ptr<Executor> inner, Simulation& simulation, EndRule* rule,
                                 UsageSampler* sampler, TellerThread* aside, bool ends)
    : inner_(std::move(inner)),
      simulation_(simulation),
      rule_(rule),
      sampler_(sampler),
      aside_(aside),
      ends_(ends),
      window_(std::max(lookahead_of(simulation), Duration(1))),
      platform_changes_(last_platform_change(simulation)) {
  if (rule) look_at(rule->first_look());
  if (sampler) next_sample_ = sampler->next_sample(kStartOfRun, window_);
  simulation.next_pause = std::min(next_look_, next_sample_);
}

void PausingExecutor::run_until(Time horizon) {
  while (simulation_.next_pause != kNever && simulation_.next_pause <= std::min(horizon, simulation_.last_instant())) {
    if (!advance(simulation_.next_pause - Duration(1))) return;
    if (simulation_.next_pause <= simulation_.last_instant()) pause();  // unless an agent has ended the run meanwhile
  }
  advance(horizon);
}

bool PausingExecutor::advance(Time horizon) {
  if (!requests_.empty()) return false;
  inner_->run_until(horizon);
  requests_.swap(inner_->requests());
  return requests_.empty() && !inner_->interrupted();
}

void PausingExecutor::pause() {
  const Time now = simulation_.next_pause;
  if (now == next_look_) look();
  if (now == next_sample_) {
    sampler_->sample(now, *inner_);
    next_sample_ = sampler_->next_sample(now, window_);
  }
  simulation_.next_pause = std::min(next_look_, next_sample_);
}

void PausingExecutor::look() {
  const Time now = simulation_.next_pause;
  simulation_.stream.settle(now);
  if (aside_) aside_->finish();

  const PendingInputs pending = pending_inputs(now);
  const std::optional<Time> next = rule_->look(now, pending);
  look_at(next ? std::max(*next, now + Duration(1)) : kNever);
  if (next) return;

  simulation_.settled = {.at = now, .events = pending.events};
  if (ends_) simulation_.early_end = {.at = now - Duration(1)};
}

void PausingExecutor::look_at(Time wanted) {
  if (wanted >= simulation_.stop_at) {
    next_look_ = kNever;
    return;
  }
  const Duration since_start = std::max(wanted - kStartOfRun, Duration(1));
  next_look_ = kStartOfRun + (since_start + window_ - Duration(1)) / window_ * window_;
}

PendingInputs PausingExecutor::pending_inputs(Time now) const {
  PendingInputs pending;
  pending.messages = has_messages_in_flight(simulation_.metrics);
  pending.activities = inner_->has_activities() || has_open_legs(simulation_, now);
  pending.platform_changes = platform_changes_;

  Time until = kStartOfRun;
  for (const Agent& agent : simulation_.agents) {
    pending.events += agent.log.events;
    if (const std::optional<Time> due = agent.timers.last_deadline(simulation_.stop_at))
      until = std::max({until, now, *due});
    if (const auto due = agent.process ? agent.process->last_timer(simulation_.stop_at) : std::nullopt)
      until = std::max({until, now, *due});

    const Time link_free = std::max({agent.sent_until(), agent.downlink.free_at(), agent.postponed_until});
    if (agent.running && (is_busy(agent, now) || link_free >= now)) pending.busy.push_back(agent.id);
    if (!agent.inbox.empty() && (!agent.process || agent.process->state() == Process::State::up))
      pending.waiting_since = std::min(pending.waiting_since, agent.inbox.front().since);
  }

  if (pending.messages) {
    const AgentRange all{AgentId{0}, static_cast<std::uint32_t>(simulation_.agents.size())};
    const PathEstimate path = simulation_.estimate->unheld().between(all, all);
    // Under TCP the executors see only the messages that faults spare, on which the end must not depend.
    const bool partial = simulation_.tcp &&
                         (simulation_.link_faults.any() || simulation_.link_faults.cuts() || simulation_.outages.any());
    until = std::max(until, now + path.message({partial ? 0 : simulation_.largest_message}));
  }
  if (until > kStartOfRun) pending.until = until;
  return pending;
}

}  // namespace conclave
