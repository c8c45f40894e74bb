#include "run/results/work_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <vector>

#include "core/join_text.hpp"
#include "core/units.hpp"
#include "observe/served_work.hpp"
#include "run/judge/fault_log.hpp"
#include "run/results/report.hpp"
#include "run/results/tcp_summary.hpp"
#include "run/results/work_ledger.hpp"

namespace conclave {

namespace {

/// The share of the run from which a resource counts as saturated.
constexpr double kSaturated = 0.9;
/// A resource was saturated for a part of the run if it was busy for at least this share, and the total queueing delay
/// was at least this multiple of its busy time. With random arrivals, that multiple means a utilisation of about 90%.
constexpr double kBusyLeast = 0.1;
constexpr double kQueuedPerBusy = 4;

Advisory incomplete_warning(const WorkCount& work) {
  std::vector<std::string> parts;
  if (work.failed > 0) parts.push_back(fmt::format("{} failed", work.failed));
  if (work.open() > 0) parts.push_back(fmt::format("{} still open at the end", work.open()));
  return {
      "incomplete_work",
      fmt::format("{} of {} {} completed: {}", work.completed == 0 ? "none" : fmt::format("only {}", work.completed),
                  work.offered, kind_in_words(work.kind), join_text(parts, ", ")),
      {{"work", work.kind},
       {"offered", work.offered},
       {"completed", work.completed},
       {"failed", work.failed},
       {"open", work.open()}}};
}

struct BusiestResource {
  std::string name;
  double share = 0;
};

BusiestResource busiest_resource(const Report& report) {
  BusiestResource busiest;
  const auto consider = [&](double share, std::string_view owner, std::string_view resource) {
    if (share > busiest.share) busiest = {fmt::format("{}{}", owner, resource), share};
  };
  for (const HostUse& host : report.result.metrics.hosts) {
    const double agents = std::max(host.agents, 1u);
    consider(host.sending / agents, host.host, "'s uplink");
    consider(host.receiving / agents, host.host, "'s downlink");
    consider(host.handling / agents, host.host, "'s message handling");
    consider(host.computing, host.host, "'s CPU");
  }
  for (const TrunkUse& link : report.result.metrics.links) consider(link.mean, "the link ", link.link);
  if (report.disk) consider(report.disk->utilisation, report.disk->busiest, "'s disk");
  busiest.share = std::min(busiest.share, 1.0);
  return busiest;
}

bool has_flows(const Report& report) {
  const NetworkSection& network = report.scenario.network;
  return network.model == NetworkModel::flow || network.flow_above || report.result.metrics.transfers > 0;
}

/// Also names the bottleneck in `work_timing`. Kinds with the same bottleneck share the note of the first.
/// An outcome that has seen a limit of its protocol at work names it in one of its `notes`.
void note_saturation(const WorkLedger& ledger, std::span<const Advisory> notes, Report& report) {
  constexpr double kBottleneckLeast = 0.8;
  std::set<std::string> noted;
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    if (entry.backlog.saturated != true) continue;
    const BusiestResource busiest = busiest_resource(report);
    std::string limits = entry.account->kind().limits;
    for (const Advisory& note : notes)
      if (const std::string_view seen = text_named(note.values, "bottleneck"); !seen.empty()) limits = seen;
    const bool busy = busiest.share >= kBottleneckLeast;
    const std::string bottleneck = busy ? busiest.name : limits.empty() ? "a limit of the protocol" : limits;
    report.work_timing[entry.name]["bottleneck"] = bottleneck;
    if (!noted.insert(bottleneck).second) continue;
    const double growth = entry.backlog.growth_per_s;
    std::string reason =
        busy ? fmt::format("The bottleneck is {}, busy for {:.0f}% of the time", bottleneck, busiest.share * 100)
             : fmt::format(
                   "No link, processor or disk was busy for more than {:.0f}% of the time, so the bottleneck "
                   "is probably {}",
                   std::ceil(busiest.share * 100), bottleneck);
    if (!busy && has_flows(report))
      reason += ". It can also be a link in the network's core, because the load of flows on those is not measured";
    report.notes.push_back(
        {"saturated",
         fmt::format("the backlog of {} kept growing, by {} per second, so the latencies depend on the length of "
                     "the run. {}",
                     kind_in_words(entry.name),
                     growth < 100 ? fmt::format("{:.3g}", growth) : fmt::format("{:.0f}", growth), reason),
         {{"work", entry.name}, {"backlog_growth_per_s", growth}, {"bottleneck", bottleneck}}});
  }
}

/// Requires the report's `over_time`.
void warn_of_empty_period(Report& report) {
  const auto measured = [](const nlohmann::ordered_json& series) { return !series.at("done_per_s").is_null(); };
  const auto& steps = report.scenario.over_time;
  if (!steps || steps->after == Duration::zero() || report.over_time.empty()) return;
  if (std::any_of(report.over_time.begin(), report.over_time.end(), measured)) return;
  report.warnings.push_back({"empty_period",
                             fmt::format("`over_time` has no rates: all work had ended by `after` ({}); lower it, or "
                                         "lengthen the workload",
                                         text(steps->after)),
                             {{"after_ns", steps->after}}});
}

/// Names the busiest saturated resource. The agents of a host have one link each, so their shares add up.
/// A busy CPU explains only work that is `late`.
void add_saturation(const Report& report, const FaultLog& faults, bool late, std::vector<std::string>& causes) {
  const Metrics& metrics = report.result.metrics;
  const double length = seconds(metrics.period.until - metrics.period.from);
  const auto handles = [](const GroupSection& group) { return group.handling > Duration::zero(); };
  const Scenario& scenario = report.scenario;
  const bool costs = std::any_of(scenario.groups.begin(), scenario.groups.end(), handles) ||
                     scenario.crypto.sign + scenario.crypto.verify > Duration::zero();
  const std::string_view handling = !faults.any_slow() ? "`handling`, `crypto`"
                                    : costs            ? "`behaviour: slow`, `handling`, `crypto`"
                                                       : "`behaviour: slow`";
  double highest = 0;
  std::string cause;
  for (const HostUse& host : metrics.hosts) {
    const double agents = std::max(host.agents, 1u);
    const auto consider = [&](double share, std::string_view resource, std::string_view option) {
      const bool queued =
          resource != "CPU" && share >= kBusyLeast && seconds(host.waited) >= kQueuedPerBusy * share * agents * length;
      if ((share < kSaturated && !queued) || share <= highest) return;
      highest = share;
      cause = fmt::format("{}'s {} was saturated{}, busy for {:.0f}% of the run ({})", host.host, resource,
                          share < kSaturated ? " at times" : "", std::min(share, 1.0) * 100, option);
    };
    consider(host.sending / agents, "uplink", "`bandwidth`");
    consider(host.receiving / agents, "downlink", "`bandwidth`");
    consider(host.handling / agents, "message handling", handling);
    if (late) consider(host.computing, "CPU", "`speed`, `cores`");
  }
  if (!cause.empty()) causes.push_back(std::move(cause));
}

/// A disk that explains the failure comes first, because queues and elections are then its consequences.
void add_disk_causes(const DiskUse& disk, std::span<const CheckResult> checks, bool open,
                     std::vector<std::string>& causes) {
  bool late = open, unsafe = false, write_lost = false;
  for (const CheckResult& check : checks) {
    if (check.verdict.holds) continue;
    const PropertyKind property = traits_of(CheckerKind::kName, check.name).checker.property;
    (property == PropertyKind::liveness ? late : unsafe) = true;
    write_lost = write_lost || property == PropertyKind::durability;
  }
  const std::vector<std::string> delays = disk.causes(late);
  causes.insert(late && disk.dominates_latency() ? causes.begin() : causes.end(), delays.begin(), delays.end());
  if (unsafe && disk.writes_lost > 0)
    causes.insert(write_lost || !disk.unsafe_fsync.empty() ? causes.begin() : causes.end(), disk.loss_cause());
}

/// For the kinds of work that no family's outcome explains.
std::vector<std::string> losses_in_downtime(const WorkLedger& ledger) {
  std::vector<std::string> causes;
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    if (entry.account->kind().role != WorkRole::workload || !is_marked_by_work_events(entry.name)) continue;
    std::uint64_t lost = entry.count.failed;  // less those that the protocol itself has ended
    entry.account->each_listed(ledger.end(), [&](const WorkUnit& unit) {
      if (unit.state == WorkState::failed) lost -= unit.count;
    });
    if (lost > 0)
      causes.push_back(fmt::format("{} of {} {} were lost because their agent was down or lost its state", lost,
                                   entry.count.offered, kind_in_words(entry.name)));
  }
  return causes;
}

