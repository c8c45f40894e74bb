#include "tools/regression/trial_judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/judge/strict_check.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/expectations/expect_advice.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "tools/regression/test_difference.hpp"
#include "tools/regression/verdict_change.hpp"

namespace conclave {

namespace {

// In this file, each line of a function named `..._line` or `..._lines` begins with a line end.

std::string command_line(std::string_view label, std::string_view name, const std::filesystem::path& scenario,
                         bool strict) {
  return fmt::format("\n{}: {} {} {}{}", label, program_name(), name, shell_word(scenario.native()),
                     strict ? " --strict" : "");
}

std::string failed_check_lines(const RunVerdict& verdict) {
  std::string lines;
  for (const CheckVerdict& check : verdict.failures()) lines += fmt::format("\n  {}: {}", check.name, check.shown());
  return lines;
}

std::string missed_expectation_lines(const RunVerdict& verdict) {
  std::string lines;
  for (const ExpectationResult& expectation : verdict.expectations)
    for (const std::string& problem : expectation.problems) lines += "\n  " + problem;
  return lines;
}

std::vector<std::string> warning_kinds_of(const RunVerdict& verdict) {
  std::vector<std::string> kinds;
  for (const RunAdvisory& advisory : verdict.advisories)
    if (advisory.level == AdvisoryLevel::warning) kinds.push_back(advisory.kind);
  return kinds;
}

/// Returns the checks in this state, without those that `expect.warnings` accepts.
std::vector<std::string> checks_in_state(const RunVerdict& verdict, CheckState state) {
  std::vector<std::string> names;
  for (const CheckVerdict& check : verdict.checks)
    if (check.state == state && !is_warning_check(check.name)) names.push_back(check.name);
  return names;
}

bool has_wrong_warnings(const RunVerdict& verdict) {
  return std::ranges::any_of(verdict.failures(), is_warning_check, &CheckVerdict::name) ||
         std::ranges::count(verdict.missed_expectations(), "warnings", &ExpectationResult::name) > 0;
}

/// Earlier releases failed `strict` even on the warnings that `expect` states. Such a record now stands for a pass.
std::optional<Expectation> record_for(const Expectations& recorded, const std::string& name, const RunVerdict& run) {
  if (!recorded.contains(name)) return std::nullopt;

  Expectation record = recorded.at(name);
  const bool only_strict = record.failed.size() == 1 && record.failed.begin()->first == kStrictCheck;
  if (only_strict && run.status == RunStatus::passed && !warning_kinds_of(run).empty()) {
    record.verdict = "pass";
    record.failed.clear();
  }
  return record;
}

Value tested_document(const std::filesystem::path& scenario) {
  Diagnostics none;
  return read_document(text_of_file(scenario), scenario, none).value_or(Value::map());
}

/// An outcome can gain main figures, in a release or by a user's edit.
bool is_unrecorded(const FigureChange& change) {
  return change.figure.is_of_outcome() && !change.before;
}

/// Summarises the first seed, all seeds, and as many as each set of the record has. `record` may be null.
FiguresBySeeds measured_figures(const Trial& trial, const Expectation* record) {
  std::vector<std::uint64_t> counts{1, trial.further_seeds.size() + 1};
  if (record)
    for (const auto& [seeds, figures] : record->figures) counts.push_back(seeds);

  FiguresBySeeds measured;
  for (const std::uint64_t seeds : counts) {
    if (seeds > trial.figures.size() || measured.contains(seeds)) continue;
    const auto end = trial.figures.begin() + static_cast<std::ptrdiff_t>(seeds);
    measured[seeds] = summarise_test_figures({trial.figures.begin(), end}, trial.verdict.seed);
  }
  return measured;
}

class TrialJudge {
 public:
  /// Requires a trial without a `failure`. Borrows the arguments, except the records.
  TrialJudge(const std::filesystem::path& scenario, const Trial& trial, const Expectations& recorded,
             const SuiteOptions& options)
      : scenario_(scenario),
        trial_(trial),
        options_(options),
        is_new_folder_(recorded.empty()),
        document_(tested_document(scenario)),
        expect_(expect_in(document_)),
        record_(record_for(recorded, scenario.filename(), trial.verdict)),
        wanted_(record_ ? &*record_ : nullptr),
        found_(recorded_form(trial.verdict)),
        change_(wanted_, found_, expect_, options.strict),
        measured_(measured_figures(trial, wanted_)) {
    for (const auto& [seeds, figures] : measured_) {
      if (!wanted_ || !wanted_->figures.contains(seeds)) continue;
      compared_seeds_ = seeds;
      figures_ = changed_figures(wanted_->figures.at(seeds), figures);
    }
    if (!is_same_run()) return;

    std::erase_if(figures_, is_unrecorded);
    for (const auto& [seeds, figures] : wanted_->figures)
      if (seed_change_.empty()) seed_change_ = changed_seed_value(figures, trial.figures, trial.verdict.seed);
  }
  TrialJudge(const TrialJudge&) = delete;
  TrialJudge& operator=(const TrialJudge&) = delete;

