#include "explorer/finding.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "explorer/counterexample_file.hpp"
#include "process/scratch.hpp"
#include "report/causal_trace.hpp"
#include "report/phrases.hpp"
#include "run/judged_run.hpp"
#include "scenario/stake_section.hpp"
#include "scenario/yaml.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace {

/// How many further searches may look for a better counterexample.
constexpr std::uint64_t kFurtherSearchesMax = 3;
/// Each has this many times the schedules of the first search, within these bounds.
constexpr std::uint64_t kFurtherSchedulesFactor = 4, kFurtherSchedulesMin = 1000, kFurtherSchedulesMax = 20'000;

/// A counterexample with more faults gets the first further search, and one with more than kDeviationsMax gets all.
constexpr std::size_t kShortFaults = 4;

struct Confirmation {
  bool fails = false;
  std::string detail, reworded;
  std::vector<std::string> at_no_return;
  auto members() { return std::tie(fails, detail, reworded, at_no_return); }
};

/// Runs in a child process, on the timed engine. The trace goes to `folder`.
Confirmation confirm(const Finding& found, const std::optional<NoReturn>& no_return, const std::string& file,
                     const std::filesystem::path& folder) {
  const Loaded loaded = load_scenario_text(write_yaml(found.document), file);
  if (!loaded.scenario) return {};
  Run run(*loaded.scenario);
  const Report report = no_return ? record_run(*loaded.scenario, run, {folder}) : judge_run(*loaded.scenario, run);
  Confirmation result;
  for (const CheckResult& check : report.checks)
    if (!result.fails && check.name == found.check && check.violated())
      result = {true, check.verdict.detail, check.verdict.reworded};
  if (no_return) result.at_no_return = what_happened(CausalTrace(folder / kTraceFile), nanoseconds(no_return->at));
  return result;
}

/// Ends the faults and the requests with the violation. The run then lasts long enough for a repaired protocol to
/// finish its work: as long again, because timers back off, and some timeouts.
Value ending_soon(const SearchedDocuments& documents, const Adversary& model, const FaultCase& faults,
                  Duration over_at) {
  constexpr std::int64_t kTimeouts = 8;
  const Scenario& quick = documents.variant.quick;
  const Duration heal_at = std::min(over_at, quick.heal_at), usual = quick.stop_at - quick.heal_at;
  const Duration recovery = model.timeouts.empty() ? usual : std::min(usual, kTimeouts * model.timeouts.back());
  const Duration stop_at = std::chrono::ceil<std::chrono::milliseconds>(2 * over_at + recovery);
  return documents.of(faults, documents.variant.overrides(heal_at, std::min(stop_at, kLongestDuration)));
}

/// Nothing if a timed run passes, or the scenario is invalid. Without a document it has the length of the execution.
std::optional<Finding> confirmed_finding(const SearchedDocuments& documents, const SearchControl& control,
                                         const std::string& check, const ExactCounterexample& exact,
                                         std::optional<Value> document = std::nullopt) {
  const std::string& out = documents.request.out;
  Finding found{{document ? std::move(*document) : documents.of(exact.failing, exact.stop_at, exact.cut_at), check,
                 exact.detail, "", exact.complete, exact.causes}};
  if (exact.failing.seed != documents.variant.quick.seed) found.seed = exact.failing.seed;
  expect_failure(found.document, check, exact.detail, exact.causes);
  Value& expect = *found.document.find("expect");
  if (exact.no_return) expect.set("lost_from", Value::scalar(text(exact.no_return->at - kStartOfRun)));
  if (exact.no_return && exact.no_return->last_good) {
    found.good = documents.of(exact.no_return->good, exact.stop_at);
    expect.set("good", Value::scalar(std::filesystem::path(good_file(out)).filename(), true));
  }
  const Scratch scratch;
  const auto run = control.in_child([&] { return confirm(found, exact.no_return, out, scratch.path() / "run"); },
                                    kConfirmGraceSeconds);
  found.confirmed = run.has_value();
  if (!run) return found;
  if (!run->fails) return std::nullopt;
  found.detail = run->detail;
  expect.set("because", Value::scalar(found.detail, true));
  found.reworded = run->reworded;
  found.at_no_return = run->at_no_return;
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
  const auto exact = make_exact({variant.quick, origin.check, &variant}, failing, {&model, &own}, control);
  std::optional<Finding> found;
  if (exact && exact->over_at && (!exact->cut_at || Time(2 * *exact->over_at) < *exact->cut_at))
    found = confirmed_finding(documents, control, check, *exact,
                              ending_soon(documents, model, exact->failing, *exact->over_at));
  if (found && found->detail != exact->detail && !failure_is_final(variant.quick, origin.check)) found.reset();
  if (exact && !found) found = confirmed_finding(documents, control, check, *exact);
  if (found) found->exact = exact;
  if (!found)
    found = confirmed_finding(documents, control, check, {failing, origin.detail, origin.stop_at, origin.cut_at});
  if (!found)
    throw std::logic_error(
        fmt::format("`{}` fails in the search but not in a timed run, with the seed {} and the faults {}", check,
                    failing.seed, flow_text(Value::list(failing.faults))));
  found->origin = origin;
  for (const Value& fault : faults_in(found->document))
    found->deviations +=
        std::ranges::none_of(own, [&](const Value& each) { return flow_text(each) == flow_text(fault); });
  found->deviations = std::min(found->deviations, count_faults(origin.schedule));
  return std::move(*found);
}

