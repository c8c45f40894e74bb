#include "simulator/run/judge/undecided_checks.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "observers/ledgers/starved_owner.hpp"
#include "simulator/run/judge/case_counts.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/fault_origin.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/judge/oldest_work.hpp"
#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/scenario/expectations/owed_service.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"

namespace conclave {

namespace {

std::optional<Time> missed_deadline(const Verdict& verdict) {
  const auto found = std::ranges::find(verdict.values, "deadline_ns", &NamedValue::name);
  const auto* deadline_ns = found == verdict.values.end() ? nullptr : std::get_if<std::int64_t>(&found->content);
  return deadline_ns ? std::optional(Time(Duration(*deadline_ns))) : std::nullopt;
}

/// The units of one kind that an instance owes, when the run has ended with some of them overdue.
class UnfinishedService {
 public:
  /// Borrows all arguments.
  UnfinishedService(const OwedService& service, const WorkCount& count, const WorkAtEnd& work)
      : service_(service), count_(count), work_(work), end_(work.ledger.end()) {
    const auto entry = std::ranges::find(work.ledger.entries(), count.kind, &WorkLedger::Entry::name);
    if (entry != work.ledger.entries().end()) account_ = entry->account;
  }

  /// Returns nothing if the open units are too few to matter, and the instance has served since its last fault.
  std::optional<OpenWork> open_work(const CaseCounts& cases) const {
    // Work that waits for an agent which is down is open too, but the check excuses it.
    const bool is_mostly_open = 2 * count_.open() > count_.offered && cases.undecided > cases.excused;
    const std::optional<Time> fault = unrecovered_fault();
    if (!is_mostly_open && !fault) return std::nullopt;

    const std::vector<SaturatedWork>& saturated = work_.figures.undone.saturated;
    const auto backlog = std::ranges::find(saturated, count_.kind, &SaturatedWork::kind);
    const bool is_overloaded = backlog != saturated.end() && is_offered_until_end();
    return OpenWork{.kind = count_.kind,
                    .open = count_.open(),
                    .offered = count_.offered,
                    .unrecovered_fault = fault,
                    .is_overloaded = is_overloaded,
                    .is_served_at_capacity = is_overloaded && is_limited_by_capacity(*backlog) &&
                                             serves_oldest_work(units(), end_, last_fault())};
  }

 private:
  std::size_t group_of(AgentId id) const {
    return static_cast<std::size_t>(&work_.roster.group_of(id) - work_.roster.groups().data());
  }

  bool affects_instance(const FaultOnset& onset) const {
    return onset.agent == kNobody || !service_.is_apart[group_of(onset.agent)];
  }

  /// Requires an account.
  WorkAccount::Source units() const {
    return [this](Time at, const WorkAccount::Visit& visit) {
      account_->owed().each(at, [&](const WorkUnit& unit) {
        if (unit.owner == kNobody || !service_.is_apart[group_of(unit.owner)]) visit(unit);
      });
    };
  }

  std::optional<Time> last_fault() const {
    std::optional<Time> last;
    for (const FaultOnset& onset : work_.onsets)
      if (affects_instance(onset)) last = onset.time;
    return last;
  }

  /// Returns the onset of the last fault if work is open, and no later offer has completed.
  std::optional<Time> unrecovered_fault() const {
    const std::optional<Time> last = last_fault();
    if (!last || !account_ || !work_.figures.undone.is_overdue) return std::nullopt;

    bool has_open = false, has_recovered = false;
    units()(end_, [&](const WorkUnit& unit) {
      has_open = has_open || (unit.state == WorkState::open && !unit.deferred);
      has_recovered = has_recovered || (unit.served() && unit.offered >= *last);
    });
    return has_open && !has_recovered ? last : std::nullopt;
  }

  /// Returns false for a workload that has ended earlier, and for one that the end of the run has cut off.
  bool is_offered_until_end() const {
    // The plan of a workload is rounded to whole requests.
    constexpr std::uint32_t kRoundingParts = 100;
    const std::optional<TimeWindow> declared = account_ ? account_->kind().declared : std::nullopt;
    if (!declared || declared->until < end_ - (end_ - declared->from) / kRoundingParts) return false;

    const auto left = work_.figures.never_offered.find(count_.kind);
    return left == work_.figures.never_offered.end() || left->second <= count_.offered / kRoundingParts;
  }

