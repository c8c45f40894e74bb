// Load-time rules for the order of layers in a stack, and for stacks that exchange messages. They follow from the
// components' StackTraits.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Reports elements of a group's `stack` that are known, but cannot work together in their order or with its options.
void check_stack_order(const Value& entry, const Value& stack, Diagnostics& diagnostics);

/// Reports each group with a workload whose replicas, or whose receivers of the same protocol, have other delivery
/// layers.
void check_receiver_stacks(std::span<const GroupSection> groups, Diagnostics& diagnostics);

/// The names of all layers whose traits satisfy the predicate.
std::vector<std::string_view> layers_with(bool (*predicate)(const StackTraits&));

}  // namespace conclave