/// Of a counterexample; less is better.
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

}  // namespace

FaultCase SearchedDocuments::case_of(const Schedule& schedule, bool layered) const {
  Value document = own_document(request.file, variant.overrides(variant.extended_stop));
  pin_stake(document, variant.quick);
  FaultCase all{faults_in(document), seed_of(schedule).value_or(variant.quick.seed)};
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
  pin_stake(document, variant.quick);  // the file may get another seed
  document.set("seed", Value::scalar(fmt::format("{}", faults.seed)));
  document.set("faults", Value::list(faults.faults));
  move_document(document, variant.quick, inputs, request.out);
  if (const Value* title = document.find("title"))
    document.set("title", Value::scalar(title->text + ", with the faults that a search found", true));
  return document;
}

/// Shrinking stays close to one execution. It cannot widen every race with a timer, because no fault makes a message
/// faster, nor shorten a long way to the failure. So a weak counterexample is replaced by those of further searches.
Finding best_finding(const ExplorationOptions& request, const InputRecord& inputs, const SearchContext& context,
                     SearchOptions options, const Counterexample& first, std::uint64_t schedules) {
  Finding best = finding_of(request, inputs, context, first);
  if (first.generator.empty()) {  // every seed would find the same single deviation
    if (options.method != SearchMethod::all || best.deviations == 0) return best;
    options.method = SearchMethod::random;
  }
  options.known = nullptr;
  options.remember = nullptr;
  options.schedules = std::min(
      options.schedules, std::clamp(kFurtherSchedulesFactor * schedules, kFurtherSchedulesMin, kFurtherSchedulesMax));
  // Random faults take a long way to a failure, and faults at single steps a short one. So those are tried first.
  const Weakness weakness = weakness_of(best);
  const std::uint64_t timed = options.method == SearchMethod::all && (weakness.random || weakness.excess > 0) ? 1 : 0;
  for (std::uint64_t further = 1; further <= timed + kFurtherSearchesMax && weakness_of(best) != Weakness();
       further++) {
    if (further > timed && weakness_of(best) <= Weakness{.excess = kDeviationsMax - kShortFaults}) break;
    SearchOptions again = options;
    again.seed += further - timed;
    if (further == timed) again.method = SearchMethod::timed;
    const std::optional<Counterexample> other = search(context, again).found;
    if (!other || other->check != first.check) {
      if (further == timed) continue;
      break;
    }
    Finding found = finding_of(request, inputs, context, *other);
    found.further_searches = further;
    // After a stop it may be untested.
    if (found.exact && !context.control.should_stop() && weakness_of(found) < weakness_of(best))
      best = std::move(found);
  }
  return best;
}

}  // namespace conclave
