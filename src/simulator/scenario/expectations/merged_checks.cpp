#include "simulator/scenario/expectations/merged_checks.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace conclave {

namespace {

/// Returns the entry's map of options, or null if it has none.
const Value* options_of_check_entry(const Value& entry) {
  return entry.entries.size() == 1 && entry.entries.front().value.is_map() ? &entry.entries.front().value : nullptr;
}

std::string_view group_of_check_entry(const Value& entry) {
  const Value* options = options_of_check_entry(entry);
  const Value* group = options ? options->find("group") : nullptr;
  return group ? std::string_view(group->text) : std::string_view();
}

/// A malformed entry stays as it is, so that reading it reports the error.
Value with_promised_options(Value listed, const Value& promised) {
  const Value* others = options_of_check_entry(promised);
  if (!others) return listed;
  if (listed.is_scalar() || (listed.entries.size() == 1 && listed.entries.front().value.kind == Value::Kind::null))
    return promised;
  if (!options_of_check_entry(listed)) return listed;

  Value& options = listed.entries.front().value;
  for (const Value::Entry& option : others->entries)
    if (!options.find(option.key)) options.entries.push_back(option);
  return listed;
}

}  // namespace

const std::string& name_of_check_entry(const Value& entry) {
  return entry.entries.empty() ? entry.text : entry.entries.front().key;
}

bool is_same_check(const Value& one, const Value& other) {
  return name_of_check_entry(one) == name_of_check_entry(other) &&
         group_of_check_entry(one) == group_of_check_entry(other);
}

void merge_check_entries(Value& listed, Value& promised) {
  for (Value& entry : listed.items) {
    const Value written = entry;
    Value* last = nullptr;  // the listed entry stands for the last match, and the others stay in their list
    for (Value& other : promised.items) {
      const bool covers_groups =
          group_of_check_entry(written).empty() && name_of_check_entry(written) == name_of_check_entry(other);
      if (!covers_groups && !is_same_check(written, other)) continue;
      if (last) *last = std::move(entry);
      entry = with_promised_options(written, other);
      last = &other;
    }
  }

  std::stable_partition(promised.items.begin(), promised.items.end(), [&listed](const Value& other) {
    return std::ranges::none_of(listed.items, [&other](const Value& entry) { return is_same_check(entry, other); });
  });
}

}  // namespace conclave
