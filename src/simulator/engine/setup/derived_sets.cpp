#include "simulator/engine/setup/derived_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "core/derivation.hpp"
#include "core/estimates/transparent_estimate.hpp"
#include "core/groups/agent_options.hpp"
#include "core/user_error.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/groups/per_agent.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

namespace {

/// Shows other options for one group. `shown` has a map under each name that it replaces.
class EstimateForSet final : public TransparentEstimate {
 public:
  EstimateForSet(const NetworkEstimate& whole, std::string group, Value shown)
      : TransparentEstimate(whole), group_(std::move(group)), shown_(std::move(shown)) {}

  const Value* options(std::string_view group, std::string_view component) const override {
    const Value* own = group == group_ ? shown_.find(component) : nullptr;
    return own ? own : TransparentEstimate::options(group, component);
  }

 private:
  const std::string group_;
  const Value shown_;
};

/// Returns a map with the set's `execution`, if it has one.
Value execution_by_name(const OptionSet& set) {
  Value by_name = Value::map();
  if (set.execution.is_map()) by_name.set(std::string(kExecutionOptions), set.execution);
  return by_name;
}

Value options_by_name(const DerivedStack& stack, const OptionSet& set) {
  Value by_name = execution_by_name(set);
  for (const LayerCatalog::Chosen& layer : stack.layers) by_name.set(layer.name, layer.options);
  by_name.set(stack.protocol.name, stack.protocol.options);
  return by_name;
}

/// Gives a derived component the group's values of the options that must not differ.
template <class Chosen>
void share_common_options(const Chosen& common, const Deployment& deployment, Chosen& own) {
  const ComponentInfo& component = info_of_chosen(common);
  Value options = Value::map();
  for (const ParamTable::Param& option : component.params->params())
    if (const Value* value = (may_differ(component, option) ? own : common).options.find(option.name))
      options.set(option.name, *value);

  if (same_value(options, common.options)) own = common;
  if (same_value(options, own.options)) return;

  Diagnostics diagnostics;
  own = StackCatalog<Chosen>::configure(common.name, options, diagnostics);
  if (diagnostics.empty()) own.check(deployment, diagnostics);
  if (diagnostics.empty()) return;

  const Diagnostic& first = diagnostics.all().front();
  throw PlatformError(fmt::format("`{}` rejects these options beside those that are derived for the group: {}{}{}",
                                  common.name, first.message, first.hint.empty() ? "" : "; ", first.hint));
}

/// `others` has the options of the protocol at other agents, and is null if none are derived yet.
DerivedStack derive_set(const OptionSet& set, const DerivedStack& common, const Value* others,
                        const Deployment& of_group, Advisories& found) {
  DerivedStack stack{set.protocol, set.layers};
  const Group& group = of_group.group;
  Value shown = options_by_name(stack, set);
  if (others) shown.set(std::string(kOptionsOfOtherAgents), *others);
  const EstimateForSet estimate(of_group.estimate, group.name, std::move(shown));
  const Deployment deployment{.roster = of_group.roster, .group = group, .self = of_group.self, .estimate = estimate};

  derive_stack(stack, deployment, found);
  for (std::size_t i = 0; i < stack.layers.size(); i++)
    share_common_options(common.layers[i], deployment, stack.layers[i]);
  share_common_options(common.protocol, deployment, stack.protocol);

  const Value* common_execution = of_group.estimate.options(group.name, kExecutionOptions);
  if (set.execution.is_map() && !(common_execution && same_value(*common_execution, set.execution)))
    stack.estimate = std::make_shared<const EstimateForSet>(of_group.estimate, group.name, execution_by_name(set));
  stack.execution = execution_of(estimate, group);
  return stack;
}

/// Returns the derived options that differ from the stated ones. One that has lost its value is null.
Value unstated_values(const Value& stated, const Value& derived, const ParamTable& table) {
  Value differing = Value::map();
  for (const ParamTable::Param& option : table.params()) {
    const Value* written = stated.find(option.name);
    const Value* value = derived.find(option.name);
    if (!option.same_as.empty() || (!written && !value)) continue;
    if (!written || !value || !same_value(*written, *value)) differing.set(option.name, value ? *value : Value());
  }
  return differing;
}

Value selection_of_set(const OptionSet& set, const Group& group) {
  Value names = Value::list();
  for (const AgentRange range : set.agents) {
    const std::uint32_t first = group.agents.rank(range.first);
    const std::string last = range.count > 1 ? fmt::format("..{}", first + range.count - 1) : std::string();
    names.items.push_back(Value::scalar(fmt::format("{}[{}{}]", group.name, first, last), true));
  }
  return names.items.size() == 1 ? names.items.front() : names;
}

}  // namespace

