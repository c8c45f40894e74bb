#include "simulator/run/results/work/work_assessment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/run/results/work/window_limit.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/measured_waits.hpp"

namespace conclave {

namespace {

Advisory incomplete_warning(const WorkCount& work, const std::optional<ServiceStop>& stop, const RunEnd& end) {
  std::vector<std::string> parts;
  if (work.failed > 0) parts.push_back(fmt::format("{} failed", work.failed));
  if (work.open() > 0)
    parts.push_back(
        fmt::format("{} {}", work.open(), are_open_units_lost(work, end) ? "lost" : "still open at the end"));
  if (stop && stop->shed > 0)
    parts.push_back(fmt::format("{} expired or were refused while none completed, from {} on", stop->shed,
                                rounded(stop->since - kStartOfRun)));

  Advisory warning(
      "incomplete_work",
      fmt::format("{} of {} completed: {}", work.completed == 0 ? "none" : fmt::format("only {}", work.completed),
                  counted_work(work.offered, work.kind), join_text(parts, ", ")),
      {{"work", work.kind},
       {"offered", work.offered},
       {"completed", work.completed},
       {"failed", work.failed},
       {"open", work.open()}});
  if (stop) warning.values.emplace_back("stopped_ns", stop->since);
  return warning;
}

/// True if this is the largest part of the latency.
bool waits_mostly_for(WaitPart part, const MeasuredWaits* waits, const std::string& kind) {
  const KindPaths* paths = waits && waits->paths ? waits->paths->find(kind) : nullptr;
  return paths && paths->mean.of(part) > Duration::zero() &&
         paths->mean.of(part) == std::ranges::max(paths->mean.parts);
}

/// A limit of the protocol that the run has measured, or an empty text. A note names it in its value `bottleneck`.
std::string measured_limit(const WorkLedger::Entry& entry, const MeasuredWaits* waits,
                           std::span<const Outcome* const> outcomes, const RunEnd& end) {
  const WorkAccount& account = *entry.account;
  std::string limit;
  if (waits_mostly_for(WaitPart::tcp, waits, entry.name)) limit = "TCP's congestion window";
  if (waits_mostly_for(WaitPart::execution, waits, entry.name)) limit = "the wait for the executors (`execution`)";
  // A request starts when a session of its client is free.
  if (account.kind().name == kRequestsWork &&
      account.summary(WorkSpan::wait, end.at).mean > account.latency(end.at).mean / 2)
    limit = "the wait for a free session of the client (`outstanding`)";

  for (const Outcome* outcome : outcomes)
    for (const Advisory& note : outcome->notes(end))
      if (const std::string_view seen = text_named(note.values, "bottleneck"); !seen.empty()) limit = seen;
  if (waits && !waits->timer_behind_backlog.empty()) limit = waits->timer_behind_backlog;
  return limit;
}

std::string rate_in_note(double per_s) {
  return rounded_number(per_s, 3);
}

/// A system that works at its capacity completes equally much in both halves of its time.
void add_unsteady_throughput(const WorkAccount& account, Time end, bool has_busy_resource, Advisory& note) {
  constexpr double kFactorLeast = 1.5, kDeviationsLeast = 2;
  const Time from = account.offer_period(end).from, until = account.active_until(end);
  const Duration half = (until - from) / 2;
  const auto first = static_cast<double>(account.completed_in({from, from + half}, end));
  const double second = static_cast<double>(account.count(end).completed) - first;
  if (std::max(first, second) < kFactorLeast * std::min(first, second) ||
      std::abs(second - first) <= kDeviationsLeast * std::sqrt(first + second))
    return;

  note.text += fmt::format(
      ". The throughput depends on the end of the run too: it was {} per second until {}, and then {}",
      rate_in_note(first / seconds(half)), rounded(from + half - kStartOfRun), rate_in_note(second / seconds(half)));

  // Without a busy resource, a limit on the open requests would itself be the bottleneck.
  if (has_busy_resource && account.kind().name == kRequestsWork)
    note.text += ". To measure the capacity, limit the clients' `outstanding`";
  note.values.emplace_back("first_half_per_s", first / seconds(half));
  note.values.emplace_back("second_half_per_s", second / seconds(half));
}

Advisory saturation_note(const WorkLedger::Entry& entry, const Bottleneck& busiest, const std::string& limit) {
  Bottleneck found = busiest;
  if (busiest.utilisation < kBottleneckLeast) found = entry.backlog.bottleneck.value_or(found);
  std::string reason =
      fmt::format("The bottleneck is {}, busy for {:.0f}% of the time{}", found.name, found.utilisation * 100,
                  busiest.utilisation < kBottleneckLeast ? " during the overload" : "");

  if (busiest.utilisation < kBottleneckLeast && !entry.backlog.bottleneck) {
    found.name = limit.empty() ? "unknown" : limit;
    found.host.clear();
    reason = fmt::format(
        "No link, processor or disk was busy for more than {:.0f}% of the time. {}", std::ceil(found.utilisation * 100),
        limit.empty() ? "`conclave sweep sensitivity SCENARIO` finds the settings that limit the system"
                      : "The bottleneck is " + limit);
  }

  const double growth = entry.backlog.growth_per_s;
  Advisory note{
      "saturated",
      fmt::format("the backlog of {} kept growing, by {} per second, so the latencies depend on the length of "
                  "the run. {}",
                  kind_in_words(entry.name), rate_in_note(growth), reason),
      {{"work", entry.name},
       {"backlog_growth_per_s", growth},
       {"bottleneck", found.name},
       {"utilisation", found.utilisation}}};
  if (!found.host.empty()) note.values.emplace_back("bottleneck_host", found.host);
  return note;
}

void add_window_advice(const WindowLimit& window, Advisory& note) {
  note.text += ". " + window.advice;
  note.values.emplace_back("options", window.options);
  note.values.emplace_back("needed_window", window.needed);
}

void copy_bottleneck(const Advisory& note, nlohmann::ordered_json& timing) {
  const std::string_view host = text_named(note.values, "bottleneck_host");
  timing["bottleneck"] = text_named(note.values, "bottleneck");
  timing["bottleneck_host"] = host.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(host);
}

std::vector<Advisory>::iterator advisory_about(std::string_view kind, std::vector<Advisory>& advisories) {
  return std::ranges::find(advisories, kind, [](const Advisory& each) { return text_named(each.values, "work"); });
}

/// The instances that have the same finding about one kind of work.
struct SharedFinding {
  static constexpr std::size_t kNamedMost = 4;

