#include "simulator/engine/setup/options_to_keep.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <vector>

#include "core/derivation.hpp"
#include "core/estimates/transparent_estimate.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

/// Shows the protocols of some groups with more stated options than the scenario has.
class EstimateWithStatedOptions final : public TransparentEstimate {
 public:
  /// Borrows both.
  EstimateWithStatedOptions(const NetworkEstimate& whole, const Scenario& scenario)
      : TransparentEstimate(whole), scenario_(scenario) {}

  const Value* options(std::string_view group, std::string_view component) const override {
    const auto own = protocols_.find(group);
    if (own != protocols_.end() && own->second.name == component) return &own->second.options;
    return TransparentEstimate::options(group, component);
  }

  /// Adds an option to those that the protocol of the group at this position was given.
  void state(std::size_t position, const std::string& option, const Value& value) {
    const ProtocolCatalog::Chosen& before = protocol_of(position);
    Value written = *before.written;
    written.set(option, value);

    Diagnostics checked_when_derived;
    protocols_[scenario_.groups[position].name] =
        ProtocolCatalog::configure(before.name, written, checked_when_derived);
  }

  bool is_stated(std::size_t position, std::string_view option) const {
    return is_given(*protocol_of(position).written, option);
  }

  /// The options that this protocol would get. If it rejects them, none of its derived values can be left out.
  Value derived_again(std::size_t position) const {
    const Group& group = scenario_.roster.groups()[position];
    const Deployment deployment{
        .roster = scenario_.roster, .group = group, .self = group.agents.first, .estimate = *this};
    ProtocolCatalog::Chosen protocol = protocol_of(position);
    Advisories ignored;
    try {
      Derivation(deployment, group.name, ignored).apply(group.protocol, protocol);
    } catch (const UserError&) {
      return protocol_of(position).options;
    }
    return protocol.options;
  }

 private:
  const ProtocolCatalog::Chosen& protocol_of(std::size_t position) const {
    const auto own = protocols_.find(scenario_.groups[position].name);
    return own == protocols_.end() ? scenario_.groups[position].protocol : own->second;
  }

  const Scenario& scenario_;
  std::map<std::string, ProtocolCatalog::Chosen, std::less<>> protocols_;  ///< The key is the name of the group.
};

std::string prefix_of_protocol_options(const Group& group) {
  return fmt::format("agents.{}.{}.", group.name, group.protocol);
}

/// States those of a protocol's `derived` options that would now get another value, and returns them.
std::vector<Value::Entry> state_changed_options(EstimateWithStatedOptions& estimate, std::size_t position,
                                                const Value& derived) {
  const Value again = estimate.derived_again(position);
  std::vector<Value::Entry> changed;
  for (const Value::Entry& option : derived.entries) {
    const Value* value = again.find(option.key);
    if (estimate.is_stated(position, option.key) || (value && same_value(*value, option.value))) continue;
    estimate.state(position, option.key, option.value);
    changed.push_back(option);
  }
  return changed;
}

}  // namespace

std::string options_to_keep(const Scenario& scenario, std::span<const DerivedStack> stacks,
                            const NetworkEstimate& estimate, std::string_view option) {
  const std::vector<Group>& groups = scenario.roster.groups();
  const auto position_of = [&](const Group& group) { return static_cast<std::size_t>(&group - groups.data()); };
  const auto owner = std::ranges::find_if(
      groups, [&](const Group& group) { return option.starts_with(prefix_of_protocol_options(group)); });
  if (owner == groups.end()) return {};

  const std::string name(option.substr(prefix_of_protocol_options(*owner).size()));
  const Value* value = stacks[position_of(*owner)].protocol.options.find(name);
  if (!value) return {};
  EstimateWithStatedOptions with_stated(estimate, scenario);
  with_stated.state(position_of(*owner), name, *value);

  // Each stated option can change further ones, also at the groups that use this one.
  std::vector<std::string> needed;
  std::size_t known = 0;
  do {
    known = needed.size();
    for (const Group* group : estimate.groups_naming(scenario.roster, *owner)) {
      const std::size_t position = position_of(*group);
      const std::string prefix = group == &*owner ? std::string() : prefix_of_protocol_options(*group);
      for (const Value::Entry& each : state_changed_options(with_stated, position, stacks[position].protocol.options))
        needed.push_back(fmt::format("`{}{}: {}`", prefix, each.key, each.value.text));
    }
  } while (needed.size() > known);

  if (needed.empty()) return {};
  return fmt::format("; a stated value keeps this run only with {}", fmt::join(needed, ", "));
}

}  // namespace conclave