  TrialJudgement judge() const {
    TrialJudgement judged = !trial_.verdict.missed_expectations().empty() ? missed()
                            : options_.update                             ? updated()
                                                                          : compared();
    judged.failed_seeds = failed_seeds();
    if (!judged.failed_seeds.empty())
      judged.failure += fmt::format("{}{} of {} further seeds fail, {}", judged.failure.empty() ? "" : "\n",
                                    judged.failed_seeds.size(), trial_.further_seeds.size(),
                                    first_failure(judged.failed_seeds.front()));

    judged.figures = figures_;
    if (judged.failure.empty()) judged.warnings = warnings();
    return judged;
  }

  /// Judges all seeds as further ones. No record is compared, and no run needs a result.
  TrialJudgement judge_fresh_seeds() const {
    std::vector<FailedSeed> failed;
    std::uint64_t seed = trial_.verdict.seed;
    if (fails_as_seed(trial_.verdict, nullptr)) failed.push_back({seed, trial_.verdict});
    for (const RunVerdict& run : trial_.further_seeds) {
      seed++;
      if (fails_as_seed(run, nullptr)) failed.push_back({seed, run});
    }
    if (failed.empty()) return {};

    std::string failure = fmt::format("{} of {} failed, {}", failed.size(), counted(options_.seeds, "seed"),
                                      first_failure(failed.front()));
    for (std::size_t i = 1; i < failed.size(); i++) failure += seed_line("also fails", failed[i]);
    return {.failure = std::move(failure), .failed_seeds = std::move(failed)};
  }

  bool misses_record() const { return wanted_ && !meets(*wanted_); }

 private:
  TrialJudgement missed() const {
    std::string lines = missed_expectation_lines(trial_.verdict);
    if (expect_ && !expect_->because.empty()) lines += "\n  what it should show: " + expect_->because;
    TrialJudgement judged{"the scenario expects something else" + lines + finding_lines() +
                          warning_advice_line(trial_.verdict) + suite_line("reproduce", "test")};

    const bool same_verdicts = !wanted_ || (change_.text().empty() && !change_.is_unknown());
    if (same_verdicts && !has_unstated_failure() && excess().empty() && !has_unjudged_change())
      judged.record = new_record();
    return judged;
  }

  TrialJudgement updated() const {
    if (wanted_ && change_.is_regression()) return refused("not recorded: " + change_.text());
    if (has_unstated_failure()) return refused("not recorded: a check fails, and `expect` does not say so");
    if (!excess().empty()) return {"not recorded: " + excess() + record_lines() + update_line() + run_line()};
    if (has_unjudged_change())
      return {"not recorded: the results changed, and " + missing_baseline() + record_lines() + update_line()};

    std::string what = wanted_ ? change_.text() : "";
    if (change_.is_unknown() && !found_.failed.empty()) what = "its failed checks are recorded for the first time";
    return {.change = what.empty() ? accepted_change() : what + finding_lines(), .record = new_record()};
  }

  TrialJudgement compared() const {
    // the scenario then has no record to meet, only these sections
    if (is_new_folder_ && (expect_ || explore_in(document_))) {
      if (change_.is_regression()) return refused("a check fails, and `expect` does not say so");
    } else if (!wanted_) {
      const std::filesystem::path records = scenario_.parent_path() / kExpectedFile;
      const char* problem = std::filesystem::exists(records) ? "does not mention it" : "does not exist";
      return {fmt::format("{} {}{}{}{}", records.string(), problem, finding_lines(), acceptance_line(), run_line())};
    } else if (!meets(*wanted_)) {
      return {mismatch(*wanted_)};
    }
    return {.change = accepted_change()};
  }

  TrialJudgement refused(const std::string& reason) const {
    return {reason + finding_lines() + advice_line() + run_line()};
  }

