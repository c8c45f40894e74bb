#include "tools/explorer/shrinking/finding.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/groups/host_speed.hpp"
#include "simulator/scenario/groups/stake_section.hpp"
#include "simulator/trace/format/trace_writer.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"
#include "tools/explorer/shrinking/named_faults.hpp"
#include "tools/report/causality/causal_trace.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

/// How many further searches may look for a better counterexample.
constexpr std::uint64_t kFurtherSearchesMax = 3;
/// A further search gets this multiple of the first search's schedules, within these bounds.
constexpr std::uint64_t kFurtherSchedulesFactor = 4, kFurtherSchedulesMin = 1000, kFurtherSchedulesMax = 20'000;

/// A counterexample with more faults than this gets one further search. With more than kDeviationsMax it gets all of
/// them.
constexpr std::size_t kShortFaults = 4;

/// How often a failing schedule is executed again to check that the failure is deterministic.
constexpr int kRepetitions = 6;

/// Runs in a child process, on the timed engine. Also returns the events at the point of no return, for which the trace
/// goes to `folder`.
TrialResult<std::vector<std::string>> confirm(const Finding& found, const std::optional<NoReturn>& no_return,
                                              const std::string& file, const std::filesystem::path& folder) {
  RunRequest request;
  if (no_return) request.recording = Recording{folder};
  TrialResult<std::vector<std::string>> trial{
      run_trial(load_scenario_text(write_yaml(found.document), file), {.request = std::move(request)})};
  if (no_return && trial.verdict.has_result()) {
    CausalTrace trace(folder / kTraceFile);
    trace.name_protocols(found.document);
    trial.figures = what_happened(trace, nanoseconds(no_return->at));
  }
  return trial;
}

/// True if the schedule fails in every repetition. Runs in a child process. Fault-free executions in between give
/// objects different addresses each time.
std::optional<bool> fails_each_time(const SearchContext& context, const Counterexample& origin) {
  const SearchVariant& variant = context.scenario.of(origin.workload);
  const PreparedRun run(variant.quick);
  ScheduleRunner runner(variant, run, context.adversary.layered);
  runner.end_when_quiet(context.adversary.timeouts);
  for (int i = 0; i < kRepetitions; i++) {
    if (!runner.run(origin.schedule).failure) return false;
    runner.run_with_timers({});
  }
  return true;
}

/// Returns a scenario whose faults and requests end at `over_at`, soon after the violation. The run continues long
/// enough for a fixed protocol to finish its work: for `over_at` again, because timers back off, plus several timeouts.
Value ending_soon(const SearchedDocuments& documents, const Adversary& model, const FaultCase& faults,
                  Duration over_at) {
  constexpr std::int64_t kTimeouts = 8;
  const Scenario& quick = documents.variant.quick;
  const Duration heal_at = std::min(over_at, quick.heal_at), usual = quick.stop_at - quick.heal_at;
  const Duration recovery = model.timeouts.empty() ? usual : std::min(usual, kTimeouts * model.timeouts.back());
  const Duration stop_at = std::chrono::ceil<std::chrono::milliseconds>(2 * over_at + recovery);
  return documents.of(faults, documents.variant.overrides(heal_at, std::min(stop_at, kLongestDuration)));
}

/// Builds a finding with its `expect` section. Without `document`, the scenario lasts as long as the failing execution.
Finding unconfirmed_finding(const SearchedDocuments& documents, const std::string& check,
                            const ExactCounterexample& exact, std::optional<Value> document = std::nullopt) {
  const std::string& out = documents.request.out;
  Finding found{{document ? std::move(*document) : documents.of(exact.failing, exact.stop_at, exact.cut_at), check,
                 exact.detail, exact.complete, exact.causes}};
  if (exact.failing.seed != documents.variant.quick.seed) found.seed = exact.failing.seed;

  expect_failure(found.document, check, exact.detail, exact.causes);
  Value& expect = *found.document.find("expect");
  if (exact.no_return) expect.set("lost_from", Value::scalar(text(exact.no_return->at - kStartOfRun)));
  if (exact.no_return && exact.no_return->last_good) {
    found.good = documents.of(exact.no_return->good, exact.stop_at);
    expect_no_violation(*found.good, check);
    expect.set("good", Value::scalar(std::filesystem::path(good_file(out)).filename(), true));
  }
  found.confirmed = false;
  return found;
}

/// Confirms a finding on the timed engine. Returns nothing if that run passes or the scenario is invalid, and an
/// unconfirmed finding if a limit stops the run.
std::optional<Finding> confirmed_finding(const SearchedDocuments& documents, const SearchControl& control,
                                         const std::string& check, const ExactCounterexample& exact,
                                         std::optional<Value> document = std::nullopt) {
  const std::string& out = documents.request.out;
  Finding found = unconfirmed_finding(documents, check, exact, std::move(document));

  const Scratch scratch;
  const auto trial = control.in_child([&] { return confirm(found, exact.no_return, out, scratch.path() / "run"); },
                                      kConfirmGraceSeconds);
  if (!trial) return found;
  const CheckVerdict* violation = trial->verdict.violation_of(check);
  if (!violation) return std::nullopt;

  found.confirmed = true;
  found.detail = violation->detail;
  found.document.find("expect")->set("because", Value::scalar(found.detail, true));
  found.at_no_return = trial->figures;
  found.held = test_robustness(found, out, control);
  return found;
}

