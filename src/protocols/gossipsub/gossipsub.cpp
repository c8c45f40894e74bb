// GossipSub 1.2 with one topic and without peer scoring: libp2p/specs, pubsub/gossipsub. Names are the specification's.
//
// Each peer keeps a mesh of about D of its neighbours, and forwards every new message to them. At each heartbeat it
// advertises its recent messages to some of the other neighbours, which request the ones that they lack.
//
//   origin            peer                mesh peers           other neighbours
//     |--- message --->|                      |                      |
//     |                |----- IDONTWANT ----->|                      |  if the message is large
//     |                |------ message ------>|                      |  after validation, unless they have it
//     |                |------------------- IHAVE ------------------>|  at the next three heartbeats
//     |                |<------------------ IWANT -------------------|
//     |                |------------------ message ----------------->|
//
//   mesh.hpp            GRAFT, PRUNE, backoff, and how dead peers are detected
//   message_cache.hpp   the messages that are advertised and served
//   requests.hpp        outstanding IWANTs
//   send_queue.hpp      large copies that can still be withdrawn
//   limits.hpp          the events for fixed limits
//   options.hpp         the options and their derived defaults
//
// docs/gossipsub.md lists the differences from the specification.

#include <algorithm>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
#include "protocols/gossipsub/mesh.hpp"
#include "protocols/gossipsub/message_cache.hpp"
#include "protocols/gossipsub/messages.hpp"
#include "protocols/gossipsub/options.hpp"
#include "protocols/gossipsub/requests.hpp"
#include "protocols/gossipsub/sampling.hpp"
#include "protocols/gossipsub/send_queue.hpp"

namespace conclave {
namespace {

class GossipSub final : public Dissemination {
 public:
  using Options = GossipSubOptions;

  GossipSub(const Options& options, const Deployment& deployment)
      : Dissemination(options, deployment), queue_(path_among_members(deployment)), options_(options) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    check_gossipsub(options, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_gossipsub(options, deployment, derivation);
  }

 protected:
  void on_start(const View& view, Outbox& out) override {
    const std::uint64_t phase = random().below(static_cast<std::uint64_t>(options_.heartbeat.count())) + 1;
    out.set_timer(timer(kHeartbeat), Duration(static_cast<std::int64_t>(phase)));
    // The rest matters only after a restart with state, which has lost the timers.
    mesh_.reconnect(context(view, out));
    for (const Delayed& message : delayed_) out.set_timer(timer(kDelay, message.number), delay(view, message.from));
    if (!requests_.empty()) out.set_timer(timer(kIWantTimeout), Duration::zero());
    if (!queue_.empty()) wait_for_link(out);
  }

