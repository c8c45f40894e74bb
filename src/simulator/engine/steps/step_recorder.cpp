#include "simulator/engine/steps/step_recorder.hpp"

#include <algorithm>

#include "simulator/engine/handover.hpp"
#include "simulator/engine/queues/agent_queues.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/steps/link_delays.hpp"
#include "simulator/engine/steps/stack_elements.hpp"
#include "simulator/engine/tcp/burst.hpp"

namespace conclave {

namespace {

/// The position of a step whose effects have not taken place yet.
constexpr std::uint32_t kUnplacedStep = UINT32_MAX;
/// All threads share the count of steps, so during the run an agent adds to it only after so many.
constexpr std::uint64_t kStepsPerCount = 16;

/// An agent's link books the time of a packet when the packet is queued, so the part after `until` is taken back. It
/// books that of a body only afterwards.
Duration uplink_busy_until(const Network& network, const Agent& agent, Time until) {
  const AgentQueues* queues = network.agent_queues.empty() ? nullptr : network.agent_queues[index(agent.id)].get();
  const Duration of_bodies = queues ? queues->outgoing.link.outlook(until).busy : Duration();
  return agent.sending.busy + of_bodies - std::clamp(agent.uplink_free - until, Duration::zero(), agent.sending.busy);
}

std::uint32_t first_fault_entry(const FaultSources& sources) {
  return sources.empty() ? kNoFaultEntry : *sources.begin();
}

template <class Key>
void describe_key(LoggedStep::Input input, const Key& key, LoggedStep& step) {
  step.input = input;
  step.source = key.name;
  step.layer = static_cast<std::uint8_t>(key.layer);
  step.number = key.id;
}

LoggedStart start_of_work(LoggedStart::Kind kind, const WorkKey& key, std::uint32_t step) {
  return {.key = {key.name, key.layer, key.id}, .step = step, .kind = kind};
}

std::uint16_t copies_sent(AgentId sender, const Outbox& effects) {
  std::uint64_t copies = 0;
  for (const Effect& effect : effects.effects()) {
    if (const auto* send = std::get_if<Send>(&effect)) copies += send->to.count(sender);
    if (std::holds_alternative<Transfer>(effect)) copies++;
  }
  return copies <= UINT16_MAX ? static_cast<std::uint16_t>(copies) : std::uint16_t{0};
}

}  // namespace

StepRecorder::StepRecorder(Simulation& simulation, StepLog& log) : simulation_(simulation), log_(log) {
  if (log.steps_max && simulation.agents.size() > *log.steps_max) {
    log.is_dropped = true;
    return;
  }

  log.agents.resize(simulation.agents.size());
  simulation.meters.step_recorder = this;
  TimerLabels::current = this;
}

StepRecorder::~StepRecorder() {
  detach();
}

void StepRecorder::detach() {
  simulation_.meters.step_recorder = nullptr;
  TimerLabels::current = nullptr;
}

StepDetails& StepRecorder::details_of(AgentId agent) {
  std::unique_ptr<StepDetails>& details = log_.agents[index(agent)].details;
  if (!details) details = std::make_unique<StepDetails>();
  return *details;
}

[[gnu::always_inline]] inline void StepRecorder::describe_input(const Cause& cause, LoggedStep& step) {
  step.arrived = cause.arrived;
  if (cause.message) {
    step.input = LoggedStep::Input::message;
    step.source = index(cause.message->id.from);
    step.number = cause.message->id.number;
    step.type = cause.message->body->type;
  } else if (const auto* timer = std::get_if<TimerFired>(&cause.input)) {
    describe_key(LoggedStep::Input::timer, timer->key, step);
  } else if (const auto* work = std::get_if<WorkFinished>(&cause.input)) {
    describe_key(LoggedStep::Input::work, work->key, step);
  } else if (const auto* request = std::get_if<Request>(&cause.input)) {
    step.input = LoggedStep::Input::request;
    step.number = request->number;
  }
}

/// Requires that `step` is the last of the agent's log.
[[gnu::always_inline]] inline void StepRecorder::add_effects(const Agent& agent, Time done, const Outbox& effects,
                                                             LoggedStep& step) {
  step.done = done;
  step.first_event = agent.log.events;
  step.first_message = agent.messages;
  step.uplink_busy = uplink_busy_until(simulation_.network, agent, done);

  AgentSteps& own = log_.agents[index(agent.id)];
  const auto position = static_cast<std::uint32_t>(own.steps.size() - 1);
  if (own.steps.size() % kStepsPerCount == 0) steps_.fetch_add(kStepsPerCount, std::memory_order_relaxed);

  const std::size_t earlier_starts = own.starts.size();
  for (const Effect& effect : effects.effects()) {
    if (std::holds_alternative<Emit>(effect)) {
      step.emits = true;
    } else if (std::holds_alternative<Send>(effect)) {
      step.sends = true;
    } else if (const auto* timer = std::get_if<SetTimer>(&effect)) {
      own.starts.push_back({.key = timer->key, .after = timer->after, .step = position});
    } else if (const auto* computation = std::get_if<Compute>(&effect)) {
      own.starts.push_back(start_of_work(LoggedStart::Kind::computation, computation->key, position));
    } else if (const auto* transfer = std::get_if<Transfer>(&effect)) {
      own.starts.push_back(start_of_work(LoggedStart::Kind::transfer, transfer->key, position));
      step.sends = true;
    }
  }

  if (!step.sends || own.starts.size() == earlier_starts) return;
  const std::uint16_t copies = copies_sent(agent.id, effects);
  for (std::size_t i = earlier_starts; i < own.starts.size(); i++) own.starts[i].copies = copies;
}

void StepRecorder::note_step(const Agent& agent, const Cause& cause, Time done, const Outbox& effects) {
  std::vector<LoggedStep>& steps = log_.agents[index(agent.id)].steps;
  if (cause.message && simulation_.network.link_faults.judges_messages())
    note_delays(agent, *cause.message, static_cast<std::uint32_t>(steps.size()));

  LoggedStep& step = steps.emplace_back();
  describe_input(cause, step);
  add_effects(agent, done, effects, step);
}

void StepRecorder::note_process_input(const Agent& agent, const Cause& cause) {
  // A crash may have abandoned the previous step.
  StepDetails& details = details_of(agent.id);
  while (!details.delays.empty() && details.delays.back().step == kUnplacedStep) details.delays.pop_back();

  if (cause.message && simulation_.network.link_faults.judges_messages())
    note_delays(agent, *cause.message, kUnplacedStep);
  details.unfinished = {};
  describe_input(cause, details.unfinished);
}

void StepRecorder::note_process_effects(const Agent& agent, Time done, const Outbox& effects) {
  std::vector<LoggedStep>& steps = log_.agents[index(agent.id)].steps;
  StepDetails& details = details_of(agent.id);
  for (auto delay = details.delays.rbegin(); delay != details.delays.rend() && delay->step == kUnplacedStep; ++delay)
    delay->step = static_cast<std::uint32_t>(steps.size());

  add_effects(agent, done, effects, steps.emplace_back(details.unfinished));
}

void StepRecorder::note_host_step(const Agent& agent, Time now, const Outbox& effects) {
  const auto is_send = [](const Effect& effect) { return std::holds_alternative<Send>(effect); };
  if (std::ranges::none_of(effects.effects(), is_send)) return;

  LoggedStep& step = log_.agents[index(agent.id)].steps.emplace_back();
  step.input = LoggedStep::Input::host;
  step.arrived = now;
  add_effects(agent, now, effects, step);
}

void StepRecorder::note_delays(const Agent& to, const Carried& message, std::uint32_t step) {
  const Envelope envelope = simulation_.network.departures.completed(message.id.envelope(to.id));
  simulation_.network.link_faults.each_delay(*message.body, envelope, message.id.copy,
                                             [&](std::uint32_t fault, Duration length) {
                                               details_of(to.id).delays.push_back({step, fault, length});
                                             });
}

void StepRecorder::note_executor_wait(const Agent& agent, TimeWindow wait) {
  details_of(agent.id).executor_waits.push_back(wait);
}

void StepRecorder::note_transfer(const Agent& from, std::uint64_t message) {
  details_of(from.id).transfers.push_back(message);
}

void StepRecorder::note_missed(const Agent& to, const Carried& message, Time now) {
  std::vector<LoggedMiss>& misses = details_of(to.id).misses;
  if (misses.size() < kMissesPerPeriod || now - misses[misses.size() - kMissesPerPeriod].time >= kMissPeriod)
    misses.push_back({now, message.id.from, message.id.number, message.body->type});
}

void StepRecorder::note_tcp_copy(const Agent& from, AgentId to, const TcpMessage& message, const TcpPassage& passage) {
  if (passage.released <= message.id.departed && passage.delay == Duration::zero()) return;
  details_of(from.id).tcp_copies.push_back({.message = message.id.number,
                                            .to = to,
                                            .delayed_by = main_delaying_fault(to, message, passage.delayed_by),
                                            .lost_to = first_fault_entry(passage.lost_to),
                                            .leaves = passage.leaves,
                                            .uplink_busy = uplink_busy_until(simulation_.network, from, passage.leaves),
                                            .repair = passage.repair,
                                            .delay = passage.delay});
}

/// TCP keeps only the sum of a burst's delays. So it goes to the fault that would have delayed the message most.
std::uint32_t StepRecorder::main_delaying_fault(AgentId to, const TcpMessage& message,
                                                const FaultSources& sources) const {
  std::uint32_t main = first_fault_entry(sources);
  if (sources.end() - sources.begin() < 2) return main;

  Duration longest{};
  simulation_.network.link_faults.each_delay(*message.body, message.id.envelope(to), 0,
                                             [&](std::uint32_t fault, Duration length) {
                                               if (length <= longest || std::ranges::count(sources, fault) == 0) return;
                                               longest = length;
                                               main = fault;
                                             });
  return main;
}

void StepRecorder::label(AgentId agent, TimerKey key, std::string_view text) {
  auto known = label_positions_.find(text);
  if (known == label_positions_.end()) {
    if (label_positions_.size() == kLabelTextsMax) return;
    known = label_positions_.emplace(text, static_cast<std::uint32_t>(log_.label_texts.size())).first;
    log_.label_texts.emplace_back(text);
  }
  details_of(agent).labels.push_back({key, known->second});
}

void StepRecorder::enforce_limit() {
  if (log_.is_dropped || !log_.steps_max || steps_ <= *log_.steps_max) return;
  detach();
  log_.is_dropped = true;
  log_.agents = std::vector<AgentSteps>();
}

void StepRecorder::conclude() {
  for (const AgentSteps& own : log_.agents) steps_ += own.steps.size() % kStepsPerCount;
  enforce_limit();
  detach();
  log_.step_count = steps_;

  const Simulation& simulation = simulation_;
  log_.stack_element = [&simulation](AgentId agent, std::uint32_t layer) {
    return stack_element(simulation, agent, layer);
  };
  log_.route_latency = [&simulation](AgentId from, AgentId to) {
    const Destination& sender = simulation.topology.destinations[index(from)];
    const Destination& receiver = simulation.topology.destinations[index(to)];
    const RouteTable& routes = simulation.topology.routes;
    // Flows do not fill a table on demand.
    const bool is_known = !routes.on_demand() || sender.host == receiver.host ||
                          routes.looked_up.contains(RouteTable::pair(sender.zone, receiver.zone));
    return is_known ? routes.latency(sender.host, receiver.host)
                    : simulation.topology.route_latency(sender.host, receiver.host);
  };
}

}  // namespace conclave
