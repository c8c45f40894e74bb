#include "tools/explorer/execution/timer_survey.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <stdexcept>

#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

namespace {

// These constants determine `heal_at`. Ideally faults last kTimeoutsWanted times the longest timer, which allows six
// doublings. Periodic timers make long executions expensive, so faults end once some agent's timers have fired
// kFiringsWanted times. If that covers fewer than kTimeoutsNeeded timeouts, they may continue up to kFiringsMax
// firings. For a client's timer, kClientTimeouts replaces both numbers of timeouts.
constexpr std::int64_t kTimeoutsWanted = 64;
constexpr std::int64_t kTimeoutsNeeded = 6;
constexpr std::int64_t kClientTimeouts = 2;
constexpr std::size_t kFiringsWanted = 40;
constexpr std::size_t kFiringsMax = 200;

/// Timers back off when no message arrives, so only the first setting of each of an agent's first kKeysMax timers
/// counts.
constexpr std::size_t kKeysMax = 4;
/// The length of a surveyed execution. It leaves room for a search's extended executions within kLongestDuration.
constexpr Duration kHorizon = kLongestDuration / 100;
constexpr double kTimerSurveyGraceSeconds = 2;

/// The earliest time by which one agent's timers have fired `count` times, or else the end of the execution. Ignores
/// timers shorter than `shortest`.
Duration time_of_firing(const Execution& execution, std::size_t count, Duration shortest) {
  std::map<AgentId, std::set<Time>> firings;
  for (const TimerSetting& setting : execution.timers)
    if (setting.ended == setting.deadline && setting.length() >= shortest)
      firings[setting.agent].insert(setting.deadline);

  Duration first = execution.cut_at ? *execution.cut_at - kStartOfRun : kHorizon;
  for (const auto& [id, times] : firings)
    if (times.size() >= count)
      first = std::min(first, *std::next(times.begin(), static_cast<std::ptrdiff_t>(count - 1)) - kStartOfRun);
  return first;
}

std::vector<TimerSetting> first_settings(const std::vector<TimerSetting>& settings) {
  std::map<AgentId, std::set<TimerKey>> keys;
  std::vector<TimerSetting> first;
  for (const TimerSetting& setting : settings)
    if (auto& own = keys[setting.agent]; own.size() < kKeysMax && own.insert(setting.key).second)
      first.push_back(setting);
  return first;
}

/// The distinct lengths of the timers, ascending. Lengths within a factor of 1.5, such as those of a randomised
/// timeout, are merged into the longest.
std::vector<Duration> distinct_lengths(const std::vector<TimerSetting>& settings) {
  std::set<Duration, std::greater<>> lengths;
  for (const TimerSetting& setting : settings) lengths.insert(setting.length());

  std::vector<Duration> distinct;
  for (const Duration length : lengths)
    if (distinct.empty() || length * 3 / 2 < distinct.back()) distinct.push_back(length);
  std::ranges::reverse(distinct);
  return distinct;
}

/// The survey's progress, in shared memory, which the parent process reads after a crash.
struct SurveyProgress {
  AgentSet cut_off = 0;
  Time at{};
};

TimerSurvey measure_timers(const SearchVariant& searched, const std::string& group, SurveyProgress& progress) {
  const Scenario& scenario = searched.quick;
  const PreparedRun run(scenario);
  ScheduleRunner runner(searched, run, false);
  const auto timers_until = [&](Duration end, AgentSet deaf) {
    progress = {deaf, kStartOfRun};
    return runner.timers_until(end, deaf, TimerProbe({}, &progress.at));
  };

  const Duration shortest = std::max<Duration>(2 * runner.hop(), std::chrono::microseconds(2));
  const AgentRange attacked = scenario.roster.find(group)->agents;
  const Execution fault_free = timers_until(kHorizon, 0);
  const Execution cut_off = timers_until(kHorizon, everybody(scenario.roster));
  const Execution leaderless = timers_until(scenario.stop_at, only(attacked.first));

  const auto firing = [&](std::size_t count) {
    return std::min(time_of_firing(fault_free, count, shortest), time_of_firing(cut_off, count, shortest));
  };
  const Duration cheap = firing(kFiringsWanted), affordable = firing(kFiringsMax);

  std::vector<TimerSetting> settings = fault_free.timers;
  std::erase_if(settings, [&](const TimerSetting& setting) { return setting.at > Time(scenario.stop_at); });
  for (const Execution* faulty : {&cut_off, &leaderless})
    std::ranges::copy(first_settings(faulty->timers), std::back_inserter(settings));
  std::erase_if(settings,
                [&](const TimerSetting& each) { return each.length() < shortest || each.length() > kHorizon; });

  TimerSurvey survey{.timeouts = distinct_lengths(settings)};
  survey.events_per_s = fault_free.cut_at ? kSurveyedEvents / std::max(seconds(*fault_free.cut_at), 1e-9) : 0;

  AgentSet clients = 0;
  for (const GroupSection& each : scenario.groups)
    if (each.workload && each.name != group) clients |= set_of(scenario.roster.find(each.name)->agents);
  for (const TimerSetting& setting : settings) {
    const bool of_client = (clients & only(setting.agent)) != 0;
    const Duration wanted = setting.length() * (of_client ? kClientTimeouts : kTimeoutsWanted);
    const Duration needed = setting.length() * (of_client ? kClientTimeouts : kTimeoutsNeeded);
    survey.heal_at = std::max({survey.heal_at, std::min(wanted, cheap), std::min(needed, affordable)});
  }
  survey.heal_at = std::chrono::ceil<std::chrono::milliseconds>(survey.heal_at);
  return survey;
}

}  // namespace

std::optional<TimerSurvey> survey_timers(const SearchVariant& searched, const std::string& group,
                                         const SearchControl& control) {
  const auto external = [](const GroupSection& each) {
    return traits_of(ProtocolKind::kName, each.protocol.name).external;
  };
  if (std::ranges::any_of(searched.quick.groups, external)) return TimerSurvey{};

  const SharedMemory<SurveyProgress> progress;
  try {
    return control.in_child([&] { return measure_timers(searched, group, *progress); }, kTimerSurveyGraceSeconds);
  } catch (const std::runtime_error& error) {
    throw SurveyCrash(error, (*progress).cut_off, (*progress).at);
  }
}

}  // namespace conclave
