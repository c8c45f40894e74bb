#include "tools/explorer/exploration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "core/hash.hpp"
#include "core/machine_fault.hpp"
#include "core/text/join_text.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/python/python_checks.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "tools/explorer/execution/survey.hpp"
#include "tools/explorer/execution/timer_survey.hpp"
#include "tools/explorer/execution/warning_check.hpp"
#include "tools/explorer/generation/lasting_faults.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"
#include "tools/explorer/shrinking/failure_shrinker.hpp"
#include "tools/explorer/shrinking/finding.hpp"
#include "tools/explorer/state_lock.hpp"

namespace conclave {

namespace {

/// The link faults of a schedule last at most 1 / kSuspicionMargin of the time after which a protocol suspects a peer.
/// The rest is for its heartbeats, for news to cross the group, and for pauses that the paused agent does not notice.
constexpr std::int64_t kSuspicionMargin = 4;

SearchName name_of_search(const ExplorationOptions& request, const Scenario& scenario, const Adversary& adversary) {
  std::string groups = adversary.group.name;
  for (const Adversary& other : adversary.others) groups += "," + other.group.name;
  const auto hash_for = [&](const std::string& attacked) {
    const std::string settings = fmt::format(
        "{} {} {} {} {} {}", write_yaml(scenario.resolved), static_cast<int>(adversary.links), request.method, attacked,
        join_text(adversary.excluded, ","), join_text(adversary.without_generators, ","));
    return hash128(settings + join_text(request.faults.crashes, ",") + join_text(request.faults.lost_state, ",") +
                   join_text(request.faults.correct, ",") + scenario.python_hash)
        .text();
  };
  return {CONCLAVE_VERSION, adversary.byzantine, request.seed, hash_for(groups), hash_for(adversary.group.name)};
}

/// Copies a state of another version, and returns the name of the copy. It never replaces the copy of another state.
std::string keep_copy_of_state(const std::string& file) {
  const std::string first = file + ".before-" CONCLAVE_VERSION;
  std::string copy = first;
  for (int number = 2; std::filesystem::exists(copy); number++) {
    if (hash_of_file(copy) == hash_of_file(file)) return copy;
    copy = fmt::format("{}-{}", first, number);
  }
  std::filesystem::copy_file(file, copy);
  return copy;
}

/// Reads the state to resume from, if any. A state of another version is copied, because the search will replace it.
std::optional<SearchState> saved_state(const ExplorationOptions& request, const SearchName& search,
                                       const Scenario& scenario) {
  if (request.state.empty() || !std::filesystem::exists(request.state)) return std::nullopt;

  try {
    SavedSearch saved = read_state(*read_input(request.state).text, search, scenario.roster.size());
    if (!saved.verified)
      fmt::print(stderr,
                 "warning: version {} wrote {}, and whether it belongs to this scenario cannot be checked. The search "
                 "counts from zero, and begins with the schedules that were kept. The original is kept as {}\n",
                 saved.version, request.state, keep_copy_of_state(request.state));
    return std::move(saved.state);
  } catch (const std::runtime_error& error) {
    throw UserError(fmt::format("cannot resume from {}: {}", request.state, error.what()));
  }
}

std::string removed_losses_warning(const SearchScenario& searched) {
  const Scenario& scenario = searched.concurrent.quick;
  std::optional<std::string> reason = needs_timely_gossip(scenario);
  if (reason && searched.written.heal_at == Duration::zero())
    reason = "gossip survives them only with some probability";
  return fmt::format(
      "the scenario's faults that lose messages, such as `loss` and `partition`, were left out, because {}; --lossy "
      "keeps them, and `{} run --seeds N` tests them without a search",
      reason.value_or(needs_reliable_links(scenario).value_or("")), program_name());
}

/// The name that a counterexample would get now. Its closest passing scenario needs a name too.
std::string counterexample_name(const ExplorationOptions& request) {
  if (!request.has_default_name) return request.out;
  const std::string origin = origin_of(request.file);
  return first_available_name(request.out, [&](const std::filesystem::path& name) {
    return is_free_or_sealed(name, origin) && is_free_or_sealed(good_file(name), origin);
  });
}

void check_outputs(const ExplorationOptions& request, const Scenario& scenario, const InputRecord& inputs) {
  namespace fs = std::filesystem;
  const std::string name = counterexample_name(request);
  for (const std::string& out : {name, good_file(name)}) {
    check_output_of(scenario, inputs, out, OutputKind::scenario, "--out");
    if (!request.state.empty() &&
        fs::weakly_canonical(fs::absolute(out)) == fs::weakly_canonical(fs::absolute(request.state)))
      throw UserError(out + " would hold both the counterexample and the saved state: change --out or --state");
  }
  check_output_of(scenario, inputs, request.state, OutputKind::search_state, "--state");

  prepare_output(name);
  if (!request.state.empty()) prepare_output(request.state);
}

/// The warnings of Python code are mistakes that no fault excuses. A strict search adds the check that fails on them,
/// so they are shrunk, confirmed and kept like any other violation. The check `strict` would not do, because it also
/// fails on warnings that the injected faults cause, such as unfinished work.
ExplorationOptions with_strict_checks(ExplorationOptions request) {
  const Loaded loaded = load_scenario(request.file, {.set = request.set});
  if (!loaded.scenario || loaded.scenario->python.empty() || !(request.strict || loaded.scenario->strict))
    return request;
  if (std::ranges::count(loaded.scenario->checks, kPythonWarningCheck, &CheckerCatalog::Chosen::name) > 0)
    return request;

  const Value document = own_document(request.file, request.set);
  const Value* own = document.find("checks");
  Value checks = Value::list(own ? own->items : std::vector<Value>());
  Value& entry = checks.items.emplace_back(Value::scalar(std::string(kPythonWarningCheck)));
  if (Value options = warning_check_options(*loaded.scenario); !options.entries.empty()) {
    entry = Value::map();
    entry.set(std::string(kPythonWarningCheck), std::move(options));
  }
  request.set.push_back("checks=" + flow_text(checks));
  if (const Value* promised = loaded.scenario->resolved.find(kPromisedChecksKey))
    request.set.push_back(fmt::format("{}={}", kPromisedChecksKey, flow_text(*promised)));
  return request;
}

std::vector<std::string> distinct_check_names(const Scenario& scenario) {
  std::vector<std::string> names;
  for (const CheckerCatalog::Chosen& check : scenario.checks)
    if (std::ranges::count(names, check.name) == 0) names.push_back(check.name);
  return names;
}

void add_unreached_note(const ReachedTally& reached, SeenAdvisories& advisories) {
  std::vector<std::string> names;
  for (const ReachedTally::Entry& entry : reached.all)
    if (entry.count == 0) names.push_back(entry.is_counter ? fmt::format("the counter `{}`", entry.name) : entry.name);
  if (names.empty()) return;

  const std::string kind(kUnreachedCode);
  advisories.all.push_back({{AdvisoryLevel::note, kind, "no execution reached " + join_text(names, ", "), kind}});
}

/// The stages of one exploration. Each returns nothing after an interrupt.
class Exploration {
 public:
  Exploration(const ExplorationOptions& request, const ExplorationMonitor& monitor)
      : request_(with_strict_checks(request)), control_(monitor, request.seconds) {}

