// Erasure-coded dissemination over two hops. The origin of a large broadcast encodes it into m fragments, of which any
// k restore it, and signs their Merkle root. It then uploads m / k payloads instead of n - 1.
//
//   origin ── coded_dispersal ──► the relay of each fragment ── coded_relay ──► all other members
//
// A member that has k fragments of every slice decodes the payload and encodes it again. If that gives the signed
// root, its protocol receives the payload as a message from the origin. Otherwise it rejects the root, as every other
// member does. A member that still lacks fragments after a timeout requests them:
//
//   member ── coded_request ──► the origin and a random member, in turn ── coded_repair ──► member
//
// Only broadcasts to the whole group are coded. All other messages pass unchanged in both directions. The layer does
// not derive from Dissemination, which would send the whole payload on each hop.
//
// Both hops start with the member after the sender. A member verifies the signature once per root. With `each_member`,
// the origin's own fragments are sent only as repairs. With `by_stake` the origin relays them, after the first hop.
//
// A member that has a fragment can request the others. The answer brings each slice to k fragments, and a member
// answers each requester at most `repair_attempts` times for one root. The wait before a request is `repair_after`, by
// default at least the group's worst round trip, plus the time for the relays' uploads and the member's own backlog.

#include <algorithm>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "core/backoff.hpp"
#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/coded/buffer.hpp"
#include "protocols/coded/options.hpp"
#include "words/coded/events.hpp"
#include "words/delivery/messages.hpp"
#include "words/gossip/events.hpp"

namespace conclave {
namespace {

using Positions = std::vector<std::uint32_t>;

CodedKey key_of(const CodedRoot& header) {
  return {header.id, header.root};
}

RecordPtr discard_event(std::string_view reason, std::size_t fragments) {
  CodedDiscarded discarded;
  discarded.reason = reason;
  discarded.fragments = static_cast<std::uint32_t>(fragments);
  return share(std::move(discarded));
}

void note_surplus(std::size_t fragments, Outbox& out) {
  // Most messages bring one surplus fragment. A shared record is allocated and hashed only once.
  thread_local const RecordPtr one = discard_event(CodedDiscarded::kSurplus, 1);
  if (fragments > 0) out.put(Emit{fragments == 1 ? one : discard_event(CodedDiscarded::kSurplus, fragments)});
}

void note_limit(const GossipId& id, std::string_view limit, Outbox& out) {
  CodedLimitReached reached;
  reached.id = id;
  reached.limit = limit;
  out.emit(std::move(reached));
}

/// True for a reliable layer's notice about a message that the inner protocol did not send.
bool is_notice_about_fragments(const Record& message) {
  const auto* notice = message.as<DeliveryNotice>();
  return notice && notice->body && (fragments_in(*notice->body) || notice->body->as<CodedRequest>());
}

class Coded final : public Layer {
 public:
  using Options = CodedOptions;
  static constexpr auto check = &CodingPlan::check;
  static constexpr auto derive = &CodingPlan::derive;

  Coded(const Options& options, const Deployment& deployment)
      : plan_(options, deployment),
        members_(plan_.members()),
        buffer_(options.buffer),
        random_(Stream(deployment.seed, "coded repair")
                    .child(deployment.roster.random_key(deployment.self))
                    .child(deployment.instance)),
        reports_gossip_(only_publishes(deployment.group)) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    if (!send || !addresses_group(view, send->to)) return out.put(wanted);
    const Encoding encoding = send->body->encode();
    if (!plan_.is_coded(encoding.wire_bytes())) return out.put(wanted);

    disperse(view, send->body, encoding, out);

    // The receivers outside the group get a direct copy.
    if (send->to.count(view.self) == members_.count - 1) return;
    std::vector<AgentId> others;
    send->to.each(view.self, [&](AgentId to, std::uint32_t) {
      if (!members_.contains(to)) others.push_back(to);
    });
    out.multicast(std::move(others), send->body);
  }

  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (const auto* message = std::get_if<Message>(&input)) {
      const Record& body = *message->body;
      if (const CodedFragments* fragments = fragments_in(body)) return on_fragments(view, *message, *fragments, out);
      if (const auto* request = body.as<CodedRequest>()) return on_request(message->from, *request, out);
      if (is_notice_about_fragments(body)) return;
    } else if (std::holds_alternative<Restarted>(input)) {
      for (const auto& [id, key] : repair_timers_) set_repair_timer(*buffer_.find(key), out);
    }
    forward(view, input, out);
  }

