#include "simulator/scenario/document/yaml_aliases.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>

#include "core/assert.hpp"

namespace conclave {

namespace {

void add_extent(const Value& value, std::size_t depth, ValueExtent& extent) {
  extent.nodes += 1 + value.entries.size();
  extent.bytes += value.text.size();
  if (value.is_list() || value.is_map()) extent.depth = std::max(extent.depth, depth + 1);
  for (const Value& item : value.items) add_extent(item, depth + 1, extent);
  for (const Value::Entry& entry : value.entries) {
    extent.bytes += entry.key.size();
    add_extent(entry.value, depth + 1, extent);
  }
}

}  // namespace

void AnchoredValues::define(std::size_t anchor, const Value& value) {
  ValueExtent extent;
  add_extent(value, 0, extent);
  nodes_ += extent.nodes;
  values_[anchor] = {value, extent};
}

const AnchoredValues::Anchored* AnchoredValues::find(std::size_t anchor) const {
  const auto found = values_.find(anchor);
  return found == values_.end() ? nullptr : &found->second;
}

void apply_merge_key(Value& map, std::size_t position, Diagnostics& diagnostics) {
  CONCLAVE_ASSERT(position < map.entries.size());
  Value merged = std::move(map.entries[position].value);
  const auto place = map.entries.erase(map.entries.begin() + static_cast<std::ptrdiff_t>(position));

  std::set<std::string> keys;
  for (const Value::Entry& entry : map.entries) keys.insert(entry.key);
  std::vector<Value::Entry> added;
  for (Value& source : merged.is_list() ? std::span<Value>(merged.items) : std::span<Value>(&merged, 1)) {
    if (!source.is_map())
      diagnostics.error(source.at, "expected a map or a list of maps after `<<`, found " + source.describe(),
                        "write `<<: *name` for a map that begins with `&name`");
    for (Value::Entry& entry : source.entries)
      if (keys.insert(entry.key).second) added.push_back(std::move(entry));
  }

  map.entries.insert(place, std::make_move_iterator(added.begin()), std::make_move_iterator(added.end()));
}

}  // namespace conclave
