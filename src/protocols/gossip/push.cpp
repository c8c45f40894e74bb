// Push: in each round, a peer sends its active messages to one peer that it samples uniformly.
//
// In a group without an overlay, all n members have a message after log2 n + ln n + O(1) rounds.

#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/gossip/round_layer.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {
namespace {

class Push final : public RoundLayer {
 public:
  struct Options : RoundOptions {
    static const ParamTable& params() {
      static const auto table = round_params<Options>(
          "rounds in which a peer pushes each message; if not given, ln n + 10, times the agent's degree over the "
          "smallest",
          default_rounds);
      return table;
    }
  };
  Push(const Options& options, const Deployment& deployment) : RoundLayer(options, deployment) {
    set_rounds(options.rounds ? *options.rounds : default_rounds(options, deployment));
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_round(options, exchange(deployment), derivation);
    derive_round_buffer(options, deployment, derivation);
  }

  static RelayProfile relay_profile(const Value& resolved, const Deployment& deployment) {
    const auto options = options_from<Options>(resolved);
    const GossipSizing sizing(deployment);
    return round_relay_profile(options, deployment, exchange(deployment),
                               options.rounds.value_or(sizing.contacts_from(sizing.degree_mean)));
  }

 protected:
  void on_round(const View& view, Outbox& out) override {
    const AgentId peer = random_peer();
    for (const auto& [id, message] : active())
      if (passes_on(view, message)) out.send(peer, message.copy);
  }

 private:
  static std::uint32_t default_rounds(const Options&, const Deployment& deployment) {
    return gossip_contacts(deployment);
  }

  static Duration exchange(const Deployment& deployment) {
    return gossip_hop(deployment).message(gossip_envelope_estimate(deployment));
  }
};

constexpr Assumption kPushAssumptions[] = {
    {.condition = Assumed::connected_group, .reason = "a peer spreads each message for a limited number of rounds"},
    {.condition = Assumed::live_members,
     .reason = "a peer spreads each message for a limited number of rounds",
     .remedy = "more `rounds` make up for the pushes to dead peers"}};

const bool registered =
    declare_relay_layer("push", Push::relay_profile) &&
    LayerCatalog::add<Push>(
        {.name = "push",
         .family = "gossip",
         .summary = "sends each broadcast to one random peer per round",
         .about = "A peer that has a message sends it to one random peer in each of the next `rounds` rounds. The "
                  "receiver does not answer. Push tolerates loss without any control traffic, but each peer sends the "
                  "whole payload in every round.",
         .example = "- { group: peer, count: 1000, stack: [push, gossip_peer], gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kPushAssumptions}}) &&
    declare_promises("push", {.timers = "round"}) && declare_timers("push", RoundLayer::timer_names());

}  // namespace
}  // namespace conclave
