// Flooding: on first receipt, a peer sends the message to all its neighbours except the one that it came from.
//
// On a connected overlay with n members and E edges, a message therefore costs exactly 2E - (n - 1) copies, and
// reaches each member along the fastest path.

#include "protocols/gossip/dissemination.hpp"

namespace conclave {
namespace {

class Flood final : public Dissemination {
 public:
  struct Options : DisseminationOptions {
    static const ParamTable& params() {
      static const auto table = dissemination_params<Options>();
      return table;
    }
  };
  Flood(const Options& options, const Deployment& deployment) : Dissemination(options, deployment) {}

 protected:
  void spread(const View&, AgentId from, const GossipCopy& copy, Outbox& out) override {
    out.put(Send{peers().all_except(from), copy});
  }
};

const bool registered = LayerCatalog::add<Flood>(
    {.name = "flood",
     .family = "gossip",
     .summary = "forwards each broadcast once to all neighbours",
     .about = "On first receipt, a peer sends the message to all its neighbours in the overlay, except the one that it "
              "came from. Nothing is retransmitted. Without an overlay every peer is a neighbour, so a message costs "
              "about n² copies.",
     .example = "- { group: peer, count: 100, stack: [flood, gossip_peer], overlay: { random_regular: { degree: 6 } }, "
                "gossip_peer: { messages: 3 } }"});

}  // namespace
}  // namespace conclave