  std::optional<ExplorationResult> run() {
    SearchScenarioOptions loading{request_.set, request_.requests, request_.faults.links == LinkAssumption::lossy};
    const SearchScenario first = load_for_search(request_.file, loading);
    check_outputs(request_, first.concurrent.quick, inputs_);
    const Adversary planned = adversary_of(first.concurrent.quick, request_.faults, 0);
    control_.limit_steps(request_.step_seconds, first.written.roster);

    hear_interrupts();
    const std::optional<WrittenRun> written = check_as_written(first.written);
    if (!written) return std::nullopt;
    if (!written->violated.empty()) return shrink_as_written(first, planned, *written);

    const std::optional<TimerSurvey> timers = measure_timers(first.concurrent, planned.group.name);
    if (interrupt_asked) return std::nullopt;
    if (!timers)
      throw UserError(request_.file + ": one execution takes longer than --seconds allows for the whole search");

    // Over timely links no fault outlasts a timer anyway.
    if (planned.links != LinkAssumption::timely) loading.least_heal_at = timers->heal_at;
    loading.paced = !request_.faults.leaves_out(SearchedFault::late_requests);
    SearchScenario searched = load_for_search(request_.file, loading);

    const std::vector<LongDuration> durations =
        long_durations(first.written, searched.concurrent.quick.heal_at, timers->timeouts);
    const OutagePlan outages = plan_outages(first.written, durations, *timers);
    if (outages.excluded.empty() && planned.allows(SearchedFault::long_outages)) {
      loading.long_outage = outages.time;
      searched = load_for_search(request_.file, loading);
    }

    std::optional<Survey> survey = observe(searched.concurrent, *written);
    if (!survey) return std::nullopt;
    if (const auto reason = plan_may_stall(searched.concurrent.quick, request_.faults, survey->hosts_down)) {
      loading.safety_only = true;
      searched = load_for_search(request_.file, loading);
      survey->warnings.push_back("only safety was checked, because " + *reason);
    }

    if (searched.tests_recovery && observe(*searched.paced, *written).value_or(Survey()).fails) {
      loading.recovery = false;
      searched = load_for_search(request_.file, loading);
      searched.relaxed.emplace_back("the recovery from faults, because a late request fails even without them");
    }

    Adversary adversary = adversary_of(searched.concurrent.quick, request_.faults, survey->hosts_down);
    adversary.timeouts = timers->timeouts;
    if (!searched.paced && adversary.allows(SearchedFault::late_requests))
      adversary.excluded[index(SearchedFault::late_requests)] = "no workload has several requests before `heal_at`";
    adversary.long_durations = durations;
    if (adversary.allows(SearchedFault::long_outages))
      adversary.excluded[index(SearchedFault::long_outages)] = outages.excluded;
    adversary.relays = survey->relays;
    adversary.set_streams(survey->with_streams);
    adversary.set_writers(survey->with_writes);
    if (survey->suspects_after && !loading.lossy && adversary.may_lengthen())
      adversary.link_faults_most = *survey->suspects_after / kSuspicionMargin;

    return search_and_shrink({searched, adversary, control_}, *written, *survey, outages.events);
  }