void add_drops(const Metrics& metrics, std::vector<std::string>& causes) {
  static constexpr std::string_view kReasons[kDropReasons] = {
      "at a host that was off", "on a link that was off", "by loss",
      "by a partition",         "as undecodable",         "out of range"};
  std::vector<std::string> parts;
  for (std::size_t reason = 0; reason < metrics.messages_dropped.size(); reason++)
    if (const std::uint64_t count = metrics.messages_dropped[reason]; count > 0)
      parts.push_back(fmt::format("{} {}", count, kReasons[reason]));
  if (!parts.empty())
    causes.push_back(fmt::format("{} of {} messages were dropped: {}", metrics.dropped(),
                                 metrics.messages_sent + metrics.messages_duplicated, join_text(parts, ", ")));
}

}  // namespace

void summarise_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes, const FaultLog& faults,
                    Report& report) {
  const RunEnd& end = report.result.end;
  std::vector<WorkCount> required;
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    const WorkRole role = entry.account->kind().role;
    if (role != WorkRole::auxiliary) report.work.push_back(entry.count);
    if (role == WorkRole::workload) required.push_back(entry.count);
  }
  for (const Outcome* outcome : outcomes)
    for (const WorkCount& work : outcome->work(end)) {
      if (work.offered == 0) continue;
      required.push_back(work);
      // An outcome's own count replaces that of a tracker for the same kind.
      std::erase_if(report.work, [&](const WorkCount& known) { return known.kind == work.kind; });
      report.work.push_back(work);
    }
  report.work_timing = ledger.timing_value();
  std::vector<Advisory> notes;
  for (const Outcome* outcome : outcomes)
    for (Advisory& note : outcome->notes(end)) notes.push_back(std::move(note));
  note_saturation(ledger, notes, report);
  report.notes.insert(report.notes.end(), notes.begin(), notes.end());
  if (end.interrupted) return;
  warn_of_empty_period(report);

  bool incomplete = false, open = false;
  for (const WorkCount& work : required) {
    if (work.failed == 0 && !ledger.has_overdue(work)) continue;
    report.warnings.push_back(incomplete_warning(work));
    incomplete = true;
    open = open || ledger.has_overdue(work);
  }
  const auto violated = [](const CheckResult& check) { return !check.verdict.holds; };
  const bool violation = std::any_of(report.checks.begin(), report.checks.end(), violated);
  if (!incomplete && !violation) return;

  const auto late = [](const CheckResult& check) {
    return !check.verdict.holds && traits_of(CheckerKind::kName, check.name).checker.property == PropertyKind::liveness;
  };
  if (open || std::ranges::any_of(report.checks, late))
    for (const Outcome* outcome : outcomes)
      for (std::string& cause : outcome->delay_causes(end)) report.causes.push_back(std::move(cause));
  for (const Outcome* outcome : outcomes)
    for (std::string& cause : outcome->causes(end)) report.causes.push_back(std::move(cause));
  const std::vector<std::string> losses = losses_in_downtime(ledger);
  report.causes.insert(open || violation ? report.causes.end() : report.causes.begin(), losses.begin(), losses.end());
  report.fault_causes = faults.causes(end.at);
  report.causes.insert(report.causes.end(), report.fault_causes.begin(), report.fault_causes.end());
  if (report.disk) add_disk_causes(*report.disk, report.checks, open, report.causes);
  add_saturation(report, faults, open || violation, report.causes);
  add_tcp_causes(report.result.metrics, report.causes);
  if (incomplete) add_drops(report.result.metrics, report.causes);
  if (open && report.causes.empty() && end.at >= Time(report.scenario.stop_at))
    report.causes.push_back(fmt::format("the run ended at {} (`stop_at`)", text(report.scenario.stop_at)));
}

nlohmann::ordered_json work_value(std::span<const WorkCount> work) {
  auto value = nlohmann::ordered_json::object();
  for (const WorkCount& count : work) {
    nlohmann::ordered_json& own = value[count.kind] = {
        {"offered", count.offered}, {"completed", count.completed}, {"failed", count.failed}, {"open", count.open()}};
    if (count.stopped() == 0) continue;
    own["cancelled"] = count.cancelled;
    own["expired"] = count.expired;
    own["refused"] = count.refused;
  }
  return value;
}

std::string kind_in_words(std::string kind) {
  std::replace(kind.begin(), kind.end(), '_', ' ');
  return kind;
}

}  // namespace conclave
