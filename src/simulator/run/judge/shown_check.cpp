#include "simulator/run/judge/shown_check.hpp"

#include <fmt/format.h>

#include <chrono>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/judge/case_counts.hpp"

namespace conclave {

namespace {

std::string longer_run_advice(Time deadline) {
  return fmt::format("`stop_at: {}s` would decide the check", (deadline - kStartOfRun) / std::chrono::seconds(1) + 1);
}

std::string deciding_end_text(Time deadline, const CheckFacts& facts) {
  if (!facts.was_ended_by_agent) return longer_run_advice(deadline);
  return fmt::format("an agent ended the run before the deadline of {}", rounded(deadline - kStartOfRun));
}

void describe_service_stop(const CheckFacts& facts, CaseCounts cases, ShownCheck& shown) {
  if (facts.unserved) cases.unserved_since = facts.unserved->since;
  if (facts.unserved && facts.unserved->was_shed) cases.decided_at = kStartOfRun;
  const bool has_deadline = cases.decided_at > kStartOfRun;

  if (facts.unserved && !facts.unserved->uncounted.empty()) {
    shown.values.emplace_back("counted", std::uint64_t{0});
  } else if (!shown.detail.empty()) {
    shown.detail += fmt::format("; no waiting work has completed since {:g} s", seconds(cases.unserved_since));
    if (cases.decided_at >= facts.stop_at) {
      shown.detail += "; " + longer_run_advice(cases.decided_at);
    } else if (has_deadline) {
      shown.detail += fmt::format("; the run ended before the deadline of {:g} s", seconds(cases.decided_at));
    }
  }

  shown.values.emplace_back("since_ns", cases.unserved_since);
  if (has_deadline) shown.values.emplace_back("deadline_ns", cases.decided_at);
}

/// The checker's text, subject and values describe a violation that does not stand, so none of them is shown.
ShownCheck describe_shortened_bound(const ShortenedViolation& violation, const CheckFacts& facts, CaseCounts cases) {
  const auto [allowed, needed] = violation.bound;
  cases.undecided += std::exchange(cases.violated, 0);
  return {.detail = fmt::format("work missed a bound that `stop_at` has shortened from {} to {}; {}", rounded(needed),
                                rounded(allowed), deciding_end_text(violation.decided_at, facts)),
          .judged = 0,
          .cases = cases,
          .kind = "vacuous",
          .values = {{"allowed_ns", allowed}, {"needed_ns", needed}}};
}

ShownCheck describe_open_work(const OpenWork& work, const CheckResult& check, const CaseCounts& cases) {
  ShownCheck shown{.judged = 0, .cases = cases, .kind = "vacuous", .values = check.reported().values};
  shown.values.emplace_back("unjudged", cases.undecided);

  shown.detail = work.kind.empty()
                     ? work.starved_owner + " waited in vain until the end, while others were served"
                     : fmt::format("{} of {} {} still open at the end", work.open,
                                   counted_work(work.offered, work.kind), work.offered == 1 ? "was" : "were");
  if (work.unrecovered_fault)
    shown.detail += fmt::format(", and nothing that was offered after the fault at {} has completed",
                                rounded(*work.unrecovered_fault - kStartOfRun));

  // The backlog of a load without an end grows with the run, so no `stop_at` alone would decide the check.
  if (work.is_overloaded) {
    shown.detail += "; the load lasts until the end, so give the workload a `duration` and leave out `stop_at`";
  } else if (cases.decided_at > check.facts().end) {
    shown.detail += "; " + deciding_end_text(cases.decided_at, check.facts());
  }
  return shown;
}

/// The text of a checker that is content with an idle run would read like a pass, so it is left out.
void describe_missing_work(const MissingWork& missing, const CheckResult& check, ShownCheck& shown) {
  const bool is_content = finding_in(check.reported(), check.terms(), check.facts()) == CheckFinding::sufficient;
  if (is_content) shown = {.judged = 0, .cases = CaseCounts(), .kind = "vacuous"};
  shown.detail += (shown.detail.empty() ? "" : "; ") + missing_work_text(missing);
}

/// Returns true if the checker's text alone would read like a pass. A check that is only promised has its own line.
bool needs_vacuous_prefix(const CheckResult& check, std::string_view detail) {
  const Verdict& reported = check.reported();
  return reported.holds && has_counted_nothing(reported, check.terms()) && !detail.empty() &&
         !detail.starts_with(kVacuousPrefix) && !is_only_promised(check.ruling().finding(), check.terms());
}

std::string_view default_kind(const Ruling& ruling) {
  if (ruling.is_untested()) return "vacuous";
  return ruling.passes() ? "holds" : "violation";
}

}  // namespace

ShownCheck describe(const CheckResult& check) {
  const Verdict& reported = check.reported();
  const CheckFacts& facts = check.facts();
  const CheckFinding finding = check.ruling().finding();
  const std::optional<CaseCounts> counts = cases_of(reported);
  const CaseCounts cases = counts.value_or(CaseCounts());

  if (facts.shortened && finding == CheckFinding::bound_shortened)
    return describe_shortened_bound(*facts.shortened, facts, cases);
  if (facts.open && finding == CheckFinding::work_open) return describe_open_work(*facts.open, check, cases);

  ShownCheck shown{reported.detail, reported.judged, counts, reported.subject, reported.kind, reported.values};
  if (shown.kind.empty()) shown.kind = default_kind(check.ruling());
  if (!check.ruling().is_untested()) return shown;

  shown.judged = 0;
  shown.cases = cases;
  if (facts.unserved && !facts.unserved->uncounted.empty()) shown.detail = facts.unserved->uncounted;
  if (needs_vacuous_prefix(check, shown.detail)) shown.detail.insert(0, kVacuousPrefix);
  if (finding == CheckFinding::service_stopped) describe_service_stop(facts, cases, shown);
  if (facts.missing_work) describe_missing_work(*facts.missing_work, check, shown);
  return shown;
}

std::string missing_work_text(const MissingWork& missing) {
  const std::string finding = missing.is_run_idle ? "nothing happened in this run" : "nothing offered work";
  return missing.remedy.empty() ? finding : fmt::format("{}; {}", finding, missing.remedy);
}

std::string unjudged_cases_text(const CaseCounts& cases) {
  if (cases.excused + cases.undecided == 0) return {};

  std::string words = cases.held == 0 ? "no case checked" : counted(cases.held, "case") + " checked";
  if (cases.excused > 0) words += fmt::format(", {} skipped (the check does not apply to them)", cases.excused);
  if (cases.undecided > 0) words += fmt::format(", {} undecided at the end", cases.undecided);
  return words;
}

std::optional<Advisory> acceptance_warning(const CheckResult& check) {
  const std::string& name = check.name();
  if (check.ruling().acceptance() != Acceptance::family_absent) return std::nullopt;

  const std::string_view family = find_component(CheckerKind::kName, name)->family;
  return Advisory("family_absent",
                  fmt::format("`{}` judged nothing: no agent runs a protocol of the {} family", name, family),
                  {{"check", name}, {"family", family}});
}

}  // namespace conclave
