#include "simulator/trace/results/result_path.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/results/named_counts.hpp"
#include "core/results/result_detail.hpp"
#include "core/statistics/percentile.hpp"

namespace conclave {

namespace {

using Json = nlohmann::json;

std::optional<std::size_t> read_number(std::string_view text) {
  std::size_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

/// The values that a path leads to.
struct PathMatches : std::vector<const Json*> {
  bool partial = false;  ///< the path runs through all entries of a shortened list
  bool meets_shortened = false;
};

/// Collects what `path` leads to from `from`; `[]` stands for every entry of a list, or every member of an object.
void follow(const Json& from, std::string_view path, PathMatches& found) {
  if (path.starts_with('.')) path.remove_prefix(1);
  if (path.empty()) return found.push_back(&from);
  if (path.starts_with('[')) {
    const std::size_t end = path.find(']');
    if (end == std::string_view::npos || !from.is_structured()) return;
    const std::string_view inside = path.substr(1, end - 1);
    const std::string_view rest = path.substr(end + 1);
    if (inside.empty()) {
      if (from.contains(kShortenedKey)) found.meets_shortened = true;
      for (const Json& item : from) follow(item, rest, found);
    } else if (const auto position = read_number(inside); position && from.is_array() && *position < from.size()) {
      follow(from[*position], rest, found);
    }
    return;
  }
  if (!from.is_object()) return;
  // A key may hold dots itself: the shortest beginning of the path that is a key is the step.
  for (std::size_t end = path.find_first_of(".[");; end = path.find_first_of(".[", end + 1)) {
    const auto entry = from.find(std::string(path.substr(0, end)));
    if (entry != from.end()) {
      const std::string_view rest = end == path.npos ? std::string_view() : path.substr(end);
      const auto shortened = from.find(kShortenedKey);
      const bool is_shortened = shortened != from.end() && shortened->contains(entry.key());
      if (is_shortened && rest.starts_with("[]")) found.partial = true;
      if (is_shortened || entry == shortened) found.meets_shortened = true;
      return follow(*entry, rest, found);
    }
    if (end == path.npos) return;
  }
}

std::optional<double> as_number(const Json& value) {
  if (value.is_boolean()) return value.get<bool>() ? 1.0 : 0.0;
  if (value.is_number()) return value.get<double>();
  return std::nullopt;
}

/// The sample standard deviation, which needs two values.
std::optional<double> deviation_from_mean(const std::vector<double>& values, double mean) {
  if (values.size() < 2) return std::nullopt;

  double squares = 0;
  for (const double value : values) squares += (value - mean) * (value - mean);
  return std::sqrt(squares / static_cast<double>(values.size() - 1));
}

/// Of a nonempty list; nothing if the function is unknown.
std::optional<double> aggregate(std::string_view function, std::vector<double> values) {
  double sum = 0;
  for (const double value : values) sum += value;
  if (function == "sum") return sum;
  if (function == "mean") return sum / static_cast<double>(values.size());
  if (function == "stddev") return deviation_from_mean(values, sum / static_cast<double>(values.size()));
  if (function == "min") return std::ranges::min(values);
  if (function == "max") return std::ranges::max(values);
  if (function == "median") return percentile(values, 50);
  if (!function.starts_with('p')) return std::nullopt;
  const auto percent = read_number(function.substr(1));
  if (!percent || *percent == 0 || *percent > 100) return std::nullopt;
  return percentile(values, *percent);
}

/// Whether the path names a count that its map leaves out, because nothing of that name occurred.
bool is_unlisted_zero(const Json& results, std::string_view path) {
  const std::optional<NamedCount> count = NamedCount::at(path);
  return count && count->has_known_name() && count->is_zero_in([&results](const std::string& other) {
    PathMatches found;
    follow(results, other, found);
    return !found.empty();
  });
}

/// Whether the first list through whose entries the path runs exists, and is empty.
bool runs_through_empty_list(const Json& results, std::string_view path) {
  const std::size_t each = path.find("[]");
  if (each == std::string_view::npos) return false;
  PathMatches lists;
  follow(results, path.substr(0, each), lists);
  return lists.size() == 1 && lists.front()->is_structured() && lists.front()->empty();
}

void collect(const Json& from, const std::string& path, std::vector<std::string>& paths) {
  if (from.is_number()) return paths.push_back(path);
  if (!from.is_object()) return;
  for (const auto& [key, value] : from.items())
    if (key != kShortenedKey) collect(value, path.empty() ? key : path + "." + key, paths);
}

}  // namespace

std::optional<Json> find_result(const Json& results, std::string_view path) {
  PathMatches found;
  const std::size_t open = path.find('(');
  if (open == std::string_view::npos || !path.ends_with(')')) {
    follow(results, path, found);
    if (found.empty() && is_unlisted_zero(results, path)) return Json(0);
    return found.size() == 1 && !found.partial ? std::optional<Json>(*found.front()) : std::nullopt;
  }
  const std::string_view entries = path.substr(open + 1, path.size() - open - 2);
  follow(results, entries, found);
  if (found.partial) return std::nullopt;
  const std::string_view function = path.substr(0, open);
  if (function == "count") return Json(found.size());
  if (function == "sum" && runs_through_empty_list(results, entries)) return Json(0);
  std::vector<double> values;
  for (const Json* each : found)
    if (const auto number = as_number(*each)) values.push_back(*number);
  if (values.empty()) return std::nullopt;
  const auto number = aggregate(function, std::move(values));
  return number ? std::optional<Json>(*number) : std::nullopt;
}

std::optional<double> find_number(const Json& results, std::string_view path) {
  const std::optional<Json> found = find_result(results, path);
  return found ? as_number(*found) : std::nullopt;
}

std::vector<std::optional<double>> find_series(const Json& results, std::string_view path) {
  const std::size_t each = path.find("[]");
  if (each == std::string_view::npos || path.ends_with(')')) return {};
  PathMatches entries;
  follow(results, path.substr(0, each + 2), entries);
  std::vector<std::optional<double>> series;
  if (entries.partial) return series;
  const std::string_view rest = path.substr(each + 2);
  for (const Json* entry : entries) {
    const std::optional<Json> found = find_result(*entry, rest);
    series.push_back(found ? as_number(*found) : std::nullopt);
  }
  return series;
}

bool meets_shortened_list(const Json& results, std::string_view path) {
  const std::size_t open = path.find('(');
  if (open != std::string_view::npos && path.ends_with(')')) path = path.substr(open + 1, path.size() - open - 2);
  PathMatches found;
  follow(results, path, found);
  return found.meets_shortened;
}

std::vector<std::string> number_paths(const Json& results) {
  std::vector<std::string> paths;
  for (const char* part : {"metrics", "outcome", "over_time", "sim_time_s", "work", "work_timing", "instances"})
    if (const auto entry = results.find(part); entry != results.end()) collect(*entry, part, paths);
  std::sort(paths.begin(), paths.end());
  return paths;
}

}  // namespace conclave
