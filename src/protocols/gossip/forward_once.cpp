// Forward once: on first receipt, a peer sends the message to f peers that it samples uniformly.
//
// In a large group without an overlay, the coverage x solves x = 1 - e^(-fx), and all n members are reached with
// probability exp(-n e^-f).

#include <algorithm>
#include <optional>

#include "core/estimates/relay_estimate.hpp"
#include "protocols/gossip/dissemination.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {
namespace {

class ForwardOnce final : public Dissemination {
 public:
  struct Options : DisseminationOptions {
    std::optional<std::uint32_t> fanout;
    static const ParamTable& params() {
      static const auto table = dissemination_params<Options>()
                                    .add("fanout", &Options::fanout,
                                         "peers to which each message is sent; if not given, ln n + 10, times the "
                                         "agent's degree over the smallest",
                                         {.least = 1})
                                    .derived_for_each_agent(default_fanout)
                                    .may_differ();
      return table;
    }
  };
  ForwardOnce(const Options& options, const Deployment& deployment)
      : Dissemination(options, deployment),
        fanout_(options.fanout ? *options.fanout : default_fanout(options, deployment)) {}

  static RelayProfile relay_profile(const Value& options, const Deployment& deployment) {
    const GossipSizing sizing(deployment);
    const std::uint32_t fanout =
        options_from<Options>(options).fanout.value_or(sizing.contacts_from(sizing.degree_mean));
    if (fanout >= sizing.degree_mean)
      return {.hops = sizing.diameter, .copies = sizing.degree_mean, .origin_copies = sizing.degree_max};

    std::uint32_t hops = 1;  // one for the stragglers
    for (std::uint64_t reached = 1; reached < sizing.members; reached *= std::max(fanout, 2u)) hops++;
    return {.hops = std::max(hops, sizing.diameter), .copies = fanout, .origin_copies = fanout};
  }

 protected:
  void spread(const View&, AgentId from, const GossipCopy& copy, Outbox& out) override {
    out.multicast(peers().sample(fanout_, random(), from), copy);
  }

 private:
  static std::uint32_t default_fanout(const Options&, const Deployment& deployment) {
    return gossip_contacts(deployment);
  }

  const std::uint32_t fanout_;
};

const bool registered =
    declare_relay_layer("forward_once", ForwardOnce::relay_profile) &&
    LayerCatalog::add<ForwardOnce>(
        {.name = "forward_once",
         .family = "gossip",
         .summary = "forwards each broadcast once to a few random peers",
         .about = "On first receipt, a peer sends the message to `fanout` random neighbours, or to random members of "
                  "its group if there is no overlay. Nothing is retransmitted. A small fan-out leaves a predictable "
                  "share of the peers without the message.",
         .example = "- { group: peer, count: 1000, stack: [forward_once, gossip_peer], forward_once: { fanout: 4 }, "
                    "gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true}});

}  // namespace
}  // namespace conclave
