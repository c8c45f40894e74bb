#include "sweep/statistics/pairing.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

namespace {

bool is_group_size(const Point::Parameter& parameter) {
  return parameter.path.starts_with("agents") && parameter.path.ends_with(".count");
}

}  // namespace

bool PairingCheck::wants(const Point& point) const {
  return note_.empty() && std::any_of(point.parameters.begin(), point.parameters.end(), [&](const auto& parameter) {
           if (!is_group_size(parameter)) return false;
           const auto seen = sizes_.find(parameter.path);
           return seen == sizes_.end() || (seen->second.size() < 2 && !seen->second.contains(parameter.value));
         });
}

void PairingCheck::add(const Point& point, const Roster& roster) {
  for (const Point::Parameter& parameter : point.parameters)
    if (is_group_size(parameter)) sizes_[parameter.path].insert(parameter.value);

  for (const Group& group : roster.groups()) {
    const std::uint64_t key = roster.random_key(group.agents.first);
    if (keys_.try_emplace(group.name, key).first->second == key || !note_.empty()) continue;
    note_ = fmt::format(
        "`{}` gets other random numbers when an earlier group changes its size, which adds noise to comparisons "
        "between "
        "sizes; use `random_streams: by_name` at all points",
        group.name);
  }
}

}  // namespace conclave
