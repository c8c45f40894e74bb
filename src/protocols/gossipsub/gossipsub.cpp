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
//   unforwarded.hpp     messages in validation, and the peers that have them already
//   outbound_queues.hpp the bounded queue for each peer
//   send_queue.hpp      large copies that wait for the link
//   limits.hpp          the events for limits
//   options.hpp         the options and their derived defaults
//
// docs/reference/gossip-rules.md lists the differences from the specification.
//
// Heartbeats have a random phase. With TCP, all copies are written to their connections at once, unless
// `withdraw_copies` is set. A peer that has received all of a new large message sends IDONTWANT at once, and forwards
// the message after `validation_delay`.

#include <algorithm>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/dispatch_to.hpp"
#include "core/promises.hpp"
#include "core/reporting.hpp"
#include "core/timer_names.hpp"
#include "protocols/gossipsub/mesh.hpp"
#include "protocols/gossipsub/message_cache.hpp"
#include "protocols/gossipsub/messages.hpp"
#include "protocols/gossipsub/options.hpp"
#include "protocols/gossipsub/outbound_queues.hpp"
#include "protocols/gossipsub/requests.hpp"
#include "protocols/gossipsub/sampling.hpp"
#include "protocols/gossipsub/send_queue.hpp"
#include "protocols/gossipsub/unforwarded.hpp"

namespace conclave {
namespace {

class GossipSub final : public Dissemination {
 public:
  using Options = GossipSubOptions;

  GossipSub(const Options& options, const Deployment& deployment)
      : GossipSub(options, deployment, path_among_members(deployment)) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    check_gossipsub(options, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_gossipsub(options, deployment, derivation);
  }

  static std::vector<TimerName> timer_names() {
    return {
        {kHeartbeat, "heartbeat"}, {kDelay, "validation_delay"}, {kIWantTimeout, "iwant_timeout"}, {kLinkIdle, "link"}};
  }

 protected:
  void on_start(const View& view, Outbox& out) override {
    const std::uint64_t phase = random().below(static_cast<std::uint64_t>(options_.heartbeat.count())) + 1;
    out.set_timer(timer(kHeartbeat), Duration(static_cast<std::int64_t>(phase)));

    // The rest matters only after a restart with state, which has lost the timers.
    mesh_.reconnect(context(view, out));
    for (const auto& [number, message] : delays_.all()) out.set_timer(timer(kDelay, number), delay(view, message.from));
    if (!requests_.empty()) out.set_timer(timer(kIWantTimeout), Duration::zero());
    if (!queue_.empty()) wait_for_link(out);
  }

  bool admit(AgentId from, const GossipId& id, Outbox& out) override {
    if (!options_.validation_queue || delays_.validating() < *options_.validation_queue) return true;
    if (from != id.origin) mesh_.heard(from);
    drop(id, from, GossipSubLimit::validation_queue, out);
    return false;
  }