 private:
  std::optional<WrittenRun> check_as_written(const Scenario& scenario) const try {
    return run_as_written(scenario, control_);
  } catch (const UserError&) {
    throw;
  } catch (const std::runtime_error& error) {
    Value document = own_document(request_.file, request_.set);
    move_document(document, scenario, inputs_, request_.out);
    report_crash(error.what(), is_endless(error), document);
  }

  std::optional<TimerSurvey> measure_timers(const SearchVariant& variant, const std::string& group) const try {
    return survey_timers(variant, group, control_);
  } catch (const SurveyCrash& crash) {
    Schedule deaf;
    if (crash.cut_off != 0) deaf.push_back({.act = Deviation::Act::lose, .others = crash.cut_off});
    const Duration stop_at = std::clamp(2 * (crash.at - kStartOfRun), variant.quick.stop_at, kLongestDuration);

    Value document = document_of(variant, deaf, stop_at);
    // Losses end at `heal_at`, and those of the survey never do.
    if (crash.cut_off != 0 && crash.at >= Time(variant.quick.heal_at)) remove_key(document, "heal_at");
    report_crash(crash.what(), crash.endless, document);
  }

  std::optional<Survey> observe(const SearchVariant& variant, const WrittenRun& written) const try {
    return survey_scenario(variant, written, control_);
  } catch (const UserError&) {
    throw;
  } catch (const std::runtime_error& error) {
    report_crash(error.what(), is_endless(error), document_of(variant, {}, variant.quick.stop_at));
  }

  std::optional<ExplorationResult> shrink_as_written(const SearchScenario& searched, const Adversary& adversary,
                                                     const WrittenRun& written) const {
    ExplorationResult result{adversary, {}, searched.relaxed, {}, control_.elapsed_s()};
    result.checks = distinct_check_names(searched.written);
    result.warnings = search_warnings(searched.written, {.warnings = written.warnings}, adversary, {Counterexample()});

    control_.show_violation({written.violated, written.verdict.violation_of(written.violated)->text(), std::nullopt});
    ShrinkOptions options{request_.file, {.set = request_.set}, written.violated, request_.jobs};
    options.out = request_.out;
    const ShrinkResult small = shrink_failure(searched.written, inputs_, options, control_);
    Finding& found = result.found.emplace(small.shrunk ? Finding{*small.shrunk} : unshrunk(searched.written, written));
    if (!small.shrunk) found.repeats = !small.original.has_result();
    publish(found, result.warnings);
    return result;
  }

