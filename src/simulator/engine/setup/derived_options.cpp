#include "simulator/engine/setup/derived_options.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/derivation.hpp"
#include "core/estimates/protocol_growth.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/host_price.hpp"
#include "core/link_rule.hpp"
#include "core/messages/message_rule.hpp"
#include "simulator/engine/setup/options_to_keep.hpp"
#include "simulator/scenario/groups/per_agent.hpp"

namespace conclave {

namespace {

template <class GroupOrStack>
const Value* options_in(const GroupOrStack& stack, std::string_view component) {
  if (stack.protocol.name == component) return &stack.protocol.options;
  for (const LayerCatalog::Chosen& layer : stack.layers)
    if (layer.name == component) return &layer.options;
  return nullptr;
}

/// Unchanged options stay as they are: the resolved form may name a file where the options hold its content. The order
/// is the declared one, so that a run of the recorded scenario records the same text.
template <class Chosen>
void record_changes(const Chosen& loaded, const Chosen& derived, Value& group) {
  if (same_value(loaded.options, derived.options)) return;

  const Value* recorded = group.find(derived.name);
  Value options = Value::map();
  for (const Value::Entry& option : derived.options.entries) {
    const Value* before = loaded.options.find(option.key);
    const Value* kept = recorded && before && same_value(*before, option.value) ? recorded->find(option.key) : nullptr;
    options.set(option.key, kept ? *kept : option.value);
  }
  group.set(derived.name, std::move(options));
}

/// True if the scenario has an outage, a partition or heavy loss.
bool may_disconnect_agents(const Scenario& scenario) {
  constexpr double kHeavyLoss = 0.2;
  const auto disconnects = [&](const LinkFault& fault) {
    if (fault.probability.value() < kHeavyLoss) return false;
    if (!find_component(LinkKind::kName, fault.rule.name)->built_in) return true;  // a user's rule is made only once
    return fault.rule.make({scenario.roster, Stream(scenario.seed, "link")})->loses();
  };
  return !scenario.outages.empty() || std::ranges::any_of(scenario.link_faults, disconnects);
}

}  // namespace

namespace {

/// The kind of a note that matters only if an agent of its group loses its state. A component cannot know that.
constexpr std::string_view kNoteOnLostState = "two_ordering_layers";

bool has_restart_without_state(const Scenario& scenario, AgentRange group) {
  return std::ranges::any_of(scenario.faults, [group](const BehaviourFault& fault) {
    const auto& traits = traits_of(BehaviourKind::kName, fault.behaviour.name).fault;
    const Value* state = fault.behaviour.options.find(traits.state_option);
    return traits.kind == BenignFault::restart && (!state || state->text != "kept") &&
           std::ranges::any_of(fault.agents, [group](AgentId id) { return group.contains(id); });
  });
}

}  // namespace

void DerivedOptions::derive(const NetworkEstimate& estimate) {
  CONCLAVE_ASSERT(stacks_.empty());
  std::vector<DerivedStack> stacks;
  std::map<std::size_t, DerivedSets> sets;
  for (const GroupSection& section : scenario_.groups) {
    const std::size_t position = stacks.size();
    const Group& group = scenario_.roster.groups()[position];
    const Deployment deployment{
        .roster = scenario_.roster, .group = group, .self = group.agents.first, .estimate = estimate};

    const std::size_t earlier_notes = advisories_.notes.size();
    DerivedStack& stack =
        stacks.emplace_back(DerivedStack{section.protocol, section.layers, execution_of(estimate, group)});
    derive_stack(stack, deployment, advisories_);
    if (section.per_agent) sets.try_emplace(position, section, stack, deployment, advisories_);
    remove_needless_notes(earlier_notes, group);
  }

  // Other options follow the size of a batch, so they are not known yet when a protocol makes this note.
  for (Advisory& note : advisories_.notes)
    if (note.kind == "batch_limited_by_fault")
      note.text += options_to_keep(scenario_, stacks, estimate, text_named(note.values, "option"));

  std::erase_if(advisories_.notes, [&](const Advisory& note) {
    return note.kind == kProtocolGrowth && text_named(note.values, "condition") == kAfterDisconnection &&
           !may_disconnect_agents(scenario_);
  });
  stacks_ = std::move(stacks);
  sets_ = std::move(sets);
}

void DerivedOptions::remove_needless_notes(std::size_t first, const Group& group) {
  std::vector<Advisory>& notes = advisories_.notes;
  const auto earlier_notes = static_cast<std::ptrdiff_t>(first);
  const auto is_needless = [&](const Advisory& note) {
    return note.kind == kNoteOnLostState && !has_restart_without_state(scenario_, group.agents);
  };
  notes.erase(std::remove_if(notes.begin() + earlier_notes, notes.end(), is_needless), notes.end());
}

const DerivedStack& DerivedOptions::stack(std::size_t group) const {
  CONCLAVE_ASSERT(group < stacks_.size());
  return stacks_[group];
}

const DerivedStack& DerivedOptions::stack(std::size_t group, AgentId id) const {
  const auto sets = sets_.find(group);
  const DerivedStack* own = sets == sets_.end() ? nullptr : sets->second.stack_of(id);
  return own ? *own : stack(group);
}

const Value* DerivedOptions::find(std::string_view group, std::string_view component) const {
  const Group* found = scenario_.roster.find(group);
  if (!found) return nullptr;
  if (component == kMessageRulesOption) return message_rules_section(scenario_.resolved);
  const auto position = static_cast<std::size_t>(found - scenario_.roster.groups().data());
  if (component == "disk" && scenario_.groups[position].disk)
    return scenario_.resolved.find("agents")->items[position].find(component);
  if (component == kExecutionOptions && scenario_.groups[position].execution)
    return scenario_.resolved.find("agents")->items[position].find(kExecutionKey);
  if (component == kHostPriceOption) {
    const Value* price = scenario_.resolved.find("agents")->items[position].find(kHostPriceKey);
    return price && price->is_scalar() ? price : nullptr;  // A map has the options of a user's component.
  }
  if (component == kOptionSets && sets_.contains(position)) return &sets_.at(position).description();
  return stacks_.empty() ? options_in(scenario_.groups[position], component) : options_in(stacks_[position], component);
}

Value DerivedOptions::resolved() const {
  CONCLAVE_ASSERT(stacks_.size() == scenario_.groups.size());
  Value document = scenario_.resolved;
  std::vector<Value>& groups = document.find("agents")->items;
  CONCLAVE_ASSERT(groups.size() == stacks_.size());

  for (std::size_t i = 0; i < stacks_.size(); i++) {
    const GroupSection& loaded = scenario_.groups[i];
    for (std::size_t layer = 0; layer < loaded.layers.size(); layer++)
      record_changes(loaded.layers[layer], stacks_[i].layers[layer], groups[i]);
    record_changes(loaded.protocol, stacks_[i].protocol, groups[i]);
  }
  for (const auto& [position, sets] : sets_) groups[position].set(kPerAgentKey, sets.entries());
  return document;
}

}  // namespace conclave