  void on_first_copy(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override {
    const GossipId& id = id_of(copy);
    if (from != id.origin) mesh_.heard(from);
    std::vector<AgentId> asked = requests_.complete(id);
    if (options_.idontwant && is_large(copy)) send_idontwant(id, from, std::move(asked), out);
    options_.validation_delay > Duration::zero() ? hold(view, from, copy, out) : accept(view, from, copy, out);
  }

  void spread(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override {
    const bool delayed = from == view.self && options_.publish_delay > Duration::zero();
    delayed ? hold(view, from, copy, out) : route(view, from, copy, out);
  }

  void on_duplicate(const View&, AgentId from, const GossipId& id, Outbox& out) override {
    if (from != id.origin) mesh_.heard(from);
    if (is_delayed(id)) note_holder(id, from, out);
    if (options_.idontwant) queue_.withdraw(id, from);
  }

  void on_control(const View& view, AgentId from, const Record& message, Outbox& out) override {
    dispatch<GossipIHave, GossipSubIDontWant, GossipIWant, GossipSubGraft, GossipSubGraftAck, GossipSubPrune>(
        message, Overload{[&](const GossipIHave& ihave) { on_ihave(view, from, ihave, out); },
                          [&](const GossipSubIDontWant& idontwant) { on_idontwant(from, idontwant.id, out); },
                          [&](const GossipIWant& iwant) { on_iwant(view, from, iwant, out); },
                          [&](const GossipSubGraft&) { on_graft(view, from, out); },
                          [&](const GossipSubGraftAck&) { on_graft_ack(view, from, out); },
                          [&](const GossipSubPrune& prune) {
                            if (is_neighbour(from)) mesh_.on_prune(context(view, out), from, prune.backoff);
                          }});
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    switch (static_cast<Timer>(key.name)) {
      case kHeartbeat: return heartbeat(view, out);
      case kDelay: return end_delay(view, key.id, out);
      case kIWantTimeout: return ask_again(view, out);
      case kLinkIdle: return release_copies(out);
    }
  }

 private:
  enum Timer : std::uint32_t { kHeartbeat, kDelay, kIWantTimeout, kLinkIdle };
  /// Entries of `holders_`. Further IDONTWANTs are ignored, which the specification allows.
  static constexpr std::size_t kHoldersMax = 4096;

  /// A message that is being validated, or an own message during `publish_delay`.
  struct Delayed {
    std::uint64_t number;
    AgentId from;
    GossipCopy copy;
  };
  /// A peer that is known to have a message which this agent has not forwarded yet.
  struct Holder {
    GossipId id;
    AgentId peer;
    std::uint32_t heartbeats_left;
  };

  GossipSubMesh::Context context(const View& view, Outbox& out) { return {view, options_, peers(), random(), out}; }
  bool is_neighbour(AgentId id) const { return peers().position(id) < peers().size(); }
  bool is_large(const GossipCopy& copy) const { return publication_bytes(copy) >= options_.idontwant_threshold.bytes; }

  // Validation.

  Duration delay(const View& view, AgentId from) const {
    return from == view.self ? options_.publish_delay : options_.validation_delay;
  }

  bool is_delayed(const GossipId& id) const {
    return std::ranges::any_of(delayed_, [&](const Delayed& message) { return id_of(message.copy) == id; });
  }

  void hold(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
    delayed_.push_back({++delays_, from, copy});
    out.set_timer(timer(kDelay, delays_), delay(view, from));
  }

  void end_delay(const View& view, std::uint64_t number, Outbox& out) {
    const auto found = std::ranges::find(delayed_, number, &Delayed::number);
    if (found == delayed_.end()) return;
    const Delayed message = std::move(*found);
    delayed_.erase(found);
    message.from == view.self ? route(view, message.from, message.copy, out)
                              : accept(view, message.from, message.copy, out);
  }

  // Forwarding.

  void route(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
    // A message that comes before the first heartbeat must not find an empty mesh.
    if (!std::exchange(joined_, true)) mesh_.fill(context(view, out));
    cache_.put(copy);
    const GossipId& id = id_of(copy);
    const bool floods = from == view.self && options_.flood_publish;
    if (floods && !is_large(copy)) return out.put(Send{peers().all_except(kNobody), copy});

    std::vector<AgentId> receivers;
    receivers.reserve(mesh_.links().size());
    for (const GossipSubMesh::Link& link : mesh_.links())
      if (link.peer != from && link.peer != id.origin) receivers.push_back(link.peer);
    for (const Holder& holder : holders_)
      if (holder.id == id) std::erase(receivers, holder.peer);
    std::erase_if(holders_, [&](const Holder& holder) { return holder.id == id; });
    send_copies(view, copy, std::move(receivers), out);
    if (floods) send_copies(view, copy, sample_outside_mesh(outside_mesh()), out);
  }

  /// `receivers` must ascend.
  void send_copies(const View& view, const GossipCopy& copy, std::vector<AgentId> receivers, Outbox& out) {
    if (receivers.empty()) return;
    if (!is_large(copy) || queue_.has_room(view, copy, receivers.size()))
      return out.multicast(std::move(receivers), copy);
    shuffle_front(std::span(receivers), receivers.size(), random());
    if (queue_.empty()) wait_for_link(out);
    if (queue_.full()) limits_.reached(GossipSubLimit::send_queue, out);
    queue_.push(copy, std::move(receivers), out);
  }

  void wait_for_link(Outbox& out) const {
    out.put(SetTimer{.key = timer(kLinkIdle), .after = Duration::zero(), .after_sent = Duration::zero()});
  }

  void release_copies(Outbox& out) {
    queue_.release(out);
    if (!queue_.empty()) wait_for_link(out);
  }

  // IDONTWANT.

  /// To the mesh, and to the peers that were asked for the message.
  void send_idontwant(const GossipId& id, AgentId from, std::vector<AgentId> receivers, Outbox& out) const {
    std::erase_if(receivers, [&](AgentId peer) { return mesh_.contains(peer); });
    receivers.reserve(receivers.size() + mesh_.links().size());
    for (const GossipSubMesh::Link& link : mesh_.links()) receivers.push_back(link.peer);
    std::erase(receivers, from);
    if (receivers.empty()) return;
    std::ranges::sort(receivers);
    GossipSubIDontWant idontwant;
    idontwant.id = id;
    out.multicast(std::move(receivers), share(std::move(idontwant)));
  }

  void on_idontwant(AgentId from, const GossipId& id, Outbox& out) {
    mesh_.heard(from);
    if (!options_.idontwant) return;
    !seen(id) || is_delayed(id) ? note_holder(id, from, out) : queue_.withdraw(id, from);
  }

  void note_holder(const GossipId& id, AgentId peer, Outbox& out) {
    if (holders_.size() == kHoldersMax) return limits_.reached(GossipSubLimit::idontwants, out);
    holders_.push_back({id, peer, options_.mcache_len});
  }

  // The mesh.

  void on_graft(const View& view, AgentId from, Outbox& out) {
    if (!is_neighbour(from) || !mesh_.admit(context(view, out), from)) return;
    out.send(from, share(GossipSubGraftAck{}));
    advertise(cache_.recent_ids(options_.mcache_gossip, limits_, out), {from}, out);
  }

  void on_graft_ack(const View& view, AgentId from, Outbox& out) {
    if (is_neighbour(from) && mesh_.admit(context(view, out), from))
      advertise(cache_.recent_ids(options_.mcache_gossip, limits_, out), {from}, out);
  }

  void heartbeat(const View& view, Outbox& out) {
    joined_ = true;
    limits_.on_heartbeat();
    mesh_.maintain(context(view, out));
    if (std::vector<GossipId> ids = cache_.recent_ids(options_.mcache_gossip, limits_, out); !ids.empty())
      advertise(std::move(ids), sample_outside_mesh(gossip_fanout()), out);
    cache_.shift(options_.mcache_len);
    for (Holder& holder : holders_) holder.heartbeats_left--;
    std::erase_if(holders_, [](const Holder& holder) { return holder.heartbeats_left == 0; });
    out.set_timer(timer(kHeartbeat), options_.heartbeat);
  }

  // IHAVE and IWANT.

  std::uint32_t outside_mesh() const { return peers().size() - static_cast<std::uint32_t>(mesh_.links().size()); }

  std::uint32_t gossip_fanout() const {
    const auto share_of_peers = static_cast<std::uint32_t>(options_.gossip_factor.value() * outside_mesh() + 1e-6);
    return std::min(outside_mesh(), std::max(options_.d_lazy, share_of_peers));
  }

  /// A uniform sample in ascending order: Knuth's selection sampling. Requires count <= outside_mesh().
  std::vector<AgentId> sample_outside_mesh(std::uint32_t count) {
    std::vector<AgentId> chosen;
    chosen.reserve(count);
    const std::span<const GossipSubMesh::Link> links = mesh_.links();
    auto link = links.begin();
    for (std::uint32_t position = 0, left = outside_mesh(); chosen.size() < count; position++) {
      const AgentId peer = peers()[position];
      if (link != links.end() && link->peer == peer) {
        ++link;
      } else if (random().below(left--) < count - chosen.size()) {
        chosen.push_back(peer);
      }
    }
    return chosen;
  }

  static void advertise(std::vector<GossipId> ids, std::vector<AgentId> receivers, Outbox& out) {
    if (ids.empty() || receivers.empty()) return;
    GossipIHave ihave;
    ihave.ids = std::move(ids);
    out.multicast(std::move(receivers), share(std::move(ihave)));
  }

  static void request(AgentId peer, std::vector<GossipId> ids, Outbox& out) {
    GossipIWant iwant;
    iwant.ids = std::move(ids);
    out.send(peer, share(std::move(iwant)));
  }

  void on_ihave(const View& view, AgentId from, const GossipIHave& ihave, Outbox& out) {
    const bool timer_is_set = !requests_.empty();
    std::vector<GossipId> wanted;
    for (const GossipId& id : ihave.ids) {
      if (seen(id)) continue;
      using enum GossipSubRequests::Reaction;
      switch (requests_.advertised(id, from, view.now + view.backlog() + options_.iwant_timeout)) {
        case ask: wanted.push_back(id); break;
        case wait: break;
        case too_many_requests: limits_.reached(GossipSubLimit::requests, out); break;
        case too_many_advertisers: limits_.reached(GossipSubLimit::advertisers, out); break;
      }
    }
    if (wanted.empty()) return;
    request(from, std::move(wanted), out);
    if (!timer_is_set) out.set_timer(timer(kIWantTimeout), view.backlog() + options_.iwant_timeout);
  }

  void ask_again(const View& view, Outbox& out) {
    const Time deadline = view.now + view.backlog() + options_.iwant_timeout;
    for (auto& [peer, ids] : requests_.retry(view.now, deadline, GossipSubCache::kAnswersMax))
      request(peer, std::move(ids), out);
    if (!requests_.empty()) out.set_timer(timer(kIWantTimeout), requests_.next_deadline() - view.now);
  }

  void on_iwant(const View& view, AgentId from, const GossipIWant& iwant, Outbox& out) {
    for (const GossipCopy& copy : cache_.answer(from, iwant.ids, limits_, out))
      if (!queue_.holds(id_of(copy), from)) send_copies(view, copy, {from}, out);
  }

  GossipSubMesh mesh_;
  std::vector<Delayed> delayed_;
  std::vector<Holder> holders_;
  GossipSubSendQueue queue_;
  GossipSubCache cache_;
  GossipSubRequests requests_;
  GossipSubLimits limits_;
  std::uint64_t delays_ = 0;  ///< the number of the last entry of `delayed_`
  bool joined_ = false;       ///< the mesh has been filled once
  const Options options_;
};

const bool registered =
    declare_gossip_control<GossipSubGraft>() && declare_gossip_control<GossipSubGraftAck>() &&
    declare_gossip_control<GossipSubPrune>() && declare_gossip_control<GossipSubIDontWant>() &&
    declare_relay_layer("gossipsub", gossipsub_profile) &&
    add_phrases({{"gossipsub_mesh", "has the mesh {peers}"},
                 {"gossipsub_peer_lost", "removes {@peer} from its mesh, because it answers no probe"}}) &&
    LayerCatalog::add<GossipSub>(
        {.name = "gossipsub",
         .family = "gossip",
         .summary = "libp2p GossipSub 1.2, without peer scoring",
         .about = "Each peer forwards broadcasts to a mesh of about `d` neighbours, which it maintains with GRAFT and "
                  "PRUNE. It advertises recent messages to other neighbours with IHAVE, and they request missing ones "
                  "with IWANT. IDONTWANT withdraws copies of large messages. A mesh peer that answers no keep-alive "
                  "probe is replaced. There is one topic and no peer scoring.",
         .example = "- { group: peer, count: 1000, stack: [gossipsub, gossip_peer], overlay: { k_out: { k: 10 } }, "
                    "gossip_peer: { messages: 10, payload: 10kB } }",
         .traits = {.reads = "overlay, crypto if sign is true", .stack = {.role = StackRole::dissemination}}});

}  // namespace
}  // namespace conclave
