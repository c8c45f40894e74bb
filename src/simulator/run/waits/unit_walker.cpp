#include "simulator/run/waits/unit_walker.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

namespace conclave {

namespace {

using StageRole = UnitStage::Role;

constexpr std::uint32_t kServedNoUnit = UINT32_MAX;

std::optional<std::uint64_t> key_of_step(StepId id) {
  return id ? std::optional(std::uint64_t{index(id.agent)} << 32 | id.position) : std::nullopt;
}

/// Joins the segment with the later one if both are the same `waiting`.
void append_segment(const PathSegment& segment, std::vector<PathSegment>& segments) {
  const auto facts = [](const PathSegment& of) {
    return std::tie(of.part, of.timer, of.beside, of.running, of.waits_for);
  };
  if (segment.part == WaitPart::waiting && !segments.empty() && facts(segments.back()) == facts(segment)) {
    segments.back().from = segment.from;
  } else {
    segments.push_back(segment);
  }
}

/// Gives the segment the words of the last milestone before it. A timer, or a part that is told by its stage, is
/// divided at the milestones within it.
void append_at_milestones(PathSegment segment, std::span<const UnitStage> latest_first,
                          std::vector<PathSegment>& segments) {
  for (const UnitStage& stage : latest_first) {
    const Time reached = stage.began.time;
    if (stage.role != StageRole::milestone || reached >= segment.until) continue;
    if (reached <= segment.from) {
      segment.waits_for = stage.waits_for;
      break;
    }
    if (segment.part != WaitPart::timer && !is_told_by_stage(segment.part)) continue;

    PathSegment later = segment;
    later.from = reached;
    later.waits_for = stage.waits_for;
    append_segment(later, segments);
    segment.until = reached;
  }
  append_segment(segment, segments);
}

}  // namespace

UnitWalker::UnitWalker(std::string kind, std::span<const EndedUnit> units, StageTracker* tracker, StepGraph& graph,
                       const TimerCatalog& timers, PathWalker& walker)
    : kind_(std::move(kind)), units_(units), tracker_(tracker), graph_(graph), timers_(timers), walker_(walker) {}

std::optional<std::uint64_t> UnitWalker::step_of(const EventPlace& event) {
  return key_of_step(graph_.emitter_of(event.agent, event.number, event.time));
}

std::optional<std::uint64_t> UnitWalker::parent_of(const EventPlace& event) {
  const StepId step = graph_.emitter_of(event.agent, event.number, event.time);
  return step ? key_of_step(graph_.origin(step).parent) : std::nullopt;
}

void UnitWalker::walk(const EndedUnit& unit, std::vector<PathSegment>& segments) {
  segments.clear();
  if (unit.latency() == Duration::zero()) return;
  find_stages(unit);

  for (std::size_t first = 0, after = 0; first < stages_.size(); first = after) {
    // Each round takes one stage, or a sequence of failed attempts.
    plain_.clear();
    const auto is_attempt = [&](std::size_t i) { return stages_[i].about.role == StageRole::attempt; };
    while (after == first || (after < stages_.size() && is_attempt(first) && is_attempt(after))) {
      Stage& stage = stages_[after++];
      stage.is_closed = walker_.walk(stage.stretch, plain_);
      stage.end = plain_.size();
      if (stage.about.role == StageRole::execution) find_own_service(stage, plain_);
    }

    count_timers(plain_);
    for (std::size_t i = first, begin = 0; i < after; begin = stages_[i++].end)
      add_stage(unit, stages_[i], std::span(plain_).subspan(begin, stages_[i].end - begin), segments);
  }
}

void UnitWalker::find_stages(const EndedUnit& unit) {
  listed_.clear();
  stages_.clear();
  executions_.clear();
  own_services_.clear();
  last_arrivals_.clear();
  if (tracker_) {
    tracker_->list(kind_, {unit.owner, unit.peer, unit.number, unit.part, unit.offered, unit.ended}, *this, listed_);
  } else {
    listed_.emplace_back();
  }

  PathStretch stretch{.last = unit.last, .from = unit.offered, .until = unit.ended, .owner = unit.owner};
  const UnitStage* first_within = listed_.data();
  for (const UnitStage& stage : listed_) {
    if (stage.role == StageRole::milestone) continue;
    const std::span<const UnitStage> within(first_within, &stage);
    const EventPlace& began = stage.began;
    const bool is_condition = stage.role == StageRole::condition;
    if (began.agent == kNobody || began.time < unit.offered) {
      if (is_condition) continue;
      stages_.push_back({stage, stretch, within});
      break;
    }

    const StepId step = graph_.emitter_of(began.agent, began.number, began.time);
    if (!step || graph_[step].done > stretch.until || (is_condition && is_fully_known(stretch))) continue;
    stages_.push_back({stage, {stretch.last, step, graph_[step].done, stretch.until}, within});
    first_within = &stage;
    if (stage.role == StageRole::execution) executions_.push_back(step);
    stretch.last = step;
    stretch.until = graph_[step].done;
  }
  std::ranges::sort(executions_);
}

bool UnitWalker::is_fully_known(const PathStretch& stretch) {
  plain_.clear();
  const bool is_closed = walker_.walk(stretch, plain_);
  count_timers(plain_);
  return start_of_known(plain_, is_closed) <= stretch.from;
}

void UnitWalker::count_timers(std::span<const PathSegment> segments) {
  timer_uses_.clear();
  for (const PathSegment& segment : segments) {
    if (segment.part != WaitPart::timer || is_service(segment.timer)) continue;
    auto use = std::ranges::find(timer_uses_, segment.timer, &TimerUse::timer);
    if (use == timer_uses_.end())
      use = timer_uses_.insert(use, {segment.timer, {}, timers_[segment.timer].value.value_or(Duration())});
    use->total += segment.length();
    use->length = std::max(use->length, segment.length());
  }
}

bool UnitWalker::is_service(std::uint32_t timer) const {
  return timers_[timer].is_service || std::ranges::count(own_services_, timer) > 0;
}

/// A timer that begins an execution and that no option sets is the work itself.
void UnitWalker::find_own_service(const Stage& stage, std::span<const PathSegment> plain) {
  if (!stage.is_closed || plain.empty()) return;
  const PathSegment& first = plain.back();
  if (first.part == WaitPart::timer && !timers_[first.timer].value && !is_service(first.timer))
    own_services_.push_back(first.timer);
}

bool UnitWalker::is_repeated(std::uint32_t timer) const {
  const auto use = std::ranges::find(timer_uses_, timer, &TimerUse::timer);
  return use != timer_uses_.end() && use->total > use->length;
}

/// Returns the time before which the segments of a stage say nothing about the unit.
Time UnitWalker::start_of_known(std::span<const PathSegment> segments, bool is_closed) const {
  const auto is_unknown = [&](const PathSegment& segment) {
    if (segment.part != WaitPart::timer) return segment.part == WaitPart::waiting;
    if (is_service(segment.timer)) return false;
    return (!is_closed && !tracker_) || is_repeated(segment.timer);
  };
  const auto latest = std::ranges::find_if(segments, is_unknown);
  return latest == segments.end() ? kStartOfRun : latest->until;
}

void UnitWalker::add_stage(const EndedUnit& unit, const Stage& stage, std::span<const PathSegment> plain,
                           std::vector<PathSegment>& segments) {
  const Time known = start_of_known(plain, stage.is_closed);
  std::uint32_t ended_by = kNoTimer;
  StepId own_computation, own_service;
  for (PathSegment segment : plain) {
    segment.waits_for = stage.about.waits_for;
    Time fault_began = segment.from;
    if (segment.until <= known) {
      if (segment.until == known) ended_by = segment.timer;
      std::tie(segment.beside, fault_began) = fault_of(stage, segment);
      segment.part = WaitPart::waiting;
      segment.running = std::exchange(segment.timer, ended_by);
    } else if (segment.part == WaitPart::timer && is_service(segment.timer) &&
               serves_another_unit(unit, stage, segment.step, own_service)) {
      segment.part = WaitPart::earlier_work;
      segment.timer = kNoTimer;
    } else if (segment.part == WaitPart::timer) {
      std::tie(segment.beside, fault_began) = fault_of(stage, segment);
    } else if (segment.part == WaitPart::computation) {
      segment.part = part_of_computation(unit, stage, segment.step, own_computation);
    } else if (!stage.is_closed && (segment.part == WaitPart::travel || segment.part == WaitPart::transfer) &&
               has_served_earlier_unit(segment.step, unit)) {
      segment.part = WaitPart::earlier_work;
    }

    if (fault_began > segment.from) {
      PathSegment with_fault = segment;
      with_fault.from = fault_began;
      append_at_milestones(with_fault, stage.within, segments);
      segment.until = fault_began;
      segment.beside = {};
    }
    append_at_milestones(segment, stage.within, segments);
  }
}

/// `own` is the latest step of the stage whose computation has counted as the unit's.
WaitPart UnitWalker::part_of_computation(const EndedUnit& unit, const Stage& stage, StepId step, StepId& own) {
  if (stage.about.role == StageRole::execution) return WaitPart::computation;
  if (stage.about.holder != kNobody) return WaitPart::waiting;
  if (!executions_.empty()) {
    // Another agent can begin a stage while the unit is being executed.
    const bool is_own = std::ranges::binary_search(executions_, graph_.origin(step).parent);
    return is_own ? WaitPart::computation : WaitPart::earlier_work;
  }
  if (stage.is_closed) return WaitPart::computation;

  // No event shows the unit's executions, so it gets only the last computation, unless an earlier unit has that too.
  if ((own && own != step) || has_served_earlier_unit(step, unit)) return WaitPart::earlier_work;
  own = step;
  return WaitPart::computation;
}

/// Takes the expiry of a timer that simulates a service. `own` is the latest one of the stage that is the unit's.
bool UnitWalker::serves_another_unit(const EndedUnit& unit, const Stage& stage, StepId expiry, StepId& own) {
  if (stage.is_closed && stage.stretch.first) return false;

  // An execution ends with the unit's own service, even if that has made way for a unit which ends earlier.
  if (stage.about.role == StageRole::execution) {
    if (!own) own = expiry;
    if (own.agent == expiry.agent && graph_[own].number == graph_[expiry].number) return false;
  }
  return has_served_earlier_unit(expiry, unit);
}

/// Takes a segment of the plain path that is a timer, or becomes `waiting`. Also returns the time from which the fault
/// stands beside it.
std::pair<Circumstance, Time> UnitWalker::fault_of(const Stage& stage, const PathSegment& segment) {
  const bool is_timer = segment.part == WaitPart::timer;
  if (is_timer) {
    const auto is_needed_later = [&](const RecordType* kind) { return is_sent_later(segment.step, kind); };
    if (const Circumstance stopper = walker_.stopper_of_attempt(segment.step, is_needed_later))
      return {stopper, segment.from};
  }

  const Time last = segment.until - Duration(1);
  AgentId needed = stage.about.holder;
  if (needed == kNobody && is_timer && tracker_) needed = tracker_->relied_on(segment.step.agent, last);
  const Downtime* downtime = needed == kNobody ? nullptr : walker_.downtime_at(needed, last);
  if (!downtime) return {Circumstance(), segment.from};
  return {walker_.stop_at(needed, last), downtime->began};
}

/// Returns whether the unit's path has a message of this kind from the timer's agent after the expiry.
bool UnitWalker::is_sent_later(StepId expiry, const RecordType* kind) {
  if (last_arrivals_.empty()) {
    for (const Stage& stage : stages_) {
      for (StepId id = stage.stretch.last; id && graph_[id].arrived > stage.stretch.from; id = graph_.origin(id).parent)
        if (const LoggedStep& step = graph_[id]; step.type)
          last_arrivals_.try_emplace({step.source, step.type->tag}, step.arrived);
    }
  }

  if (!kind) return false;
  const auto last = last_arrivals_.find({index(expiry.agent), kind->tag});
  return last != last_arrivals_.end() && last->second >= graph_[expiry].arrived;
}

bool UnitWalker::has_served_earlier_unit(StepId step, const EndedUnit& unit) {
  if (first_served_.empty()) {
    std::vector<std::uint32_t> order(units_.size());
    std::iota(order.begin(), order.end(), 0);
    const auto is_earlier = [&](std::uint32_t a, std::uint32_t b) {
      return std::tie(units_[a].ended, units_[a].offered, a) < std::tie(units_[b].ended, units_[b].offered, b);
    };
    if (!std::ranges::is_sorted(order, is_earlier)) std::ranges::sort(order, is_earlier);

    first_served_.assign(graph_.size(), kServedNoUnit);
    for (const std::uint32_t position : order)
      for (StepId id = units_[position].last; id && graph_[id].done >= units_[position].offered;
           id = graph_.origin(id).parent) {
        std::uint32_t& first = first_served_[graph_.ordinal(id)];
        if (first != kServedNoUnit) break;
        first = position;
      }
  }

  const std::uint32_t first = first_served_[graph_.ordinal(step)];
  if (first == kServedNoUnit) return false;
  const EndedUnit& other = units_[first];
  return std::tie(other.ended, other.offered) < std::tie(unit.ended, unit.offered) ||
         (other.ended == unit.ended && other.offered == unit.offered && other.number != unit.number);
}

}  // namespace conclave