Finding finding_of(const ExplorationOptions& request, const InputRecord& inputs, const SearchContext& context,
                   const Counterexample& origin) {
  const auto& [scenario, adversary, control] = context;
  const SearchVariant& variant = scenario.of(origin.workload);
  const SearchedDocuments documents{request, inputs, variant};
  const std::string& check = variant.quick.checks[origin.check].name;
  const FaultList own = documents.case_of({}).faults;
  const FaultCase failing = documents.case_of(origin.schedule, adversary.layered);
  const Adversary model = adversary.in(variant.quick);
  const ExactCounterexample as_found{failing, origin.detail, origin.stop_at, origin.cut_at};

  std::optional<Finding> found;
  std::string doubt = "a timed run does not fail; there, computations and transfers share cores and links";
  try {
    const auto exact = make_exact({variant.quick, origin.check, &variant}, failing, {&model, &own}, control);
    if (exact && exact->over_at && (!exact->cut_at || Time(2 * *exact->over_at) < *exact->cut_at))
      found = confirmed_finding(documents, control, check, *exact,
                                ending_soon(documents, model, exact->failing, *exact->over_at));
    if (found && found->detail != exact->detail && !failure_is_final(variant.quick, origin.check)) found.reset();
    if (exact && !found) found = confirmed_finding(documents, control, check, *exact);
    if (found) found->exact = exact;
    if (!found) found = confirmed_finding(documents, control, check, as_found);
  } catch (const std::runtime_error& error) {
    doubt = fmt::format("the attempt ended with an error: {}", error.what());
  }

  const bool doubted = !found;
  if (!found) found = unconfirmed_finding(documents, check, as_found);
  if (doubted || (!variant.quick.python.empty() && !origin.cut_at))
    found->repeats = control.try_in_child([&] { return fails_each_time(context, origin); }, kConfirmGraceSeconds,
                                          kNoTimeLimit) != false;
  if (doubted && found->repeats) found->doubt = std::move(doubt);

  found->origin = origin;
  for (const Value& fault : faults_in(found->document))
    found->deviations +=
        std::ranges::none_of(own, [&](const Value& each) { return flow_text(each) == flow_text(fault); });
  found->deviations = std::min(found->deviations, count_faults(origin.schedule));
  return std::move(*found);
}

/// Ignores errors, such as a failed fork, so that the known counterexample is not lost.
std::optional<Counterexample> search_again(const SearchContext& context, const SearchOptions& options) try {
  return search(context, options).found;
} catch (const std::runtime_error&) {
  return std::nullopt;
}

/// Ranks counterexamples. The smaller value is the better one.
struct Weakness {
  bool fragile = false;    ///< it can pass with other latencies
  bool random = false;     ///< it has a random fault, and needs its seed
  std::size_t excess = 0;  ///< faults beyond kShortFaults
  auto operator<=>(const Weakness&) const = default;
};

Weakness weakness_of(const Finding& found) {
  return {found.held.other_latencies == false, found.held.other_seeds == false && (!found.exact || found.exact->random),
          std::max(faults_in(found.document).size(), kShortFaults) - kShortFaults};
}

/// A behaviour whose agents are down throughout never triggers, which fails a run. So this returns the scenario's
/// faults without such agents, or nothing if the schedule leaves the faults as they are.
std::optional<FaultList> without_hidden_behaviours(const Scenario& scenario, const Schedule& schedule) {
  std::optional<FaultList> faults;
  // From the end, so that the positions of the others stay valid.
  for (auto fault = scenario.faults.rbegin(); fault != scenario.faults.rend(); ++fault) {
    const BenignFault kind = benign_fault(fault->behaviour.name);
    if (fault->leader_only || fault->entry == kUnlistedFault ||
        (kind != BenignFault::slowness && kind != BenignFault::undeclared))
      continue;

    AgentSet hidden = 0;
    for (const Deviation& stop : schedule) {
      using Act = Deviation::Act;
      if (stop.act != Act::crash && stop.act != Act::restart && stop.act != Act::amnesia) continue;
      const TimeWindow down{stop.at, stop.act == Act::crash ? kNever : stop.at + stop.by};
      if (down.covers(fault->behaviour.window)) hidden |= only(stop.agent);
    }

    Value rest = Value::list();
    for (const AgentId id : fault->agents)
      if ((hidden & only(id)) == 0) rest.items.push_back(Value::scalar(scenario.roster.name(id), true));
    if (rest.items.size() == fault->agents.size()) continue;
    if (!faults) faults = faults_in(scenario.resolved);
    faults->at(fault->entry).set("agents", rest);
    if (rest.items.empty()) faults->erase(faults->begin() + fault->entry);
  }
  return faults;
}

