#include "simulator/run/waits/longer_timers.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace conclave {

namespace {

/// The search for one segment examines at most so many expiries of each timer.
constexpr std::ptrdiff_t kLongerExpiriesMax = 64;

/// Calls `visit` with each step of the agent that a timer has caused and that sends, and with that timer's start.
template <class Visit>
void each_sending_expiry(StepGraph& graph, AgentId agent, const Visit& visit) {
  const std::vector<LoggedStep>& steps = graph.log().agents[index(agent)].steps;
  for (std::uint32_t i = 0; i < steps.size(); i++) {
    if (steps[i].input != LoggedStep::Input::timer || !steps[i].sends) continue;
    if (const LoggedStart* start = graph.origin({agent, i}).start) visit(StepId{agent, i}, *start);
  }
}

}  // namespace

TimeWindow LongerTimers::Expiry::overlap(const PathSegment& segment) const {
  return {std::max(at - length, segment.from), std::min(at, segment.until)};
}

LongerTimers::LongerTimers(const Roster& roster, StepGraph& graph, TimerCatalog& timers, FaultFinder& faults,
                           OpenPeriods open, ServedPeriods served)
    : roster_(roster),
      graph_(graph),
      timers_(timers),
      faults_(faults),
      open_(std::move(open)),
      served_(std::move(served)) {}

const LongerTimers::Expiry* LongerTimers::find(const EndedUnit& unit, const PathSegment& segment,
                                               std::span<const AgentId> groups) {
  // Most runs have no long timer that expires, and need not tell their heartbeats from other timers.
  if (!longest_expiry_) longest_expiry_ = find_longest_expiry();
  if (*longest_expiry_ <= length_to_exceed(segment)) return nullptr;
  if (!std::exchange(has_expiries_, true)) collect_expiries();

  // An owner that asks again for its result only polls, so its timer takes no time from the agents that serve it.
  const bool is_of_server = segment.part == WaitPart::timer && segment.step.agent != unit.owner;
  for (const Expiry* each : ranked_candidates(segment, unit.ended)) {
    if (each->at > unit.ended || (is_of_server && each->step.agent == unit.owner)) continue;
    if (std::ranges::find(groups, each->group) != groups.end()) return each;
  }
  return nullptr;
}

std::span<const LongerTimers::Expiry* const> LongerTimers::ranked_candidates(const PathSegment& segment, Time until) {
  // Many units can wait for the same expiry, so the candidates for the whole time of a timer are kept.
  const LoggedStart* own = graph_.origin(segment.step).start;
  const bool is_whole = own && segment.length() == own->after && segment.until == graph_[segment.step].arrived;
  std::vector<const Expiry*>* candidates = &of_last_segment_;
  if (is_whole) {
    const auto [known, is_new] = of_whole_timers_.try_emplace(segment.step);
    if (!is_new) return known->second;
    candidates = &known->second;
  }
  candidates->clear();
  add_candidates(segment, is_whole ? kNever : until, *candidates);

  // The timer that covers most of the segment comes first, and among those the longest.
  std::ranges::stable_sort(*candidates, std::greater(), [&](const Expiry* expiry) {
    const TimeWindow covered = expiry->overlap(segment);
    return std::pair(covered.until - covered.from, expiry->length);
  });
  return *candidates;
}

void LongerTimers::add_candidates(const PathSegment& segment, Time until, std::vector<const Expiry*>& candidates) {
  const LoggedStart* own = graph_.origin(segment.step).start;
  const Duration least = length_to_exceed(segment);

  // Later work has no length of its own to compare with, so only a timer that ran throughout can replace it.
  const Time expired_from = own ? segment.from + Duration(1) : segment.until;
  const Time set_until = own ? segment.until - Duration(1) : segment.from;
  for (std::uint32_t timer = 0; timer < expiries_.size(); timer++) {
    const auto& [all, longest] = expiries_[timer];
    if (longest <= least || timer == segment.timer) continue;

    const Time last = std::min(until, set_until + longest);
    const auto first = std::ranges::lower_bound(all, expired_from, {}, &Expiry::at);
    for (auto each = first; each != all.end() && each->at <= last && each - first < kLongerExpiriesMax; ++each)
      if (each->length > least && each->at - each->length <= set_until) candidates.push_back(&*each);
  }
  if (!own || candidates.empty()) return;

  const std::vector<AgentId> unreached = faults_.unreached_by_attempt(segment.step);
  std::erase_if(candidates, [&](const Expiry* each) { return std::ranges::count(unreached, each->step.agent) > 0; });
}

