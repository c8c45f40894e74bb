#include "tools/sweep/statistics/point_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "tools/sweep/design/paths.hpp"

namespace conclave {

namespace {

Point part_of_point(const Point& point, const std::vector<std::string>& parameters) {
  Point part;
  for (const std::string& path : parameters)
    if (const std::string* value = point.find(path)) part.parameters.push_back({path, *value});
  return part;
}

}  // namespace

std::string design_parameter(const std::vector<std::string>& paths) {
  for (const std::string_view path : {kDesignPath, kScenarioPath})
    if (std::ranges::count(paths, path) > 0) return std::string(path);
  return {};
}

std::size_t PointSelection::combinations(const std::vector<std::string>& parameters) const {
  std::set<std::string> keys;
  for (const std::size_t point : numbers) keys.insert(part_of_point(all[point], parameters).text());
  return keys.size();
}

std::vector<std::string> PointSelection::free_parameters(std::vector<std::string> given) const {
  std::vector<std::string> found;
  std::size_t distinct = combinations(given);
  for (const std::string& path : paths) {
    given.push_back(path);
    if (const std::size_t before = std::exchange(distinct, combinations(given)); distinct > before)
      found.push_back(path);
  }
  return found;
}

std::vector<PointSelection::Group> PointSelection::groups(const std::vector<std::string>& varying) const {
  const std::string design = design_parameter(paths);
  std::vector<std::string> given = varying;
  given.push_back(design);
  std::vector<std::string> telling = free_parameters(given);
  if (std::ranges::count(varying, design) == 0) telling.insert(telling.begin(), design);

  std::vector<Group> found;
  std::map<std::string, std::size_t> positions;
  for (const std::size_t point : numbers) {
    Point shared = part_of_point(all[point], telling);
    const auto [position, added] = positions.try_emplace(shared.text(), found.size());
    if (added) found.push_back({std::move(shared), {}, {}});
    found[position->second].points.push_back(point);
  }

  for (Group& group : found)
    for (const auto& [path, value] : group.shared.parameters)
      group.name += fmt::format("{}{}{}", group.name.empty() ? "" : ", ",
                                path == design ? "" : short_parameter_name(path, paths) + " = ", shown_value(value));
  return found;
}

std::vector<std::size_t> all_points(std::size_t count) {
  std::vector<std::size_t> numbers(count);
  std::iota(numbers.begin(), numbers.end(), std::size_t{0});
  return numbers;
}

}  // namespace conclave
