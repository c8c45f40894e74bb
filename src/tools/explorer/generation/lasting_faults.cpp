#include "tools/explorer/generation/lasting_faults.hpp"

#include <algorithm>

#include "core/units.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

// The chances of `permanent_crash`.
constexpr Chance kCrashesAtStart = 20, kCrashesAtOwnStep = 65, kCrashesMidStep = 30, kCrashesAnother = 60,
                 kCrashHasFault = 25;
// The chances of `long_outage`.
constexpr Chance kOutlastsLongest = 60, kOutageHasFault = 20;

/// The events that periodic timers may cause during a long outage.
constexpr double kIdleEventsMax = kExecutionEventsMax / 4.0;

/// The length of an outage that outlasts a duration. It has a margin, because a protocol notices an expiry with some
/// delay.
Duration outlasting(Duration length) {
  return length + length / 4;
}

void collect_durations(const Value& value, const std::string& path, std::vector<LongDuration>& found) {
  if (Duration length{}; value.is_scalar() && !parse(value.text, length)) found.push_back({length, path});
  for (const Value& item : value.items) collect_durations(item, path, found);
  for (const Value::Entry& entry : value.entries) collect_durations(entry.value, path + '.' + entry.key, found);
}

}  // namespace

std::optional<Schedule> with_permanent_crash(const GeneratorInput& input) {
  const auto& [parent, execution, roster, adversary, hop, random] = input;
  Sampler sampler(random);
  TimedFaults timed(input);
  Schedule schedule = sampler.chance(kCrashHasFault) ? timed.extend(parent) : parent;

  AgentSet crashed = 0;
  const auto candidates = [&] {
    AgentSet all = 0;
    for (const AgentId id : AgentRange{agent(0), input.roster.size()})
      if (input.adversary.admits_crashes(crashed | only(id), byzantine_agents(schedule))) all |= only(id);
    return all & ~crashed;
  };
  if (candidates() == 0) std::erase_if(schedule, [](const Deviation& each) { return each.byzantine(); });

  for (AgentSet left = candidates(); left != 0 && (crashed == 0 || sampler.chance(kCrashesAnother));
       left = candidates()) {
    const NotableStep* step = sampler.chance(kCrashesAtStart) ? nullptr : timed.draw_step_before(adversary.heal_at);
    const bool own = step && (left & only(step->agent)) != 0 && sampler.chance(kCrashesAtOwnStep);
    const AgentId victim = own ? step->agent : sampler.member_of(left);
    const Time at = step ? after_sending(step->at, positive_hop(hop)) : kStartOfRun;
    schedule.insert(schedule.begin(), {.act = Deviation::Act::crash, .agent = victim, .at = at});
    if (own && step->sent && sampler.chance(kCrashesMidStep))  // its last messages reach only some
      schedule.push_back({.act = Deviation::Act::lose,
                          .agent = victim,
                          .others = sampler.some(everybody(roster) & ~only(victim)),
                          .kind = step->sent,
                          .at = step->at,
                          .until = at});
    crashed |= only(victim);
  }
  return schedule;
}

std::optional<Schedule> draw_long_outage(const GeneratorInput& input) {
  using Act = Deviation::Act;
  const auto& [parent, execution, roster, adversary, hop, random] = input;
  Sampler sampler(random);
  TimedFaults timed(input);

  std::vector<Duration> lengths;
  for (const LongDuration& each : adversary.long_durations)
    if (Time(outlasting(each.length)) < adversary.heal_at) lengths.push_back(outlasting(each.length));
  if (lengths.empty()) return std::nullopt;

  const Duration length = sampler.chance(kOutlastsLongest) ? lengths.back() : sampler.any(lengths);
  const NotableStep* step = timed.draw_step_before(adversary.heal_at - length);
  if (!step) return std::nullopt;
  const Time at = after_sending(step->at, positive_hop(hop));

  // An agent that is down sets no timers, which makes that the cheapest outage to execute.
  const Deviation restart{.act = Act::restart, .agent = step->agent, .at = at, .by = length};
  Schedule outages{restart,
                   restart,
                   {.act = Act::power_failure, .others = only(step->agent), .nth = {0}, .at = at, .by = length},
                   {.act = Act::pause, .agent = step->agent, .at = at, .by = length},
                   {.act = Act::part, .others = only(step->agent), .at = at, .until = at + length}};
  std::erase_if(outages, [&](const Deviation& outage) {
    Schedule alone{outage};
    input.adversary.confine(alone, input.hop);
    return longest_outage(alone, input.adversary.heal_at) < length;
  });
  if (outages.empty()) return std::nullopt;

  Schedule schedule = sampler.chance(kOutageHasFault) ? timed.extend(parent) : parent;
  schedule.insert(schedule.begin(), sampler.any(outages));
  return schedule;
}

std::vector<LongDuration> long_durations(const Scenario& written, Duration heal_at,
                                         const std::vector<Duration>& timeouts) {
  std::vector<LongDuration> all;

  for (std::size_t i = 0; i < written.groups.size(); i++)
    for (const Value::Entry& section : written.resolved.find("agents")->items[i].entries)
      if (section.value.is_map() && section.key != "workload")
        collect_durations(section.value, "agents." + written.groups[i].name + '.' + section.key, all);

  for (const Duration timeout : timeouts)
    if (std::ranges::count(all, timeout, &LongDuration::length) == 0) all.push_back({timeout, ""});

  std::erase_if(all, [&](const LongDuration& each) { return each.length <= heal_at / 2; });
  std::ranges::stable_sort(all, {}, &LongDuration::length);
  return all;
}

OutagePlan plan_outages(const Scenario& written, const std::vector<LongDuration>& durations,
                        const TimerSurvey& timers) {
  if (durations.empty()) return {.excluded = "the other faults outlast every option and timer"};
  if (written.heal_at > Duration::zero()) return {.excluded = "the scenario sets `heal_at`"};
  if (!timers.events_per_s) return {.excluded = "external programs; set a later `heal_at`"};

  OutagePlan plan{.excluded = "they would take too many events or too much time; shorten the duration with --set"};
  for (const LongDuration& each : durations) {
    const Duration time = outlasting(outlasting(each.length));
    const double events = *timers.events_per_s * seconds(time);
    if (events <= kIdleEventsMax && time <= kLongestDuration / 2) plan = {time, static_cast<std::uint64_t>(events)};
  }
  return plan;
}

Duration longest_outage(const Schedule& schedule, Time heal_at) {
  Duration longest{};
  for (const Deviation& each : schedule) {
    if (each.timed()) longest = std::max(longest, each.by);
    if (fault_of(each) == SearchedFault::partitions)
      longest = std::max(longest, std::min(each.until, heal_at) - each.at);
  }
  return longest;
}

}  // namespace conclave
