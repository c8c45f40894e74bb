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
/// The rule `polls` examines at most so many expiries of each timer.
constexpr std::ptrdiff_t kLongerExpiriesMax = 64;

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

UsualPath PathRules::survey(std::span<const EndedUnit> units, std::size_t stride) {
  constexpr std::uint64_t kMany = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t paths = 0;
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

      const StepGraph::Origin origin = graph_.origin(id);
      if (step.input == LoggedStep::Input::timer) shortcuts++;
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
  if (paths == 0) return {};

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

void PathRules::apply(const EndedUnit& unit, const UsualPath& usual, std::vector<PathSegment>& segments) {
  if (segments.size() > 2 * usual.hops) mark_backlog(usual.hops, segments);

  std::set<AgentId> groups;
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
    const Expiry* longer = longer_timer(unit, segment, groups);
    if (!longer || longer->at < segment.until) segment.beside = faults_.beside(segment.step, unit.offered);
    if (!longer) continue;

    // The time after the longer timer's expiry stays what it was.
    const PathSegment renamed{segment.from,  std::min(longer->at, segment.until),       segment.step, WaitPart::timer,
                              longer->timer, faults_.beside(longer->step, unit.offered)};
    if (renamed.until == segment.until) {
      segment = renamed;
    } else {
      segment.from = renamed.until;
      segments.insert(segments.begin() + static_cast<std::ptrdiff_t>(++i), renamed);
    }
  }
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

std::set<AgentId> PathRules::groups_on(std::span<const PathSegment> segments) const {
  std::set<AgentId> groups;
  for (const PathSegment& segment : segments) groups.insert(roster_.group_of(segment.step.agent).agents.first);
  return groups;
}

const PathRules::Expiry* PathRules::longer_timer(const EndedUnit& unit, const PathSegment& segment,
                                                 const std::set<AgentId>& groups) {
  if (!std::exchange(has_expiries_, true)) collect_expiries();

  const LoggedStart* own = graph_.origin(segment.step).start;
  const Duration least = own ? 2 * std::min(own->after, kLongestDuration) : Duration::zero();
  // The timer that covers most of the segment wins, and among those the longest.
  const auto rank = [&](const Expiry& expiry) { return std::pair(std::min(expiry.at, segment.until), expiry.length); };
  const Expiry* best = nullptr;
  for (const Expiries& expiries : expiries_) {
    if (expiries.longest <= least) continue;
    const std::vector<Expiry>& all = expiries.by_time;

    // Later work has no length of its own to compare with, so only a timer that ran throughout can replace it.
    const auto first = std::ranges::lower_bound(all, own ? segment.from + Duration(1) : segment.until, {}, &Expiry::at);
    for (auto each = first; each != all.end() && each->at <= unit.ended && each - first < kLongerExpiriesMax; ++each) {
      // An owner that asks again for its result only polls, so its timer takes no time from the agents that serve it.
      if (own && each->step.agent == unit.owner && segment.step.agent != unit.owner) continue;
      if (!groups.contains(roster_.group_of(each->step.agent).agents.first)) continue;

      const bool qualifies = each->length > least && each->at - each->length <= segment.from;
      if (qualifies && (!best || rank(*each) > rank(*best))) best = &*each;
    }
  }
  return best;
}

void PathRules::collect_expiries() {
  const std::vector<AgentSteps>& agents = graph_.log().agents;
  for (std::uint32_t each = 0; each < agents.size(); each++)
    for (std::uint32_t i = 0; i < agents[each].steps.size(); i++) {
      const LoggedStep& step = agents[each].steps[i];
      const StepId id{AgentId{each}, i};
      const LoggedStart* start =
          step.input == LoggedStep::Input::timer && step.sends ? graph_.origin(id).start : nullptr;
      const std::uint32_t timer = start ? timers_.role_of(id.agent, *start).timer : kNoTimer;
      if (timer == kNoTimer) continue;

      if (expiries_.size() <= timer) expiries_.resize(timer + std::size_t{1});
      expiries_[timer].by_time.push_back({step.arrived, start->after, id, timer});
      expiries_[timer].longest = std::max(expiries_[timer].longest, start->after);
    }

  for (Expiries& expiries : expiries_) std::ranges::stable_sort(expiries.by_time, {}, &Expiry::at);
}

}  // namespace conclave
