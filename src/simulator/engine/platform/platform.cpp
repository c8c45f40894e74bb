#include "simulator/engine/platform/platform.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <simgrid/s4u.hpp>
#include <xbt/config.hpp>

#include "core/assert.hpp"
#include "core/text/natural_order.hpp"
#include "simulator/engine/platform/graph_platform.hpp"
#include "simulator/engine/platform/plain_platform.hpp"
#include "simulator/engine/platform/wifi_rates.hpp"
#include "simulator/engine/platform/zones.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/sheet.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

double bytes_per_second(Bandwidth bandwidth) {
  return static_cast<double>(bandwidth.bits_per_second) / 8;
}

/// The name of a generated host or rack.
std::string numbered_name(std::string_view stem, std::uint32_t number) {
  return fmt::format("{}-{}", stem, number);
}

std::uint32_t hosts_in_region(const RegionsPlatform& regions, std::size_t region) {
  return regions.sizes.empty() ? regions.hosts : regions.sizes[region];
}

/// A host on a link of its own to the centre of its star.
template <class Generated>
void add_host(sg::NetZone* star, const std::string& name, const Generated& platform, Duration latency,
              const HostSpeeds& speeds) {
  sg::Host* host = zones::add_host(star, name, speeds.of(name, platform.speed));
  host->set_core_count(static_cast<int>(platform.cores))->seal();
  const double upload = bytes_per_second(platform.upload.value_or(platform.bandwidth));
  const double download = bytes_per_second(platform.download.value_or(platform.bandwidth));
  sg::SplitDuplexLink* link = zones::add_split_link(star, name + ".link", upload);
  if (download != upload) link->get_link_down()->set_bandwidth(download);
  link->set_latency(seconds(latency))->seal();
  zones::add_route<sg::Host>(star, host, nullptr, {{link, sg::LinkInRoute::Direction::UP}});
}

void build(sg::NetZone* outside, const StarPlatform& star, const HostSpeeds& speeds) {
  sg::NetZone* zone = zones::add_star(outside, "star");
  for (std::uint32_t i = 0; i < star.hosts; i++) {
    add_host(zone, numbered_name("host", i), star, star.latency + star.spread * i, speeds);
  }
  zone->seal();
}

void build(sg::NetZone* outside, const RegionsPlatform& regions, const HostSpeeds& speeds) {
  sg::NetZone* world = zones::add_full(outside, "world");
  std::vector<sg::NetZone*> parts;
  for (std::size_t r = 0; r < regions.names.size(); r++) {
    sg::NetZone* zone = zones::add_star(world, regions.names[r]);
    // Two hosts of a region are two access links apart: a quarter of the round trip each.
    const Duration access = regions.round_trips[r][r] / 4;
    for (std::uint32_t i = 0; i < hosts_in_region(regions, r); i++)
      add_host(zone, numbered_name(regions.names[r], i), regions, access, speeds);
    zones::add_gateway(zone);
    zone->seal();
    parts.push_back(zone);
  }
  for (std::size_t a = 0; a < parts.size(); a++) {
    for (std::size_t b = a + 1; b < parts.size(); b++) {
      const Duration access = regions.round_trips[a][a] / 4 + regions.round_trips[b][b] / 4;
      const std::string name = fmt::format("{}~{}", regions.names[a], regions.names[b]);
      const double bandwidth = bytes_per_second(regions.core_bandwidth);
      const double latency = seconds(regions.round_trips[a][b] / 2 - access);
      sg::SplitDuplexLink* link = zones::add_split_link(world, name, bandwidth);
      link->set_latency(latency)->seal();
      zones::add_route(world, parts[a], parts[b], {{link, sg::LinkInRoute::Direction::UP}});
    }
  }
  world->seal();
}

