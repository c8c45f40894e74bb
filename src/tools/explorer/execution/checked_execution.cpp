#include "tools/explorer/execution/checked_execution.hpp"

#include <algorithm>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "simulator/run/judge/advisers.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/run/judge/idle_declarations.hpp"
#include "simulator/run/judge/run_instances.hpp"
#include "simulator/run/judge/settled_end.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "tools/explorer/deviation.hpp"
#include "tools/explorer/execution/step_watch.hpp"
#include "tools/explorer/execution/timer_probe.hpp"

namespace conclave {

namespace {

/// A liveness failure is accepted after at most this many extensions past pending timers.
constexpr int kOutlastingsMax = 6;
/// A timer is long if it lasts at least 1 / kLongTimerFits of the time from `heal_at` to the verdict.
constexpr std::int64_t kLongTimerFits = 16;
/// A pending timer is not awaited if its agent has already had kChances timers since `heal_at`, each at least 1 /
/// kChanceShare as long. That excludes heartbeats and exponential backoff, which would never end.
constexpr std::int64_t kChances = 3, kChanceShare = 8;

/// The time until which an execution must run so that the long timers pending near the verdict can take effect. Returns
/// nothing if no timer is worth waiting for.
std::optional<Time> awaited_deadline(const std::vector<TimerSetting>& timers, Time heal_at, Time judged_at) {
  const Duration long_timer = (judged_at - heal_at) / kLongTimerFits;
  std::optional<Time> latest;
  for (const TimerSetting& timer : timers) {
    // The work that a timer begins needs time too.
    if (timer.ended != timer.deadline || timer.deadline + long_timer <= judged_at || timer.length() < long_timer)
      continue;

    const auto was_chance = [&](const TimerSetting& earlier) {
      return earlier.agent == timer.agent && earlier.at >= heal_at && earlier.ended <= timer.at &&
             earlier.length() >= timer.length() / kChanceShare;
    };
    if (std::ranges::count_if(timers, was_chance) < kChances)
      latest = std::max(latest.value_or(kStartOfRun), timer.deadline + long_timer);
  }
  return latest;
}

/// When the scenario's own faults have ended, and at least `heal_at`. A permanent stop counts at its start, and any
/// other fault without an end gives kNever.
Time end_of_own_faults(const Scenario& scenario) {
  Time end(scenario.heal_at);
  for (const BehaviourFault& fault : scenario.faults) {
    const TimeWindow window = fault.behaviour.window;
    end = std::max(end, benign_fault(fault.behaviour.name) == BenignFault::stop ? window.from : window.until);
  }
  for (const LinkFault& fault : scenario.link_faults) end = std::max(end, fault.until);
  return end;
}

std::vector<std::string> state_changes_of(const Checker& checker) {
  const Advisories advisories = checker.advisories();
  const auto note = std::ranges::find(advisories.notes, kStateChanges, &Advisory::kind);
  if (note == advisories.notes.end() || note->values.empty()) return {};
  const auto* changes = std::get_if<std::vector<std::string>>(&note->values.front().content);
  return changes ? *changes : std::vector<std::string>();
}

Scenario& with_stop_at(Scenario& variant, Duration stop_at) {
  variant.stop_at = stop_at;
  return variant;
}

}  // namespace

bool Failure::same_as(const Failure& other) const {
  return check == other.check && verdict.subject.agents == other.verdict.subject.agents &&
         verdict.subject.things == other.verdict.subject.things;
}

CheckedExecution::CheckedExecution(const PreparedRun& run, Scenario& variant, const Scenario& timed)
    : run_(run), variant_(with_stop_at(variant, timed.stop_at)), timed_(timed), scope_(variant_) {}

Judgement CheckedExecution::run(std::vector<Observer*> observers, const StopCondition& stop,
                                std::optional<std::uint32_t> wanted) {
  if (stop()) throw ExecutionStopped();

  RunOptions options{.observers = std::move(observers)};
  FaultRecorder recorder(scope_.roster());
  options.observers.insert(options.observers.begin(), &recorder);
  options.faults = &recorder;
  scope_.subscribe(options.observers);

  const RunFacts facts{
      scope_.roster(), variant_.seed, Time(variant_.heal_at), Time(variant_.stop_at), variant_.crypto.signatures,
      run_.estimate(), &recorder};
  CheckerSet checkers(timed_, facts, scope_.planned_roster());
  checkers.subscribe(options);
  std::optional<WarningSources> sources;
  if (advises_) sources.emplace(timed_, options);

  std::optional<SettledEnd> settled;
  if (quiet_ && IdleDeclarations(timed_).all_idle()) {
    const EndDemands& demands = checkers.instances().contexts().demands();
    settled.emplace(
        variant_, facts, demands, [] { return true; }, SettlingTimes{*quiet_, quiet_, end_of_own_faults(timed_)});
    options.observers.push_back(&*settled);
    options.end_rule = &*settled;
  }

  std::uint64_t polls = 0;
  bool stopped = false;
  options.poll = [&](Time) {
    polls++;
    if (StepWatch::check_standstill()) return false;
    stopped = stop();
    return stopped || polls * kEventsPerPoll > events_most_;
  };

  StepWatch::begin_execution();
  RunEnd end = rehearse(run_, variant_, options);
  if (stopped) throw ExecutionStopped();
  scope_.finish(end.at);

  Judgement judgement;
  judgement.stop_at = variant_.stop_at;
  if (end.interrupted) judgement.cut_at = end.at;
  judgement.events = polls * kEventsPerPoll;
  end.interrupted = end.interrupted || ends_early_;
  const std::vector<CheckResult> results = checkers.conclude(end);

  if (sources) {
    Advisories advisories;
    sources->advise(facts, advisories);
    add_checker_advisories(checkers, results, advisories);
    judgement.advisories = listed_advisories(advisories.warnings, advisories.notes);
    judgement.reached = sources->reached();
  }

  for (std::uint32_t i = 0; i < results.size(); i++) {
    CheckFacts known = results[i].facts();
    known.is_in_search = true;
    const Ruling ruling = rule_on(results[i].reported(), results[i].terms(), known);
    if (ruling.is_untested_in_search()) judgement.vacuous.push_back(i);

    // An exception in a user's module takes precedence, because it causes the other failures.
    if (ruling.is_violated() && (wanted ? i == *wanted : !judgement.failure || results[i].name() == kExceptionCheck))
      judgement.failure = Failure{i, results[i].reported(), state_changes_of(checkers[i])};
  }
  return judgement;
}

bool failure_is_final(const Scenario& scenario, std::uint32_t check) {
  const std::string& name = scenario.checks[check].name;
  const PropertyKind property = traits_of(CheckerKind::kName, name).checker.property;
  return name == kExceptionCheck || property == PropertyKind::safety || property == PropertyKind::durability;
}

Judgement judge_extended(const PreparedRun& run, Scenario& variant, const SearchVariant& searched,
                         const StopCondition& stop, std::optional<std::uint32_t> wanted) {
  const Time heal_at(variant.heal_at);
  Duration stop_at = searched.extended_stop;
  for (int round = 0;; round++) {
    const Scenario& timed = searched.lasting(stop_at);
    Judgement judgement = CheckedExecution(run, variant, timed).run({}, stop, wanted);
    if (!judgement.failure || judgement.cut_at || failure_is_final(timed, judgement.failure->check) ||
        round == kOutlastingsMax || stop_at == kLongestDuration)
      return judgement;

    // The probe is a layer, which changes the random numbers of behaviours. So it gets an execution of its own.
    const Time judged_at = searched.judged_at(stop_at);
    Scenario probed = variant;
    TimerProbe probe((judged_at - heal_at) / kLongTimerFits / kChanceShare);
    probe.attach(probed);
    CheckedExecution(run, probed, timed).run({}, stop);
    const std::optional<Time> deadline = awaited_deadline(probe.take(), heal_at, judged_at);
    if (!deadline) return judgement;

    // Each distinct length loads the scenario again, and doubling keeps their number small.
    while (searched.judged_at(stop_at) < *deadline && stop_at < kLongestDuration)
      stop_at = std::min(2 * stop_at, kLongestDuration);
  }
}

Duration longest_latency(const PreparedRun& run, const Roster& roster) {
  Duration longest{};
  for (std::uint32_t from = 0; from < roster.size(); from++)
    for (std::uint32_t to = 0; to < std::min(from, kExploredAgentsMax); to++)
      longest = std::max(longest, run.latency(agent(from), agent(to)));
  return longest;
}

}  // namespace conclave
