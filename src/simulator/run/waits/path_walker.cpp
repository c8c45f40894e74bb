#include "simulator/run/waits/path_walker.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

/// Takes segments off the end of a period.
class PathWalker::Cutter {
 public:
  Cutter(const PathStretch& stretch, std::vector<PathSegment>& segments)
      : from_(stretch.from), now_(stretch.until), segments_(segments) {}

  /// The following segments belong to this step, and begin no earlier than the end of its parent.
  void begin_step(StepId step, Time parent_done) {
    step_ = step;
    floor_ = std::max(from_, parent_done);
  }
  AgentId agent() const { return step_.agent; }
  Time now() const { return now_; }
  TimeWindow rest() const { return {floor_, now_}; }
  bool is_finished() const { return now_ <= from_; }

  [[gnu::always_inline]] void take_from(Time from, WaitPart part, const Circumstance& beside = {},
                                        std::uint32_t timer = kNoTimer) {
    from = std::max(from, floor_);
    if (from >= now_) return;
    segments_.push_back({from, now_, step_, part, timer, beside});
    now_ = from;
  }
  [[gnu::always_inline]] void take(Duration length, WaitPart part, const Circumstance& beside = {},
                                   std::uint32_t timer = kNoTimer) {
    take_from(now_ - std::min(length, now_ - floor_), part, beside, timer);
  }
  [[gnu::always_inline]] void take_rest(WaitPart part, const Circumstance& beside = {}) {
    take_from(floor_, part, beside);
  }

 private:
  const Time from_;
  Time now_;
  Time floor_;
  StepId step_;
  std::vector<PathSegment>& segments_;
};

PathWalker::PathWalker(StepGraph& graph, TimerCatalog& timers, const FaultTimeline& faults, const LossLog& losses,
                       std::set<std::uint32_t> partitions)
    : graph_(graph),
      timers_(timers),
      faults_(faults),
      losses_(losses),
      partitions_(std::move(partitions)),
      is_impaired_(graph.log().agents.size()) {
  for (std::uint32_t each = 0; each < is_impaired_.size(); each++)
    is_impaired_[each] = !faults.downtimes(AgentId{each}).empty() || !faults.impairments(AgentId{each}).empty() ? 1 : 0;
}

bool PathWalker::walk(const PathStretch& stretch, std::vector<PathSegment>& segments) {
  Cutter cutter(stretch, segments);
  StepId id = stretch.last;
  while (!cutter.is_finished()) {
    const LoggedStep& step = graph_[id];
    const StepGraph::Origin origin = step.arrived > stretch.from ? graph_.origin(id) : StepGraph::Origin();
    cutter.begin_step(id, origin.parent ? graph_[origin.parent].done : stretch.from);
    add_time_at_agent(step, cutter);
    if (cutter.is_finished()) break;

    // Each case takes the time up to the end of the parent, or up to the stage's beginning if there is none.
    switch (step.input) {
      case LoggedStep::Input::message: add_message(id, origin.parent, cutter); break;
      case LoggedStep::Input::timer: add_timer(id, origin, cutter); break;
      case LoggedStep::Input::work: add_work(id, origin, cutter); break;
      case LoggedStep::Input::request: cutter.take_rest(WaitPart::waiting); break;
      case LoggedStep::Input::boot:
      case LoggedStep::Input::host: add_stop(id, cutter); break;
    }
    id = origin.parent;
  }
  return leads_to_beginning(id, stretch);
}

/// Several steps can lie at the time at which a stage begins.
bool PathWalker::leads_to_beginning(StepId id, const PathStretch& stretch) {
  for (; id && graph_[id].done >= stretch.from; id = graph_.origin(id).parent) {
    const bool is_at_owner = stretch.owner == kNobody || id.agent == stretch.owner;
    if (stretch.first ? id == stretch.first : is_at_owner && graph_[id].arrived <= stretch.from) return true;
  }
  return false;
}

/// Covers the time from the arrival of the input to the end of the step.
void PathWalker::add_time_at_agent(const LoggedStep& step, Cutter& cutter) const {
  if (step.arrived >= cutter.now()) return;
  const AgentId agent = cutter.agent();
  if (is_impaired_[index(agent)] == 0) return add_busy_time(step.arrived, {}, cutter);

  const Circumstance slow = impairment_of(agent, BenignFault::slowness, {step.arrived, step.done});
  const std::span<const Downtime> downtimes = faults_.downtimes(agent, {step.arrived, cutter.now()});
  for (auto downtime = downtimes.rbegin(); downtime != downtimes.rend(); ++downtime) {
    if (downtime->window.until <= step.arrived || downtime->began >= cutter.now()) continue;
    add_busy_time(downtime->window.until, slow, cutter);
    cutter.take_from(std::max(downtime->began, step.arrived), WaitPart::stopped, stop_of(agent, *downtime));
  }
  add_busy_time(step.arrived, slow, cutter);
}