  void on_timer(const View& view, TimerKey fired, Outbox& out) override {
    const auto found = repair_timers_.find(fired.id);
    if (found == repair_timers_.end()) return;
    const CodedKey key = found->second;
    BufferedBroadcast& broadcast = *buffer_.find(key);

    // Concurrent broadcasts share the links. Later ones do not count, or a steady load would prevent all repair.
    if (broadcast.concurrent_bytes == 0) broadcast.concurrent_bytes = repairing_bytes_;
    const Time due = broadcast.last_useful + repair_wait(broadcast);
    if (view.now < due) return out.set_timer_after_send(fired, due - view.now);

    if (broadcast.requests == plan_.options().repair_attempts) {
      stop_repair(broadcast, out);
      return note_limit(key.id, "repair_attempts", out);
    }

    out.send(broadcast.requests % 2 == 0 ? key.id.origin : random_member(view), share(broadcast.assembly.request()));
    broadcast.requests++;
    set_repair_timer(broadcast, out);
  }

 private:
  bool addresses_group(const View& view, const Recipients& to) const {
    if (to.is_one() || members_.count < 2) return false;
    if (!to.as_list())
      return to.as_range().contains(members_.first) && to.as_range().contains(members_[members_.count - 1]);
    std::uint32_t addressed = 0;
    to.each(view.self, [&](AgentId id, std::uint32_t) { addressed += members_.contains(id); });
    return addressed == members_.count - 1;
  }

  void disperse(const View& view, const RecordPtr& body, const Encoding& encoding, Outbox& out) {
    // The time makes the id unique, also after a restart without state.
    const auto now = static_cast<std::uint64_t>(std::max<std::int64_t>(0, nanoseconds(true_time(view))));
    const GossipId id{view.self, std::max(next_sequence_, now)};
    next_sequence_ = id.sequence + 1;

    const CodedLayout layout = plan_.layout(encoding.wire_bytes());
    const CodedRootPtr root = sign_root(Codeword(id, layout, body, Digest::of(encoding.bytes)), view.crypto);

    out.spend(plan_.encoding_time(layout.payload_bytes));
    note_dispersed(*root->codeword, out);
    admit(view, root).assembly.close();
    make_room(view, view.self, out);

    std::map<std::uint32_t, Positions> by_distance;  // of the relay, in ranks after the origin
    for (std::uint32_t position = 0; position < layout.positions(); position++) {
      const std::uint32_t rank = members_.rank(plan_.relay_of(id, position));
      by_distance[(rank + members_.count - members_.rank(view.self)) % members_.count].push_back(position);
    }

    const Positions own = std::exchange(by_distance[0], {});
    for (const auto& [distance, positions] : by_distance) {
      const AgentId relay = members_[(members_.rank(view.self) + distance) % members_.count];
      pack<CodedDispersal>(root, positions, [&](RecordPtr message) { out.send(relay, std::move(message)); });
    }
    // If every member is a relay, the others suffice. Relaying its own fragment would double the origin's upload.
    if (plan_.options().relays == RelayChoice::by_stake) relay(view, root, own, out);
  }

  /// Calls send(message) for each message that is needed to carry these fragments.
  template <class Kind, class Sender>
  void pack(const CodedRootPtr& root, std::span<const std::uint32_t> positions, const Sender& send) const {
    const std::size_t each = plan_.options().merge ? positions.size() : 1;
    for (std::size_t first = 0; first < positions.size(); first += each)
      send(fragment_message<Kind>(root, positions.subspan(first, each)));
  }

  /// Each relay starts with the member after itself, so that no receiver is the last of all relays.
  void relay(const View& view, const CodedRootPtr& root, const Positions& positions, Outbox& out) const {
    if (positions.empty()) return;
    std::vector<AgentId> after, before;
    for (const AgentId id : members_) {
      if (id == view.self || id == root->id.origin) continue;
      std::vector<AgentId>& turn = id > view.self ? after : before;
      turn.push_back(id);
    }
    const Recipients turns[] = {Recipients::list(std::move(after)), Recipients::list(std::move(before))};

    pack<CodedRelay>(root, positions, [&](const RecordPtr& message) {
      for (const Recipients& to : turns)
        if (!to.as_list()->empty()) out.put(Send{to, message});
    });
  }