Duration LongerTimers::length_to_exceed(const PathSegment& segment) {
  const LoggedStart* own = graph_.origin(segment.step).start;
  if (!own) return Duration::zero();

  // A retransmission that has backed off still only polls, so it counts with the value of its option.
  Duration length = std::min(own->after, kLongestDuration);
  if (segment.timer != kNoTimer && timers_[segment.timer].retransmits)
    length = std::min(length, timers_[segment.timer].value.value_or(length));
  return 2 * length;
}

Duration LongerTimers::find_longest_expiry() {
  Duration longest{};
  for (std::uint32_t each = 0; each < graph_.log().agents.size(); each++)
    each_sending_expiry(graph_, AgentId{each},
                        [&](StepId, const LoggedStart& start) { longest = std::max(longest, start.after); });
  return longest;
}

void LongerTimers::collect_expiries() {
  for (std::uint32_t each = 0; each < graph_.log().agents.size(); each++) {
    std::vector<Expiry> own = expiries_of(AgentId{each});
    remove_periodic(AgentId{each}, own);
    for (const Expiry& expiry : own) {
      if (expiries_.size() <= expiry.timer) expiries_.resize(expiry.timer + std::size_t{1});
      expiries_[expiry.timer].by_time.push_back(expiry);
      expiries_[expiry.timer].longest = std::max(expiries_[expiry.timer].longest, expiry.length);
    }
  }

  for (Expiries& expiries : expiries_) std::ranges::stable_sort(expiries.by_time, {}, &Expiry::at);
}

std::vector<LongerTimers::Expiry> LongerTimers::expiries_of(AgentId agent) {
  const AgentId group = roster_.group_of(agent).agents.first;
  std::vector<Expiry> expiries;
  each_sending_expiry(graph_, agent, [&](StepId step, const LoggedStart& start) {
    const std::uint32_t timer = timers_.role_of(agent, start).timer;
    if (timer != kNoTimer) expiries.push_back({graph_[step].arrived, start.after, step, timer, group});
  });
  return expiries;
}

/// A timer holds nothing up while no work is open, or while whole units are served. It is periodic if most of its
/// settings at such times repeat it. An election's timer can set itself again too, but a leader's messages postpone it
/// far more often.
void LongerTimers::remove_periodic(AgentId agent, std::vector<Expiry>& expiries) {
  struct WhileHarmless {
    std::uint64_t repeats = 0;
    std::uint64_t settings = 0;
  };
  std::map<std::uint32_t, WhileHarmless> by_timer;
  for (const Expiry& expiry : expiries) {
    // A timer of Python code has a new key each time, so the catalog decides whether two are the same.
    const StepId setter = graph_.origin(expiry.step).parent;
    if (graph_[setter].input != LoggedStep::Input::timer) continue;
    if (open_.covers(expiry.at) && !served_.any_within({expiry.at - expiry.length, expiry.at})) continue;

    const LoggedStart* previous = graph_.origin(setter).start;
    if (previous && timers_.role_of(agent, *previous).timer == expiry.timer) by_timer[expiry.timer].repeats++;
  }
  if (by_timer.empty()) return;

  for (const LoggedStart& start : graph_.log().agents[index(agent)].starts) {
    // The first setting of a process says nothing, because it cannot be a repetition.
    const LoggedStep& setter = graph_[{agent, start.step}];
    if (start.kind != LoggedStart::Kind::timer || follows_stop(setter)) continue;
    const TimeWindow planned{setter.done, setter.done + std::min(start.after, kLongestDuration)};
    if (open_.covers(setter.arrived) && !served_.any_within(planned)) continue;

    if (const auto known = by_timer.find(timers_.role_of(agent, start).timer); known != by_timer.end())
      known->second.settings++;
  }

  std::erase_if(expiries, [&](const Expiry& expiry) {
    const auto known = by_timer.find(expiry.timer);
    return known != by_timer.end() && 2 * known->second.repeats > known->second.settings;
  });
}

}  // namespace conclave
