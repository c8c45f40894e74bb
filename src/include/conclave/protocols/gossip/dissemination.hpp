// The base of all dissemination layers. It turns the inner protocol's broadcasts into signed publications, discards
// duplicates and forgeries, and delivers each publication once, as a message from its origin. A derived layer only
// decides to whom, and when, an envelope is sent.
//
// A broadcast is disseminated if it addresses at least one whole group of the members (peers.hpp). Its receivers that
// are not members get a direct copy. Unicasts, multicasts to a list and transfers pass unchanged in both directions.
//
// A derived layer implements spread(), and registers with the family `gossip`. It registers its control messages with
// declare_gossip_control(), so that the outcome counts their bytes and behaviours recognise them. It declares the
// expected hops with declare_relay_layer(), so that derived timers allow for them.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include "core/catalog.hpp"
#include "protocols/gossip/peers.hpp"
#include "protocols/gossip/seen_ids.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

/// The base of the options of every dissemination layer.
struct DisseminationOptions {
  bool sign = true;
  Duration seen_ttl = std::chrono::seconds(120);
};

template <class Options>
Params<Options> dissemination_params() {
  return Params<Options>()
      .add("sign", &Options::sign,
           "the origin signs each message and every peer verifies it once; otherwise relays can forge messages")
      .add("seen_ttl", &Options::seen_ttl,
           "minimum time for which an id is kept; after that, earlier messages of its origin count as duplicates",
           {.least = Duration(1)});
}

/// A valid envelope whose `hops` is right for sending it on. Share it among any number of sends, now or later.
using GossipCopy = std::shared_ptr<const GossipEnvelope>;

inline const GossipId& id_of(const GossipCopy& copy) {
  return static_cast<const GossipPublication&>(*copy->body).id;
}

class Dissemination : public Layer {
 protected:
  Dissemination(const DisseminationOptions& options, const Deployment& deployment);

  /// The agent starts, or restarts with its state and without its timers. Called before the inner protocol is told.
  virtual void on_start(const View& /*view*/, Outbox& /*out*/) {}
  /// A publication that is new to this agent. `from` is the last hop, or `view.self` if the agent has just published.
  /// Called before the inner protocol receives it.
  virtual void spread(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) = 0;
  /// A further copy of a known publication has arrived.
  virtual void on_duplicate(const View& /*view*/, AgentId /*from*/, const GossipId& /*id*/, Outbox& /*out*/) {}
  /// A member has sent a message of a kind that declare_gossip_control() has registered.
  virtual void on_control(const View& /*view*/, AgentId /*from*/, const Record& /*message*/, Outbox& /*out*/) {}
  /// A copy of an unseen publication has arrived. If this returns false it is dropped, and a later copy is new again.
  virtual bool admit(AgentId /*from*/, const GossipId& /*id*/, Outbox& /*out*/) { return true; }
  /// A publication has been verified and marked as seen. To model a validation delay, override this and call accept()
  /// later. Copies that arrive meanwhile are duplicates.
  virtual void on_first_copy(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
    accept(view, from, copy, out);
  }
  /// Emits `gossip_received`, calls spread(), and delivers the message to the inner protocol.
  void accept(const View& view, AgentId from, const GossipCopy& copy, Outbox& out);

  const GossipPeers& peers() const { return peers_; }
  bool seen(const GossipId& id) const { return seen_.contains(id); }
  /// The layer's own stream, so that the inner protocol's random numbers do not depend on the layer.
  Random& random() { return random_; }

  void on_input(const View& view, const Input& input, Outbox& out) final;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) final;

 private:
  void on_envelope(const View& view, AgentId from, const GossipEnvelope& envelope, Outbox& out);
  void publish(const View& view, AgentRange audience, const RecordPtr& body, Outbox& out);
  bool disseminates(const Recipients& to) const;
  void send_to_non_members(AgentRange audience, const RecordPtr& body, Outbox& out) const;

  SeenIds seen_;
  GossipPeers peers_;
  Random random_;
  std::uint64_t next_sequence_ = 0;
  bool sign_;
};

}  // namespace conclave
