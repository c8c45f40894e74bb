#include "simulator/engine/state/topology.hpp"

namespace conclave {

void Topology::look_up_route(std::uint32_t from, std::uint32_t to) {
  const Topology& original = lookups_.add(from, to);
  if (&original == this) return;

  // The original keeps the route for later variants. A lookup changes only these members.
  routes = original.routes;
  outages = original.outages;
  changing_links = original.changing_links;
  one_links = original.one_links;
}

}  // namespace conclave
