#include "tools/sweep/design/derived.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

void add_operand_paths(const std::vector<std::string>& settings, std::vector<std::string>& paths) {
  for (const std::string& setting : settings) {
    const std::string path = setting.substr(0, setting.find('='));
    if (std::ranges::count(paths, path) == 0) paths.push_back(path);
  }
}

void set_operand_values(const std::vector<std::string>& settings, std::map<std::string, std::string>& values) {
  for (const std::string& setting : settings) {
    const std::size_t sign = setting.find('=');
    values[setting.substr(0, sign)] = shown_value(setting.substr(sign + 1));
  }
}

/// Returns the number of points that got the parameter. Throws ExpressionError.
std::size_t derive_parameter(PointSet& set, const Value::Entry& entry, const Value& fixed) {
  std::vector<std::string> settings;
  for (const Value::Entry& each : fixed.entries) settings.push_back(each.key + "=" + flow_text(each.value));
  const SweepOperands operands{set.paths, set.variants, settings};
  const Expression expression = operands.parse(entry.value.text);

  std::size_t derived = 0;
  for (Point& point : set.points) {
    if (point.find(entry.key)) continue;
    try {
      const std::optional<std::string> value = expression.evaluate(operands.at(point));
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

Expression SweepOperands::parse(const std::string& text) const {
  std::vector<std::string> paths = parameters;
  add_operand_paths(fixed, paths);

  // The paths of designs count only if they are needed, because they can make a short name ambiguous.
  try {
    return {text, paths};
  } catch (const ExpressionError&) {
    for (const Variant& variant : variants) add_operand_paths(variant.settings, paths);
    return {text, paths};
  }
}

Expression::Lookup SweepOperands::at(const Point& point) const {
  std::map<std::string, std::string> values;
  set_operand_values(fixed, values);
  for (const Variant& variant : variants)
    if (variant.applies_to(point)) set_operand_values(variant.settings_at(point), values);
  for (const auto& [path, value] : point.parameters) values[path] = value;

  return [values = std::move(values)](const std::string& path) {
    const auto found = values.find(path);
    return found == values.end() ? nullptr : &found->second;
  };
}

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
