#include "simulator/scenario/assumed_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>
#include <variant>

#include "core/groups/addressed_groups.hpp"
#include "core/options/implied_options.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/host_demand.hpp"
#include "simulator/scenario/groups/program_group.hpp"

namespace conclave {

namespace {

std::string written_group_name(const Value& entry) {
  const Value* name = entry.find("group");
  return name ? name->text : std::string();
}

/// The known components of a group's entry, outermost first.
std::vector<const ComponentInfo*> written_components(const Value& entry) {
  Diagnostics reported_later;
  const Value full = in_full(entry, {}, reported_later);
  const Value* stack = full.find("stack");
  std::vector<const ComponentInfo*> components;
  for (std::size_t i = 0; stack && i < stack->items.size(); i++) {
    const std::string_view kind = i + 1 == stack->items.size() ? ProtocolKind::kName : LayerKind::kName;
    if (const ComponentInfo* info = find_component(kind, stack->items[i].text)) components.push_back(info);
  }
  return components;
}

/// The value for an option whose usual group does not exist.
struct GroupAddress {
  AddressOption option;
  std::string group;
};

std::vector<GroupAddress> unambiguous_addresses(const Value& groups) {
  std::vector<GroupAddress> addresses;
  for (const AddressOption& option : address_options()) {
    if (std::ranges::count(groups.items, option.usual_group, written_group_name) > 0) continue;
    std::vector<std::string> fitting;
    for (const Value& entry : groups.items)
      if (const auto stack = written_components(entry); !stack.empty() && option.fits(*stack.back()))
        fitting.push_back(written_group_name(entry));
    if (fitting.size() == 1) addresses.push_back({option, fitting.front()});
  }
  return addresses;
}

/// Sets the option in the section `key` of `parent` and in the sections within it. Returns the paths that it has set.
std::vector<std::string> set_address(Value& parent, const std::string& key, const ParamTable& table,
                                     const GroupAddress& address) {
  const Value* written = parent.find(key);
  Value section = written && written->kind != Value::Kind::null ? *written : Value::map(parent.at);
  if (!section.is_map()) return {};

  std::vector<std::string> paths;
  for (const ParamTable::Param& param : table.params()) {
    const bool is_written = section.find(param.name) != nullptr;
    const ComponentInfo* embedded = is_written || param.default_value == kImpliedSection
                                        ? find_component(ProtocolKind::kName, param.name)
                                        : nullptr;
    const ParamTable* inner = embedded ? static_cast<const ParamTable*>(embedded->params) : param.section;
    if (!is_written && param.name == address.option.name && param.default_value == address.option.usual_group) {
      section.set(param.name, Value::scalar(address.group, true, section.at));
      paths.push_back(fmt::format("{}.{}", key, param.name));
    } else if (inner) {
      for (const std::string& path : set_address(section, param.name, *inner, address))
        paths.push_back(fmt::format("{}.{}", key, path));
    }
  }

  if (!paths.empty()) parent.set(key, std::move(section));
  return paths;
}

/// Returns the number of hosts in each zone: `even`, or more where the groups ask for more, as far as kHostsMax allows.
std::vector<std::uint32_t> zone_sizes(const std::vector<std::string>& stems, std::uint32_t even, const Draft& draft) {
  std::vector<std::uint32_t> sizes = host_demand(stems, draft.scenario.groups, draft.section.placement);
  for (std::uint32_t& size : sizes) size = std::max(size, even);
  if (std::accumulate(sizes.begin(), sizes.end(), std::uint64_t{0}) > kHostsMax) sizes.assign(sizes.size(), even);
  return sizes;
}

/// All racks have the same size, so the fullest one decides.
std::uint32_t rack_size(std::uint32_t racks, std::uint32_t even, const Draft& draft) {
  if (racks < 2 || racks > kHostsMax) return even;
  std::vector<std::string> stems(racks);
  for (std::uint32_t rack = 0; rack < racks; rack++) stems[rack] = fmt::format("rack-{}-host", rack);
  return std::min(std::ranges::max(zone_sizes(stems, even, draft)), kHostsMax / racks);
}

}  // namespace

void AssumedValues::complete_document(Value& document) {
  if (!document.find("seed")) add_count("seed", fmt::format("seed {}", ScenarioSection().seed));
  if (!document.find("platform")) {
    document.set("platform", Value::map(document.at));
    document.find("platform")->set("star", Value::map(document.at));
  }

  Value* groups = document.find("agents");
  if (!groups) return;
  std::vector<std::string> single;
  for (Value& entry : groups->items) {
    const Value* overlay = entry.find("overlay");
    if (!entry.is_map() || entry.find("count") || (overlay && overlay->find("file"))) continue;
    entry.set("count", Value::scalar("1", false, entry.at));
    single.push_back(written_group_name(entry));
    options_.push_back(fmt::format("agents.{}.count", single.back()));
  }

  if (!single.empty())
    words_.push_back(fmt::format("1 agent {}in {}", single.size() > 1 ? "each " : "", listed_names(single)));
}

bool AssumedValues::address_groups(Value& document) {
  Value* groups = document.find("agents");
  if (!groups) return false;
  const std::size_t before = options_.size();
  for (const GroupAddress& address : unambiguous_addresses(*groups))
    for (Value& entry : groups->items)
      for (const ComponentInfo* component : written_components(entry))
        for (const std::string& path : set_address(entry, std::string(component->name), *component->params, address))
          add(fmt::format("agents.{}.{}", written_group_name(entry), path),
              fmt::format("`{}: {}`", address.option.name, address.group));
  return options_.size() > before;
}

void AssumedValues::count_hosts(Draft& draft) {
  const Value& written = *draft.document.find("platform");
  if (written.entries.size() != 1) return;  // already reported
  const Value::Entry& kind = written.entries.front();
  if (kind.value.find("hosts") || kind.value.find("sizes")) return;

  const auto hosts_in_each_of = [&draft](std::size_t zones) {
    const std::size_t parts = std::clamp<std::size_t>(zones, 1, kHostsMax);
    return static_cast<std::uint32_t>(
        std::clamp<std::size_t>((draft.scenario.roster.size() + parts - 1) / parts, 1, kHostsMax / parts));
  };
  const std::string option = fmt::format("platform.{}.hosts", kind.key);
  PlatformSection& platform = draft.section.platform;

  if (platform.star) {
    StarPlatform& star = *platform.star;
    star.hosts = hosts_in_each_of(1);
    check_spread(star, kind.value, draft.diagnostics);
    draft.scenario.platform = star;
    add_count(option, counted(star.hosts, "host"));
    if (kind.value.entries.empty()) {
      const std::string links = fmt::format("with links of {} and {}", text(star.latency), text(star.bandwidth));
      words_.back() = fmt::format("a star of {} {}", words_.back(), links);
      shown_.push_back(fmt::format("a star {}, so {} between hosts", links, text(2 * star.latency)));
    }
  } else if (platform.cluster) {
    ClusterPlatform& cluster = *platform.cluster;
    cluster.hosts = rack_size(cluster.racks, hosts_in_each_of(cluster.racks), draft);
    draft.scenario.platform = cluster;
    add_count(option, counted(cluster.hosts, "host") + " per rack");
  } else if (platform.regions) {
    RegionsPlatform& regions = *platform.regions;
    const std::uint32_t even = hosts_in_each_of(regions.names.size());
    const std::vector<std::uint32_t> sizes = zone_sizes(regions.names, even, draft);
    if (std::ranges::all_of(sizes, [even](std::uint32_t size) { return size == even; })) {
      regions.hosts = even;
      add_count(option, counted(even, "host") + " per region");
    } else {
      regions.sizes = sizes;
      add_count("platform.regions.sizes", fmt::format("up to {} hosts per region", std::ranges::max(sizes)));
    }
    draft.scenario.platform = regions;
  }
}

void AssumedValues::add(std::string option, std::string words) {
  if (!contains(shown_, words)) shown_.push_back(words);
  add_count(std::move(option), std::move(words));
}

void AssumedValues::add_count(std::string option, std::string words) {
  options_.push_back(std::move(option));
  if (!contains(words_, words)) words_.push_back(std::move(words));
}

void AssumedValues::report(Diagnostics& diagnostics) const {
  if (!words_.empty())
    diagnostics.note(kAssumedValues, "assumed: " + join_text(words_, "; "),
                     {{"options", options_}, {"shown", join_text(shown_, "; ")}});
}

}  // namespace conclave
