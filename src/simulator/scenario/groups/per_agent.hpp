// The key `per_agent` of a group: entries that give some of its agents other options.
//
// Agents with the same entries form a set. It has the group's written options, merged key by key with those of its
// entries, and is checked and derived as if the whole group had them. Only options with the mark `may_differ` can be
// stated, because other components, checkers and outcomes see the options of the group.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "simulator/scenario/groups/execution_settings.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

struct Draft;

inline constexpr const char* kPerAgentKey = "per_agent";

/// The declared keys of an entry. Its other keys are components of the stack.
struct PerAgentEntry {
  Selection agents;
  std::shared_ptr<const ExecutionSection> execution;
  static const ParamTable& params();
};

/// The agents that have the same entries, with their options before the derivation.
struct OptionSet {
  std::vector<std::size_t> entries;  ///< The positions ascend, and there is at least one.
  std::vector<AgentRange> agents{};  ///< The ranges ascend, and do not touch each other.
  ProtocolCatalog::Chosen protocol{};
  std::vector<LayerCatalog::Chosen> layers{};  ///< The outermost comes first.
  Value execution{};                           ///< It is the whole section, or null.
};

struct PerAgentSection {
  Value entries;                ///< The list as it is written. read_per_agent() replaces it by the resolved one.
  std::vector<OptionSet> sets;  ///< They are in the order of their first agents.

  /// Merges the options that the set's entries give to a component over these.
  Value merged(Value options, const OptionSet& set, std::string_view component, const ParamTable& table) const;
  /// Returns the findings for a set that are not among those `of_group`. Each names the entry that it is about.
  Advisories own_advisories(const Advisories& found, const Advisories& of_group, const std::string& group,
                            const OptionSet& set) const;
};

/// An empty list is read as null.
template <>
struct ParamType<std::shared_ptr<const PerAgentSection>> {
  static std::string name() { return "list of: section"; }
  static std::string schema() { return R"({"type":"array","items":)" + PerAgentEntry::params().schema() + "}"; }
  static std::optional<std::shared_ptr<const PerAgentSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const PerAgentSection>& section) {
    return section ? section->entries : Value();
  }
};
template <>
struct SectionOf<std::shared_ptr<const PerAgentSection>> : SectionOf<PerAgentEntry> {};

/// Reads the entries of the roster's last group, whose stack has been read, and makes its sets.
void read_per_agent(GroupSection& group, Draft& draft);

/// Reports what a check has found for a set, unless the draft has it already. Each finding names its entry.
void report_for_set(const Diagnostics& found, const GroupSection& group, const OptionSet& set, Draft& draft);

/// True for an option with the mark, and for every option of a user's component that has no mark at all.
bool may_differ(const ComponentInfo& component, const ParamTable::Param& option);

/// The catalog of a configured protocol or layer.
template <class Chosen>
using StackCatalog = std::conditional_t<std::is_same_v<Chosen, ProtocolCatalog::Chosen>, ProtocolCatalog, LayerCatalog>;

inline const ComponentInfo& info_of_chosen(const ProtocolCatalog::Chosen& protocol) {
  return *find_component(ProtocolKind::kName, protocol.name);
}
inline const ComponentInfo& info_of_chosen(const LayerCatalog::Chosen& layer) {
  return *find_component(LayerKind::kName, layer.name);
}

}  // namespace conclave
