#include "simulator/run/waits/path_rules.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

namespace conclave {

namespace {

/// A wait is routine if it is on this share of the paths, and if they have at least so many different ones. A single
/// timeout can delay all units of a short run.
constexpr std::uint64_t kRoutinePercent = 90;
constexpr std::size_t kRoutineWaitsLeast = 5;
constexpr std::int64_t kBusyLinkPercent = 90;

bool is_hop(const LoggedStep& step) {
  return step.input == LoggedStep::Input::message || step.input == LoggedStep::Input::work;
}

/// Counts the paths that wait for one timer, or for later work.
class WaitTally {
 public:
  void add(const EndedUnit& unit, StepId step) {
    if (std::exchange(last_unit_, &unit) != &unit) paths_++;
    if (steps_.size() < kRoutineWaitsLeast) steps_.insert(step);
  }
  bool is_common(std::uint64_t all_paths) const {
    return 100 * paths_ >= kRoutinePercent * all_paths && steps_.size() >= kRoutineWaitsLeast;
  }
  /// Requires a wait.
  AgentId some_agent() const { return steps_.begin()->agent; }

 private:
  const EndedUnit* last_unit_ = nullptr;
  std::uint64_t paths_ = 0;
  std::set<StepId> steps_;
};

}  // namespace

std::optional<UsualPath> PathRules::survey(std::span<const EndedUnit> units, std::size_t stride,
                                           std::uint64_t steps_max) {
  constexpr std::uint64_t kMany = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t paths = 0, steps = 0;
  std::pair shortest(kMany, kMany);  // It has the shortcuts and the hops of a path.
  std::map<std::uint32_t, WaitTally> timers;
  WaitTally later_work;
  for (std::size_t i = 0; i < units.size(); i += stride) {
    const EndedUnit& unit = units[i];
    if (unit.latency() == Duration::zero()) continue;

    std::uint64_t hops = 0, shortcuts = 0;
    StepId id = unit.last;
    while (id && graph_[id].done > unit.offered) {
      const LoggedStep& step = graph_[id];
      if (is_hop(step)) hops++;
      if (step.arrived <= unit.offered) break;
      if (++steps > steps_max) return std::nullopt;

      const StepGraph::Origin origin = graph_.origin(id);
      if (step.input == LoggedStep::Input::timer || follows_stop(step)) shortcuts++;
      if (step.input == LoggedStep::Input::request) later_work.add(unit, id);
      if (step.input == LoggedStep::Input::timer && origin.start)
        if (const std::uint32_t timer = timers_.role_of(id.agent, *origin.start).timer; timer != kNoTimer)
          timers[timer].add(unit, id);
      id = origin.parent;
    }

    // A path that does not lead back to the offer lacks the hops with which its unit began.
    if (!id || graph_[id].done < unit.offered) shortcuts++;
    paths++;
    shortest = std::min(shortest, {shortcuts, hops});
  }
  if (paths == 0) return UsualPath{};

  UsualPath usual{.hops = std::max<std::uint64_t>(shortest.second, 1),
                  .waits_for_later_work = later_work.is_common(paths)};
  for (const auto& [timer, tally] : timers)
    if (tally.is_common(paths) && mostly_expires(timer, tally.some_agent())) usual.routine_timers.insert(timer);
  return usual;
}

/// A timeout is usually cancelled or set again, even if a faulty leader in each rotation puts it on every path.
bool PathRules::mostly_expires(std::uint32_t timer, AgentId agent) {
  const AgentSteps& own = graph_.log().agents[index(agent)];
  std::uint64_t settings = 0, expiries = 0;
  for (const LoggedStart& start : own.starts)
    if (start.kind == LoggedStart::Kind::timer && timers_.role_of(agent, start).timer == timer) settings++;

  for (std::uint32_t i = 0; i < own.steps.size(); i++) {
    const LoggedStart* start =
        own.steps[i].input == LoggedStep::Input::timer ? graph_.origin({agent, i}).start : nullptr;
    if (start && timers_.role_of(agent, *start).timer == timer) expiries++;
  }
  return 2 * expiries > settings;
}

bool PathRules::is_tick(std::uint32_t timer, AgentId agent) {
  std::uint64_t settings = 0, repetitions = 0;
  for (const LoggedStart& start : graph_.log().agents[index(agent)].starts) {
    if (start.kind != LoggedStart::Kind::timer || timers_.role_of(agent, start).timer != timer) continue;
    const LoggedStep& setter = graph_[{agent, start.step}];
    settings++;
    if (setter.input == LoggedStep::Input::timer && setter.key() == start.key) repetitions++;
  }
  return repetitions >= kRoutineWaitsLeast && 100 * repetitions >= kRoutinePercent * settings;
}

void PathRules::apply(const EndedUnit& unit, const UsualPath& usual, LongerTimers& longer_timers,
                      std::vector<PathSegment>& segments) {
  if (segments.size() > 2 * usual.hops) mark_backlog(usual.hops, segments);

  std::vector<AgentId> groups;
  for (std::size_t i = 0; i < segments.size(); i++) {
    PathSegment& segment = segments[i];
    const bool is_timer = segment.part == WaitPart::timer;
    if (!is_timer && segment.part != WaitPart::later_work) continue;
    if (is_timer && ran_on_busy_link(segment)) {
      segment.part = WaitPart::link;
      segment.timer = kNoTimer;
      continue;
    }
    if (is_timer ? usual.routine_timers.contains(segment.timer) : usual.waits_for_later_work) continue;

    if (groups.empty()) groups = groups_on(segments);
    if (const LongerTimers::Expiry* longer = longer_timers.find(unit, segment, groups)) {
      i += give_to_timer(unit, *longer, i, segments);
    } else {
      segment.beside = faults_.beside(segment.step, unit.offered);
    }
  }
}

std::size_t PathRules::give_to_timer(const EndedUnit& unit, const LongerTimers::Expiry& longer, std::size_t position,
                                     std::vector<PathSegment>& segments) {
  PathSegment rest = segments[position];
  const TimeWindow ran = longer.overlap(rest);
  segments[position] = {ran.from,        ran.until,    rest.step,
                        WaitPart::timer, longer.timer, faults_.beside(longer.step, unit.offered)};
  if (ran.from == rest.from && ran.until == rest.until) return 0;

  // The time before the longer timer's setting and after its expiry stays what it was.
  const std::size_t count = segments.size();
  rest.beside = faults_.beside(rest.step, unit.offered);
  PathSegment before = rest, after = rest;
  before.until = ran.from;
  after.from = ran.until;
  const auto offset = static_cast<std::ptrdiff_t>(position);
  if (before.from < before.until) segments.insert(segments.begin() + offset + 1, before);
  if (after.from < after.until) segments.insert(segments.begin() + offset, after);
  return segments.size() - count;
}

void PathRules::mark_backlog(std::uint64_t usual_hops, std::span<PathSegment> segments) const {
  std::uint64_t hops = 0;
  std::size_t own_segments = 0;
  for (std::size_t i = 0; i < segments.size() && hops <= 2 * usual_hops; i++) {
    if ((i == 0 || segments[i].step != segments[i - 1].step) && is_hop(graph_[segments[i].step])) hops++;
    if (hops <= usual_hops) own_segments = i + 1;
  }
  if (hops <= 2 * usual_hops) return;

  for (PathSegment& segment : segments.subspan(own_segments))
    if (segment.part == WaitPart::travel) segment.part = WaitPart::earlier_work;
}

bool PathRules::ran_on_busy_link(const PathSegment& segment) {
  const StepId setter = graph_.origin(segment.step).parent;
  if (!setter) return false;
  const LoggedStep &set = graph_[setter], &expired = graph_[segment.step];
  if (set.input != LoggedStep::Input::timer || set.source != expired.source || set.layer != expired.layer) return false;

  return expired.uplink_busy - set.uplink_busy >= (expired.done - set.done) / 100 * kBusyLinkPercent;
}

std::vector<AgentId> PathRules::groups_on(std::span<const PathSegment> segments) const {
  std::vector<AgentId> groups;
  AgentRange latest{};
  for (const PathSegment& segment : segments) {
    if (latest.contains(segment.step.agent)) continue;
    latest = roster_.group_of(segment.step.agent).agents;
    if (std::ranges::find(groups, latest.first) == groups.end()) groups.push_back(latest.first);
  }
  return groups;
}

}  // namespace conclave
