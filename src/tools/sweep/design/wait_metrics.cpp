#include "tools/sweep/design/wait_metrics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "simulator/run/waits/path_segment.hpp"
#include "tools/sweep/design/metric_spec.hpp"

namespace conclave {

namespace {

/// Returns the latency in words if the path names all its parts, and otherwise an empty text.
std::string divided_latency_label(std::string_view path) {
  constexpr std::string_view kBeforeKind = "work_timing.";
  constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kDivisions{
      {{".waits.mean_ns", "mean latency of"},
       {".waits.median_ns", "latency of the middle 10% of"},
       {".waits.slowest_ns", "latency of the slowest 5% of"}}};
  if (!path.starts_with(kBeforeKind)) return {};
  path.remove_prefix(kBeforeKind.size());

  const std::size_t dot = std::min(path.find('.'), path.size());
  std::string kind(path.substr(0, dot));
  std::ranges::replace(kind, '_', ' ');
  for (const auto& [ending, words] : kDivisions)
    if (path.substr(dot) == ending) return fmt::format("{} {}", words, kind);
  return {};
}

}  // namespace

std::vector<std::string> latency_part_keys(std::string_view path) {
  if (divided_latency_label(path).empty()) return {};
  return {kWaitPartNames.begin(), kWaitPartNames.end()};
}

std::optional<LatencyPart> latency_part_of(const MetricSpec& metric, const std::vector<MetricSpec>& all) {
  const std::size_t in_name = metric.name.rfind('.'), in_path = metric.path.rfind('.');
  if (in_name == std::string::npos || in_path == std::string::npos) return std::nullopt;
  const std::string whole = metric.name.substr(0, in_name), path = metric.path.substr(0, in_path);
  const std::string label = divided_latency_label(path);

  const auto is_listed = [&](std::string_view part) {
    return std::ranges::any_of(all, [&](const MetricSpec& other) {
      return other.name == fmt::format("{}.{}", whole, part) && other.path == fmt::format("{}.{}", path, part);
    });
  };
  // The stored sweeps of release 0.14.0 lack the part `execution`. Up to 0.15.0, `waiting` had another key.
  const auto is_covered = [&](std::string_view part) {
    return part == name_of(WaitPart::execution) || is_listed(part) ||
           (part == name_of(WaitPart::waiting) && is_listed(kStoredWaitingName));
  };
  if (label.empty() || !std::ranges::all_of(kWaitPartNames, is_covered)) return std::nullopt;
  return LatencyPart{whole, label, std::string(current_part_name(metric.path.substr(in_path + 1)))};
}

}  // namespace conclave
