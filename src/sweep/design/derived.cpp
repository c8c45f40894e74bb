#include "sweep/design/derived.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sweep/design/expression.hpp"

namespace conclave {

namespace {

std::vector<std::string> operand_paths(const PointSet& set, const Value& fixed) {
  std::vector<std::string> paths = set.paths;
  for (const Value::Entry& entry : fixed.entries)
    if (std::find(paths.begin(), paths.end(), entry.key) == paths.end()) paths.push_back(entry.key);
  return paths;
}

/// Returns the number of points that got the parameter. Throws ExpressionError.
std::size_t derive_parameter(PointSet& set, const Value::Entry& entry, const Value& fixed) {
  const Expression expression(entry.value.text, operand_paths(set, fixed));
  std::size_t derived = 0;
  for (Point& point : set.points) {
    if (point.find(entry.key)) continue;
    const auto operand = [&](const std::string& path) -> const std::string* {
      if (const std::string* value = point.find(path)) return value;
      const Value* value = fixed.find(path);
      return value ? &value->text : nullptr;
    };
    try {
      const std::optional<std::string> value = expression.evaluate(operand);
      if (!value) continue;
      point.parameters.push_back({entry.key, *value});
      derived++;
    } catch (const ExpressionError& error) {
      throw ExpressionError(fmt::format("{} at the point {}", error.what(), point.text()));
    }
  }
  return derived;
}

}  // namespace

void derive_parameters(PointSet& set, const Value& written, const Value& fixed, Diagnostics& diagnostics) {
  if (!written.is_map())
    return diagnostics.error(written.at, fmt::format("`derive` is a map; found {}", written.describe()),
                             "for example `derive: { platform.star.hosts: count + 1 }`");
  for (const Value::Entry& entry : written.entries) {
    if (!entry.value.is_scalar())
      return diagnostics.error(entry.value.at, fmt::format("found {}", entry.value.describe()),
                               "expected an expression such as `count + 1`");
    try {
      if (derive_parameter(set, entry, fixed) == 0)
        return diagnostics.error(entry.at, fmt::format("`{}` is derived at no point", entry.key),
                                 "every point either sets it already or lacks a parameter of the expression");
    } catch (const ExpressionError& error) {
      return diagnostics.error(entry.value.at, fmt::format("`{}`: {}", entry.value.text, error.what()));
    }
    if (std::find(set.paths.begin(), set.paths.end(), entry.key) != set.paths.end()) continue;
    set.paths.push_back(entry.key);
    set.places.push_back(entry.at);
  }
}

}  // namespace conclave