  /// Returns the finding for a failure whose first repetition has passed, or has no result.
  Finding unshrunk(const Scenario& scenario, const WrittenRun& written) const {
    const CheckVerdict& failure = *written.verdict.violation_of(written.violated);
    Finding found{{own_document(request_.file, request_.set), failure.name, failure.detail, false}};
    move_document(found.document, scenario, inputs_, request_.out);
    expect_failure(found.document, found.check, found.detail, {});
    return found;
  }

  SeenAdvisories with_commands(SeenAdvisories seen, const SearchContext& context, const WrittenRun& written) const {
    for (SeenAdvisory& each : seen.all)
      each.command = SearchedDocuments{request_, inputs_, context.scenario.of(each.workload)}.command(
          each.schedule, context.adversary.layered);

    std::string command = fmt::format("{} run {}", program_name(), shell_word(request_.file));
    for (const std::string& change : request_.set) command += " --set " + shell_word(change);
    for (const RunAdvisory& advisory : written.verdict.advisories)
      if (advisory.level == AdvisoryLevel::note) seen.merge({.example = advisory, .command = command});
    return seen;
  }

  ExplorationResult search_and_shrink(const SearchContext& context, const WrittenRun& written, const Survey& survey,
                                      std::uint64_t outage_events) const {
    const auto& [searched, adversary, control] = context;
    const Scenario& scenario = searched.concurrent.quick;
    SearchOptions options{
        .has_views = survey.has_views, .seed = request_.seed, .jobs = request_.jobs, .outage_events = outage_events};
    options.method =
        static_cast<SearchMethod>(std::ranges::find(kSearchMethods, request_.method) - kSearchMethods.begin());
    if (const std::optional<SearchedFault> needed = fault_needed_by(options.method);
        needed && !adversary.allows(*needed))
      throw UserError(
          fmt::format("--method {} has nothing to try: {}", request_.method, adversary.excluded[index(*needed)]));
    if (request_.schedules > 0) options.schedules = request_.schedules;

    std::optional<StateLock> lock;
    if (!request_.state.empty()) lock.emplace(request_.state);
    const SearchName name = name_of_search(request_, scenario, adversary);
    const std::optional<SearchState> known = saved_state(request_, name, scenario);
    if (known) options.known = &*known;

    std::string unsaved;  // an error here must not cost a counterexample
    if (!request_.state.empty())
      options.remember = [&](const SearchState& state) {
        try {
          write_file(request_.state, write_state(state, name));
        } catch (const OutputError& error) {
          unsaved = error.what();
        }
      };

    SearchResult outcome = search(context, options);
    if (!unsaved.empty() && !outcome.found && !outcome.crash) throw UserError(unsaved);
    if (const std::optional<SearchCrash>& crash = outcome.crash) {
      const std::string when = fmt::format("after {} schedules", outcome.state.schedules);
      if (!crash->schedule) throw std::runtime_error(fmt::format("an execution crashed {}: {}", when, crash->cause));
      const SearchVariant& variant = searched.of(crash->workload);
      report_crash(crash->cause, crash->endless,
                   document_of(variant, *crash->schedule, variant.extended_stop, adversary.layered), when);
    }

    ExplorationResult result{adversary, outcome.state, searched.relaxed,
                             scenario_changes(searched, outcome.state.largest_workload), control.elapsed_s()};
    result.checks = distinct_check_names(searched.concurrent.quick);
    if (outcome.found) {
      const std::string& check = searched.of(outcome.found->workload).quick.checks[outcome.found->check].name;
      control.show_violation({check, CheckVerdict{check, outcome.found->detail}.text(), outcome.state.schedules});
      result.found = best_finding(request_, inputs_, context, options, *outcome.found, outcome.state.schedules);
      result.found->budget = outcome.budget;
      outcome.found = result.found->origin;
    }

    result.tried_nothing = outcome.tried_nothing;
    result.warnings = search_warnings(scenario, survey, adversary, outcome);
    if (searched.losses_removed) result.warnings.push_back(removed_losses_warning(searched));
    if (!unsaved.empty()) result.warnings.push_back(unsaved);
    if (result.found) publish(*result.found, result.warnings);

    result.missed_expectations = written.verdict.missed_expectations();
    result.untested = written.untested;
    // As in `run`, the values may assume another scenario than the one that `--set` has made.
    if (result.untested.empty() && request_.set.empty() && !request_.as_test)
      result.untested = missed_values_text(result.missed_expectations);
    result.advisories = with_commands(std::move(outcome.advisories), context, written);
    if (!result.found) add_unreached_note(result.state.reached, result.advisories);
    return result;
  }