  std::string kind;
  Advisory first;
  std::vector<std::string> instances{};

  Advisory labelled() const {
    Advisory advisory = first;
    advisory.text = fmt::format("`{}`: {}", instances.front(), first.text);
    if (instances.size() > 1)
      advisory.text += "; likewise " + listed_names({instances.begin() + 1, instances.end()}, kNamedMost);
    advisory.values.emplace_back("instances", instances);
    return advisory;
  }
};

std::vector<SharedFinding> shared_findings(std::span<const WorkAssessment> instances,
                                           std::vector<Advisory> WorkAssessment::*list) {
  std::vector<SharedFinding> findings;
  for (const WorkAssessment& assessment : instances)
    for (const Advisory& advisory : assessment.*list) {
      const std::string kind(text_named(advisory.values, "work"));
      auto same = std::ranges::find(findings, kind, &SharedFinding::kind);
      if (same == findings.end()) same = findings.insert(same, SharedFinding{kind, advisory});
      same->instances.push_back(assessment.instance);
    }
  return findings;
}

}  // namespace

bool are_open_units_lost(const WorkCount& work, const RunEnd& end) {
  return work.kind == kMessagesWork && end.idle;
}

WorkAssessment assess_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes, const RunEnd& end,
                           const std::function<ResourceUse()>& find_busiest) {
  WorkAssessment found;
  found.timing = ledger.timing_value();
  const auto require_done = [&](const WorkCount& work, const WorkCount& owed, const std::optional<ServiceStop>& stop) {
    const bool is_overdue = stop || ledger.has_overdue(owed);
    if (owed.failed > 0 || is_overdue) {
      found.incomplete_counts.push_back(work);
      found.incomplete.push_back(incomplete_warning(work, stop, end));
    }
    found.has_overdue = found.has_overdue || is_overdue;
  };

  for (const WorkLedger::Entry& entry : ledger.entries()) {
    const WorkKind& kind = entry.account->kind();
    if (kind.role != WorkRole::auxiliary) found.counts.push_back(entry.count);
    WorkCount owed = entry.count.excused == 0 ? entry.count : entry.account->owed().count(ledger.end());
    owed.kind = entry.name;
    if (kind.role == WorkRole::workload) require_done(entry.count, owed, entry.stop);

    if (entry.backlog.saturated != true) continue;
    const Bottleneck busiest = ledger.resources().named(find_busiest());
    const bool has_busy_resource = busiest.utilisation >= kBottleneckLeast || entry.backlog.bottleneck;
    const std::optional<WindowLimit> window =
        has_busy_resource ? std::nullopt : find_window_limit(*entry.account, end.at, ledger.resources().facts());
    const std::string limit = window ? window->name : measured_limit(entry, ledger.waits(), outcomes, end);
    Advisory note = saturation_note(entry, busiest, limit);
    if (window) add_window_advice(*window, note);
    add_unsteady_throughput(*entry.account, end.at, has_busy_resource, note);
    copy_bottleneck(note, found.timing[entry.name]);
    found.saturated.push_back(std::move(note));
    found.saturated_kinds.push_back({entry.name, has_busy_resource || window.has_value()});
  }

  for (const Outcome* outcome : outcomes)
    for (const WorkCount& work : outcome->work(end)) {
      if (work.offered == 0) continue;
      require_done(work, work, std::nullopt);
      // An outcome's own count replaces that of a tracker for the same kind.
      std::erase_if(found.counts, [&](const WorkCount& known) { return known.kind == work.kind; });
      found.counts.push_back(work);
    }
  return found;
}

