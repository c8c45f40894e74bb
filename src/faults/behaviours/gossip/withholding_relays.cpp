// Peers that take part in a dissemination layer but never send the payload of another origin. They still receive,
// publish, request messages and keep their mesh links, so their neighbours go on relying on them.
//
//   no_forward       does not advertise those messages either
//   advertise_only   advertises them, and ignores the requests that follow

#include <utility>
#include <vector>

#include "core/behaviour.hpp"
#include "core/faults/attacked_roles.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {
namespace {

class WithholdingRelay : public Behaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };

 protected:
  WithholdingRelay(std::string_view name, const Options& options, const Deployment& deployment)
      : Behaviour(name, deployment, options) {}

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    const auto* envelope = send ? send->body->as<GossipEnvelope>() : nullptr;
    const GossipPublication* publication = envelope ? envelope->publication() : nullptr;
    if (!publication || publication->id.origin == view.self || !strikes(view, *envelope)) return out.put(wanted);
    inject(out, "not forwarded", *outgoing(view, wanted));
  }
};

class AdvertiseOnly final : public WithholdingRelay {
 public:
  AdvertiseOnly(const Options& options, const Deployment& deployment)
      : WithholdingRelay("advertise_only", options, deployment) {}
};

class NoForward final : public WithholdingRelay {
 public:
  NoForward(const Options& options, const Deployment& deployment)
      : WithholdingRelay("no_forward", options, deployment) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || gossip_control(*send->body->type) != GossipControl::advertisement || !strikes(view, *send->body))
      return WithholdingRelay::on_effect(view, wanted, out);

    const bool filtered = dispatch<GossipIHave, GossipPoll>(
        *send->body, [&](const auto& advertisement) { advertise_own(view, wanted, advertisement, out); });
    if (!filtered) inject(out, "not advertised", *outgoing(view, wanted));
  }

 private:
  /// A poll is sent even if no id remains, because it is also a request.
  template <class Advertisement>
  void advertise_own(const View& view, const Effect& wanted, Advertisement advertisement, Outbox& out) {
    if (std::erase_if(advertisement.ids, [&](const GossipId& id) { return id.origin != view.self; }) == 0)
      return out.put(wanted);

    inject(out, "not advertised", *outgoing(view, wanted));
    if (!advertisement.ids.empty() || std::is_same_v<Advertisement, GossipPoll>)
      out.put(with_body(wanted, share(std::move(advertisement))));
  }
};

bool is_from_gossip_layer(const Record& message, AgentId, const Value&) {
  return message.as<GossipEnvelope>() != nullptr || gossip_control(*message.type) != GossipControl::none;
}

constexpr AttackedRole kAttackedRelay{"gossip", is_from_gossip_layer};

const bool registered =
    BehaviourCatalog::add<NoForward>(
        {.name = "no_forward",
         .family = "gossip",
         .summary = "receives gossip but neither forwards nor advertises it",
         .about = "The peer receives messages and publishes its own, but sends neither the payloads nor the ids of "
                  "other origins. It keeps its mesh links, so its neighbours do not replace it. It works with every "
                  "dissemination layer.",
         .example = "- { behaviour: no_forward, agents: \"peer[1..20]\" }",
         .traits = {.idle_when_silent = true}}) &&
    BehaviourCatalog::add<AdvertiseOnly>(
        {.name = "advertise_only",
         .family = "gossip",
         .summary = "advertises gossip but never serves it",
         .about = "The peer advertises the messages that it has, and ignores the requests that follow, which delays "
                  "the peers that asked it. It does not forward the payloads of other origins either. In layers "
                  "without advertisements (flood, forward_once, push, rumour) it equals `no_forward`.",
         .example = "- { behaviour: advertise_only, agents: \"peer[1..20]\" }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("no_forward", kAttackedRelay) && declare_attacked_role("advertise_only", kAttackedRelay);

}  // namespace
}  // namespace conclave
