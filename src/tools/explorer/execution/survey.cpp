#include "tools/explorer/execution/survey.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/estimate.hpp"
#include "core/field_editor.hpp"
#include "core/hosting/file_changes.hpp"
#include "core/member_plan.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/strict_check.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "tools/explorer/shrinking/named_faults.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// How long a survey may outlast the time limit.
constexpr double kSurveyGraceSeconds = 2;
/// From this many schedules on, a single distinct execution is suspicious.
constexpr std::uint64_t kManySchedules = 1000;

/// True if other numbers in the message would put it into another view.
bool has_variable_view(const Record& message) {
  struct RaiseAll final : FieldEditor {
    void number(std::string_view, std::uint64_t& value) override { value++; }
    bool enters(const Record&) override { return true; }
  } raise;
  return message.type->edit(message, raise)->meaning().view != message.meaning().view;
}

class SurveyObserver final : public Observer {
 public:
  explicit SurveyObserver(const Roster& roster) : timeline(roster), started(roster.size(), kNever) {}

  EventKinds interests() const override {
    return {EventKind::sent,    EventKind::emitted, EventKind::delivered,
            EventKind::started, EventKind::stopped, EventKind::restarted};
  }
  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered) {
      receivers[index(event.peer)] |= only(event.agent);
      return;
    }
    if (event.kind == EventKind::started) started[index(event.agent)] = event.time;
    if (event.kind == EventKind::emitted) {  // not for the timeline: behaviours are counted from the scenario
      timed_out = timed_out || event.record->as<PhaseTimedOut>() != nullptr;
      return;
    }
    if (event.kind != EventKind::sent) {
      timeline.observe(event);
      return;
    }

    const Meaning meaning = protocol_message(*event.record).meaning();
    survey.sends = true;
    if (is_stream_packet(*event.record)) survey.with_streams |= only(event.agent);
    // Acknowledgements come from delivery layers, whatever the protocol inside declares.
    survey.declares_meaning |= meaning.role != MessageRole::none && meaning.role != MessageRole::acknowledgement;
    survey.has_views |= meaning.view.has_value();
    if (meaning.view && !survey.can_change_views)
      survey.can_change_views = has_variable_view(protocol_message(*event.record));

    if (meaning.role != MessageRole::proposal || !meaning.view) return;
    if (!first_view) first_view = meaning.view;
    later_view = later_view || *meaning.view > *first_view;
  }

  bool down_after(AgentId id, Time time) const {
    return started[index(id)] > time || timeline.was_down(id, {time, kNever});
  }

  FaultTimeline timeline;
  std::vector<Time> started;  ///< by agent; one whose host is off at time zero starts late or never
  Survey survey;
  RelayGraph receivers{};
  std::optional<std::uint64_t> first_view;  ///< the first view with a proposal
  bool later_view = false;
  bool timed_out = false;
};

/// Runs in a child process.
Survey observe_baseline(const SearchVariant& searched) {
  const Scenario& scenario = searched.quick;
  const PreparedRun run(scenario);
  SurveyObserver observer(scenario.roster);
  const AllFileChanges reported;
  const Execution baseline = ScheduleRunner(searched, run, false).observe(observer);

  Survey survey = observer.survey;
  for (const WritePoint& point : baseline.write_points)
    if (point.at < Time(scenario.heal_at)) survey.with_writes |= only(point.agent);
  for (const AgentId id : AgentRange{agent(0), scenario.roster.size()})
    if (observer.down_after(id, Time(scenario.heal_at))) survey.hosts_down |= only(id);

  for (const GroupSection& group : scenario.groups) {
    const std::string_view option = traits_of(ProtocolKind::kName, group.protocol.name).stack.suspects_after;
    const Value* derived = run.estimate().options(group.name, group.protocol.name);
    const std::optional<Duration> limit = duration_at(derived ? *derived : group.protocol.options, option);
    if (limit) survey.suspects_after = std::min(*limit, survey.suspects_after.value_or(*limit));
    const AgentRange members = scenario.roster.find(group.name)->agents;
    if (limit || group.overlay)
      for (const AgentId id : members) survey.relays[index(id)] = observer.receivers[index(id)] & set_of(members);
  }

  survey.rotates_views = observer.later_view && !observer.timed_out;
  survey.fails = baseline.failure.has_value();
  survey.vacuous = baseline.vacuous;
  return survey;
}

class ActivityCounter final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::sent, EventKind::timer}; }
  void observe(const Event&) override { count++; }
  std::uint64_t count = 0;
};