  void on_first_copy(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override {
    const GossipId& id = id_of(copy);
    if (from != id.origin) mesh_.heard(from);
    std::vector<AgentId> asked = requests_.complete(id);
    if (options_.idontwant && is_large(copy)) send_idontwant(id, from, std::move(asked), out);

    if (options_.validation_delay > Duration::zero())
      hold(view, from, copy, out);
    else
      accept(view, from, copy, out);
  }

  void spread(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override {
    if (from == view.self && options_.publish_delay > Duration::zero())
      hold(view, from, copy, out);
    else
      route(view, from, copy, out);
  }

  void on_duplicate(const View&, AgentId from, const GossipId& id, Outbox& out) override {
    if (from != id.origin) mesh_.heard(from);
    if (delays_.contains(id)) note_holder(id, from, out);
    withdraw(id, from);
  }

  void on_control(const View& view, AgentId from, const Record& message, Outbox& out) override {
    dispatch_to(
        message, [&](const GossipIHave& ihave) { on_ihave(view, from, ihave, out); },
        [&](const GossipSubIDontWant& idontwant) { on_idontwant(from, idontwant.id, out); },
        [&](const GossipIWant& iwant) { on_iwant(view, from, iwant, out); },
        [&](const GossipSubGraft&) { on_graft(view, from, out); },
        [&](const GossipSubGraftAck&) { on_graft_ack(view, from, out); },
        [&](const GossipSubPrune& prune) {
          if (is_neighbour(from)) mesh_.on_prune(context(view, out), from, prune.backoff);
        });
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

  GossipSub(const Options& options, const Deployment& deployment, const PathEstimate& path)
      : Dissemination(options, deployment),
        outbound_(options, path, deployment.estimate.of({deployment.self, 1}).bandwidth),
        queue_(path),
        options_(options) {}

  GossipSubMesh::Context context(const View& view, Outbox& out) { return {view, options_, peers(), random(), out}; }
  bool is_neighbour(AgentId id) const { return peers().position(id) < peers().size(); }
  bool is_large(const GossipCopy& copy) const { return data_bytes(copy) >= options_.idontwant_threshold.bytes; }
  bool bounds_outbound() const { return options_.outbound_queue || options_.outbound_timeout; }
  bool withdraws() const { return options_.withdraw_copies && options_.idontwant; }

  void drop(const GossipId& id, AgentId peer, GossipSubLimit limit, Outbox& out) {
    limits_.reached(limit, out);
    GossipSubDropped dropped;
    dropped.id = id;
    dropped.peer = peer;
    dropped.limit = GossipSubLimits::name(limit);
    out.emit(std::move(dropped));
  }

  // Validation.

  Duration delay(const View& view, AgentId from) const {
    return from == view.self ? options_.publish_delay : options_.validation_delay;
  }

  void hold(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
    out.set_timer(timer(kDelay, delays_.add({from, copy, from == view.self})), delay(view, from));
  }

  void end_delay(const View& view, std::uint64_t number, Outbox& out) {
    const auto message = delays_.take(number);
    if (!message) return;
    if (message->own)
      route(view, message->from, message->copy, out);
    else
      accept(view, message->from, message->copy, out);
  }

  // Forwarding.

  void route(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
    // A message that comes before the first heartbeat must not find an empty mesh.
    if (!std::exchange(joined_, true)) mesh_.fill(context(view, out));
    cache_.put(copy);

    const GossipId& id = id_of(copy);
    const bool floods = from == view.self && options_.flood_publish;
    const std::uint32_t flooded = floods ? flood_fanout(copy) : 0;
    if (floods && flooded == outside_mesh() && !is_large(copy) && !bounds_outbound())
      return out.put(Send{peers().all_except(kNobody), copy});

    std::vector<AgentId> receivers;
    receivers.reserve(mesh_.links().size());
    for (const GossipSubMesh::Link& link : mesh_.links())
      if (link.peer != from && link.peer != id.origin) receivers.push_back(link.peer);
    holders_.exclude(id, receivers);

    send_copies(view, copy, std::move(receivers), out);
    if (floods) send_copies(view, copy, sample_outside_mesh(flooded), out);
  }

  /// How many peers outside the mesh get a message from its origin.
  std::uint32_t flood_fanout(const GossipCopy& copy) const {
    if (!options_.flood_bandwidth) return outside_mesh();
    const Duration each = AgentsEstimate{.bandwidth = *options_.flood_bandwidth}.transmission(publication_bytes(copy));
    const std::int64_t copies = options_.heartbeat / std::max(each, Duration(1));
    return static_cast<std::uint32_t>(std::clamp<std::int64_t>(copies - std::ssize(mesh_.links()), 0, outside_mesh()));
  }

  /// `receivers` must ascend.
  void send_copies(const View& view, const GossipCopy& copy, std::vector<AgentId> receivers, Outbox& out) {
    if (bounds_outbound()) std::erase_if(receivers, [&](AgentId peer) { return !enqueue(view, copy, peer, out); });
    if (receivers.empty()) return;

    const bool at_once = !is_large(copy) || (view.has_connections() && !withdraws());
    if (at_once || queue_.has_room(view, copy, receivers.size())) return out.multicast(std::move(receivers), copy);

    shuffle_front(std::span(receivers), receivers.size(), random());
    if (queue_.empty()) wait_for_link(out);
    if (queue_.full()) limits_.reached(GossipSubLimit::send_queue, out);
    queue_.push(copy, std::move(receivers), out);
  }

  /// Returns false if the peer's outbound queue drops the copy.
  bool enqueue(const View& view, const GossipCopy& copy, AgentId peer, Outbox& out) {
    if (view.has_connections() && queue_.empty()) outbound_.forget_prediction(view);
    const auto limit = outbound_.admit(view, peer, publication_bytes(copy));
    if (limit) drop(id_of(copy), peer, *limit, out);
    return !limit;
  }

  void wait_for_link(Outbox& out) const {
    out.put(SetTimer{.key = timer(kLinkIdle), .after = Duration::zero(), .after_sent = Duration::zero()});
  }

  void release_copies(Outbox& out) {
    queue_.release(out);
    if (!queue_.empty()) wait_for_link(out);
  }

  // IDONTWANT.

  /// Sends IDONTWANT to the mesh and to `receivers`, the peers that were asked for the message.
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
    if (!seen(id) || delays_.contains(id))
      note_holder(id, from, out);
    else
      withdraw(id, from);
  }

  void withdraw(const GossipId& id, AgentId peer) {
    if (!withdraws()) return;
    const std::uint64_t bytes = queue_.withdraw(id, peer);
    if (bounds_outbound()) outbound_.withdrawn(bytes);
  }

  void note_holder(const GossipId& id, AgentId peer, Outbox& out) {
    if (!holders_.add(id, peer, options_.mcache_len)) limits_.reached(GossipSubLimit::idontwants, out);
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
    holders_.on_heartbeat();
    outbound_.on_heartbeat(view);

    out.set_timer(timer(kHeartbeat), options_.heartbeat);
  }

  // IHAVE and IWANT.

  std::uint32_t outside_mesh() const { return peers().size() - static_cast<std::uint32_t>(mesh_.links().size()); }

  std::uint32_t gossip_fanout() const {
    const auto share_of_peers = static_cast<std::uint32_t>(options_.gossip_factor.value() * outside_mesh() + 1e-6);
    return std::min(outside_mesh(), std::max(options_.d_lazy, share_of_peers));
  }

  /// Returns a uniform sample in ascending order, by Knuth's selection sampling. Requires count <= outside_mesh().
  std::vector<AgentId> sample_outside_mesh(std::uint32_t count) {
    CONCLAVE_ASSERT(count <= outside_mesh());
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
  GossipSubDelays delays_;
  GossipSubHolders holders_;
  GossipSubOutboundQueues outbound_;
  GossipSubSendQueue queue_;
  GossipSubCache cache_;
  GossipSubRequests requests_;
  GossipSubLimits limits_;
  bool joined_ = false;  ///< the mesh has been filled once
  const Options options_;
};

const bool registered =
    declare_gossip_control<GossipSubGraft>() && declare_gossip_control<GossipSubGraftAck>() &&
    declare_gossip_control<GossipSubPrune>() && declare_gossip_control<GossipSubIDontWant>() &&
    declare_relay_layer("gossipsub", gossipsub_profile) &&
    add_phrases({{"gossipsub_mesh", "has the mesh {peers}"},
                 {"gossipsub_dropped", "drops a copy for or from {@peer} at the limit {limit}"},
                 {"gossipsub_peer_lost", "removes {@peer} from its mesh, because it answers no probe"}}) &&
    LayerCatalog::add<GossipSub>(
        {.name = "gossipsub",
         .family = "gossip",
         .summary = "libp2p GossipSub 1.2, without peer scoring",
         .about = "Each peer forwards broadcasts to a mesh of about `d` neighbours, which it maintains with GRAFT and "
                  "PRUNE. It advertises recent messages to other neighbours with IHAVE, and they request missing ones "
                  "with IWANT. IDONTWANT declines copies of large messages. A mesh peer that answers no keep-alive "
                  "probe is replaced. There is one topic and no peer scoring.",
         .example = "- { group: peer, count: 1000, stack: [gossipsub, gossip_peer], overlay: { k_out: { k: 10 } }, "
                    "gossip_peer: { messages: 10, payload: 10kB } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true}}) &&
    declare_promises("gossipsub", {.timers = "heartbeat, iwant_timeout, keep_alive"}) &&
    declare_timers("gossipsub", GossipSub::timer_names());

}  // namespace
}  // namespace conclave