  /// The name is chosen last, because a file may have been edited during the search.
  std::string final_name() const {
    std::string name = counterexample_name(request_);
    if (!request_.as_test) note_other_name(request_.out, name);
    return name;
  }

  void publish(Finding& found, std::vector<std::string>& warnings) const {
    found.file = final_name();
    const std::string& out = found.file;
    if (Value* expect = found.document.find("expect"); expect && expect->find("good"))
      expect->set("good", Value::scalar(std::filesystem::path(good_file(out)).filename(), true));
    write(out, request_.regression ? expect_pass(found.document) : found.document);
    if (found.good && !request_.as_test) write(good_file(out), *found.good);

    const std::string advice = fmt::format("; continue with `{} shrink {}`", program_name(), shell_word(out));
    if (!found.repeats)
      warnings.emplace_back(kNotDeterministic);
    else if (found.origin && !found.exact)
      warnings.push_back("the faults are as the search found them, because no exact ones were confirmed" + advice);
    else if (!found.complete)
      warnings.push_back("a limit of time or work ended the shrinking" + advice);
    if (!found.confirmed)
      warnings.push_back(out + " holds a counterexample that no timed run has confirmed" +
                         (found.doubt.empty() ? " yet" : ": " + found.doubt));
  }

  Value document_of(const SearchVariant& variant, const Schedule& schedule, Duration stop_at,
                    bool layered = false) const {
    const SearchedDocuments documents{request_, inputs_, variant};
    return documents.of(documents.case_of(schedule, layered), stop_at);
  }

  void write(const std::string& file, const Value& document) const {
    const char* command = request_.as_test ? "test" : "explore";
    write_counterexample(file, fmt::format("Found by `conclave {} {}`.", command, shell_word(request_.file)), document);
    if (request_.has_default_name) seal_file(file, origin_of(request_.file));
  }

  /// Writes the scenario of an execution that crashed or did not end, and throws std::runtime_error.
  [[noreturn]] void report_crash(const std::string& cause, bool endless, const Value& document,
                                 const std::string& when = "before the search") const {
    // A child passes on only the text of its exception. No schedule would reproduce a fault of the machine.
    if (cause.starts_with(MachineFault("").what())) throw UserError(cause);

    const std::string out = final_name();
    write(out, document);
    std::string message = fmt::format("an execution {} {}: {}", endless ? "does not end," : "crashed", when, cause);
    if (request_.as_test) throw SavedCrash(message, out);
    message += fmt::format("\n      = reproduce: {} run {}", program_name(), shell_word(out));
    if (endless) throw EndlessExecution(message);
    throw std::runtime_error(message);
  }

  InputRecord inputs_;  ///< first, because it must record the first loading of the scenario
  const ExplorationOptions request_;
  SearchControl control_;
};

}  // namespace

std::optional<ExplorationOptions> stated_exploration(const std::string& file, const std::vector<std::string>& set) {
  const std::optional<ExploreSection> section = explore_in(overridden_document(file, set));
  if (!section) return std::nullopt;
  AdversaryOptions faults{.group = section->group.value_or(""),
                          .byzantine = section->byzantine,
                          .without = section->without,
                          .without_generators = section->without_generator,
                          .lost_state = section->lost_state,
                          .correct = section->correct};
  if (section->reliable) faults.links = LinkAssumption::reliable;
  if (section->lossy) faults.links = LinkAssumption::lossy;
  for (const auto& [group, count] : section->crashes.counts)
    faults.crashes.push_back(fmt::format("{}={}", group, count));
  return ExplorationOptions{.file = file,
                            .schedules = section->schedules,
                            .step_seconds = section->step_seconds,
                            .requests = section->requests,
                            .faults = std::move(faults),
                            .seed = section->seed,
                            .method = section->method,
                            .set = set,
                            .strict = section->strict};
}

std::string good_file(const std::string& out) {
  return std::filesystem::path(out).replace_extension().string() + "_good.yaml";
}

std::optional<ExplorationResult> explore(const ExplorationOptions& options, const ExplorationMonitor& monitor) {
  require_scenario(options.file);
  return Exploration(options, monitor).run();
}

}  // namespace conclave