/// Runs in a child process.
RunVerdict judge_written(Scenario scenario, const SearchControl& control) {
  scenario.crypto.signatures = SignatureScheme::modelled;
  scenario.strict = false;
  ActivityCounter activity;
  const auto stop = [&](Time) { return activity.count > kExecutionEventsMax || control.should_stop(); };
  return run_trial(scenario, {.request = {.options = {.observers = {&activity}, .poll = stop}}});
}

}  // namespace

std::optional<WrittenRun> run_as_written(const Scenario& scenario, const SearchControl& control) {
  const auto verdict = control.in_child([&] { return judge_written(scenario, control); }, -control.limit_s() / 2);
  if (interrupt_asked) return std::nullopt;
  if (!verdict) {
    WrittenRun written{.warnings = texts_of(scenario.advisories.warnings)};
    written.warnings.emplace_back("the scenario as written takes more than half of --seconds, and was not checked");
    return written;
  }
  if (verdict->status == RunStatus::invalid) throw InvalidScenario(verdict->reason + "\n");
  if (verdict->status == RunStatus::machine_fault) throw UserError(verdict->reason);

  WrittenRun written{*verdict};
  const Expect expect = expect_in(scenario.resolved).value_or(Expect());
  for (const RunAdvisory& advisory : verdict->advisories) {
    if (states_warning(expect, advisory.kind)) continue;
    const bool may_yet_trigger =
        !verdict->has_result() && (advisory.kind == kIdleBehaviour || advisory.kind == kIdleLinkFault);
    if (advisory.level == AdvisoryLevel::warning && !may_yet_trigger) written.warnings.push_back(advisory.text);
  }
  if (!verdict->has_result())
    written.warnings.push_back(fmt::format("the scenario as written was {}; use `conclave run`", verdict->reason));

  for (const CheckVerdict& check : verdict->checks) {
    if (check.state == CheckState::violated && (written.violated.empty() || check.name == kExceptionCheck))
      written.violated = check.name;
    if (check.state != CheckState::vacuous || !verdict->has_result()) continue;

    // The note shows that open work has left the check undecided, which `expect` could accept.
    if (check.name == kMistakeCheck || verdict->has_advisory(AdvisoryLevel::note, kUnstatedWarnings)) {
      written.untested = check.text();
    } else {
      written.vacuous.push_back(check.name);
    }
  }
  return written;
}

std::optional<Survey> survey_scenario(const SearchVariant& scenario, const WrittenRun& written,
                                      const SearchControl& control) {
  const std::string file = scenario.quick.file.string();
  const auto answer = control.in_child([&] { return observe_baseline(scenario); }, kSurveyGraceSeconds);
  if (interrupt_asked) return std::nullopt;
  if (!answer) throw UserError(file + ": one execution takes longer than --seconds allows for the whole search");

  Survey survey = *answer;
  if (!survey.sends && survey.with_writes == 0)
    throw UserError(file + ": no agent sends a message, so there is nothing to explore");
  survey.warnings = written.warnings;
  if (survey.fails) return survey;  // the search reports that failure

  if (survey.vacuous.size() == scenario.quick.checks.size())
    throw UserError(file + ": every check is untested without faults, so a search could find nothing");
  // The search shortens the workload, which alone can make a check vacuous. The scenario as it is written decides.
  if (!written.vacuous.empty() && !survey.vacuous.empty())
    throw UserError(fmt::format(
        "{}: the scenario fails without a search, because a check is untested: `{}`\n      = give the check something "
        "to examine, remove it, or name it as `untested` under `expect: checks`",
        file, join_text(written.vacuous, "`, `")));
  for (const std::string& check : written.vacuous)
    survey.warnings.push_back(fmt::format("`conclave run` fails the scenario, because `{}` is untested there", check));
  return survey;
}

std::vector<std::pair<std::string, std::string>> faults_not_tried(const Adversary& adversary,
                                                                  const SearchState& state) {
  std::vector<std::pair<std::string, std::string>> all;
  for (std::size_t i = 0; i < kSearchedFaults.size(); i++)
    if (state.tried[i] == 0)
      all.emplace_back(kSearchedFaults[i], adversary.excluded[i].empty() ? "too few schedules" : adversary.excluded[i]);

  // These come first, because they find many bugs and need an option.
  for (const SearchedFault first : {SearchedFault::permanent_crashes, SearchedFault::lost_state})
    std::stable_partition(all.begin(), all.end(),
                          [first](const auto& each) { return each.first == kSearchedFaults[index(first)]; });

  if (adversary.allows(SearchedFault::byzantine) && state.next_attack == 0)
    all.emplace_back("simple_attacks", state.attacks > 0 || state.schedules == 0
                                           ? "too few schedules"
                                           : "no message of the attacked group declares a role");
  if (adversary.has_one_client)
    all.emplace_back("competing_clients", "only one agent has a workload; give its group `count: 2`");
  all.emplace_back("corrupted_messages", "only from `faults` or `swarm`");
  return all;
}