  void on_fragments(const View& view, const Message& message, const CodedFragments& received, Outbox& out) {
    BufferedBroadcast* broadcast = verify(view, message, received, out);
    if (!broadcast) return;
    const GossipId id = received.header->id;

    const bool dispersed = message.body->as<CodedDispersal>() != nullptr;
    Positions to_relay;
    std::size_t useful = 0;
    for (const WireFragment& fragment : received.fragments) {
      useful += broadcast->assembly.add(received.header->codeword->fragment(fragment.position));
      if (dispersed && plan_.relay_of(id, fragment.position) == view.self &&
          broadcast->assembly.note_relayed(fragment.position))
        to_relay.push_back(fragment.position);
    }
    relay(view, received.header, to_relay, out);
    note_surplus(received.fragments.size() - useful, out);

    if (useful == 0) return;
    broadcast->last_useful = view.now;
    broadcast->repaired = broadcast->repaired || message.body->as<CodedRepair>();

    if (broadcast->assembly.is_complete()) {
      decode(view, *broadcast, message.from, out);
    } else if (plan_.options().repair && broadcast->repair_timer == 0 && broadcast->requests == 0) {
      broadcast->repair_timer = ++last_timer_;
      repairing_bytes_ += broadcast->payload_bytes;
      repair_timers_.emplace(last_timer_, key_of(*received.header));
      set_repair_timer(*broadcast, out);
    }
  }

  /// Returns the broadcast to which the fragments belong, or null if they are discarded.
  BufferedBroadcast* verify(const View& view, const Message& message, const CodedFragments& received, Outbox& out) {
    const auto discard = [&](std::string_view reason) {
      out.put(Emit{discard_event(reason, received.fragments.size())});
      return nullptr;
    };
    if (!received.proofs_hold()) return discard(CodedDiscarded::kInvalid);
    const CodedRoot& header = *received.header;
    const AgentId origin = header.id.origin;
    if (!members_.contains(message.from) || !members_.contains(origin) ||
        (message.body->as<CodedDispersal>() && message.from != origin))
      return discard(CodedDiscarded::kInvalid);

    if (BufferedBroadcast* known = buffer_.find(key_of(header))) return known;
    // An own broadcast that is unknown was made before a restart, and a broadcast never reaches its sender.
    if (origin == view.self || buffer_.is_stale(header.id)) return discard(CodedDiscarded::kStale);
    if (!view.crypto.verify(header, origin)) return discard(CodedDiscarded::kInvalid);

    admit(view, received.header);
    make_room(view, origin, out);
    BufferedBroadcast* admitted = buffer_.find(key_of(header));
    return admitted ? admitted : discard(CodedDiscarded::kStale);
  }

  BufferedBroadcast& admit(const View& view, const CodedRootPtr& root) {
    BufferedBroadcast& broadcast = buffer_.insert(key_of(*root), root);
    broadcast.served_until = view.now;
    if (plan_.options().repair)
      broadcast.served_until +=
          backed_off(plan_.repair_wait(root->codeword->layout()), plan_.options().repair_attempts + 1);
    return broadcast;
  }

  void make_room(const View& view, AgentId origin, Outbox& out) {
    buffer_.release_payloads(origin, view.now);
    auto evicted = buffer_.evict(origin);
    if (!evicted || !evicted->second.assembly.is_open()) return;
    stop_repair(evicted->second, out);
    note_limit(evicted->first.id, "buffer", out);
  }

  void decode(const View& view, BufferedBroadcast& broadcast, AgentId last_hop, Outbox& out) {
    const CodedRootPtr root = broadcast.assembly.root();
    stop_repair(broadcast, out);
    out.spend(plan_.decoding_time(broadcast.payload_bytes));

    const std::optional<DecodedPayload> payload = broadcast.assembly.decode();
    if (!payload) {
      CodedRejected rejected;
      rejected.id = root->id;
      rejected.root = root->root;
      return out.emit(std::move(rejected));
    }

    note_delivered(*root, payload->digest, broadcast.repaired, last_hop, out);
    if (payload->body) forward(view, Message{root->id.origin, payload->body}, out);
  }

