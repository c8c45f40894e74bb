#include "simulator/engine/platform/wifi_rates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <simgrid/s4u.hpp>
#include <xbt/parse_units.hpp>

namespace conclave {

namespace {

/// A link whose rate is unknown counts as so fast that it affects no estimate and no share.
constexpr double kUnknownWifiBytesPerSecond = 1e15;

/// The declared rate of a Wi-Fi link, which SimGrid deletes with the link.
struct WifiRate {
  double bytes_per_second;
};

simgrid::xbt::Extension<simgrid::s4u::Link, WifiRate> wifi_rate_extension() {
  static const auto kExtension = simgrid::s4u::Link::extension_create<WifiRate>();
  return kExtension;
}

}  // namespace

bool is_wifi(const simgrid::s4u::Link& link) {
  return link.get_sharing_policy() == simgrid::s4u::Link::SharingPolicy::WIFI;
}

std::vector<std::string> attach_stations(const simgrid::s4u::Engine& engine,
                                         const std::map<std::string, std::string>& declared) {
  std::vector<std::string> warnings;
  for (simgrid::s4u::Link* link : engine.get_all_links()) {
    if (!is_wifi(*link)) continue;
    for (const simgrid::s4u::Host* host : engine.get_all_hosts()) link->set_host_wifi_rate(host, 0);

    double rate = kUnknownWifiBytesPerSecond;
    if (const auto rates = declared.find(link->get_name()); rates != declared.end()) {
      rate = xbt_parse_get_bandwidths("", 0, rates->second, "bandwidth of link " + link->get_name()).front();
    } else {
      warnings.push_back(
          fmt::format("the rate of the Wi-Fi link `{}` cannot be read, so derived timers and shares leave it out",
                      link->get_name()));
    }
    link->extension_set(wifi_rate_extension(), new WifiRate{rate});
  }

  std::ranges::sort(warnings);
  return warnings;
}

bool has_unknown_rate(const simgrid::s4u::Link& link) {
  return is_wifi(link) && nominal_bandwidth(link) == kUnknownWifiBytesPerSecond;
}

double nominal_bandwidth(const simgrid::s4u::Link& link) {
  return is_wifi(link) ? link.extension(wifi_rate_extension())->bytes_per_second : link.get_bandwidth();
}

void scale_bandwidth(simgrid::s4u::Link& link, double factor) {
  if (is_wifi(link)) {
    link.extension(wifi_rate_extension())->bytes_per_second *= factor;
  } else {
    link.set_bandwidth(link.get_bandwidth() * factor);
  }
}

}  // namespace conclave
