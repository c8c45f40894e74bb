#include "run/results/work_assessment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

#include "core/join_text.hpp"
#include "core/units.hpp"
#include "run/results/report.hpp"
#include "run/results/work_summary.hpp"
#include "scenario/import/file_report.hpp"

namespace conclave {

namespace {

constexpr double kBottleneckLeast = 0.8;

Advisory incomplete_warning(const WorkCount& work, const std::optional<ServiceStop>& stop) {
  std::vector<std::string> parts;
  if (work.failed > 0) parts.push_back(fmt::format("{} failed", work.failed));
  if (work.open() > 0) parts.push_back(fmt::format("{} still open at the end", work.open()));
  if (stop && stop->shed > 0)
    parts.push_back(fmt::format("{} expired or were refused while none completed, from {} on", stop->shed,
                                rounded(stop->since - kStartOfRun)));
  Advisory warning(
      "incomplete_work",
      fmt::format("{} of {} {} completed: {}", work.completed == 0 ? "none" : fmt::format("only {}", work.completed),
                  work.offered, kind_in_words(work.kind), join_text(parts, ", ")),
      {{"work", work.kind},
       {"offered", work.offered},
       {"completed", work.completed},
       {"failed", work.failed},
       {"open", work.open()}});
  if (stop) warning.values.emplace_back("stopped_ns", stop->since);
  return warning;
}

bool has_flows(const Report& report) {
  const NetworkSection& network = report.scenario.network;
  return network.model == NetworkModel::flow || network.flow_above || report.result.metrics.transfers > 0;
}

/// An outcome that has seen a limit of its protocol at work names it in one of its notes.
std::string protocol_limits(const WorkKind& kind, std::span<const Outcome* const> outcomes, const RunEnd& end) {
  std::string limits = kind.limits.empty() ? "a limit of the protocol" : kind.limits;
  for (const Outcome* outcome : outcomes)
    for (const Advisory& note : outcome->notes(end))
      if (const std::string_view seen = text_named(note.values, "bottleneck"); !seen.empty()) limits = seen;
  return limits;
}

Advisory saturation_note(const WorkLedger::Entry& entry, const ResourceUse& resource, const std::string& limits,
                         const Report& report) {
  const bool busy = resource.utilisation >= kBottleneckLeast;
  const std::string bottleneck = busy ? resource.name() : limits;
  const double growth = entry.backlog.growth_per_s, percent = resource.utilisation * 100;
  std::string reason = busy ? fmt::format("The bottleneck is {}, busy for {:.0f}% of the time", bottleneck, percent)
                            : fmt::format(
                                  "No link, processor or disk was busy for more than {:.0f}% of the time, so the "
                                  "bottleneck is probably {}",
                                  std::ceil(percent), bottleneck);
  if (!busy && has_flows(report))
    reason += ". It can also be a link in the network's core, because the load of flows on those is not measured";
  return {"saturated",
          fmt::format("the backlog of {} kept growing, by {} per second, so the latencies depend on the length of "
                      "the run. {}",
                      kind_in_words(entry.name),
                      growth < 100 ? fmt::format("{:.3g}", growth) : fmt::format("{:.0f}", growth), reason),
          {{"work", entry.name}, {"backlog_growth_per_s", growth}, {"bottleneck", bottleneck}}};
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

WorkAssessment assess_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes, const RunEnd& end,
                           const Report& report, const std::function<ResourceUse()>& find_busiest) {
  WorkAssessment found;
  found.timing = ledger.timing_value();
  const auto require_done = [&](const WorkCount& work, const std::optional<ServiceStop>& stop) {
    const bool is_overdue = stop || ledger.has_overdue(work);
    if (work.failed > 0 || is_overdue) found.incomplete.push_back(incomplete_warning(work, stop));
    found.has_overdue = found.has_overdue || is_overdue;
  };
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    const WorkKind& kind = entry.account->kind();
    if (kind.role != WorkRole::auxiliary) found.counts.push_back(entry.count);
    if (kind.role == WorkRole::workload) require_done(entry.count, entry.stop);
    if (entry.backlog.saturated != true) continue;
    const ResourceUse resource = find_busiest();
    Advisory note = saturation_note(entry, resource, protocol_limits(kind, outcomes, end), report);
    found.timing[entry.name]["bottleneck"] = text_named(note.values, "bottleneck");
    note.values.emplace_back("utilisation", resource.utilisation);
    found.saturated.push_back(std::move(note));
  }
  for (const Outcome* outcome : outcomes)
    for (const WorkCount& work : outcome->work(end)) {
      if (work.offered == 0) continue;
      require_done(work, std::nullopt);
      // An outcome's own count replaces that of a tracker for the same kind.
      std::erase_if(found.counts, [&](const WorkCount& known) { return known.kind == work.kind; });
      found.counts.push_back(work);
    }
  return found;
}

void add_instance_findings(std::span<const WorkAssessment> instances, WorkAssessment& totals) {
  totals.has_overdue = totals.has_overdue || std::ranges::any_of(instances, &WorkAssessment::has_overdue);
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
    timing["bottleneck"] = text_named(finding.first.values, "bottleneck");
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