void build(sg::NetZone* outside, const ClusterPlatform& cluster, const HostSpeeds& speeds) {
  sg::NetZone* core = zones::add_star(outside, "cluster");
  for (std::uint32_t r = 0; r < cluster.racks; r++) {
    const std::string name = numbered_name("rack", r);
    sg::NetZone* rack = zones::add_star(core, name);
    for (std::uint32_t i = 0; i < cluster.hosts; i++) {
      add_host(rack, numbered_name(name + "-host", i), cluster, cluster.latency, speeds);
    }
    zones::add_gateway(rack);
    rack->seal();
    sg::SplitDuplexLink* uplink =
        zones::add_split_link(core, name + ".uplink", bytes_per_second(cluster.uplink_bandwidth));
    uplink->set_latency(seconds(cluster.uplink_latency))->seal();
    zones::add_route<sg::NetZone>(core, rack, nullptr, {{uplink, sg::LinkInRoute::Direction::UP}});
  }
  core->seal();
}

/// A setting of a file's `<config>` that says how its machines behave. Which models compute that, and where traces go,
/// is for us to say; what SimGrid does not know belongs to other programs.
bool is_about_machines(const std::string& setting) {
  constexpr std::array<std::string_view, 7> kFamilies{"network/",   "cpu/",    "host/", "disk/",
                                                      "precision/", "maxmin/", "bmf/"};
  if (setting.ends_with("/model") || setting.ends_with("/optim")) return false;
  if (std::none_of(kFamilies.begin(), kFamilies.end(),
                   [&](std::string_view family) { return setting.starts_with(family); }))
    return false;
  try {
    simgrid::config::is_default(setting.c_str());
    return true;
  } catch (const std::out_of_range&) {
    return false;
  }
}

/// A compiled platform has no text. Throws InputError, and TableError for a file that is not XML.
PlatformText read_tidied(const std::filesystem::path& file, bool (*keep)(const std::string&), KeptProfiles profiles) {
  const InputFile input = read_input(file, InputKind::external);
  if (file.extension() == ".so") return {};

  const auto tidy = [&] { return tidy_platform(*input.text, file.parent_path(), keep, profiles); };
  if (!is_plain_platform_xml(*input.text)) return tidy();

  // A plain file has neither settings nor profiles, so its bytes alone decide the result.
  const CachedReading cached;
  return parse_once(ParseKey("plain platform", *input.text), tidy);
}

/// SimGrid looks for a profile beside the platform file and in the current folder.
void record_profiles(const PlatformText& platform, const std::filesystem::path& folder) {
  std::error_code failed;
  for (const std::string& name : platform.profile_files)
    for (const std::filesystem::path& file : {folder / name, std::filesystem::path(name)})
      if (std::filesystem::is_regular_file(file, failed)) read_input(file, InputKind::external, name);
}

PlatformText read_with_all_profiles(const PlatformFile& platform) {
  const auto any_setting = [](const std::string&) { return true; };
  PlatformText text = read_tidied(platform.path, any_setting, KeptProfiles::all);
  record_profiles(text, platform.path.parent_path());
  return text;
}

/// SimGrid reads files only, so it gets the tidied text as one that lies in memory.
PlatformText load(sg::Engine& engine, const std::filesystem::path& file, KeptProfiles profiles) {
  PlatformText tidied = read_tidied(file, is_about_machines, profiles);
  record_profiles(tidied, file.parent_path());
  if (file.extension() == ".so") {
    engine.load_platform(file.string());
    return tidied;
  }

  sg::Engine::set_config("path", file.parent_path().string());  // where it looks for files that the platform names
  const int memory = memfd_create("platform", MFD_CLOEXEC);
  std::string_view rest = tidied.text;
  for (ssize_t written; !rest.empty() && (written = write(memory, rest.data(), rest.size())) > 0;)
    rest.remove_prefix(static_cast<std::size_t>(written));
  if (!rest.empty()) throw PlatformError("no memory to read the platform file into");

  const std::string copy = fmt::format("/proc/self/fd/{}", memory);
  try {
    engine.load_platform(copy);
  } catch (const std::runtime_error& error) {
    close(memory);
    std::string message = error.what();
    if (const std::size_t at = message.find(copy); at != std::string::npos)
      message.replace(at, copy.size(), file.string());
    throw PlatformError(message);
  } catch (const std::logic_error& error) {
    close(memory);
    if (!std::string_view(error.what()).starts_with("sto")) throw;  // std::stod() and its kind give only their name
    throw PlatformError(
        fmt::format("SimGrid cannot read a number in `{}`{}; each line of a profile has a time and a value",
                    file.string(), tidied.profile_files.empty() ? "" : " or in " + listed_names(tidied.profile_files)));
  }
  close(memory);
  return tidied;
}

}  // namespace

