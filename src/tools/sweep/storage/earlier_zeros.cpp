#include "tools/sweep/storage/earlier_zeros.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <map>
#include <nlohmann/json.hpp>
#include <string_view>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"

namespace conclave {

namespace {

/// A metric can be arithmetic on several paths, so a part of its text decides.
bool mentions_any(std::string_view path, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [path](std::string_view part) { return path.find(part) != path.npos; });
}

bool was_omitted_if_zero(std::string_view path) {
  if (mentions_any(path, {"work."}) &&
      mentions_any(path, {".not_counted", ".excused", ".cancelled", ".expired", ".refused"}))
    return true;
  return mentions_any(path, {"_by_kind.", "messages_to_", "_by_reason.range", ".left_out.", ".contract_ends.",
                             ".violations.", ".asked.", ".limits_reached.", ".buffer_high_water.", ".requests_refused",
                             "hierarchy.changes.", ".jobs_stopped_by_failure"});
}

bool was_zero_if_unmeasured(std::string_view path) {
  return !mentions_any(path, {".count", ".variance"}) &&
         mentions_any(path, {"metrics.latency_ns.", "delivery.latency_ns.", "delivery.complete_ns.",
                             "delivery.attempts.mean", ".time_to_award_median_ns"});
}

/// Returns the path of each metric by its name. A sweep that names no metrics stores each under its path.
std::map<std::string, std::string> paths_of_metrics(const SweepPlan& plan, const std::vector<std::string>& names) {
  std::map<std::string, std::string> paths;
  if (!plan.presentation.empty()) {
    const auto presentation = parse_json<nlohmann::ordered_json>(plan.presentation);
    for (const auto& each : presentation.at("metrics"))
      if (each.value("shape", "number") == "number")
        paths[each.value("name", "")] = each.value("path", each.value("name", ""));
    if (!presentation.at("metrics").empty()) return paths;
  }

  for (const std::string& name : names) paths[name] = name;
  return paths;
}

}  // namespace

std::vector<std::string> warnings_of_earlier_zeros(const SweepPlan& plan, const std::vector<std::string>& names,
                                                   const std::function<StoredValues(const std::string&)>& count) {
  std::vector<std::string> omitted, unmeasured, misplaced;
  for (const auto& [name, path] : paths_of_metrics(plan, names)) {
    if (mentions_any(path, {"metrics.faults["})) misplaced.push_back(name);
    if (was_omitted_if_zero(path) && count(name).missing > 0) omitted.push_back(name);
    if (was_zero_if_unmeasured(path) && count(name).zeros > 0) unmeasured.push_back(name);
  }

  std::vector<std::string> warnings;
  const auto warn = [&](const std::vector<std::string>& metrics, std::string_view problem) {
    if (metrics.empty()) return;
    const std::string others = metrics.size() > 1 ? " and " + counted(metrics.size() - 1, "other metric") : "";
    warnings.push_back(fmt::format("an earlier version {} `{}`{}; run the sweep again to correct that", problem,
                                   metrics.front(), others));
  };
  warn(omitted, "stored no counts of 0, so these runs are missing from the means of");
  warn(unmeasured, "stored 0 where nothing was measured, which lowers the means of");
  warn(misplaced, "skipped faults without a count, so another fault can stand in");
  return warnings;
}

}  // namespace conclave
