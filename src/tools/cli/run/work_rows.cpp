#include "tools/cli/run/work_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "core/component.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/run/results/work/work_assessment.hpp"
#include "simulator/run/results/work/work_summary.hpp"

namespace conclave {

namespace {

struct WorkRow {
  std::string name;
  std::vector<std::string> cells;  ///< The last cells can be missing.
  std::vector<std::string> remarks{};
};

Duration duration_at(const nlohmann::ordered_json& object, const std::string& key) {
  return Duration(object.at(key).get<std::int64_t>());
}

/// A long outage also raises the median. So a gap near the median is ordinary only if few units would have ended in it.
bool is_ordinary_gap(Duration gap, const nlohmann::ordered_json& latency, double per_s) {
  constexpr double kFewUnits = 5, kSmallShare = 0.01;
  const double missed_units = seconds(gap) * per_s;
  const Duration median = duration_at(latency, "p50");
  return gap / 2 <= duration_at(latency, "min") || (gap / 3 <= median && missed_units < kFewUnits) ||
         (gap <= median && missed_units < kSmallShare * latency.at("count").get<double>());
}

/// True if the stop rule has found that the service of this work has stopped.
bool has_stopped(const Report& report, const WorkCount& work) {
  return std::ranges::any_of(report.measurements.advisories.warnings, [&](const Advisory& warning) {
    const auto names_stop = [](const auto& value) { return value.name == "stopped_ns"; };
    return warning.kind == "incomplete_work" && text_named(warning.values, "work") == work.kind &&
           std::ranges::any_of(warning.values, names_stop);
  });
}

/// `timing` is the kind's entry of `work_timing` or of `over_time`.
void add_gap_cell(const Report& report, const WorkCount& work, const nlohmann::ordered_json& timing, double per_s,
                  bool full, WorkRow& row) {
  if (work.offered <= 1 || timing.value("longest_gap_ns", std::int64_t{0}) == 0) return;
  const auto is_shown = [&](Duration gap) {
    return gap > Duration::zero() && (full || !is_ordinary_gap(gap, timing.at("latency_ns"), per_s));
  };
  const auto gap_text = [](Duration gap, Duration from) {
    return fmt::format("{} (at {})", rounded(gap), from == Duration::zero() ? "0 s" : rounded(from));
  };

  const Duration gap = duration_at(timing, "longest_gap_ns"), from = duration_at(timing, "longest_gap_from_ns");
  if (!is_shown(gap)) return;
  row.cells.push_back(gap_text(gap, from));
  // The length of such a gap depends on the end of the run, which can be long after its last event.
  if (has_stopped(report, work) && work.open() > work.excused &&
      from + gap >= duration_at(report.measurements.work_timing.at(work.kind), "active_until_ns"))
    row.remarks.emplace_back("service never resumed");

  const Duration later = duration_at(timing, "later_gap_ns");
  const bool is_measured =
      report.measurements.performance.is_null() || report.measurements.performance.value("kind", "") == work.kind;
  if (!report.injected_faults.empty() && (full || is_measured) && is_shown(later) && rounded(later) != rounded(gap))
    row.remarks.push_back("longest gap after the first completion " +
                          gap_text(later, duration_at(timing, "later_gap_from_ns")));
}

/// Every running system has units in flight, so only the full summary names them without another reason.
void add_left_out_remarks(const nlohmann::ordered_json& left_out, const WorkCount& work, bool full, WorkRow& row) {
  if (work.not_counted == 0 && !full) return;
  std::vector<std::string> parts;
  for (const auto& [key, reason] : {std::pair("byzantine", "from Byzantine agents"),
                                    {"down", "whose sender or receiver was down"},
                                    {"in_flight", "in flight"}})
    if (const auto count = left_out.at(key).get<std::uint64_t>(); count > 0)
      parts.push_back(fmt::format("{} {}", count, reason));
  if (!parts.empty()) row.remarks.push_back("not counted: " + join_text(parts, ", "));
}

WorkRow work_row(const Report& report, const WorkCount& work, bool full) {
  WorkRow row{kind_in_words(work.kind), {fmt::format("{} of {}", work.completed, work.offered)}};
  for (const auto& [count, how] : {std::pair(work.failed, "failed"),
                                   {work.cancelled, "cancelled"},
                                   {work.expired, "expired"},
                                   {work.refused, "refused"},
                                   {work.open(), are_open_units_lost(work, report.result.end) ? "lost" : "open"},
                                   {work.excused, "excused, because their agents withheld messages"}})
    if (count > 0) row.remarks.push_back(fmt::format("{} {}", count, how));

  if (const auto left = report.measurements.never_offered.find(work.kind);
      left != report.measurements.never_offered.end())
    row.remarks.push_back(counted(left->second, "request") + " never offered");

  if (!report.measurements.work_timing.contains(work.kind)) return row;
  add_left_out_remarks(report.measurements.work_timing.at(work.kind).at("left_out"), work, full, row);

  const auto& steps = report.scenario.over_time;
  const bool is_steady =
      !full && steps && steps->after > Duration::zero() && report.measurements.over_time.contains(work.kind);
  const auto& timing = (is_steady ? report.measurements.over_time : report.measurements.work_timing).at(work.kind);
  const auto &latency = timing.at("latency_ns"), &rate = timing.at(is_steady ? "done_per_s" : "completed_per_s");
  const bool is_empty = latency.at("count") == 0 || rate.is_null();
  if (is_steady && is_empty) row.remarks.push_back("nothing to measure from " + rounded(steps->after));
  if (is_empty) return row;

  if (is_steady)
    row.remarks.push_back(fmt::format("measured from {}; the throughput counts the completions from {} to {}",
                                      rounded(steps->after), rounded(duration_at(timing, "from_ns")),
                                      rounded(duration_at(timing, "until_ns"))));

  const std::string throughput = rounded_rate(rate.get<double>());
  row.cells.push_back(throughput.substr(0, throughput.find(' ')) + '/' + throughput[throughput.rfind(' ') + 1]);
  for (const char* key : {"mean", "p50", "p99", "max"}) row.cells.push_back(rounded(duration_at(latency, key)));
  add_gap_cell(report, work, timing, rate.get<double>(), full, row);
  return row;
}

/// A user's protocol gets the requests of a workload, but only its own events say when they are done.
std::vector<InstanceLine> unmeasured_work_rows(const Report& report) {
  for (const Value& group : report.scenario.resolved.find("agents")->items) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.find("stack")->items.back().text);
    const Value* workload = group.find("workload");
    const Value* requests = workload ? workload->find("requests") : nullptr;
    if (protocol && !protocol->built_in && workload && !(requests && requests->text == "0"))
      return {{"work", fmt::format("not measured, because `{}` emitted no `WorkUnitStarted` and `WorkUnitEnded`",
                                   protocol->name)}};
  }
  return {};
}

}  // namespace

std::vector<InstanceLine> work_rows(const Report& report, bool full) {
  if (report.measurements.work.empty()) return unmeasured_work_rows(report);
  std::vector<WorkRow> rows{
      {"work", {"completed", "throughput", "mean latency", "median", "p99", "worst", "longest gap in service"}}};
  std::size_t columns = 0;
  for (const WorkCount& work : report.measurements.work)
    columns = std::max(columns, rows.emplace_back(work_row(report, work, full)).cells.size());
  rows.front().cells.resize(columns);

  std::vector<std::size_t> widths(columns);
  for (const WorkRow& row : rows)
    for (std::size_t i = 0; i < row.cells.size(); i++) widths[i] = std::max(widths[i], row.cells[i].size());

  std::vector<InstanceLine> lines;
  for (WorkRow& row : rows) {
    for (std::size_t i = 0; i + 1 < row.cells.size(); i++) row.cells[i].resize(widths[i], ' ');
    lines.push_back({row.name, join_text(row.cells, "  ") + '\n' + join_text(row.remarks, " · ")});
  }
  return lines;
}

}  // namespace conclave
