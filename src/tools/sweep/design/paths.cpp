#include "tools/sweep/design/paths.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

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

/// The step that selects a fault or a group, as a position or a name; empty unless the path leads into one.
std::string_view entry_step(std::string_view path) {
  const std::string_view section = take_step(path), entry = take_step(path);
  const bool is_entry = section == "agents" || (section == "faults" && entry.starts_with('['));
  return is_entry && path.starts_with('.') ? entry : std::string_view();
}

/// Like parameter_label(), but two parameters of one fault or group can get the same label.
std::string plain_parameter_label(const std::string& path, const std::vector<std::string>& paths,
                                  const EntryNames& names) {
  std::string_view entry = entry_step(path);
  if (entry.empty()) return short_parameter_name(path, paths);
  if (entry.starts_with('[')) entry = names.contains(path) ? std::string_view(names.at(path)) : std::string_view();
  return entry.empty() ? path : fmt::format("{} {}", entry, path.substr(path.rfind('.') + 1));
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

std::string parameter_label(const std::string& path, const std::vector<std::string>& paths, const EntryNames& names) {
  const auto label_of = [&](const std::string& each) { return plain_parameter_label(each, paths, names); };
  return std::ranges::count(paths, label_of(path), label_of) > 1 ? path : label_of(path);
}

std::optional<std::string> entry_name(const Value& document, std::string_view path) {
  const std::string_view entry = entry_step(path);
  if (!entry.starts_with('[')) return std::nullopt;

  const Value* list = document.is_map() ? document.find(take_step(path)) : nullptr;
  std::size_t position = 0;
  const bool is_number = std::from_chars(entry.data() + 1, entry.data() + entry.size(), position).ec == std::errc();
  if (!list || !is_number || position >= list->items.size() || !list->items[position].is_map()) return "";

  for (const char* key : {"group", "behaviour", "link"})
    if (const Value* name = list->items[position].find(key)) return name->text;
  return "";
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
