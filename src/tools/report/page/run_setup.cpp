#include "tools/report/page/run_setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/text/join_text.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// Returns an empty value if there is no such key.
const Value& setup_entry(const Value& map, std::string_view key) {
  static const Value none;
  const Value* found = map.is_map() ? map.find(key) : nullptr;
  return found ? *found : none;
}

std::vector<std::string> setup_list(std::vector<std::string> items, std::size_t shown_max) {
  if (const std::size_t size = items.size(); size > shown_max + 1) {
    items.resize(shown_max);
    items.push_back(fmt::format("and {} more", size - shown_max));
  }
  return items;
}

/// The stack as a scenario writes it. An auctioneer's mechanism decides as much as a protocol does.
std::string setup_group(const Value& group) {
  std::vector<std::string> stack;
  for (const Value& layer : setup_entry(group, "stack").items) stack.push_back(layer.text);
  std::string text = fmt::format("{} × {}", setup_entry(group, "count").text, setup_entry(group, "group").text);
  if (stack.empty()) return text;
  text += fmt::format(" `[{}]`", join_text(stack, ", "));

  const Value& mechanism = setup_entry(setup_entry(group, stack.back()), "mechanism");
  const std::string& chosen = mechanism.entries.empty() ? mechanism.text : mechanism.entries.front().key;
  return chosen.empty() ? text : fmt::format("{} with `{}`", text, chosen);
}

/// Adds the single values of a topology that differ from their defaults. The number of hosts follows from the agents.
void add_changed_options(const Value::Entry& topology, std::vector<std::string>& parts) {
  const std::vector<ParamTable::Param>& topologies = PlatformSection::params().params();
  const auto declared = std::ranges::find(topologies, topology.key, &ParamTable::Param::name);
  if (declared == topologies.end() || !declared->section) return;

  for (const ParamTable::Param& option : declared->section->params()) {
    const Value& value = setup_entry(topology.value, option.name);
    if (value.is_scalar() && value.text != option.default_value && option.name != "file" && option.name != "hosts")
      parts.push_back(fmt::format("{} {}", option.name, value.text));
  }
}

std::string setup_network(const Value& resolved) {
  std::vector<std::string> parts;
  for (const Value::Entry& topology : setup_entry(resolved, "platform").entries) {
    const std::string& file = topology.value.is_map() ? setup_entry(topology.value, "file").text : topology.value.text;
    parts.push_back(file.empty() ? topology.key : fmt::format("{} `{}`", topology.key, file));
    if (const std::size_t regions = setup_entry(topology.value, "names").items.size(); regions > 0)
      parts.back() = fmt::format("{} {}", regions, parts.back());
    add_changed_options(topology, parts);
  }

  const Value& network = setup_entry(resolved, "network");
  if (setup_entry(network, "model").text == "flow") parts.emplace_back("flow model");
  if (setup_entry(network, "transport").text == "tcp") parts.emplace_back("TCP");
  if (setup_entry(network, "range").is_map()) parts.emplace_back("limited radio range");
  return join_text(parts, ", ");
}

std::string setup_faults(const Value& resolved) {
  constexpr std::size_t kFaultsMax = 10;
  std::vector<std::string> faults;
  for (const ListedFault& fault : list_faults(resolved)) faults.push_back(fault.what + fault.when);
  return faults.empty() ? "none" : join_text(setup_list(faults, kFaultsMax), "; ");
}

}  // namespace

nlohmann::ordered_json run_setup(const Value& resolved) {
  constexpr std::size_t kGroupsMax = 6;
  std::vector<std::string> groups;
  std::uint64_t agents = 0;
  for (const Value& group : setup_entry(resolved, "agents").items) {
    agents += std::strtoull(setup_entry(group, "count").text.c_str(), nullptr, 10);
    groups.push_back(setup_group(group));
  }
  return {{"agents", agents},
          {"groups", setup_list(groups, kGroupsMax)},
          {"network", setup_network(resolved)},
          {"faults", setup_faults(resolved)}};
}

}  // namespace conclave
