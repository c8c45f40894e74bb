#include "tools/regression/variation_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/expectations/expect.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "tools/regression/fault_variations.hpp"

namespace conclave {

namespace {

/// A violation stands only if a run that is this many times longer has it too, because timeouts back off.
constexpr std::int64_t kConfirmingExtension = 10;
/// The search looks for a failure after each job has had this many variations.
constexpr std::uint32_t kRunsPerJob = 2;

bool tolerates_longer_faults(const std::filesystem::path& file) {
  const Loaded loaded = load_scenario(file);
  if (!loaded.scenario) return false;

  const auto is_timely = [](std::string_view kind, const auto& chosen) {
    const Traits& traits = traits_of(kind, chosen.name);
    return traits.links == LinkAssumption::timely || !traits.stack.suspects_after.empty();
  };
  return std::ranges::none_of(
             loaded.scenario->groups,
             [&](const GroupSection& group) { return is_timely(ProtocolKind::kName, group.protocol); }) &&
         std::ranges::none_of(loaded.scenario->checks,
                              [&](const auto& check) { return is_timely(CheckerKind::kName, check); });
}

/// Describes the crash or the violated check of a run. It is empty if there is neither.
std::string problem_of(const RunVerdict& verdict) {
  if (verdict.status == RunStatus::crashed) return "the run crashed: " + indented(verdict.reason, 2);
  for (const CheckVerdict& check : verdict.checks)
    if (verdict.has_result() && check.state == CheckState::violated && check.kind != "undecided")
      return fmt::format("{}: {}", check.name, indented(check.shown(), 2));
  return {};
}

class VariationSearch {
 public:
  /// Loads the scenario, so that all variations share the start of Python.
  VariationSearch(const std::filesystem::path& file, const TrialPlan& plan)
      : file_(file), jobs_{plan.jobs, plan.time_limit}, may_lengthen_(tolerates_longer_faults(file)) {
    Diagnostics none;
    document_ = read_document(*read_input(file).text, file, none).value_or(Value::map());
  }

  VariationResult run(std::uint32_t count) const {
    std::vector<RunVerdict> verdicts;
    VariationResult result;
    for (std::uint32_t number = 0; number < count && result.failure.empty() && !interrupt_asked; number++) {
      if (number == verdicts.size()) run_more(verdicts, std::min(count - number, kRunsPerJob * jobs_.parallel));
      result.tried++;
      result.without_result += verdicts[number].has_result() ? 0U : 1U;

      const std::string problem = problem_of(verdicts[number]);
      if (problem.empty() || passes_with_more_time(number)) continue;
      result.failure =
          fmt::format("its own faults pass, but their variation {} of {} fails\n  {}\nreproduce: {} run {}", number + 1,
                      count, problem, program_name(), shell_word(file_.native()));
      for (const std::string& change : overrides(number, 1)) result.failure += " --set " + shell_word(change);
    }
    return result;
  }

 private:
  void run_more(std::vector<RunVerdict>& verdicts, std::uint32_t count) const {
    const std::size_t first = verdicts.size();
    verdicts.resize(first + count);
    const auto job = [&](std::size_t at) { return output_of(overrides(static_cast<std::uint32_t>(first + at), 1)); };
    run_jobs(count, jobs_, job, [&](JobResult&& ended) { verdicts[first + ended.tag] = read_trial(ended).verdict; });
  }

  std::vector<std::string> overrides(std::uint32_t number, std::int64_t extension) const {
    return fault_variation(document_, number, {may_lengthen_, extension});
  }

  /// Runs in the child process.
  std::string output_of(const std::vector<std::string>& set) const {
    Loaded loaded = load_scenario(file_, {.set = set, .seed = std::nullopt});
    if (loaded.scenario) loaded.scenario->crypto.signatures = SignatureScheme::modelled;
    return trial_output(run_trial(loaded));
  }

  bool passes_with_more_time(std::uint32_t number) const {
    const auto ended = run_job([&] { return output_of(overrides(number, kConfirmingExtension)); }, jobs_);
    const RunVerdict verdict = ended ? read_trial(*ended).verdict : RunVerdict();
    return verdict.has_result() && problem_of(verdict).empty();
  }

  const std::filesystem::path file_;
  const JobOptions jobs_;
  const bool may_lengthen_;
  Value document_;
};

}  // namespace

VariationResult search_variations(const std::filesystem::path& scenario, const TrialPlan& plan) {
  const std::optional<Expect> expect = load_expect(scenario);
  if (!expect || expect->variations == 0) return {};

  const auto search = [&] {
    hear_interrupts();
    return to_transferred(VariationSearch(scenario, plan).run(expect->variations));
  };
  const std::optional<JobResult> ended = run_job(search, {.on_interrupt = OnInterrupt::forward});

  VariationResult result;
  if (!ended || interrupt_asked) return {.failure = "the variations of its faults were interrupted"};
  if (read_transferred(ended->output, result)) return result;
  return {.failure = "the variations of its faults gave no result: " + indented(missing_verdict(*ended).reason, 2)};
}

}  // namespace conclave