/// The time of a running agent is `handling`, unless this step or one ahead of it has waited for the executor.
[[gnu::always_inline]] inline void PathWalker::add_busy_time(Time from, const Circumstance& slow,
                                                             Cutter& cutter) const {
  const std::vector<TimeWindow>& waits = graph_.details(cutter.agent()).executor_waits;
  auto wait = std::ranges::lower_bound(waits, cutter.now(), {}, &TimeWindow::from);
  while (wait != waits.begin() && (--wait)->until > std::max(from, cutter.rest().from)) {
    cutter.take_from(wait->until, WaitPart::handling, slow);
    cutter.take_from(std::max(wait->from, from), WaitPart::execution);
  }
  cutter.take_from(from, WaitPart::handling, slow);
}

void PathWalker::add_message(StepId id, StepId sender, Cutter& cutter) {
  const LoggedStep& step = graph_[id];
  const AgentId from{step.source};
  const Duration latency = graph_.log().route_latency(from, id.agent);
  const StepDetails& of_sender = graph_.details(from);
  if (!of_sender.transfers.empty() && std::ranges::binary_search(of_sender.transfers, step.number)) {
    cutter.take(latency, WaitPart::travel);
    return cutter.take_rest(WaitPart::transfer);
  }

  const auto delayed_by = [](std::uint32_t fault) { return Circumstance{Circumstance::What::delayed, kNobody, fault}; };
  if (const std::vector<LoggedDelay>& delays = graph_.details(id.agent).delays; !delays.empty())
    for (auto delay = std::ranges::lower_bound(delays, id.position, {}, &LoggedDelay::step);
         delay != delays.end() && delay->step == id.position; ++delay)
      cutter.take(delay->length, WaitPart::fault_delay, delayed_by(delay->fault));

  const LoggedTcpCopy* copy = sender && !of_sender.tcp_copies.empty() ? tcp_copy_of(id) : nullptr;
  if (copy) cutter.take(copy->delay, WaitPart::fault_delay, delayed_by(copy->delayed_by));
  cutter.take(latency, WaitPart::travel);

  // The message has waited for TCP whenever its sender's link was idle.
  if (copy) {
    const LoggedStep& sending = graph_[sender];
    const Duration waited = copy->leaves - sending.done;
    const Duration idle = waited - std::clamp(copy->uplink_busy - sending.uplink_busy, Duration::zero(),
                                              std::max(waited, Duration::zero()));
    cutter.take_from(copy->leaves, WaitPart::link);

    // Segments that no fault has lost have met the outage of a link.
    const bool was_cut = copy->lost_to == kNoFaultEntry || partitions_.contains(copy->lost_to);
    const auto what = was_cut ? Circumstance::What::cut : Circumstance::What::lost;
    cutter.take(copy->repair, WaitPart::tcp, {what, kNobody, copy->lost_to});
    cutter.take(idle - copy->repair, WaitPart::tcp);
  }
  cutter.take_rest(WaitPart::link);
}

void PathWalker::add_timer(StepId id, const StepGraph::Origin& origin, Cutter& cutter) {
  const LoggedStep& step = graph_[id];
  const LoggedStart unknown_start{.key = step.key(), .after = Duration::max(), .step = id.position};
  const LoggedStart& start = origin.start ? *origin.start : unknown_start;

  const TimerCatalog::Role role = timers_.role_of(id.agent, start);
  if (role.part == WaitPart::fault_delay)
    return cutter.take_rest(role.part, {Circumstance::What::delayed, id.agent, role.fault});
  if (role.part == WaitPart::execution) return cutter.take_rest(role.part);
  if (role.part == WaitPart::disk)
    return cutter.take_rest(role.part, impairment_of(id.agent, BenignFault::storage, cutter.rest()));

  if (ran_on_busy_link(id, origin.parent)) return cutter.take_rest(WaitPart::link);

  // A timer can first wait until the agent's link has sent its messages.
  cutter.take(start.after, WaitPart::timer, {}, role.timer);
  cutter.take_rest(WaitPart::link);
}

/// A timer that sets itself again while its agent's uplink is nearly always busy only polls that link.
bool PathWalker::ran_on_busy_link(StepId expiry, StepId setter) const {
  constexpr std::int64_t kBusyLinkPercent = 90;
  if (!setter) return false;
  const LoggedStep &set = graph_[setter], &expired = graph_[expiry];
  if (set.input != LoggedStep::Input::timer || set.source != expired.source || set.layer != expired.layer) return false;

  return expired.uplink_busy - set.uplink_busy >= (expired.done - set.done) / 100 * kBusyLinkPercent;
}

void PathWalker::add_work(StepId id, const StepGraph::Origin& origin, Cutter& cutter) const {
  if (origin.start && origin.start->kind == LoggedStart::Kind::transfer) return cutter.take_rest(WaitPart::transfer);

  const std::span<const Downtime> pauses = faults_.downtimes(id.agent, cutter.rest());
  for (auto pause = pauses.rbegin(); pause != pauses.rend(); ++pause) {
    cutter.take_from(pause->window.until, WaitPart::computation);
    cutter.take_from(pause->began, WaitPart::stopped, stop_of(id.agent, *pause));
  }
  cutter.take_rest(WaitPart::computation);
}