  /// Whether the run fails in a way that `expect` does not state, whatever the record says.
  bool has_unstated_failure() const {
    // Once `expect` names a failing check, `verdict: fail` states no other.
    if (expect_ && !std::ranges::all_of(expect_->checks, &ExpectedCheck::holds) && !unnamed_violations().empty())
      return true;

    // A recorded failure shows that a bare `verdict: fail` was not written for a warning.
    const bool may_stand_for_warning = options_.strict && !(wanted_ && wanted_->verdict == "fail");
    return VerdictChange(nullptr, found_, expect_, may_stand_for_warning).is_regression();
  }

  std::vector<std::string> unnamed_violations() const {
    std::vector<std::string> names = checks_in_state(trial_.verdict, CheckState::violated);
    std::erase_if(names, [&](const std::string& name) { return expect_ && expect_->names_failure_of(name); });
    return names;
  }

  bool meets(const Expectation& wanted) const {
    if (!change_.text().empty() || !excess().empty()) return false;
    if (!options_.tolerance && options_.decisions) return wanted.is_met_by(found_, true);
    if (!options_.tolerance || lacks_baseline()) return wanted.is_met_by(found_, false) && !has_other_figures();
    return options_.decisions ? wanted.is_met_by(found_, true) : wanted.verdict == found_.verdict;
  }

  std::string mismatch(const Expectation& wanted) const {
    std::string what = change_.text().empty() ? excess() : change_.text();
    if (what.empty() && is_same_run() && has_other_figures()) what = "the figures changed";
    if (what.empty() && lacks_baseline()) what = "the fingerprint changed, and " + missing_baseline();
    if (what.empty() && !wanted.decisions.empty() && wanted.is_met_by(found_, true))
      what = "the fingerprint changed, but the decisions did not";

    const std::string difference =
        is_same_run() ? "" : first_difference(scenario_, wanted.fingerprint, options_.against, options_.time_limit);
    return fmt::format("the result is not the expected one{}\n  expected  {}\n  found     {}{}{}{}{}",
                       what.empty() ? "" : ": " + what, wanted.text(), found_.text(), finding_lines(), difference,
                       acceptance_line(), run_line());
  }

  /// Fingerprints are recorded for one seed. Each other seed must have a result, meet `expect`, and fail no check that
  /// the scenario's own seed passes, unless `expect` allows it.
  std::vector<FailedSeed> failed_seeds() const {
    std::vector<FailedSeed> failed;
    std::uint64_t seed = trial_.verdict.seed;
    for (const RunVerdict& run : trial_.further_seeds) {
      seed++;
      if (fails_as_seed(run, &found_)) failed.push_back({seed, run});
    }
    return failed;
  }

  /// `accepted` has the checks that may fail, and may be null.
  bool fails_as_seed(const RunVerdict& run, const Expectation* accepted) const {
    return !run.has_result() || !run.missed_expectations().empty() ||
           VerdictChange(accepted, recorded_form(run), expect_, options_.strict).is_regression();
  }

  std::string first_failure(const FailedSeed& failed) const {
    const RunVerdict& run = failed.verdict;
    const std::string problems = run.has_result()
                                     ? missed_expectation_lines(run)
                                     : fmt::format("\n  {}: {}", name_of(run.status), indented(run.reason, 2));
    return fmt::format("first with seed {}{}{}{}{}", failed.seed, problems, failed_check_lines(run),
                       warning_advice_line(run), seed_line("reproduce", failed));
  }

  std::string seed_line(std::string_view label, const FailedSeed& failed) const {
    const bool strict = options_.strict || fails_only_expectations(failed.verdict);
    return command_line(label, "run", scenario_, strict) + fmt::format(" --seed {}", failed.seed);
  }