std::vector<std::string> not_outlasted(const Adversary& adversary, const SearchState& state) {
  std::vector<std::string> all;
  for (const auto& [length, option] : adversary.long_durations)
    if (Time(length) >= adversary.heal_at && length >= state.longest_outage)
      all.push_back(option.empty() ? "a timer of " + rounded(length) : fmt::format("`{}: {}`", option, text(length)));
  return all;
}

std::vector<std::string> search_warnings(const Scenario& scenario, const Survey& survey, const Adversary& adversary,
                                         const SearchResult& result) {
  std::vector<std::string> warnings = survey.warnings;
  const bool byzantine = !result.found || byzantine_agents(result.found->schedule) != 0;
  for (const Adversary& target : adversary.by_instance()) {
    if (const auto& stake = target.stake;
        stake && stake->faulty + (byzantine ? stake->byzantine : 0) > stake->tolerated)
      warnings.push_back(fmt::format("a stake of up to {} of `{}` is faulty, and its protocol tolerates only {}",
                                     stake->faulty + stake->byzantine, target.group.name, stake->tolerated));
    if (!target.stake && target.f && target.faulty + (byzantine ? target.byzantine : 0) > *target.f)
      warnings.push_back(fmt::format("up to {} of `{}` are faulty, and its protocol tolerates only f = {}",
                                     counted(target.faulty + target.byzantine, "agent"), target.group.name, *target.f));
  }

  const std::vector<CrashBudget> tolerated = adversary_of(scenario, {}, survey.hosts_down).crashes;
  for (const CrashBudget& budget : adversary.crashes) {
    const auto allows = [&](const CrashBudget& each) {
      return each.group.name == budget.group.name && each.members >= budget.members;
    };
    if (!budget.weight && !budget.group.plan && replica_traits(budget.group).quorum != QuorumRule::undeclared &&
        std::ranges::none_of(tolerated, allows))
      warnings.push_back(
          fmt::format("--crashes lets `{}` lose more members than its quorum tolerates", budget.group.name));
  }
  if (result.found) return warnings;

  for (const Group& group : scenario.roster.groups())
    if (const Time last = group.plan ? group.plan->due(group.plan->due_at(Time(scenario.stop_at))) : kStartOfRun;
        last >= adversary.heal_at)
      warnings.push_back(fmt::format("no fault was tried during the change of `{}` at {}; set a later `heal_at`",
                                     group.name, rounded(last - kStartOfRun)));

  if (result.tried_nothing)
    warnings.push_back(fmt::format("the search ended before its first schedule{}",
                                   result.state.schedules == 0 ? "" : " with new faults"));
  if (result.state.schedules >= kManySchedules && result.state.entries.size() == 1)
    warnings.push_back(fmt::format(
        "{} schedules gave one distinct execution, so their faults had no effect on the protocol{}",
        result.state.schedules, adversary.links == LinkAssumption::lossy ? "" : "; --lossy allows stronger ones"));
  if (result.cut > 0)
    warnings.push_back(
        fmt::format("{} stopped after {} events, and checked only that far; the protocol may send without end",
                    counted(result.cut, "execution was", "executions were"), kExecutionEventsMax));

  for (const std::uint32_t check : survey.vacuous)
    if (!result.examined.contains(check))
      warnings.push_back(
          fmt::format("`{}` is untested in every execution: it examined nothing", scenario.checks[check].name));

  if (adversary.links != LinkAssumption::timely && !adversary.timeouts.empty() &&
      Time(adversary.timeouts.back()) >= adversary.heal_at && adversary.timeouts.back() >= result.state.longest_outage)
    warnings.push_back(fmt::format("no fault outlasts a timer of {}, because faults end at {}; set a later `heal_at`",
                                   rounded(adversary.timeouts.back()), rounded(scenario.heal_at)));

  const auto reached = [&](CoverageGoal goal) { return result.state.situations[static_cast<std::size_t>(goal)] > 0; };
  const bool changes_views = survey.can_change_views && !replica_traits(adversary.group).every_replica_proposes;
  if (adversary.f && !survey.declares_meaning) {
    warnings.emplace_back("no message declares its `Meaning`, so the search cannot aim at views, slots or phases");
  } else if (adversary.f && changes_views && !reached(CoverageGoal::view_change) &&
             (survey.rotates_views || !reached(CoverageGoal::later_view))) {
    warnings.emplace_back("the search never reached a view change, where most consensus bugs are");
  }
  return warnings;
}

}  // namespace conclave