  /// A Byzantine agent can fill a resource itself. Without a full resource, the limit can be a lasting fault, or a
  /// defect that has slowed the system down.
  bool is_limited_by_capacity(const SaturatedWork& backlog) const {
    if (!backlog.has_full_resource && !keeps_its_throughput(units(), end_)) return false;

    return std::ranges::none_of(work_.onsets, [&](const FaultOnset& onset) {
      const bool is_attack = onset.agent != kNobody && !work_.roster.truthful(onset.agent);
      return affects_instance(onset) && (is_attack || (onset.until >= end_ && !backlog.has_full_resource));
    });
  }

  const OwedService& service_;
  const WorkCount& count_;
  const WorkAtEnd& work_;
  const Time end_;
  const WorkAccount* account_ = nullptr;  ///< It is null for work that only an outcome has counted.
};

/// Returns the open work for which the check at this position answers. Work that is served at a capacity comes last,
/// because it must not hide another instance's.
std::optional<OpenWork> open_work_of_check(std::size_t check, const CaseCounts& cases,
                                           std::span<const OwedService> owed, const WorkAtEnd& work) {
  std::optional<OpenWork> found;
  for (const WorkCount& count : work.figures.undone.incomplete)
    for (const OwedService& service : owed) {
      if (service.check != check || !service.has_liveness || (service.kind != count.kind && !service.kind.empty()))
        continue;
      if (std::optional<OpenWork> open = UnfinishedService(service, count, work).open_work(cases)) found = open;
      if (found && !found->is_served_at_capacity) return found;
    }
  return found;
}

CheckFacts facts_with_end(const CheckResult& check, const RunResult& result) {
  CheckFacts facts = check.facts();
  facts.was_ended_by_agent = std::ranges::count(result.advisories.notes, "ended_by_agent", &Advisory::kind) > 0;
  return facts;
}

}  // namespace

void add_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks) {
  for (std::size_t i = 0; i < checks.size(); i++) {
    const Verdict& verdict = checks[i].reported();
    const std::optional<Time> missed = missed_deadline(verdict);
    if (!checks[i].violated() || !missed || verdict.kind == kFailedWork) continue;

    const std::optional<ShortenedBound> bound = bounds.shortened_bound(i);
    if (!bound) continue;

    // The violation stands if the work has also missed the whole bound.
    const Time deadline = *missed + (bound->needed - bound->allowed);
    if (verdict.kind != kLateWork && deadline <= run.result.end.at) continue;

    CheckFacts facts = facts_with_end(checks[i], run.result);
    facts.shortened = ShortenedViolation{*bound, std::max(deadline, Time(2 * bound->needed))};
    checks[i] = checks[i].with(std::move(facts));
  }
}

void add_open_work(const FinishedRun& run, const WorkAtEnd& work, std::vector<CheckResult>& checks) {
  if (run.result.end.interrupted) return;

  const std::vector<OwedService> owed = owed_services(run.scenario);
  for (std::size_t i = 0; i < checks.size(); i++) {
    const Verdict& verdict = checks[i].reported();
    const CaseCounts cases = cases_of(verdict).value_or(CaseCounts());
    if (cases.undecided == 0) continue;

    CheckFacts facts = facts_with_end(checks[i], run.result);
    facts.open = open_work_of_check(i, cases, owed, work);
    const std::string_view owner = text_named(verdict.values, kStarvedOwner);
    if (!owner.empty() && (!facts.open || facts.open->is_served_at_capacity))
      facts.open = OpenWork{.starved_owner = std::string(owner)};
    if (!facts.open) continue;

    facts.open->is_accepted = has_generated_faults(run.scenario) || states_warning(run.expect, "incomplete_work");
    checks[i] = checks[i].with(std::move(facts));
  }
}

}  // namespace conclave
