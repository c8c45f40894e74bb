#include "core/groups/agent_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace conclave {

namespace {

/// Requires a list with the first agent and the count.
AgentRange described_range(const Value& range) {
  const auto number = [&range](std::size_t i) { return static_cast<std::uint32_t>(std::stoul(range.items[i].text)); };
  return {AgentId{number(0)}, number(1)};
}

}  // namespace

Value AgentOptions::describe(std::span<const AgentRange> agents, Value options, Value entries) {
  Value ranges = Value::list();
  for (const AgentRange range : agents)
    ranges.items.push_back(
        Value::list({Value::scalar(std::to_string(index(range.first))), Value::scalar(std::to_string(range.count))}));

  Value set = Value::map();
  set.set("agents", std::move(ranges));
  set.set("options", std::move(options));
  set.set("entries", std::move(entries));
  return set;
}

std::vector<const Value*> AgentOptions::all(std::string_view component) const {
  std::vector<const Value*> found;
  if (const Value* common = estimate_.options(group_.name, component)) found.push_back(common);
  if (!sets_) return found;

  for (const Value& set : sets_->items)
    if (const Value* own = set.find("options")->find(component)) found.push_back(own);
  return found;
}

const Value* AgentOptions::of(AgentId id, std::string_view component) const {
  const Value* set = set_of(id);
  return set ? set->find("options")->find(component) : estimate_.options(group_.name, component);
}

std::string AgentOptions::path(AgentId id, std::string_view component, std::string_view option) const {
  const Value* set = set_of(id);
  const Value* entries = set ? set->find("entries")->find(component) : nullptr;
  const Value* entry = entries ? entries->find(option.substr(0, option.find('.'))) : nullptr;
  return entry ? fmt::format("agents.{}.per_agent[{}].{}.{}", group_.name, entry->text, component, option)
               : fmt::format("agents.{}.{}.{}", group_.name, component, option);
}

const Value* AgentOptions::set_of(AgentId id) const {
  if (!sets_) return nullptr;

  const auto has_agent = [id](const Value& range) { return described_range(range).contains(id); };
  for (const Value& set : sets_->items)
    if (std::ranges::any_of(set.find("agents")->items, has_agent)) return &set;
  return nullptr;
}

}  // namespace conclave
