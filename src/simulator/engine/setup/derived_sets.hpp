// The stacks of the agents that have entries in their group's `per_agent` (scenario/groups/per_agent.hpp).
//
// Each set is derived as if the whole group had its options. It keeps the results for the options that may differ, and
// takes the group's for all others.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/estimate.hpp"
#include "core/groups/execution.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct OptionSet;

/// The components of some agents, with their derived options.
struct DerivedStack {
  ProtocolCatalog::Chosen protocol;
  std::vector<LayerCatalog::Chosen> layers;  ///< The outermost layer comes first.
  std::optional<ExecutionSection> execution{};
  /// It shows these agents their own `execution`, and is null if that is the group's.
  std::shared_ptr<const NetworkEstimate> estimate{};
  std::uint32_t number = 0;  ///< The group's own stack has 0, and its sets count from 1.
};

/// Runs the hooks of a stack's components. Throws PlatformError if one rejects its derived options.
void derive_stack(DerivedStack& stack, const Deployment& deployment, Advisories& advisories);

class DerivedSets {
 public:
  /// Requires a group with entries, whose own stack `common` is derived. The deployment's estimate must outlive the
  /// stacks. Adds the findings that `advisories` does not have for the group. Throws as derive_stack() does.
  DerivedSets(const GroupSection& group, const DerivedStack& common, const Deployment& deployment,
              Advisories& advisories);

  /// Returns null for an agent of the group that has no entry.
  const DerivedStack* stack_of(AgentId id) const;
  /// The list under the name kOptionSets (core/groups/agent_options.hpp).
  const Value& description() const { return description_; }
  /// The resolved `per_agent`. It also states the derived values that differ from the group's, because a recorded
  /// scenario states all options of the group, and so would not derive them again.
  const Value& entries() const { return entries_; }

 private:
  static constexpr std::uint32_t kNoSet = UINT32_MAX;

  /// Records the derived values of the last stack, and describes it.
  void record(const GroupSection& group, const OptionSet& set, const DerivedStack& common, const Roster& roster);

  AgentRange members_;
  std::vector<DerivedStack> stacks_;
  std::vector<std::uint32_t> set_by_rank_;
  Value description_ = Value::list();
  Value entries_;
};

}  // namespace conclave
