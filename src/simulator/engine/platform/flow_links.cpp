#include "simulator/engine/platform/flow_links.hpp"

#include <bit>
#include <cmath>
#include <limits>
#include <simgrid/s4u.hpp>

#include "simulator/engine/platform/wifi_rates.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

/// The target length of a slice is 1 / kSlices of the time that the newest flow would take alone, or of its age if that
/// is longer.
constexpr std::int64_t kSlices = 64;
constexpr Duration kShortestSlice = std::chrono::microseconds(1);
/// SimGrid is updated only if the reservation changes by more than this share of the bandwidth. Over one slice, that is
/// about 0.1% of a flow's time.
constexpr double kNoticed = 1.0 / 16;
/// If flows leave more than this share of their bandwidth unused, their bottleneck is another link.
constexpr double kSpare = 1e-3;
/// The share that flows keep on a link that messages saturate, because SimGrid does not accept a bandwidth of 0.
constexpr double kLeast = 1e-6;

bool shared(const sg::Link& link) {
  return link.get_sharing_policy() != sg::Link::SharingPolicy::FATPIPE && !is_wifi(link);
}

/// The total rate of the flows on the link, in bytes per second. SimGrid 3 calls it usage, and SimGrid 4 load.
template <class AnyLink>
double rate_of_flows(const AnyLink& link) {
  if constexpr (requires { link.get_load(); }) {
    return link.get_load();
  } else {
    return link.get_usage();
  }
}

}  // namespace

FlowLinks::FlowLinks(Simulation& simulation) : simulation_(simulation) {
  if (!simulation.network.traffic && simulation.network.link_faults.limit_changes().empty()) return;
  agents_.resize(simulation.topology.routes.access.size());
  for (const Agent& agent : simulation.agents) agents_[agent.host].push_back(agent.id);
}

FlowLinks::Places FlowLinks::take(const std::vector<sg::Link*>& route, const StartFlow& flow, Duration latency,
                                  Time now) {
  Places places = places_of(route);
  if (agents_.empty()) return places;

  double slowest = std::numeric_limits<double>::max();
  for (const std::uint32_t place : places) slowest = std::min(slowest, links_[place].own);
  const double alone_ns = std::min(1e9 * static_cast<double>(flow.bytes) / slowest, 1e18);
  const Duration shortest = std::max(kShortestSlice, Duration(std::llround(alone_ns)) / kSlices);

  for (std::size_t i = 0; i < places.size(); i++) {
    Link& link = links_[places[i]];
    if (i == 0) add_end(link, flow.from, true);
    if (i + 1 == places.size()) add_end(link, flow.to, false);
    if (link.messages.empty() && simulation_.network.traffic) find_trunk(link);

    link.latency = link.flows == 0 ? latency : std::max(link.latency, latency);
    for (LinkTraffic* messages : link.messages) messages->set_flow_latency(link.latency);

    if (link.flows++ == 0) begin(places[i], now);
    link.begun = now;
    link.shortest = shortest;
    if (simulation_.network.traffic && shared(*link.link)) slice(places[i], now);
    want_told(places[i]);
  }

  tell();
  return places;
}

