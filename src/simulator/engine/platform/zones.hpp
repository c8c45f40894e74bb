// Creates the parts of a platform in SimGrid 3 and 4. Version 4 creates a zone within its parent. Version 3 creates it
// alone, and it gets its parent afterwards.
#pragma once

#include <simgrid/version.h>

#include <simgrid/s4u.hpp>
#include <string>
#include <vector>

namespace conclave::zones {

namespace sg = simgrid::s4u;
using Links = std::vector<sg::LinkInRoute>;

#if SIMGRID_VERSION >= 40000

/// The parent of our outermost zone.
inline sg::NetZone* outside(const sg::Engine& engine) {
  return engine.get_netzone_root();
}
inline sg::NetZone* add_star(sg::NetZone* within, const std::string& name) {
  return within->add_netzone_star(name);
}
inline sg::NetZone* add_full(sg::NetZone* within, const std::string& name) {
  return within->add_netzone_full(name);
}
inline sg::Host* add_host(sg::NetZone* zone, const std::string& name, double flops_per_second) {
  return zone->add_host(name, flops_per_second);
}
inline sg::Link* add_link(sg::NetZone* zone, const std::string& name, double bytes_per_second) {
  return zone->add_link(name, bytes_per_second);
}
inline sg::SplitDuplexLink* add_split_link(sg::NetZone* zone, const std::string& name, double bytes_per_second) {
  return zone->add_split_duplex_link(name, bytes_per_second);
}
/// Adds the router through which routes to other zones leave this one.
inline void add_gateway(sg::NetZone* zone) {
  zone->set_gateway(zone->add_router(zone->get_name() + ".gateway"));
}
/// Adds a route in both directions between hosts or zones within `zone`, or to its centre if `to` is nullptr.
template <class Place>
void add_route(sg::NetZone* zone, const Place* from, const Place* to, const Links& links) {
  zone->add_route(from, to, links, true);
}
inline void add_one_way_route(sg::NetZone* zone, const sg::Host* from, const sg::Host* to, const Links& links) {
  zone->add_route(from, to, links, false);
}

#else

inline sg::NetZone* outside(const sg::Engine&) {
  return nullptr;
}
inline sg::NetZone* put(sg::NetZone* zone, const sg::NetZone* within) {
  if (within) zone->set_parent(within);
  return zone;
}
inline sg::NetZone* add_star(sg::NetZone* within, const std::string& name) {
  return put(sg::create_star_zone(name), within);
}
inline sg::NetZone* add_full(sg::NetZone* within, const std::string& name) {
  return put(sg::create_full_zone(name), within);
}
inline sg::Host* add_host(sg::NetZone* zone, const std::string& name, double flops_per_second) {
  return zone->create_host(name, flops_per_second);
}
inline sg::Link* add_link(sg::NetZone* zone, const std::string& name, double bytes_per_second) {
  return zone->create_link(name, bytes_per_second);
}
inline sg::SplitDuplexLink* add_split_link(sg::NetZone* zone, const std::string& name, double bytes_per_second) {
  return zone->create_split_duplex_link(name, bytes_per_second);
}
inline void add_gateway(sg::NetZone* zone) {
  zone->create_router(zone->get_name() + ".gateway");
}
inline simgrid::kernel::routing::NetPoint* gateway_of(const sg::Host*) {
  return nullptr;
}
inline simgrid::kernel::routing::NetPoint* gateway_of(const sg::NetZone* zone) {
  return zone ? sg::Engine::get_instance()->netpoint_by_name_or_null(zone->get_name() + ".gateway") : nullptr;
}
template <class Place>
void add_route(sg::NetZone* zone, Place* from, Place* to, const Links& links) {
  zone->add_route(from->get_netpoint(), to ? to->get_netpoint() : nullptr, gateway_of(from), gateway_of(to), links,
                  true);
}
inline void add_one_way_route(sg::NetZone* zone, const sg::Host* from, const sg::Host* to, const Links& links) {
  zone->add_route(from->get_netpoint(), to->get_netpoint(), nullptr, nullptr, links, false);
}

#endif

}  // namespace conclave::zones