void derive_stack(DerivedStack& stack, const Deployment& deployment, Advisories& advisories) {
  Derivation derivation(deployment, "agents." + deployment.group.name, advisories);
  try {
    for (LayerCatalog::Chosen& layer : stack.layers) derivation.apply(layer.name, layer);
    derivation.apply(stack.protocol.name, stack.protocol);
  } catch (const UserError& error) {
    throw PlatformError(error.what());
  }
}

DerivedSets::DerivedSets(const GroupSection& group, const DerivedStack& common, const Deployment& deployment,
                         Advisories& advisories)
    : members_(deployment.group.agents), set_by_rank_(members_.count, kNoSet), entries_(group.per_agent->entries) {
  const std::vector<OptionSet>& sets = group.per_agent->sets;
  for (std::uint32_t position = 0; position < sets.size(); position++)
    for (const AgentRange range : sets[position].agents)
      std::fill_n(set_by_rank_.begin() + members_.rank(range.first), range.count, position);
  const bool is_common_used = std::ranges::count(set_by_rank_, kNoSet) > 0;

  const Advisories of_group = advisories;
  stacks_.reserve(sets.size());
  for (const OptionSet& set : sets) {
    const Value* others = is_common_used ? &common.protocol.options : nullptr;
    if (!others && !stacks_.empty()) others = &stacks_.front().protocol.options;

    Advisories found;
    try {
      stacks_.push_back(derive_set(set, common, others, deployment, found));
    } catch (const PlatformError& error) {
      throw PlatformError(
          fmt::format("with `agents.{}.{}[{}]`, {}", group.name, kPerAgentKey, set.entries.back(), error.what()));
    }
    stacks_.back().number = static_cast<std::uint32_t>(stacks_.size());
    record(group, set, common, deployment.roster);

    // Several sets can share the entry that a finding is about.
    const Advisories own = group.per_agent->own_advisories(found, of_group, group.name, set);
    for (const Advisory& warning : own.warnings) advisories.warn(warning.kind, warning.text, warning.values);
    for (const Advisory& note : own.notes) advisories.note(note.kind, note.text, note.values);
  }
}

const DerivedStack* DerivedSets::stack_of(AgentId id) const {
  const std::uint32_t position = set_by_rank_[members_.rank(id)];
  return position == kNoSet ? nullptr : &stacks_[position];
}

void DerivedSets::record(const GroupSection& group, const OptionSet& set, const DerivedStack& common,
                         const Roster& roster) {
  const DerivedStack& stack = stacks_.back();
  Value unstated = Value::map();
  const auto compare = [&](const auto& own, const auto& of_group) {
    const ParamTable& table = *info_of_chosen(own).params;
    const Value stated = group.per_agent->merged(of_group.options, set, own.name, table);
    if (Value values = unstated_values(stated, own.options, table); !values.entries.empty())
      unstated.set(own.name, std::move(values));
  };
  for (std::size_t i = 0; i < stack.layers.size(); i++) compare(stack.layers[i], common.layers[i]);
  compare(stack.protocol, common.protocol);

  // The values join the set's last entry, unless that also has other agents.
  std::vector<std::size_t> positions = set.entries;
  Diagnostics reported_by_loader;
  if (!unstated.entries.empty() &&
      select_agents(*entries_.items[positions.back()].find("agents"), roster, reported_by_loader) != set.agents) {
    positions.push_back(entries_.items.size());
    entries_.items.emplace_back(Value::map()).set("agents", selection_of_set(set, *roster.find(group.name)));
  }
  for (const Value::Entry& component : unstated.entries) {
    Value& entry = entries_.items[positions.back()];
    if (!entry.find(component.key)) entry.set(component.key, Value::map());
    for (const Value::Entry& option : component.value.entries) entry.find(component.key)->set(option.key, option.value);
  }

  Value places = Value::map();
  for (const std::size_t position : positions)
    for (const Value::Entry& component : entries_.items[position].entries) {
      if (!places.find(component.key)) places.set(component.key, Value::map());
      for (const Value::Entry& option : component.value.entries)
        places.find(component.key)->set(option.key, Value::scalar(std::to_string(position)));
    }
  description_.items.push_back(AgentOptions::describe(set.agents, options_by_name(stack, set), std::move(places)));
}

}  // namespace conclave
