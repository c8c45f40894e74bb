#include "tools/cli/run/waits_row.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/run/waits/waits_text.hpp"

namespace conclave {

namespace {

/// Returns the kind of `performance`, or else the first of which something has completed.
std::string kind_with_waits(const Measurements& measured) {
  const auto has_completed = [&](const std::string& kind) {
    return measured.work_timing.contains(kind) && measured.work_timing.at(kind).at("latency_ns").at("count") > 0;
  };
  if (measured.performance.is_object())
    if (std::string kind = measured.performance.value("kind", ""); has_completed(kind)) return kind;
  for (const WorkCount& work : measured.work)
    if (has_completed(work.kind)) return work.kind;
  return {};
}

bool has_closed_loop(const Scenario& scenario) {
  return std::ranges::any_of(scenario.groups, [](const GroupSection& group) {
    return option_in<bool>(&group.protocol.options, "closed_loop") == true;
  });
}

}  // namespace

bool is_waits_row_needed(const Report& report) {
  const auto is_unmeasured = [](const nlohmann::ordered_json& timing) {
    const auto waits = timing.find(std::string(kWaitsKey));
    return waits != timing.end() && waits->is_null();
  };
  const nlohmann::ordered_json& timings = report.measurements.work_timing;
  return report.detail.asks_for(kWaitsKey) || std::any_of(timings.begin(), timings.end(), is_unmeasured);
}

std::string waits_row(const Report& report, bool is_brief) {
  const Measurements& measured = report.measurements;
  const std::string kind = kind_with_waits(measured), key(kWaitsKey);
  if (kind.empty() || !measured.work_timing.at(kind).contains(key)) return {};

  const nlohmann::ordered_json& waits = measured.work_timing.at(kind).at(key);
  if (waits.is_null()) return "not measured in so large a run; use --waits, or `conclave waits` on its results";
  std::vector<std::string> lines = waits.at("units") == 0 ? std::vector<std::string>() : waits_lines(waits);
  if (lines.empty()) return {};
  if (is_brief) lines = {brief_waits_line(waits)};

  if (measured.work.size() > 1) lines.front().insert(0, kind_in_words(kind) + ", ");

  // The row of work already counts the units that did not complete.
  const auto work = std::ranges::find(measured.work, kind, &WorkCount::kind);
  const auto explained = waits.at("units").get<std::uint64_t>();
  if (waits.at("without_path") > 0 && work != measured.work.end() && explained < work->completed)
    lines.front() += fmt::format(" · known for only {} of the completed units", explained);
  if (!is_brief && has_closed_loop(report.scenario))
    lines.emplace_back("the loop is closed, so the latency follows from `outstanding`");
  return join_text(lines, "\n");
}

}  // namespace conclave
