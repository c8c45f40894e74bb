#include "core/results/named_counts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/record.hpp"

namespace conclave {

namespace {

constexpr std::string_view kOuterKindsPath = "metrics.messages_by_kind", kInnerKindsPath = "metrics.enclosed_by_kind";

std::vector<CountMap>& count_map_registry() {
  static std::vector<CountMap> all{{kOuterKindsPath}, {kInnerKindsPath}};
  return all;
}

bool is_among_names(std::string_view name, std::string_view names) {
  return fmt::format(", {}, ", names).find(fmt::format(", {}, ", name)) != std::string::npos;
}

/// The length of the prefix `instances.GROUP.`, or 0 if the path has none.
std::size_t instance_prefix_size(std::string_view path) {
  constexpr std::string_view kInstances = "instances.";
  const std::size_t dot = path.find('.', kInstances.size());
  return path.starts_with(kInstances) && dot != std::string_view::npos ? dot + 1 : 0;
}

}  // namespace

bool declare_count_maps(const std::vector<CountMap>& maps) {
  count_map_registry().insert(count_map_registry().end(), maps.begin(), maps.end());
  return true;
}

std::optional<NamedCount> NamedCount::at(std::string_view path) {
  const std::size_t prefix = instance_prefix_size(path);
  const std::string_view own = path.substr(prefix);
  const auto map = std::ranges::find_if(count_map_registry(), [own](const CountMap& each) {
    return own.starts_with(each.path) && own.substr(each.path.size()).starts_with('.');
  });
  if (map == count_map_registry().end()) return std::nullopt;

  std::string_view name = own.substr(map->path.size() + 1);
  if (!map->members.empty()) {
    const std::size_t dot = name.rfind('.');
    if (dot == std::string_view::npos || !is_among_names(name.substr(dot + 1), map->members)) return std::nullopt;
    name = name.substr(0, dot);
  }

  NamedCount count;
  count.holder_ = path.substr(0, prefix + map->path.rfind('.'));
  if (map->path == kOuterKindsPath) count.enclosed_ = fmt::format("{}.{}", kInnerKindsPath, name);
  count.has_known_name_ = map->names.empty() ? find_record_type(name) != nullptr : is_among_names(name, map->names);
  return count;
}

bool NamedCount::is_zero_in(const std::function<bool(const std::string&)>& has) const {
  // A 0 for a kind that was sent only inside envelopes would let a statement about it pass without a test.
  return has(holder_) && (enclosed_.empty() || !has(enclosed_));
}

std::vector<std::string> unlisted_zeros(const std::vector<std::string>& paths, const std::vector<std::string>& own) {
  const auto has = [&own](const std::string& path) {
    const auto below = std::ranges::lower_bound(own, path + '.');
    return std::ranges::binary_search(own, path) || (below != own.end() && below->starts_with(path + '.'));
  };

  std::vector<std::string> zeros;
  for (const std::string& path : paths) {
    if (std::ranges::binary_search(own, path)) continue;
    const std::optional<NamedCount> count = NamedCount::at(path);
    if (count && count->is_zero_in(has)) zeros.push_back(path);
  }
  return zeros;
}

}  // namespace conclave
