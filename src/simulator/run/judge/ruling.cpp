#include "simulator/run/judge/ruling.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "observers/ledgers/cancellations.hpp"
#include "simulator/run/judge/case_counts.hpp"

namespace conclave {

namespace {

/// A checker that no event can have reached has had no case, even if it does not count or needs none.
bool was_never_reached(const Verdict& reported, const CheckTerms& terms) {
  return !terms.has_subject && reported.holds && reported.judged.value_or(0) == 0;
}

/// Returns true for a liveness check that had work to examine, and saw none of it served. Nothing is owed for work that
/// its owners have cancelled in a working system.
bool saw_only_unserved_work(const Verdict& reported, const CheckTerms& terms, CheckFinding found) {
  return terms.property == PropertyKind::liveness && !terms.examines_faults && found != CheckFinding::all_cancelled &&
         is_mostly_unjudged(cases_of(reported).value_or(CaseCounts()));
}

}  // namespace

bool has_counted_nothing(const Verdict& reported, const CheckTerms& terms) {
  return reported.judged == 0 || was_never_reached(reported, terms);
}

bool is_only_promised(CheckFinding found, const CheckTerms& terms) {
  const bool is_named = terms.needs_evidence || (terms.may_be_untested && terms.has_family);
  return terms.is_promised && !is_named && found != CheckFinding::service_stopped;
}

CheckFinding finding_in(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts) {
  const std::optional<CaseCounts> cases = cases_of(reported);
  const bool has_seen_stop = cases && cases->unserved_since != kNever && !facts.is_interrupted;
  const bool is_unreached = was_never_reached(reported, terms);

  if (has_counterexample(reported)) return CheckFinding::counterexample;
  if (has_seen_stop || facts.unserved) return CheckFinding::service_stopped;
  if (reported.holds && reported.holds_without_cases && !is_unreached) return CheckFinding::sufficient;
  if (std::ranges::count(reported.values, kAllCancelled, &NamedValue::name) > 0) return CheckFinding::all_cancelled;
  if (has_counted_nothing(reported, terms)) return CheckFinding::nothing;
  return cases && cases->held == 0 ? CheckFinding::inconclusive : CheckFinding::sufficient;
}

Ruling rule_on(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts) {
  using enum CheckFinding;
  const CheckFinding found = finding_in(reported, terms, facts);

  // Faults can leave a history on which a safety checker cannot decide. A search must not report that as a bug.
  const bool is_final = terms.property == PropertyKind::safety || terms.property == PropertyKind::durability;
  const bool is_undecided = facts.is_in_search && is_final && reported.kind == kUndecidedHistory;

  const bool is_shortened = found == counterexample && facts.shortened;
  const bool is_open = found == sufficient && facts.open && !facts.open->is_accepted;
  const bool is_idle = facts.missing_work && facts.missing_work->is_run_idle;
  const bool is_promise = is_only_promised(found, terms);
  const bool lacks_family = !terms.has_family && reported.holds && has_counted_nothing(reported, terms);

  // The first row that applies gives the ruling. A check passes only with `sufficient`, or with an acceptance.
  struct Row {
    bool applies;
    CheckFinding finding;
    Acceptance acceptance = Acceptance::none;
  };
  const Row rows[] = {
      {is_undecided, inconclusive},
      {is_shortened && terms.may_be_untested, bound_shortened, Acceptance::expected},
      {is_shortened, bound_shortened},
      {found == counterexample, counterexample},

      {is_idle && terms.may_be_untested, std::max(found, nothing), Acceptance::expected},
      {is_idle, std::max(found, nothing)},

      {is_open && facts.open->is_served_at_capacity, sufficient},
      {is_open && terms.may_be_untested, work_open, Acceptance::expected},
      {is_open, work_open},
      {found == sufficient, sufficient},

      {is_promise && saw_only_unserved_work(reported, terms, found), found},
      {is_promise && facts.is_run_untested, found},
      {is_promise, found, Acceptance::only_promised},

      {terms.may_be_untested && terms.has_family, found, Acceptance::expected},
      {lacks_family && !terms.needs_evidence, found, Acceptance::family_absent},
      {true, found},
  };
  const Row& row = *std::ranges::find_if(rows, &Row::applies);
  return {row.finding, row.acceptance};
}

bool is_reason_for_verdict(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts) {
  const Ruling ruling = rule_on(reported, terms, facts);
  if (!ruling.passes()) return true;
  if (!ruling.is_proven()) return ruling.acceptance() == Acceptance::expected || facts.has_holding_instance;

  const std::optional<CaseCounts> cases = cases_of(reported);
  return !cases || cases->held > 0;
}

Ruling::Ruling(CheckFinding finding, Acceptance acceptance) : finding_(finding), acceptance_(acceptance) {
  CONCLAVE_ASSERT(is_untested() || acceptance == Acceptance::none);
}

CheckState Ruling::state() const {
  if (passes()) return CheckState::holds;
  return is_violated() ? CheckState::violated : CheckState::vacuous;
}

CheckState Ruling::stored_state() const {
  const bool is_marked = acceptance_ == Acceptance::only_promised || acceptance_ == Acceptance::expected;
  return is_marked ? CheckState::vacuous : state();
}

bool Ruling::is_untested_in_search() const {
  return state() == CheckState::vacuous || acceptance_ == Acceptance::family_absent;
}

}  // namespace conclave
