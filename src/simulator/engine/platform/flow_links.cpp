#include "simulator/engine/platform/flow_links.hpp"

#include <fmt/format.h>

#include <limits>
#include <simgrid/s4u.hpp>
#include <utility>

#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/platform/wifi_rates.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

bool shared(const sg::Link& link) {
  return link.get_sharing_policy() != sg::Link::SharingPolicy::FATPIPE && !is_wifi(link);
}

}  // namespace

FlowLinks::FlowLinks(Simulation& simulation) : simulation_(simulation) {
  if (simulation.network.link_faults.limit_changes().empty()) return;
  agents_.resize(simulation.topology.routes.access.size());
  for (const Agent& agent : simulation.agents) agents_[agent.host].push_back(agent.id);
}

FlowLinks::Places FlowLinks::take(const std::vector<sg::Link*>& route, const StartFlow& flow, Time now) {
  Places places = places_of(route);
  if (agents_.empty()) return places;

  for (std::size_t i = 0; i < places.size(); i++) {
    Link& link = links_[places[i]];
    if (i == 0) link.hosts.insert(flow.from);
    if (i + 1 == places.size()) link.hosts.insert(flow.to);
    if (link.flows++ == 0) limit(places[i], now);
    want_told(places[i]);
  }

  tell();
  return places;
}

void FlowLinks::give_back(const Places& places) {
  if (agents_.empty()) return;
  for (const std::uint32_t place : places) links_[place].flows--;
}

void FlowLinks::hold_to_limits(Time now) {
  for (std::uint32_t place = 0; place < links_.size(); place++) {
    if (links_[place].flows == 0) continue;
    limit(place, now);
    want_told(place);
  }
  tell();
}

void FlowLinks::note_bandwidth(const sg::Link& changed, Time now) {
  if (telling_) return;
  const auto known = places_.find(changed.get_name());
  if (known == places_.end()) return;
  links_[known->second].own = changed.get_bandwidth();
  simulation_.meters.flow_meter.set_capacity(known->second, links_[known->second].capacity(), now);
  if (!agents_.empty()) want_told(known->second);
}

void FlowLinks::show_own_bandwidths(const Places& places) {
  if (agents_.empty()) return;
  telling_ = true;
  for (const std::uint32_t place : places) {
    Link& link = links_[place];
    if (nominal_bandwidth(*link.link) == link.own) continue;
    link.link->set_bandwidth(link.own);
    want_told(place);
  }
  telling_ = false;
}

void FlowLinks::tell() {
  if (untold_.empty()) return;
  telling_ = true;
  for (const std::uint32_t place : std::exchange(untold_, {})) {
    Link& link = links_[place];
    link.told = true;
    if (nominal_bandwidth(*link.link) != link.capacity()) link.link->set_bandwidth(link.capacity());
  }
  telling_ = false;
}

std::uint32_t FlowLinks::place_of(sg::Link& link) {
  const auto [known, fresh] = places_.try_emplace(link.get_name(), static_cast<std::uint32_t>(links_.size()));
  if (!fresh) return known->second;

  const RouteTable& routes = simulation_.topology.routes;
  links_.push_back({&link, nominal_bandwidth(link), std::numeric_limits<double>::max()});
  links_.back().is_trunk = !routes.on_demand() && routes.trunk_places.contains(link.get_name());
  simulation_.meters.flow_meter.add_link(nominal_bandwidth(link));
  return known->second;
}

FlowLinks::Places FlowLinks::places_of(const std::vector<sg::Link*>& route) {
  Places places;
  places.reserve(route.size());
  for (sg::Link* link : route) {
    const bool is_inner = !places.empty() && places.size() + 1 < route.size();
    const std::uint32_t place = places.emplace_back(place_of(*link));
    if (((is_inner || links_[place].is_trunk) && shared(*link)) || is_wifi(*link))
      simulation_.meters.flow_meter.mark_core(place, link->get_name());
  }
  return places;
}

/// Applies the lowest bandwidth limit of the agents on the link's hosts, because their flows share the link.
void FlowLinks::limit(std::uint32_t place, Time now) {
  Link& link = links_[place];
  link.limited = std::numeric_limits<double>::max();
  for (const std::uint32_t host : link.hosts)
    for (const AgentId id : agents_[host])
      if (const SerialisationRate* limit = simulation_.network.link_faults.limit(id, now))
        link.limited = std::min(link.limited, limit->bytes_per_second());

  // SimGrid cannot change the rate of a Wi-Fi link. On a fat pipe, the limit applies to each flow of any host.
  if (!shared(*link.link) && link.limited < link.own)
    throw PlatformError(fmt::format(
        "`link: bandwidth` cannot limit one host's flows on `{}`, which is a Wi-Fi link or a fat pipe; leave "
        "out `model: flow`, or give that host a link of its own in the platform file",
        link.link->get_name()));
  if (is_wifi(*link.link)) link.limited = std::numeric_limits<double>::max();
  simulation_.meters.flow_meter.set_capacity(place, link.capacity(), now);
}

void FlowLinks::want_told(std::uint32_t place) {
  if (!std::exchange(links_[place].told, false)) return;
  untold_.push_back(place);
}

}  // namespace conclave