  /// Says where a passing test has shown less than it seems to.
  std::vector<std::string> warnings() const {
    std::vector<std::string> all;
    if (wanted_ && has_unstated_failure()) {
      all.push_back("only the record accepts this failure, and --update will not; " + advice_line().substr(1));
    } else if (trial_.verdict.violation_of(kStrictCheck)) {
      all.push_back("an expected failure covers the warnings of this run; " + advice_line().substr(1));
    }
    if (!wanted_)
      for (const std::string& check : unnamed_violations())
        all.push_back(fmt::format("`{}` fails, and `expect.checks` does not name it", check));
    if (options_.tolerance && !lacks_baseline())
      if (std::string noisy = noise_warning(figures_, *options_.tolerance, options_.seeds); !noisy.empty())
        all.push_back(std::move(noisy));

    if (options_.update) {
      if (!wanted_ || has_recorded_results()) return all;
      for (const auto& [seeds, figures] : wanted_->figures)
        if (!measured_.contains(seeds))
          all.push_back(fmt::format(
              "the figures of {0} seeds were outdated and are removed; record them with --update --seeds {0}", seeds));
      return all;
    }

    if (lacks_baseline()) all.push_back(missing_baseline() + "; record them with --update" + seeds_option());
    if (options_.tolerance && has_partial_record() && !is_same_run())
      all.push_back("the record has only some of the main figures; add the others with --update" + seeds_option());
    return all;
  }

  bool is_same_run() const { return wanted_ && wanted_->fingerprint == found_.fingerprint; }
  /// Whether a figure that the record has is now different. The fingerprint covers neither outcomes nor further seeds.
  bool has_other_figures() const {
    if (!seed_change_.empty()) return true;
    return std::ranges::any_of(figures_, [&](const FigureChange& change) {
      return wanted_->figures.at(compared_seeds_).samples.contains(change.name);
    });
  }
  bool has_recorded_results() const { return is_same_run() && !has_other_figures(); }
  bool has_partial_record() const {
    return compared_seeds_ > 0 &&
           (wanted_->figures.at(compared_seeds_).partial || std::ranges::any_of(figures_, is_unrecorded));
  }
  bool lacks_baseline() const { return options_.tolerance && compared_seeds_ != options_.seeds; }
  bool has_unjudged_change() const { return wanted_ && lacks_baseline() && !has_recorded_results(); }
  std::string missing_baseline() const {
    return fmt::format("--tolerance has no figures{} to compare",
                       options_.seeds > 1 ? " of " + counted(options_.seeds, "seed") : "");
  }

  /// Names the figures that the tolerance does not accept; empty if there are none.
  std::string excess() const {
    if (!options_.tolerance || lacks_baseline()) return {};
    const double tolerance = *options_.tolerance;
    std::vector<std::string> labels;
    bool is_rare = true;
    for (const FigureChange& figure : figures_) {
      if (!figure.exceeds(tolerance)) continue;
      labels.push_back(figure.label());
      is_rare = is_rare && figure.noise.rests_on_few_pairs();
    }

    if (const std::string lost = lost_figures(); labels.empty() && !lost.empty()) return "no longer measured: " + lost;
    if (labels.empty()) return possible_regressions(figures_, tolerance, options_.seeds, options_.strict);
    return fmt::format(
        "{} got more than {:g}% worse{}", join_text(labels, ", "), 100 * tolerance,
        is_rare
            ? ", through only a few seeds; if the edit changed the draws of a rare fault, record and compare more seeds"
            : "");
  }

  /// Names the figures that each recorded seed had and that none has now. A rarer one can be absent by chance.
  std::string lost_figures() const {
    std::vector<std::string> labels;
    for (const FigureChange& figure : figures_)
      if (!figure.after && wanted_->figures.at(compared_seeds_).samples.at(figure.name).runs == compared_seeds_)
        labels.push_back(figure.label());
    return join_text(labels, ", ");
  }

  Expectation new_record() const {
    Expectation record = found_;
    record.release = CONCLAVE_VERSION;
    record.figures = measured_;
    if (has_recorded_results()) record.figures.insert(wanted_->figures.begin(), wanted_->figures.end());
    return record;
  }

  std::string accepted_change() const {
    if (!wanted_ || (is_same_run() && figures_.empty() && seed_change_.empty())) return {};
    return (is_same_run() ? "the figures changed" : "the fingerprint changed") + record_lines();
  }

  std::string figure_lines() const {
    if (!wanted_) return {};
    if (figures_.empty() && !seed_change_.empty()) return "\n  " + seed_change_;
    if (compared_seeds_ == 0) return is_same_run() ? "" : "\n  the old record has no figures to compare";
    std::string lines = compared_seeds_ > 1 ? fmt::format("\n  as means of {} seeds:", compared_seeds_) : "";
    for (const FigureChange& figure : figures_) lines += "\n  " + figure.text();
    return figures_.empty() ? lines + "\n  the recorded figures are equal" : lines;
  }