void FlowLinks::give_back(const Places& places) {
  if (agents_.empty()) return;
  for (const std::uint32_t place : places)
    if (--links_[place].flows == 0) looks_.erase({links_[place].until, place});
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

bool FlowLinks::look(Time now) {
  while (next_look() <= now) slice(looks_.begin()->second, now);
  return !untold_.empty();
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
    const double most = link.capacity();
    const double bandwidth = std::max(most - link.left_out, most * kLeast);
    if (nominal_bandwidth(*link.link) != bandwidth) link.link->set_bandwidth(bandwidth);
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

/// Connects the first or last link of a route to its message counters: those of a trunk if the route table lists the
/// link as one, and otherwise those of the host's access link.
void FlowLinks::add_end(Link& link, std::uint32_t host, bool sends) {
  if (!link.hosts.insert(host).second || !simulation_.network.traffic) return;
  if (link.messages.empty()) find_trunk(link);
  if (!link.messages.empty() || simulation_.topology.routes.on_demand()) return;
  const bool both = simulation_.topology.routes.one_link[host];
  if (sends || both) link.messages.push_back(&simulation_.network.traffic->up[host]);
  if (!sends || both) link.messages.push_back(&simulation_.network.traffic->down[host]);
}

void FlowLinks::find_trunk(Link& link) const {
  const auto trunk = simulation_.topology.routes.trunk_places.find(link.link->get_name());
  if (trunk != simulation_.topology.routes.trunk_places.end())
    link.messages.push_back(&simulation_.network.traffic->over(trunk->second));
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
    simulation_.meters.links_without_limits.insert(link.link->get_name());
  if (is_wifi(*link.link)) link.limited = std::numeric_limits<double>::max();
  simulation_.meters.flow_meter.set_capacity(place, link.capacity(), now);
}

/// Resets the accounting when a flow starts on a link that had none.
void FlowLinks::begin(std::uint32_t place, Time now) {
  limit(place, now);
  Link& link = links_[place];

  link.since = link.until = now;
  link.carried = 0;
  for (LinkTraffic* messages : link.messages) link.carried += messages->carried(now);
  link.left_out = link.foreseen = link.unforeseen = 0;
  link.owed = simulation_.network.traffic && shared(*link.link) ? backlog(link, now) : 0;
}

/// The bytes of messages that are still queued at this link's receivers.
double FlowLinks::backlog(const Link& link, Time now) const {
  double bytes = 0;
  for (const std::uint32_t host : link.hosts) {
    const LinkTraffic* incoming = &simulation_.network.traffic->down[host];
    if (std::find(link.messages.begin(), link.messages.end(), incoming) == link.messages.end()) continue;
    bytes += overlap_of_arrivals(link, host, now);

    for (const AgentId id : agents_[host]) {
      const Agent& agent = simulation_.agents[id];
      const Time free_at = agent.downlink.free_at();
      if (simulation_.network.link_faults.cuts(id)) {
        const std::uint64_t parts =
            simulation_.network.downlink_rate(simulation_.topology, agent).parts_between(now, free_at);
        bytes += static_cast<double>(parts) / SerialisationRate::kPartsOfByte;
      } else {
        bytes += link.own * std::max(0.0, seconds(free_at - now));
      }
    }
  }
  return bytes;
}

/// Messages that are still arriving count as carried in part. Returns the bytes of those parts for which the host's
/// link has had no time, because the messages overlap with each other or with those that it has accepted.
double FlowLinks::overlap_of_arrivals(const Link& link, std::uint32_t host, Time now) const {
  const std::vector<LinkTraffic::Crossing> parts = simulation_.network.traffic->down[host].unfinished_parts(now);
  const auto rate_of = [](const LinkTraffic::Crossing& part) {
    return static_cast<double>(part.bytes) / seconds(part.ends - part.begins);
  };

  double rate_of_earlier = 0;
  for (const LinkTraffic::Crossing& part : parts) rate_of_earlier += rate_of(part);

  // The link may have had room at first, so each beginning is tried as that of its busy period.
  double bytes_of_later = 0;
  double most = 0;
  for (const LinkTraffic::Crossing& part : parts) {
    bytes_of_later += static_cast<double>(part.bytes);
    rate_of_earlier -= rate_of(part);
    const double arrived = bytes_of_later + rate_of_earlier * seconds(now - part.begins);

    Duration idle = now - part.begins;
    for (const AgentId id : agents_[host]) idle -= simulation_.agents[id].downlink.busy_between(part.begins, now);
    most = std::max(most, arrived - link.capacity() * std::max(0.0, seconds(idle)));
  }
  return most;
}

void FlowLinks::slice(std::uint32_t place, Time now) {
  Link& link = links_[place];
  auto look = looks_.extract({link.until, place});
  if (link.messages.empty()) find_trunk(link);  // routes may be looked up later

  double carried = 0;
  for (LinkTraffic* messages : link.messages) carried += messages->carried(now);
  const double ended = seconds(now - link.since);
  if (ended > 0) {
    link.unforeseen = std::max(0.0, (carried - link.carried) / ended - link.foreseen);
    link.owed += carried - link.carried - link.left_out * ended;
  }

  const Duration wanted = std::max(link.shortest, (now - link.begun) / kSlices);
  const auto step = static_cast<std::int64_t>(std::bit_floor(static_cast<std::uint64_t>(wanted.count())));
  link.since = now;
  // Align the ends of slices, so that many links change at once and SimGrid recomputes its shares only once.
  link.until = Time(Duration((nanoseconds(now) / step + 2) * step));
  link.carried = carried;

  const double length = seconds(link.until - now);
  double foreseen = -carried;
  for (const LinkTraffic* messages : link.messages) foreseen += messages->carried_by(link.until);
  link.foreseen = foreseen / length;

  // Slices are frequent, so the set's node is used again.
  if (look) {
    look.value().first = link.until;
    looks_.insert(std::move(look));
  } else {
    looks_.emplace(link.until, place);
  }

  const double most = link.capacity();
  const auto left_out = [&] { return link.owed / length + link.foreseen + link.unforeseen; };
  const auto noticed = [&] { return std::abs(left_out() - link.left_out) > kNoticed * most; };
  if (!noticed()) return;

  // Bandwidth that flows left unused, because their bottleneck is elsewhere, repays what they owe to messages.
  const double for_flows = most - link.left_out;
  const double spare = for_flows - rate_of_flows(*link.link);
  if (spare > kSpare * for_flows) link.owed = std::max(0.0, link.owed - spare * ended);
  if (!noticed()) return;

  link.left_out = std::clamp(left_out(), 0.0, most);
  want_told(place);
}

void FlowLinks::want_told(std::uint32_t place) {
  if (!std::exchange(links_[place].told, false)) return;
  untold_.push_back(place);
}

}  // namespace conclave
