// The options that a scenario gives to a group's protocol, for checkers and outcomes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Returns a scalar option of the group's protocol. It is empty if the protocol has no such option of this type, or if
/// the option has no value.
template <class T>
std::optional<T> configured_option(const NetworkEstimate& estimate, const Group& group, std::string_view option) {
  const Value* options = estimate.options(group.name, group.protocol);
  const Value* value = options ? options->find(option) : nullptr;
  Diagnostics already_checked;
  return value && value->is_scalar() ? ParamType<T>::read(*value, already_checked) : std::nullopt;
}

inline const ReplicaTraits& replica_traits(const Group& group) {
  return traits_of(ProtocolKind::kName, group.protocol).replica;
}

/// The option after which the protocol replaces a silent leader.
inline std::string_view leader_timeout_option(std::string_view protocol) {
  const std::string_view declared = traits_of(ProtocolKind::kName, protocol).replica.leader_timeout;
  return declared.empty() ? "timeout" : declared;
}

/// The option after which the group replaces a silent leader. `timeout_propose` takes precedence if the group has it.
inline std::string_view leader_timeout_option(const NetworkEstimate& estimate, const Group& group) {
  const bool separate = configured_option<Duration>(estimate, group, "timeout_propose").has_value();
  return separate ? "timeout_propose" : leader_timeout_option(group.protocol);
}

/// The time for which the group waits after a decision before it begins the next one.
inline Duration commit_pause(const NetworkEstimate& estimate, const Group& group) {
  return configured_option<Duration>(estimate, group, "timeout_commit").value_or(Duration{});
}

/// The rank of the replica that leads view 0.
inline std::uint32_t first_leader_rank(const NetworkEstimate& estimate, const Group& group) {
  return configured_option<std::uint32_t>(estimate, group, "first_leader").value_or(0);
}

/// The time for which the group waits for a silent leader before any backoff; zero if it is not known.
inline Duration leader_timeout(const NetworkEstimate& estimate, const Group& group) {
  const std::string_view spread = replica_traits(group).leader_timeout_spread;
  return commit_pause(estimate, group) +
         configured_option<Duration>(estimate, group, leader_timeout_option(estimate, group)).value_or(Duration{}) +
         configured_option<Duration>(estimate, group, spread.empty() ? "election_spread" : spread).value_or(Duration{});
}

}  // namespace conclave