void add_instance_findings(std::span<const WorkAssessment> instances, WorkAssessment& totals) {
  totals.has_overdue = totals.has_overdue || std::ranges::any_of(instances, &WorkAssessment::has_overdue);
  for (const WorkAssessment& instance : instances)
    for (const WorkCount& work : instance.incomplete_counts)
      if (std::ranges::count(totals.incomplete_counts, work.kind, &WorkCount::kind) == 0)
        totals.incomplete_counts.push_back(work);

  for (const WorkAssessment& instance : instances)
    for (const SaturatedWork& work : instance.saturated_kinds) {
      const auto known = std::ranges::find(totals.saturated_kinds, work.kind, &SaturatedWork::kind);
      if (known == totals.saturated_kinds.end()) {
        totals.saturated_kinds.push_back(work);
      } else {
        known->has_full_resource = known->has_full_resource || work.has_full_resource;
      }
    }

  for (const SharedFinding& finding : shared_findings(instances, &WorkAssessment::incomplete)) {
    const auto total = advisory_about(finding.kind, totals.incomplete);
    if (total == totals.incomplete.end()) {
      totals.incomplete.push_back(finding.labelled());
      continue;
    }
    if (finding.instances.size() < instances.size())
      total->text += fmt::format(" (in {})", listed_names(finding.instances, SharedFinding::kNamedMost));
    total->values.emplace_back("instances", finding.instances);
  }

  for (const SharedFinding& finding : shared_findings(instances, &WorkAssessment::saturated)) {
    // The busiest resource of the run can belong to an instance that keeps up.
    const auto total = advisory_about(finding.kind, totals.saturated);
    totals.saturated.insert(total == totals.saturated.end() ? total : totals.saturated.erase(total),
                            finding.labelled());

    if (!totals.timing.contains(finding.kind)) continue;
    nlohmann::ordered_json& timing = totals.timing[finding.kind];
    copy_bottleneck(finding.first, timing);
    if (timing["saturated"] == true) continue;

    double growth_per_s = 0;
    for (const WorkAssessment& assessment : instances)
      if (assessment.timing.contains(finding.kind))
        growth_per_s += assessment.timing[finding.kind]["backlog_growth_per_s"].get<double>();
    timing["saturated"] = true;
    timing["backlog_growth_per_s"] = growth_per_s;
  }
}

}  // namespace conclave
