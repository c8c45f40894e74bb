#include "simulator/engine/platform/ignored_declarations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <simgrid/s4u.hpp>
#include <span>
#include <string>

#include "core/text/join_text.hpp"
#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/platform/host_meter.hpp"

namespace conclave {

namespace {

std::string first_names(const std::vector<std::string>& names) {
  constexpr std::size_t kNamesListed = 3;
  const std::size_t listed = std::min(names.size(), kNamesListed);
  const std::string text = join_text(std::span(names).first(listed), ", ");
  return listed == names.size() ? text : fmt::format("{} and {} more", text, names.size() - listed);
}

bool has_unshared_host_link(const std::string& cluster, const std::vector<simgrid::s4u::Link*>& links) {
  return std::ranges::any_of(links, [prefix = cluster + "_link_"](const simgrid::s4u::Link* link) {
    return link->get_sharing_policy() == simgrid::s4u::Link::SharingPolicy::FATPIPE &&
           link->get_name().starts_with(prefix) && !link->get_name().ends_with("_loopback");
  });
}

/// Describes a setting of `<config>` that the run ignores, also if only its messages do. Otherwise the text is empty.
std::string ignored_setting(const std::string& setting, const DeclarationsInUse& declared) {
  const bool always_holds = setting == "network/bandwidth-factor" || setting == "network/latency-factor" ||
                            setting.starts_with("network/loopback");
  if (!setting.starts_with("network/") || always_holds) return {};

  // Only LV08 has a TCP window and cross-traffic.
  const bool needs_lv08 = setting == "network/TCP-gamma" || setting == "network/crosstraffic";
  const bool is_overridden = (needs_lv08 && declared.fluid != FluidModel::LV08) ||
                             (setting == "network/weight-S" && declared.fluid == FluidModel::equal);
  if (is_overridden || !declared.has_flows) return fmt::format("the setting `{}`", setting);
  return declared.has_messages ? fmt::format("for messages, the setting `{}`", setting) : std::string();
}

}  // namespace

std::vector<Advisory> ignored_declarations(const simgrid::s4u::Engine& engine,
                                           const std::vector<simgrid::s4u::Host*>& hosts, bool energy,
                                           const DeclarationsInUse& declared) {
  std::map<std::string, std::vector<std::string>> owners;  // The hosts or links that have each declaration.
  if (!declared.ignored_speeds.empty())
    owners["for `handling` and signatures under `processors: shared`, the speed profile"] = declared.ignored_speeds;
  if (!declared.queued_fat_pipes.empty()) {
    owners[fmt::format("for messages among more than {} hosts, `FATPIPE` at the access link", kIrregularMax)] =
        declared.queued_fat_pipes;
  }

  std::vector<std::string> unmetered;
  for (const simgrid::s4u::Host* host : hosts) {
    for (const simgrid::s4u::Disk* disk : host->get_disks())
      owners[fmt::format("the disk `{}`", disk->get_name())].push_back(host->get_name());
    if (host->get_pstate_count() > 1) owners["the further power states"].push_back(host->get_name());
    const bool metered = energy && host->get_property(kWattages);
    if (energy && !metered) unmetered.push_back(host->get_name());
    if (const auto* properties = host->get_properties())
      for (const auto& [key, value] : *properties)
        if (!metered || (key != kWattages && key != kWattageOff))
          owners[fmt::format("the property `{}`", key)].push_back(host->get_name());
  }

  std::vector<simgrid::s4u::Link*> links = engine.get_all_links();
  for (const std::string& cluster : declared.fatpipe_clusters)
    if (!has_unshared_host_link(cluster, links))
      owners["`sharing_policy=\"FATPIPE\"`, which SimGrid ignores for a cluster, so that connections share the links"]
          .push_back(cluster);

  std::erase_if(links, [](const auto* link) { return !link->get_properties() || link->get_properties()->empty(); });
  std::ranges::sort(links, {}, [](const auto* link) { return link->get_name(); });
  for (const simgrid::s4u::Link* link : links)
    for (const auto& [key, value] : *link->get_properties())
      owners[fmt::format("the link property `{}`", key)].push_back(link->get_name());

  std::vector<std::string> ignored;
  ignored.reserve(owners.size());
  for (const auto& [declaration, names] : owners)
    ignored.push_back(fmt::format("{} of {}", declaration, first_names(names)));
  for (const std::string& setting : declared.settings)
    if (std::string text = ignored_setting(setting, declared); !text.empty()) ignored.push_back(std::move(text));

  std::vector<Advisory> notes;
  if (!ignored.empty())
    notes.push_back(
        {"ignored_by_run",
         fmt::format("the run does not use these declarations of the platform file: {}", join_text(ignored, "; ")),
         {{"declarations", ignored}}});
  if (!unmetered.empty())
    notes.push_back({"unmetered_hosts",
                     fmt::format("the energy leaves out the hosts without `{}`: {}", kWattages, first_names(unmetered)),
                     {{"count", unmetered.size()}}});
  return notes;
}

}  // namespace conclave
