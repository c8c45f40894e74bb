// Decides whether a check passes. Runs, searches and `maelstrom` get every ruling from rule_on(), whose table is in
// ruling.cpp. A run passes if all its checks do.
//
// A checker's verdict is never edited. What the scenario says about a check is in CheckTerms, and what the rest of the
// run shows is in CheckFacts. A fact that becomes known later gives a new ruling.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/checker.hpp"
#include "core/traits.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

/// What a run shows about a property. The values up to `counterexample` are ordered from best to worst.
enum class CheckFinding : std::uint8_t {
  sufficient,       ///< The property held in a case that could have failed, or it needs no case.
  all_cancelled,    ///< The owners cancelled all work, and the system was working until then.
  inconclusive,     ///< The checker examined something, but nothing that could have failed.
  nothing,          ///< The checker had nothing to examine.
  service_stopped,  ///< The system has stopped serving, and no bound has passed yet.
  counterexample,
  bound_shortened,  ///< Work has missed a bound only because `stop_at` has shortened it.
  work_open,        ///< The property held so far, but the end of the run has left decisive work open.
};

/// The reason for which a check passes without sufficient evidence.
enum class Acceptance : std::uint8_t {
  none,
  expected,       ///< The scenario's `expect` names the check as `untested`.
  only_promised,  ///< The scenario does not list the check, and other checks have evidence.
  family_absent,  ///< No agent runs a protocol of the checker's family, which gives a warning.
};

/// What the scenario and the checker's traits say. The defaults describe a listed check that nothing excuses.
struct CheckTerms {
  bool is_promised = false;      ///< A component promises the check, and the scenario does not list it.
  bool needs_evidence = false;   ///< `expect` names the check as `pass`.
  bool may_be_untested = false;  ///< `expect` names the check as `untested`.
  bool has_family = true;        ///< Some agent runs a protocol or layer of the checker's family.
  bool has_subject = true;       ///< It is false if no agent can have emitted an event for the checker.
  PropertyKind property = PropertyKind::undeclared;
  bool examines_faults = false;  ///< The checker's cases are faults and repairs, and not units of work.
};

/// Work that an instance owes, and has stopped completing.
struct UnservedWork {
  Time since{};
  bool was_shed = false;  ///< Some units expired or were refused, so the open ones may fail too and decide nothing.
  /// Says why no unit was counted at all. It is empty if some were, and otherwise replaces the checker's text.
  std::string uncounted{};
};

/// A derived bound that would be longer with a later `stop_at`.
struct ShortenedBound {
  Duration allowed{};
  Duration needed{};  ///< This is the bound of a run without `stop_at`.
};

/// A violation that only the shortened bound has caused.
struct ShortenedViolation {
  ShortenedBound bound{};
  Time decided_at{};  ///< A run of this length would decide the check.
};

/// Work that a liveness check has left undecided: most units of one kind, all units that followed a fault, or all that
/// one owner waits for.
struct OpenWork {
  std::string kind{};  ///< It is empty if only the owner is starved.
  std::uint64_t open = 0, offered = 0;
  std::string starved_owner{};
  std::optional<Time> unrecovered_fault{};  ///< A fault first acted then, and no later offer has completed.
  bool is_overloaded = false;               ///< The backlog grew under a load that lasted until the end of the run.
  /// The system was overloaded, a capacity limited it, and it served its oldest work until the end.
  bool is_served_at_capacity = false;
  /// The scenario states the warning about open work, or its faults are generated and may act until the end.
  bool is_accepted = false;
};

/// A run in which nothing has offered work.
struct MissingWork {
  bool is_run_idle = false;  ///< Nothing else has happened either.
  std::string remedy{};      ///< It names the group or option that would offer work, and is empty if none is known.
};

/// What the run adds to the checker's verdict.
struct CheckFacts {
  bool is_interrupted = false;
  bool is_in_search = false;
  bool has_holding_instance = false;  ///< The check holds with evidence in one of several instances.
  bool is_run_untested = false;       ///< No check of the scenario is a reason for the run's verdict.
  std::optional<UnservedWork> unserved{};
  std::optional<ShortenedViolation> shortened{};
  std::optional<OpenWork> open{};
  std::optional<MissingWork> missing_work{};

  // The other facts only choose the advice for a check that is untested.
  Time end = kStartOfRun;
  Time stop_at = kNever;  ///< It is kNever if the run has ended earlier, although something was pending.
  bool was_ended_by_agent = false;
};

/// Only a finding that is neither sufficient nor a counterexample has an acceptance.
class Ruling {
 public:
  CheckFinding finding() const { return finding_; }
  Acceptance acceptance() const { return acceptance_; }

  bool passes() const { return is_proven() || acceptance_ != Acceptance::none; }
  bool is_proven() const { return finding_ == CheckFinding::sufficient; }
  bool is_violated() const { return finding_ == CheckFinding::counterexample; }
  /// An untested check can pass or fail.
  bool is_untested() const { return !is_proven() && !is_violated(); }
  /// Returns `holds` for every check that passes.
  CheckState state() const;
  /// Returns the `state` of the results. It is also `vacuous` for a pass that is only promised, or is expected.
  CheckState stored_state() const;
  /// Returns true if a search counts the execution as one that did not test the check.
  bool is_untested_in_search() const;

 private:
  friend Ruling rule_on(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts);
  Ruling(CheckFinding finding, Acceptance acceptance);

  CheckFinding finding_;
  Acceptance acceptance_;
};

/// Returns true if the checker has counted no case, or if no event can have reached one that does not count.
bool has_counted_nothing(const Verdict& reported, const CheckTerms& terms);
/// Returns true if the check may lack evidence, because the scenario neither lists nor expects it.
bool is_only_promised(CheckFinding found, const CheckTerms& terms);
/// Returns what the checker's verdict and the service show, before any rule applies. It is at most `counterexample`.
CheckFinding finding_in(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts);

Ruling rule_on(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts);

/// Returns true if the check fails, has a case that held, or is expected to be untested. If no check of the
/// scenario does, each gets the fact `is_run_untested`.
bool is_reason_for_verdict(const Verdict& reported, const CheckTerms& terms, const CheckFacts& facts);

}  // namespace conclave