  void on_request(AgentId from, const CodedRequest& request, Outbox& out) {
    BufferedBroadcast* broadcast = buffer_.find({request.id, request.root});
    if (!plan_.options().repair || !broadcast || !members_.contains(from)) return;

    const Positions missing = broadcast->assembly.missing_from(request);
    // An honest member asks no more often, so a Byzantine one cannot make this one upload without limit.
    if (missing.empty() || broadcast->answers[from]++ >= plan_.options().repair_attempts) return;
    pack<CodedRepair>(broadcast->assembly.root(), missing,
                      [&](RecordPtr message) { out.send(from, std::move(message)); });
  }

  Duration repair_wait(const BufferedBroadcast& broadcast) const {
    const std::uint64_t bytes = std::max(broadcast.payload_bytes, broadcast.concurrent_bytes);
    return backed_off(plan_.repair_wait(plan_.layout(bytes)), broadcast.requests);
  }

  /// The other relays have about the same backlog as this one, so the wait starts when that has been sent.
  void set_repair_timer(const BufferedBroadcast& broadcast, Outbox& out) const {
    out.set_timer_after_send(timer(0, broadcast.repair_timer), repair_wait(broadcast));
  }

  void stop_repair(BufferedBroadcast& broadcast, Outbox& out) {
    if (broadcast.repair_timer == 0) return;
    out.cancel_timer(timer(0, broadcast.repair_timer));
    repairing_bytes_ -= broadcast.payload_bytes;
    repair_timers_.erase(std::exchange(broadcast.repair_timer, 0));
  }

  AgentId random_member(const View& view) {
    const std::uint64_t rank = random_.below(members_.count - 1);
    return members_[rank < members_.rank(view.self) ? rank : rank + 1];
  }

  void note_dispersed(const Codeword& codeword, Outbox& out) const {
    CodedDispersed dispersed;
    dispersed.id = codeword.id();
    dispersed.root = codeword.root();
    dispersed.payload = codeword.payload().digest;
    dispersed.kind = codeword.payload().body->innermost().type->name;
    dispersed.payload_bytes = codeword.layout().payload_bytes;
    dispersed.slices = codeword.layout().slices;
    out.emit(dispersed);

    if (!reports_gossip_) return;
    GossipPublished published;
    published.id = dispersed.id;
    published.audience = {members_.first, members_.count};
    published.kind = dispersed.kind;
    out.emit(std::move(published));
  }

  void note_delivered(const CodedRoot& root, const Digest& payload, bool repaired, AgentId last_hop,
                      Outbox& out) const {
    CodedDelivered delivered;
    delivered.id = root.id;
    delivered.root = root.root;
    delivered.payload = payload;
    delivered.repaired = repaired;
    out.emit(std::move(delivered));

    if (!reports_gossip_) return;
    GossipReceived received;
    received.id = root.id;
    received.from = last_hop;
    received.hops = last_hop == root.id.origin ? 1 : 2;
    out.emit(std::move(received));
  }

  const CodingPlan plan_;
  const AgentRange members_;
  CodedBuffer buffer_;
  /// The open broadcast in the buffer to which each timer's id belongs.
  std::map<std::uint64_t, CodedKey> repair_timers_;
  std::uint64_t repairing_bytes_ = 0;  ///< the sum of their payloads
  std::uint64_t last_timer_ = 0;
  std::uint64_t next_sequence_ = 0;
  Random random_;
  const bool reports_gossip_;  ///< the work of a publishing protocol is counted from the events of gossip layers
};

const bool registered =
    declare_relay_layer("coded", CodingPlan::relay_profile) &&
    LayerCatalog::add<Coded>(
        {.name = "coded",
         .family = "coded",
         .summary = "sends large broadcasts as erasure-coded fragments over two hops",
         .about = "The origin cuts a large broadcast into fragments and sends each to one relay, which forwards it to "
                  "the other members. Any k fragments restore the payload. The origin uploads a few payloads instead "
                  "of one per member, at the price of a second hop. Small broadcasts, unicasts and messages to other "
                  "groups go directly.",
         .example = "- { group: replica, count: 31, stack: [coded, tendermint], coded: { relays: by_stake } }",
         .traits = {.reads = "crypto",
                    .replica = {.counts_stake = true},
                    .stack = {.role = StackRole::dissemination, .opaque = true},
                    .idle_when_silent = true,
                    .known_peers = true}}) &&
    declare_promises("coded", {.checks = "coded_consistency", .timers = "repair_after"}) &&
    declare_timers("coded", {{0, "repair_after"}});

}  // namespace
}  // namespace conclave