ProfileKinds profiles_of(const PlatformFile& platform) {
  return platform.graph ? ProfileKinds{} : read_with_all_profiles(platform).profiled;
}

PlatformText declarations_in(const PlatformFile& platform) {
  return platform.graph ? PlatformText() : read_tidied(platform.path, is_about_machines, KeptProfiles::all);
}

void record_platform_files(const Platform& platform) {
  const auto* file = std::get_if<PlatformFile>(&platform);
  if (!file || file->graph) return;
  try {
    read_with_all_profiles(*file);
  } catch (const TableError&) {  // The file itself is recorded, and build_platform() reports the problem.
  }
}

std::vector<std::string> build_platform(sg::Engine& engine, const Platform& platform, KeptProfiles profiles,
                                        const HostSpeeds& speeds) {
  try {
    PlatformText loaded;
    std::visit(
        Overload{[&](const PlatformFile& file) {
                   if (file.graph) return build_graph_platform(engine, file.graph, speeds);
                   loaded = load(engine, file.path, profiles);
                 },
                 [&](const auto& generated) { build(zones::outside(engine), generated, speeds); }},
        platform);
    engine.seal_platform();
    if (sg::NetZone* root = engine.get_netzone_root()) root->seal();  // that seals only a process's first platform
    for (std::string& warning : attach_stations(engine, loaded.bandwidths)) loaded.notes.push_back(std::move(warning));
    return std::move(loaded.notes);
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    throw PlatformError(error.what());
  }
}

std::vector<HostInZone> planned_hosts(const Platform& platform) {
  std::vector<HostInZone> hosts;
  const auto add_zone = [&hosts](const std::string& zone, const std::string& stem, std::uint32_t count) {
    for (std::uint32_t i = 0; i < count; i++) hosts.push_back({numbered_name(stem, i), zone});
  };
  std::visit(Overload{[&](const PlatformFile& file) {
                        CONCLAVE_ASSERT(file.graph != nullptr);
                        for (const std::string& name : file.graph->hosts) hosts.push_back({name, "platform.graph"});
                      },
                      [&](const StarPlatform& star) { add_zone("star", "host", star.hosts); },
                      [&](const RegionsPlatform& regions) {
                        for (std::size_t r = 0; r < regions.names.size(); r++)
                          add_zone(regions.names[r], regions.names[r], hosts_in_region(regions, r));
                      },
                      [&](const ClusterPlatform& cluster) {
                        for (std::uint32_t r = 0; r < cluster.racks; r++)
                          add_zone(numbered_name("rack", r), numbered_name("rack", r) + "-host", cluster.hosts);
                      }},
             platform);
  std::ranges::sort(hosts, natural_before, &HostInZone::name);
  return hosts;
}

std::vector<sg::Host*> sorted_hosts(const sg::Engine& engine) {
  std::vector<sg::Host*> hosts = engine.get_all_hosts();
  std::vector<std::pair<std::string, sg::Host*>> named;  // copies, because each get_name() misses the cache
  named.reserve(hosts.size());
  for (sg::Host* host : hosts) named.emplace_back(host->get_name(), host);
  std::sort(named.begin(), named.end(), [](const auto& a, const auto& b) { return natural_before(a.first, b.first); });
  for (std::size_t i = 0; i < hosts.size(); i++) hosts[i] = named[i].second;
  if (hosts.empty()) throw PlatformError("the platform has no hosts");
  return hosts;
}

}  // namespace conclave