/// Covers the time before a step that follows a stop. No step shows what the unit was doing before that stop.
void PathWalker::add_stop(StepId id, Cutter& cutter) const {
  const Time arrived = graph_[id].arrived;
  const Downtime* downtime = downtime_at(id.agent, arrived - Duration(1));
  if (!downtime) downtime = downtime_at(id.agent, arrived);
  if (!downtime) return cutter.take_rest(WaitPart::stopped);
  cutter.take_from(downtime->began, WaitPart::stopped, stop_of(id.agent, *downtime));
  cutter.take_rest(WaitPart::waiting);
}

Circumstance PathWalker::stopper_of_attempt(StepId expiry,
                                            const std::function<bool(const RecordType* kind)>& is_needed_later) {
  const auto [setter, start] = graph_.origin(expiry);
  if (!start || start->copies == 0) return {};
  const std::vector<LoggedStep>& steps = graph_.log().agents[index(setter.agent)].steps;
  const std::uint64_t first = steps[setter.position].first_message, after = steps[setter.position + 1].first_message;

  if (!misses_) collect_misses();
  StoppedAttempt stopped = losses_.stopped_copies(setter.agent, first, after,
                                                  [this](AgentId agent, Time time) { return stop_at(agent, time); });
  for (auto miss = misses_->lower_bound({setter.agent, first});
       miss != misses_->end() && miss->first < std::pair(setter.agent, after); ++miss) {
    stopped.copies.add(miss->second.copies);
    stopped.kinds.push_back(miss->second.type);
  }

  const Circumstance reason = stopped.copies.reason_for_all(start->copies);
  if (!reason || std::ranges::none_of(stopped.kinds, is_needed_later)) return {};

  // An outage also drops the messages from the host that is off, so the receiver is named only if it was stopped.
  const bool is_bystander = reason.what == Circumstance::What::down &&
                            faults_.downtimes(reason.agent, {graph_[setter].done, graph_[expiry].arrived}).empty();
  return is_bystander ? Circumstance() : reason;
}

void PathWalker::collect_misses() {
  auto& misses = misses_.emplace();
  for (std::uint32_t each = 0; each < graph_.log().agents.size(); each++) {
    for (const LoggedMiss& miss : graph_.details(AgentId{each}).misses) {
      MissedMessage& missed = misses[{miss.from, miss.message}];
      missed.type = miss.type;
      missed.copies.add(stop_at(AgentId{each}, miss.time));
    }
  }
}

const Downtime* PathWalker::downtime_at(AgentId agent, Time time) const {
  if (is_impaired_[index(agent)] == 0) return nullptr;
  for (const Downtime& downtime : faults_.downtimes(agent, {time, time}))
    if (downtime.began <= time && time < downtime.window.until) return &downtime;
  return nullptr;
}

Circumstance PathWalker::stop_at(AgentId agent, Time time) const {
  const Downtime* downtime = downtime_at(agent, time);
  return downtime ? stop_of(agent, *downtime) : Circumstance();
}

Circumstance PathWalker::stop_of(AgentId agent, const Downtime& downtime) const {
  const auto what = downtime.cause == Downtime::Cause::pause ? Circumstance::What::paused : Circumstance::What::down;
  const bool is_outage = downtime.cause == Downtime::Cause::host_off;
  return {what, agent, is_outage ? kNoFaultEntry : losses_.fault_behind(what, agent, downtime.window.from)};
}

Circumstance PathWalker::impairment_of(AgentId agent, BenignFault kind, TimeWindow during) const {
  if (is_impaired_[index(agent)] == 0) return {};
  const auto what = kind == BenignFault::storage ? Circumstance::What::slow_disk : Circumstance::What::slow;
  for (const Impairment& impairment : faults_.impairments(agent))
    if (impairment.kind == kind && impairment.window.overlaps(during))
      return {what, agent, losses_.fault_behind(what, agent, during.until)};
  return {};
}

/// Returns the last departure of the step's message to its agent, or null if TCP did not hold it back.
const LoggedTcpCopy* PathWalker::tcp_copy_of(StepId id) {
  const LoggedStep& step = graph_[id];
  const auto identity = [](const LoggedTcpCopy& copy) { return std::pair(copy.message, copy.to); };
  std::vector<LoggedTcpCopy>& sorted = tcp_copies_[AgentId{step.source}];
  if (sorted.empty()) {
    sorted = graph_.details(AgentId{step.source}).tcp_copies;
    std::ranges::stable_sort(sorted, {}, identity);
  }

  const std::pair wanted(step.number, id.agent);
  const auto after = std::ranges::upper_bound(sorted, wanted, {}, identity);
  return after != sorted.begin() && identity(*(after - 1)) == wanted ? &*(after - 1) : nullptr;
}

}  // namespace conclave
