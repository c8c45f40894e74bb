// Flooding: on first receipt, a peer sends the message to all its neighbours except the one that it came from.
//
// On a connected overlay with n members and E edges, a message therefore costs exactly 2E - (n - 1) copies, and
// reaches each member along the fastest path.
//
// Under a radio range and without an overlay, a peer sends one broadcast, which the previous hop hears too.

#include <fmt/format.h>

#include "core/estimates/relay_estimate.hpp"
#include "core/groups/geography.hpp"
#include "protocols/gossip/dissemination.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {
namespace {

/// Without an overlay, one message among this many agents takes 4 million copies.
constexpr std::uint32_t kCompleteFloodMax = 2000;

bool floods_by_radio(const Deployment& deployment) {
  const GroupPlaces* places = places_of(deployment.roster, deployment.self);
  return places && places->range > 0 && !overlay_of(deployment.roster, deployment.self);
}

class Flood final : public Dissemination {
 public:
  struct Options : DisseminationOptions {
    static const ParamTable& params() {
      static const auto table = dissemination_params<Options>();
      return table;
    }
  };
  Flood(const Options& options, const Deployment& deployment)
      : Dissemination(options, deployment), by_radio_(floods_by_radio(deployment)) {}

  static void check(const Options&, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
    const GossipPeers peers(deployment);
    if (peers.overlay() || floods_by_radio(deployment) || peers.members() <= kCompleteFloodMax) return;
    diagnostics.error(
        written.at,
        fmt::format("flooding {} agents without an overlay sends each message between all pairs", peers.members()),
        fmt::format("expected at most {} agents, or a graph such as `overlay: {{ random_regular: {{ degree: 8 }} }}`",
                    kCompleteFloodMax));
  }

  static RelayProfile relay_profile(const Value&, const Deployment& deployment) {
    const GossipSizing sizing(deployment);
    return {.hops = sizing.diameter, .copies = sizing.degree_mean, .origin_copies = sizing.degree_max};
  }

 protected:
  void spread(const View&, AgentId from, const GossipCopy& copy, Outbox& out) override {
    out.put(Send{peers().all_except(by_radio_ ? kNobody : from), copy});
  }

 private:
  bool by_radio_;
};

constexpr Assumption kFloodAssumptions[] = {{.condition = Assumed::reliable_links}};

const bool registered =
    declare_relay_layer("flood", Flood::relay_profile) &&
    LayerCatalog::add<Flood>(
        {.name = "flood",
         .family = "gossip",
         .summary = "forwards each broadcast once to all neighbours",
         .about =
             "On first receipt, a peer sends the message to all its neighbours in the overlay, except the one that it "
             "came from. Nothing is retransmitted. Without an overlay every peer is a neighbour, so a message costs "
             "about n² copies.",
         .example =
             "- { group: peer, count: 100, stack: [flood, gossip_peer], overlay: { random_regular: { degree: 6 } }, "
             "gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kFloodAssumptions}});

}  // namespace
}  // namespace conclave