/// Writes out what the loader has sampled, which a search keeps when it changes the seed.
void pin_samples(Value& document, const Scenario& scenario) {
  pin_stake(document, scenario);
  pin_host_speeds(document, scenario);
}

}  // namespace

FaultCase SearchedDocuments::case_of(const Schedule& schedule, bool layered) const {
  Value document = own_document(request.file, variant.overrides(variant.extended_stop));
  pin_samples(document, variant.quick);
  FaultCase all{without_hidden_behaviours(variant.quick, schedule).value_or(faults_in(document)),
                seed_of(schedule).value_or(variant.quick.seed)};
  const Value added = as_faults(schedule, variant.quick, layered);
  all.faults.insert(all.faults.end(), added.items.begin(), added.items.end());
  return all;
}

Value SearchedDocuments::of(const FaultCase& faults, Duration stop_at, std::optional<Time> cut_at) const {
  std::vector<std::string> set = variant.overrides(stop_at);
  if (cut_at) {
    const Duration end = *cut_at - kStartOfRun;
    set.push_back(fmt::format("stop_at={}", text(end)));
    set.push_back(fmt::format("heal_at={}", text(std::min(end, variant.quick.heal_at))));
  }
  return of(faults, set);
}

Value SearchedDocuments::of(const FaultCase& faults, const std::vector<std::string>& set) const {
  Value document = own_document(request.file, set);
  remove_key(document, "stop_after_work");  // the search has judged its executions at `stop_at`
  pin_samples(document, variant.quick);     // the file may get another seed
  document.set("seed", Value::scalar(fmt::format("{}", faults.seed)));
  document.set("faults", Value::list(faults.faults));
  move_document(document, variant.quick, inputs, request.out);
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", with the faults that a search found", true));
  return document;
}

std::string SearchedDocuments::command(const Schedule& schedule, bool layered) const {
  const FaultCase faults = case_of(schedule, layered);
  std::vector<std::string> set = variant.overrides(variant.quick.stop_at);

  const Value own = own_document(request.file, set);
  Value pinned = own;
  pin_samples(pinned, variant.quick);
  if (!faults.faults.empty()) pinned.set("faults", Value::list(faults.faults));
  for (const Value::Entry& entry : pinned.entries)
    if (const Value* before = own.find(entry.key); !before || flow_text(*before) != flow_text(entry.value))
      set.push_back(fmt::format("{}={}", entry.key, flow_text(entry.value)));

  std::string line = fmt::format("{} run {} --seed {}", program_name(), shell_word(request.file), faults.seed);
  for (const std::string& change : set) line += " --set " + shell_word(change);
  return line;
}

/// Shrinking only makes small changes to one execution. It cannot shorten a long path to the failure, or make every
/// race with a timer robust, because no fault speeds a message up. So further searches try to replace a weak
/// counterexample.
Finding best_finding(const ExplorationOptions& request, const InputRecord& inputs, const SearchContext& context,
                     SearchOptions options, const Counterexample& first, std::uint64_t schedules) {
  Finding best = finding_of(request, inputs, context, first);
  if (!best.repeats || request.as_test) return best;
  if (first.generator.empty()) {  // every seed would find the same single deviation
    if (options.method != SearchMethod::all || best.deviations == 0) return best;
    options.method = SearchMethod::random;
  }

  options.known = nullptr;
  options.remember = nullptr;
  options.schedules = std::min(
      options.schedules, std::clamp(kFurtherSchedulesFactor * schedules, kFurtherSchedulesMin, kFurtherSchedulesMax));

  // Faults at single steps give shorter counterexamples than random faults, so the method `timed` is tried first.
  const Weakness weakness = weakness_of(best);
  const std::uint64_t timed = options.method == SearchMethod::all && (weakness.random || weakness.excess > 0) ? 1 : 0;
  for (std::uint64_t further = 1; further <= timed + kFurtherSearchesMax && weakness_of(best) != Weakness();
       further++) {
    if (further > timed && weakness_of(best) <= Weakness{.excess = kDeviationsMax - kShortFaults}) break;

    SearchOptions again = options;
    again.seed += further - timed;
    if (further == timed) again.method = SearchMethod::timed;
    const std::optional<Counterexample> other = search_again(context, again);
    if (!other || other->check != first.check) {
      if (further == timed) continue;
      break;
    }

    Finding found = finding_of(request, inputs, context, *other);
    found.further_searches = further;
    // If the search was stopped, the robustness of this finding may not have been tested.
    if (found.exact && !context.control.should_stop() && weakness_of(found) < weakness_of(best))
      best = std::move(found);
  }
  return best;
}

}  // namespace conclave
