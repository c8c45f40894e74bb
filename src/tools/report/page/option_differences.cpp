#include "tools/report/page/option_differences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

struct OptionPlace {
  std::string path;
  bool is_of_stack = false;
};

struct OptionPart {
  OptionPlace place;
  const Value* value = nullptr;
};

/// A list of scalars, such as a stack, is one option.
bool has_option_parts(const Value& value) {
  return value.is_map() || (value.is_list() && std::ranges::all_of(value.items, &Value::is_map));
}

bool is_in_stack(const Value& group, const std::string& key) {
  const Value* stack = group.find("stack");
  return stack && std::ranges::count(stack->items, key, &Value::text) > 0;
}

/// The entries of a map, or the items of a list. A group goes by its name.
std::vector<OptionPart> option_parts(const Value& whole, const OptionPlace& place) {
  std::vector<OptionPart> parts;
  for (const Value::Entry& entry : whole.entries) {
    // These keys do not change a run. The promised checks follow from the stacks.
    if (place.path.empty() && (entry.key == "title" || entry.key == "expect" || entry.key == "promised_checks"))
      continue;
    const std::string path = place.path.empty() ? entry.key : fmt::format("{}.{}", place.path, entry.key);
    parts.push_back({{path, place.is_of_stack || is_in_stack(whole, entry.key)}, &entry.value});
  }

  for (std::size_t i = 0; i < whole.items.size(); i++) {
    const Value* group = place.path == "agents" ? whole.items[i].find("group") : nullptr;
    const std::string path = group ? "agents." + group->text : fmt::format("{}[{}]", place.path, i);
    parts.push_back({{path, place.is_of_stack}, &whole.items[i]});
  }
  return parts;
}

nlohmann::ordered_json option_text(const Value* value) {
  if (!value || value->kind == Value::Kind::null) return nullptr;
  return value->is_scalar() ? value->text : flow_text(*value);
}

/// One of the values may be null.
void add_option_differences(const Value* a, const Value* b, const OptionPlace& place,
                            std::vector<nlohmann::ordered_json>& found) {
  if (!a || !b || a->kind != b->kind || !has_option_parts(*a) || !has_option_parts(*b)) {
    const nlohmann::ordered_json values = nlohmann::ordered_json::array({option_text(a), option_text(b)});
    if (values[0] != values[1])
      found.push_back({{"path", place.path}, {"values", values}, {"rank", place.is_of_stack ? 2 : 1}});
    return;
  }

  const std::vector<OptionPart> of_b = option_parts(*b, place);
  std::map<std::string, const Value*> unmatched;
  for (const OptionPart& part : of_b) unmatched.emplace(part.place.path, part.value);
  for (const OptionPart& part : option_parts(*a, place)) {
    const auto other = unmatched.extract(part.place.path);
    add_option_differences(part.value, other ? other.mapped() : nullptr, part.place, found);
  }
  for (const OptionPart& part : of_b)
    if (unmatched.contains(part.place.path)) add_option_differences(nullptr, part.value, part.place, found);
}

void add_option_paths(const Value& whole, const OptionPlace& place, std::set<std::string>& paths) {
  for (const OptionPart& part : option_parts(whole, place)) {
    paths.insert(part.place.path);
    if (has_option_parts(*part.value)) add_option_paths(*part.value, part.place, paths);
  }
}

}  // namespace

nlohmann::ordered_json option_differences(const Value& a, const Value& b, std::span<const Value> stated,
                                          const std::set<std::string>& assumed) {
  std::set<std::string> written;
  for (const Value& document : stated) add_option_paths(document, {}, written);

  std::vector<nlohmann::ordered_json> found;
  add_option_differences(&a, &b, {}, found);
  for (nlohmann::ordered_json& option : found) {
    if (assumed.contains(option.value("path", ""))) option["rank"] = 2;
    if (written.contains(option.value("path", ""))) option["rank"] = 0;
  }
  std::ranges::stable_sort(found, {}, [](const nlohmann::ordered_json& option) { return option.value("rank", 0); });
  return found;
}

}  // namespace conclave
