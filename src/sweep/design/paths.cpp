#include "sweep/design/paths.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/diagnostics.hpp"

namespace conclave {

namespace {

/// Removes the first step from a path and returns it: a key, or `[n]`.
std::string_view take_step(std::string_view& path) {
  if (path.starts_with('.')) path.remove_prefix(1);
  const std::string_view step = path.substr(0, path.find_first_of(".[", 1));
  path.remove_prefix(step.size());
  return step;
}

/// Whether the path of setting `a` may be a proper prefix of that of `b`. A position and a name may mean the same
/// group.
bool may_contain(std::string_view a, std::string_view b) {
  a = a.substr(0, a.find('='));
  b = b.substr(0, b.find('='));
  while (!a.empty() && !b.empty()) {
    const std::string_view x = take_step(a), y = take_step(b);
    if (x != y && x.starts_with('[') == y.starts_with('[')) return false;
  }
  return !b.empty();
}

}  // namespace

std::optional<std::string> resolve_parameter(std::string_view name, const std::vector<std::string>& paths) {
  const std::string suffix = "." + std::string(name);
  std::vector<std::string> ending;
  for (const std::string& path : paths) {
    if (path == name) return path;
    if (path.ends_with(suffix)) ending.push_back(path);
  }
  return ending.size() == 1 ? std::optional(ending.front()) : std::nullopt;
}

std::string short_parameter_name(const std::string& path, const std::vector<std::string>& paths) {
  const std::string last = path.substr(path.rfind('.') + 1);
  return resolve_parameter(last, paths) == path ? last : path;
}

std::string unknown_parameter(std::string_view name, const std::vector<std::string>& paths) {
  const std::string hint = suggestion(name, paths);
  return fmt::format("`{}` names no parameter of this sweep, or more than one{}{}", name, hint.empty() ? "" : "; ",
                     hint);
}

std::vector<std::string> general_to_specific(std::vector<std::string> settings) {
  std::vector<std::string> ordered;
  ordered.reserve(settings.size());
  for (std::string& setting : settings) {
    const auto specific = std::find_if(ordered.begin(), ordered.end(),
                                       [&](const std::string& other) { return may_contain(setting, other); });
    ordered.insert(specific, std::move(setting));
  }
  return ordered;
}

}  // namespace conclave
