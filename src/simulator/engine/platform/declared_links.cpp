#include "simulator/engine/platform/declared_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <optional>
#include <simgrid/s4u.hpp>
#include <xbt/config.hpp>

#include "simulator/engine/platform/wifi_rates.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

constexpr const char* kBandwidthFactorSetting = "network/bandwidth-factor";
constexpr const char* kLatencyFactorSetting = "network/latency-factor";

/// The value of a setting of `<config>`, if the file has it.
std::optional<double> declared_number(const PlatformText& text, const std::string& setting) {
  const auto found = text.setting_values.find(setting);
  if (found == text.setting_values.end()) return std::nullopt;

  char* end = nullptr;
  const double number = std::strtod(found->second.c_str(), &end);
  if (found->second.empty() || *end != '\0' || !std::isfinite(number) || number < 0)
    throw PlatformError(
        fmt::format("the setting `{}` is `{}`; expected one number that is not negative", setting, found->second));
  return number;
}

struct LinkFactors {
  double bandwidth = 1;
  double latency = 1;
};

LinkFactors factors_in(const PlatformText& text) {
  const LinkFactors factors{declared_number(text, kBandwidthFactorSetting).value_or(1),
                            declared_number(text, kLatencyFactorSetting).value_or(1)};
  if (factors.bandwidth == 0)
    throw PlatformError(fmt::format("the setting `{}` is 0; expected a positive number", kBandwidthFactorSetting));
  return factors;
}

void scale_changes(std::map<std::string, Profiles::Changes>& links, double factor) {
  for (auto& [link, changes] : links)
    for (Profiles::Change& change : changes) change.value *= factor;
}

Loopback checked_loopback(const sg::Host& host, double latency_s, double bytes_per_second) {
  if (!(latency_s >= 0 && latency_s <= seconds(kLongestDuration) && 8 * bytes_per_second >= kBandwidthMin))
    throw PlatformError(fmt::format("the loopback of host `{}` has {} s and {} bit/s, which is out of range",
                                    host.get_name(), latency_s, 8 * bytes_per_second));
  return {Duration(std::llround(latency_s * 1e9)), SerialisationRate(8 * bytes_per_second)};
}

void require_constant_fat_pipe(const sg::Link& link, const sg::Host& host, const Scenario& scenario,
                               const Profiles& profiles) {
  const std::string& name = link.get_name();
  const std::string which =
      fmt::format("link `{}` is the loopback of host `{}`, which has several agents", name, host.get_name());
  if (link.get_sharing_policy() != sg::Link::SharingPolicy::FATPIPE)
    throw PlatformError(which +
                        ", but agents cannot share a loopback's bandwidth; expected `sharing_policy=\"FATPIPE\"`");

  const auto switches_it = [&](const OutageSection& outage) { return outage.link == name; };
  if (profiles.rates.contains(name) || profiles.latencies.contains(name) ||
      std::ranges::any_of(profiles.outages, switches_it) || std::ranges::any_of(scenario.outages, switches_it))
    throw PlatformError(which + ", but a loopback cannot change; expected no profile and no outage for it");
}

/// The host's route to itself, if the file declares it. SimGrid invents one for the other hosts.
std::optional<Loopback> routed_loopback(const sg::Host& host, const PlatformText& text, LinkFactors factors,
                                        const Scenario& scenario, const Profiles& profiles) {
  const bool has_route = text.routed_to_themselves.contains(host.get_name());
  if (!has_route && !text.looped_clusters.contains(host.get_englobing_zone()->get_name())) return std::nullopt;

  std::vector<sg::Link*> links;
  double latency_s = 0;
  host.route_to(&host, links, &latency_s);
  if (links.empty()) return std::nullopt;

  double bytes_per_second = links.front()->get_bandwidth();
  for (const sg::Link* link : links) {
    require_constant_fat_pipe(*link, host, scenario, profiles);
    bytes_per_second = std::min(bytes_per_second, link->get_bandwidth());
  }
  return checked_loopback(host, latency_s * factors.latency, bytes_per_second * factors.bandwidth);
}

/// The loopback that the settings of `<config>` give to every host without a route to itself.
std::optional<Loopback> configured_loopback(const sg::Host& host, const PlatformText& text, Duration usual_latency) {
  const std::optional<double> latency_s = declared_number(text, "network/loopback-lat");
  const std::optional<double> bytes_per_second = declared_number(text, "network/loopback-bw");
  if (!latency_s && !bytes_per_second) return std::nullopt;

  const LinkFactors factors = factors_in(text);
  return checked_loopback(host, latency_s ? *latency_s * factors.latency : seconds(usual_latency),
                          bytes_per_second.value_or(kLoopbackBitsPerSecond / 8) * factors.bandwidth);
}

}  // namespace

void apply_link_factors(const PlatformFile& file, const sg::Engine& engine, Profiles& profiles) {
  const PlatformText text = declarations_in(file);
  const LinkFactors factors = factors_in(text);
  if (factors.bandwidth == 1 && factors.latency == 1) return;
  if (factors.latency != 1 && text.has_coordinates)
    throw PlatformError(fmt::format(
        "the setting `{}` cannot lengthen the latencies of a Vivaldi zone; multiply its `coordinates` instead",
        kLatencyFactorSetting));

  for (sg::Link* link : engine.get_all_links()) {
    scale_bandwidth(*link, factors.bandwidth);
    if (link->get_latency() > 0) link->set_latency(link->get_latency() * factors.latency);
  }
  scale_changes(profiles.rates, factors.bandwidth);
  scale_changes(profiles.latencies, factors.latency);

  for (const char* setting : {kBandwidthFactorSetting, kLatencyFactorSetting})
    simgrid::config::set_as_string(setting, "1");
}

Loopbacks read_loopbacks(const Scenario& scenario, const Profiles& profiles, const std::vector<sg::Host*>& hosts,
                         const std::vector<std::uint32_t>& placed) {
  std::vector<std::uint32_t> agents_on(hosts.size()), shared_hosts;
  for (const std::uint32_t host : placed)
    if (++agents_on[host] == 2) shared_hosts.push_back(host);

  const Duration usual_latency = scenario.network.loopback;
  if (shared_hosts.empty()) return {usual_latency, {}, 0};
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  if (!file) return {usual_latency, {}, placed.size()};

  const PlatformText text = declarations_in(*file);
  const LinkFactors unapplied = scenario.network.model == NetworkModel::flow ? factors_in(text) : LinkFactors();
  std::map<std::uint32_t, Loopback> declared;
  for (const std::uint32_t host : shared_hosts) {
    std::optional<Loopback> loopback = routed_loopback(*hosts[host], text, unapplied, scenario, profiles);
    if (!loopback) loopback = configured_loopback(*hosts[host], text, usual_latency);
    if (loopback) declared.emplace(host, *loopback);
  }
  return {usual_latency, std::move(declared), placed.size()};
}

}  // namespace conclave
