#include "tools/sweep/design/hold_rule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "core/text/join_text.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/statistics/point_groups.hpp"

namespace conclave {

namespace {

/// Lists points by their named parameters, and by the others that tell them apart: "`count = 5`, `count = 20`".
std::string candidates_text(const Sweep& sweep, const std::vector<std::size_t>& points,
                            const std::vector<std::string>& named) {
  constexpr std::size_t kListedMax = 12;
  std::vector<std::string> paths = PointSelection{sweep.points, sweep.paths, points}.free_parameters(named), texts;
  paths.insert(paths.end(), named.begin(), named.end());

  for (std::size_t i = 0; i < std::min(points.size(), kListedMax); i++) {
    std::vector<std::string> values;
    for (const auto& [path, value] : sweep.points[points[i]].parameters)
      if (std::ranges::count(paths, path) > 0)
        values.push_back(fmt::format("{} = {}", short_parameter_name(path, sweep.paths), shown_value(value)));
    texts.push_back(values.empty() ? fmt::format("`point = {}`", points[i]) : "`" + join_text(values, " and ") + "`");
  }

  return join_text(texts, ", ") +
         (points.size() > kListedMax ? fmt::format(" and {} more", points.size() - kListedMax) : "");
}

/// The `matches` in the group. If it has none, a match may lack some of its parameters, as a baseline without a fault
/// lacks the fault's probability. Both lists of points ascend.
std::vector<std::size_t> references_of_group(const Sweep& sweep, const PointSelection::Group& group,
                                             const std::vector<std::size_t>& matches) {
  std::vector<std::size_t> found;
  std::ranges::copy_if(group.points, std::back_inserter(found),
                       [&](std::size_t point) { return std::ranges::binary_search(matches, point); });
  if (!found.empty()) return found;

  std::ranges::copy_if(matches, std::back_inserter(found), [&](std::size_t match) {
    return std::ranges::all_of(group.shared.parameters, [&](const Point::Parameter& shared) {
      const std::string* own = sweep.points[match].find(shared.path);
      return !own || *own == shared.value;
    });
  });
  return found;
}

}  // namespace

std::optional<HoldRule> read_hold(const Value& written, const Sweep& sweep, Diagnostics& diagnostics) {
  const auto reject = [&](const std::string& problem, const std::string& hint) {
    diagnostics.error(written.at, "`hold`: " + problem, hint);
    return std::nullopt;
  };

  std::string invalid;
  const std::optional<Where> where = Where::parse(written.text, sweep.paths, invalid);
  if (!where) return reject(invalid, "");
  if (const std::vector<std::string> of_runs = where->compared_names(true); !of_runs.empty())
    return reject(fmt::format("`{}` selects runs", of_runs.front()),
                  "expected a condition on parameters, such as `count = 200` or `design = baseline`");

  std::vector<std::string> named = where->compared_names(false);
  if (std::ranges::count(named, "point") > 0) named = sweep.paths;
  const std::vector<std::size_t> points = all_points(sweep.points.size());
  std::vector<std::size_t> matches = points;
  std::erase_if(matches, [&](std::size_t point) { return !where->has(sweep.points[point], point); });

  HoldRule rule{written.text, written.at, points};
  for (const PointSelection::Group& group : PointSelection{sweep.points, sweep.paths, points}.groups(named)) {
    const std::vector<std::size_t> found = references_of_group(sweep, group, matches);
    const std::string among = group.name.empty() || matches.empty() ? "" : fmt::format(" for `{}`", group.name);
    if (found.empty())
      return reject(fmt::format("no point meets `{}`{}", written.text, among),
                    "expected one of " + candidates_text(sweep, group.points, named));
    if (found.size() > 1)
      return reject(fmt::format("{} points meet `{}`{}", found.size(), written.text, among),
                    "expected only one of " + candidates_text(sweep, found, named));
    for (const std::size_t point : group.points) rule.references[point] = found.front();
  }
  return rule;
}

}  // namespace conclave
