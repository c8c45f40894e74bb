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

std::optional<Time> last_platform_change(const Topology& topology) {
  if (topology.changing_links.any()) return kNever;
  std::optional<Time> last;
  const auto note = [&last](Time at) { last = std::max(last.value_or(at), at); };
  for (const auto& [host, outages] : topology.outages.hosts)
    for (const Outage& outage : outages) note(outage.until == kNever ? outage.from : outage.until);
  for (const auto& [link, outages] : topology.outages.links)
    for (const Outage& outage : outages) note(outage.until);
  for (const auto& [link, cuts] : topology.slow_times)
    for (const BandwidthCut& cut : cuts) note(cut.until);
  return last;
}

bool has_open_legs(const Network& network, Time now) {
  return network.mobility && std::ranges::any_of(network.mobility->log()->tracks, [now](const AgentTrack& track) {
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
      platform_changes_(last_platform_change(simulation.topology)) {
  if (rule) look_at(rule->first_look());
  if (sampler) next_sample_ = sampler->next_sample(kStartOfRun, window_);
  simulation.ending.pause_at(std::min(next_look_, next_sample_));
}

void PausingExecutor::run_until(Time horizon) {
  const Ending& ending = simulation_.ending;
  while (ending.next_pause() != kNever && ending.next_pause() <= std::min(horizon, ending.last_instant())) {
    if (!advance(ending.next_pause() - Duration(1))) return;
    if (ending.next_pause() <= ending.last_instant()) pause();  // unless an agent has ended the run meanwhile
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
  const Time now = simulation_.ending.next_pause();
  if (now == next_look_) look();
  if (now == next_sample_) {
    sampler_->sample(now, *inner_);
    next_sample_ = sampler_->next_sample(now, window_);
  }
  simulation_.ending.pause_at(std::min(next_look_, next_sample_));
}

void PausingExecutor::look() {
  const Time now = simulation_.ending.next_pause();
  simulation_.meters.stream.settle(now);
  if (aside_) aside_->finish();

  const PendingInputs pending = pending_inputs(now);
  const std::optional<Time> next = rule_->look(now, pending);
  look_at(next ? std::max(*next, now + Duration(1)) : kNever);
  if (!next) simulation_.ending.settle({.at = now, .events = pending.events}, ends_);
}

void PausingExecutor::look_at(Time wanted) {
  if (wanted >= simulation_.ending.stop_at()) {
    next_look_ = kNever;
    return;
  }
  const Duration since_start = std::max(wanted - kStartOfRun, Duration(1));
  next_look_ = kStartOfRun + (since_start + window_ - Duration(1)) / window_ * window_;
}

PendingInputs PausingExecutor::pending_inputs(Time now) const {
  PendingInputs pending;
  pending.messages = has_messages_in_flight(simulation_.meters.metrics);
  pending.activities = inner_->has_activities() || has_open_legs(simulation_.network, now);
  pending.platform_changes = platform_changes_;

  Time until = kStartOfRun;
  for (const Agent& agent : simulation_.agents) {
    pending.events += agent.log.events;
    if (const std::optional<Time> due = agent.timers.last_deadline(simulation_.ending.stop_at()))
      until = std::max({until, now, *due});
    if (const auto due = agent.process ? agent.process->last_timer(simulation_.ending.stop_at()) : std::nullopt)
      until = std::max({until, now, *due});

    const Time link_free = std::max({agent.sent_until(), agent.downlink.free_at(), agent.postponed_until});
    if (agent.running && (is_busy(agent, now) || link_free >= now)) pending.busy.push_back(agent.id);
    if (!agent.inbox.empty() && (!agent.process || agent.process->state() == Process::State::up))
      pending.waiting_since = std::min(pending.waiting_since, agent.inbox.front().since);
  }

  if (pending.messages) {
    const AgentRange all{AgentId{0}, static_cast<std::uint32_t>(simulation_.agents.size())};
    const PathEstimate path = simulation_.plan.estimate->unheld().between(all, all);
    // Under TCP the executors see only some messages that bypass their connections, on which the end must not depend.
    until = std::max(until, now + path.message({simulation_.network.tcp ? 0 : simulation_.network.largest_message}));
  }
  if (until > kStartOfRun) pending.until = until;
  return pending;
}

}  // namespace conclave