  /// Names the release of a record that the run differs from, unless it is this one.
  std::string release_line() const {
    if (!wanted_ || wanted_->release == CONCLAVE_VERSION) return {};
    if (is_same_run() && change_.text().empty() && figures_.empty() && seed_change_.empty()) return {};

    const std::string& release = wanted_->release;
    const bool is_later = ::strverscmp(release.c_str(), CONCLAVE_VERSION) > 0;
    return fmt::format("\n  {} release{} recorded it, and {} may run it differently: see the changelog",
                       is_later ? "a later" : "an earlier", release.empty() ? "" : " (" + release + ")",
                       CONCLAVE_VERSION);
  }

  std::string record_lines() const { return figure_lines() + release_line(); }
  std::string finding_lines() const { return failed_check_lines(trial_.verdict) + record_lines(); }

  std::string advice_line() const {
    ExpectAdvice advice(document_);
    std::vector<std::string> untested = checks_in_state(trial_.verdict, CheckState::vacuous);
    for (const RunVerdict& run : trial_.further_seeds)
      for (const std::string& name : checks_in_state(run, CheckState::vacuous))
        if (expect_ && expect_->names_pass_of(name)) untested.push_back(name);
    advice.set_checks(checks_in_state(trial_.verdict, CheckState::violated), untested);

    std::vector<std::vector<std::string>> runs{warning_kinds_of(trial_.verdict)};
    for (const RunVerdict& run : trial_.further_seeds)
      if (run.has_result()) runs.push_back(warning_kinds_of(run));
    if (has_wrong_warnings(trial_.verdict) || std::ranges::any_of(trial_.further_seeds, has_wrong_warnings))
      advice.set_warnings(warnings_to_state(expect_.value_or(Expect()), runs));
    return "\n" + advice.text();
  }

  /// Returns the advice if the run's warnings are wrong or an expected pass lacks evidence, and all its other failed
  /// checks are expected. Otherwise it returns an empty text.
  std::string warning_advice_line(const RunVerdict& run) const {
    const auto lacks_evidence = [&](const CheckVerdict& check) {
      return check.state == CheckState::vacuous && expect_ && expect_->names_pass_of(check.name);
    };
    const auto is_expected = [&](const CheckVerdict& check) {
      return is_warning_check(check.name) || lacks_evidence(check) ||
             (expect_ && expect_->names_failure_of(check.name));
    };
    const bool has_advice = has_wrong_warnings(run) || std::ranges::any_of(run.checks, lacks_evidence);
    return has_advice && std::ranges::all_of(run.failures(), is_expected) ? advice_line() : "";
  }

  std::string seeds_option() const { return options_.seeds > 1 ? fmt::format(" --seeds {}", options_.seeds) : ""; }
  std::string suite_line(std::string_view label, std::string_view name) const {
    return command_line(label, name, scenario_, options_.strict) + seeds_option();
  }
  std::string update_line() const { return suite_line("if this is intended", "test --update"); }
  std::string acceptance_line() const {
    return change_.is_regression() || has_unstated_failure() ? advice_line() : update_line();
  }
  std::string run_line() const { return command_line("reproduce", "run", scenario_, options_.strict); }

  const std::filesystem::path& scenario_;
  const Trial& trial_;
  const SuiteOptions& options_;
  const bool is_new_folder_;
  const Value document_;
  const std::optional<Expect> expect_;
  const std::optional<Expectation> record_;
  const Expectation* const wanted_;  ///< `record_`, or null
  const Expectation found_;
  const VerdictChange change_;
  const FiguresBySeeds measured_;
  /// the largest number of seeds for which both the record and the trial have figures
  std::uint64_t compared_seeds_ = 0;
  std::vector<FigureChange> figures_;
  std::string seed_change_;  ///< describes a changed value of one seed, if the fingerprint is equal
};

}  // namespace

TrialJudgement judge_trial(const std::filesystem::path& scenario, const Trial& trial, const Expectations& recorded,
                           const SuiteOptions& options) {
  if (options.first_seed) return TrialJudge(scenario, trial, {}, options).judge_fresh_seeds();
  if (trial.failure.empty()) return TrialJudge(scenario, trial, recorded, options).judge();
  return {trial.failure + command_line("reproduce", "run", scenario, options.strict) +
          (trial.runs_differ ? " --twice" : "")};
}

bool misses_record(const std::filesystem::path& scenario, const Trial& trial, const Expectations& recorded,
                   const SuiteOptions& options) {
  return !options.first_seed && TrialJudge(scenario, trial, recorded, options).misses_record();
}

}  // namespace conclave
