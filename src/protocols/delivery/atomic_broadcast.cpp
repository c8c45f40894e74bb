// Total order over consensus, which survives the crash of any minority: Chandra and Toueg, "Unreliable Failure
// Detectors for Reliable Distributed Systems", Journal of the ACM 43(2), 1996, section 7. Every member of the group has
// a replica of Raft inside this layer. Messages travel by themselves; what the replicas agree on is whose are next.
//
//   author                          the others
//     |-- bundle(author, 7, …) -------->|  keep it, and pass it on to all (reliable broadcast)
//     |== "7 of author" is next ========|  agreed by the replicas
//     |                                 |  hand over what bundle 7 holds
//
// An author has one bundle under way. What it writes meanwhile goes with the next, so that the more there is to order,
// the less each message costs.
//
// Nobody can be left with a place in the order and without what belongs there: whoever hears of a bundle sends it to
// all before its replica says a word about it. On links that keep the order (`fifo` outside of this layer), whoever has
// heard the word has the bundle, whoever has crashed since. Without `fifo` the order is as good, but a bundle may be
// lost with its author and another member, and everybody then waits for it.
//
// What is promised, as long as a majority of the group is up and from heal_at on: total order without duplicates and
// gaps, first in, first out included. Nothing may get lost: use it inside of `exactly_once`. Not promised: anything
// among liars (`pbft` orders for them), or for a member that has lost its memory. It costs n^2 bundles.

#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/reports.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

struct BundledMessage {
  Addressees to;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("body", self.body);
  }
};

/// Messages of one author that have one place in the order.
struct Bundle : RecordOf<Bundle> {
  static constexpr std::string_view kName = "bundle";
  AgentId author = kNobody;
  std::uint64_t number = 0;  ///< of the author's bundles, from 1
  std::vector<BundledMessage> messages;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("number", self.number);
    field("messages", self.messages);
  }
};
using BundlePtr = std::shared_ptr<const Bundle>;

class AtomicBroadcast final : public Layer {
 public:
  struct Options {
    Duration election_timeout = std::chrono::milliseconds(500);
    Duration heartbeat = std::chrono::milliseconds(50);
    Duration retry = std::chrono::seconds(1);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("election_timeout", &Options::election_timeout,
                   "minimum time without a leader before a replica starts an election; the actual timeout is random, "
                   "up to twice this. If not given, it is raised to 4 times the round trip behind the relayed bundles "
                   "of all members, and to 4 times a given `heartbeat`",
                   {.least = Duration(1)})
              .add("heartbeat", &Options::heartbeat,
                   "interval of the leader's heartbeats, which also announce what is committed. If not given, it is a "
                   "tenth of a derived `election_timeout`, or half of a given one that is too short for the default",
                   {.least = Duration(1)})
              .add("retry", &Options::retry,
                   "wait before an author repeats its request for a place in the order; it doubles twice. If not "
                   "given, it is raised to twice a derived `election_timeout`",
                   {.least = Duration(1)});
      return table;
    }
  };

  AtomicBroadcast(const Options& options, const Deployment& deployment)
      : retry_(options.retry), replica_(make_replica(options, deployment)) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    const Value* heartbeat = written.find("heartbeat");
    if (heartbeat && is_given(written, "election_timeout") && options.heartbeat >= options.election_timeout)
      diagnostics.error(heartbeat->at, "followers would miss the leader between two heartbeats",
                        "expected less than election_timeout");
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    const AgentRange members = deployment.group.agents;
    const PathEstimate path = deployment.estimate.between(members, members);
    // Each member relays one bundle of every author to all others, and a heartbeat may queue behind them all.
    const std::uint64_t bundles = members.count * (path.senders.payload_bytes + kBundleHeaderBytes);
    const Duration loaded = path.all_to_all({.bytes = bundles, .signatures = members.count}) + path.message();
    const Duration before = options.election_timeout;
    derivation.at_least("election_timeout", options.election_timeout, repeated(loaded, 4), path.round_trip(),
                        "a vote takes that long, so elections time out before they can be won");
    if (derivation.given("heartbeat") && options.heartbeat >= options.election_timeout / 2)
      derivation.at_least("election_timeout", options.election_timeout, repeated(options.heartbeat, 4));
    if (options.election_timeout > before) {
      derivation.at_least("heartbeat", options.heartbeat, options.election_timeout / 10);
      derivation.at_least("retry", options.retry, repeated(options.election_timeout, 2));
    }
    if (!derivation.given("heartbeat") && options.heartbeat >= options.election_timeout)
      options.heartbeat = std::max(Duration(1), options.election_timeout / 2);
    derivation.at_least("retry", options.retry, Duration::zero(), repeated(path.round_trip(), 2),
                        "ordering a request takes that long, so each one is repeated");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) {
      consult(view, input, out);
      if (asked_) out.set_timer(timer(kRetry), retry_);  // it went with the host
      forward(view, input, out);
    } else if (!message) {
      forward(view, input, out);
    } else if (message->from == view.self) {
      on_own(view, *message, out);
    } else {
      on_message(view, *message, out);
    }
    settle(view, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
    const auto* send = std::get_if<Send>(&wanted);
    if (!send) return out.put(wanted);
    if (to_itself(*send, view.self)) {
      const RecordPtr answer = without_token(*send);
      return answer ? forward(view, Message{view.self, answer}, out) : out.put(wanted);
    }
    written_.push_back({Addressees::of(send->to), send->body});
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name == kRetry) {
      retries_ = std::min(retries_ + 1, kRetryDoublings);
      out.set_timer_after_send(timer(kRetry), repeated(retry_, 1u << retries_));
      consult(view, Message{view.self, asked_}, out);
    } else {
      consult(view, TimerFired{{.name = key.name - kReplica, .id = key.id}}, out);
    }
    settle(view, out);
  }

 private:
  /// Of this layer's timers. Those of the replica are numbered from kReplica.
  enum Timer : std::uint32_t { kRetry, kReplica };
  static constexpr std::uint32_t kRetryDoublings = 2;
  static constexpr std::uint64_t kBundleHeaderBytes = 200;
  /// Author and number.
  using Name = std::pair<AgentId, std::uint64_t>;

  static std::unique_ptr<Protocol> make_replica(const Options& options, const Deployment& deployment) {
    Value written = Value::map();
    written.set("election_timeout", ParamType<Duration>::write(options.election_timeout));
    written.set("election_spread", ParamType<Duration>::write(options.election_timeout));
    written.set("heartbeat", ParamType<Duration>::write(options.heartbeat));
    Diagnostics none;
    auto raft = ProtocolCatalog::configure("raft", written, none);
    std::vector<std::string> warned_by_derive;
    Derivation(deployment, "atomic_broadcast", warned_by_derive).apply("raft", raft);  // options that the layer hides
    return raft.make(deployment);
  }

  /// What is outside may give up a bundle or a word of the replica: the replica says it again, and others pass bundles
  /// on, so all that its author knows then is that it does not know. One that has come is as good as handed over when
  /// its place is agreed, and not before.
  void on_own(const View& view, const Message& message, Outbox& out) {
    const auto* notice = message.body->as<DeliveryNotice>();
    if (!notice) return forward(view, message, out);
    const auto* bundle = notice->body->as<Bundle>();
    if (!bundle || bundle->author != view.self) return;
    const bool agreed = bundle->number <= handed_over_[view.self];
    notice->state != "delivered" || agreed ? tell(view, *notice, *bundle, out) : early_.push_back(*notice);
  }
  void tell(const View& view, const DeliveryNotice& notice, const Bundle& bundle, Outbox& out) {
    for (const BundledMessage& message : bundle.messages)
      if (message.body && message.to.contains(notice.to))
        forward(view, Message{view.self, unwrapped(notice, message.body)}, out);
  }

  void on_message(const View& view, const Message& message, Outbox& out) {
    if (const auto* bulk = message.body->as<BulkEnvelope>(); bulk && bulk->body) {
      forward(view, Message{message.from, bulk->body}, out);
    } else if (!view.peers.contains(message.from)) {
      out.emit(refusal(message.from, *message.body, "only members of the group have a place in its order"));
    } else if (message.body->as<Bundle>()) {
      on_bundle(view, message.from, std::static_pointer_cast<const Bundle>(message.body), out);
    } else {
      consult(view, message, out);
    }
  }

  /// Keeps a bundle until its turn, and sends it to all who may not have it.
  void on_bundle(const View& view, AgentId from, const BundlePtr& bundle, Outbox& out) {
    if (bundle->number <= handed_over_[bundle->author]) return;
    if (!bundles_.emplace(Name{bundle->author, bundle->number}, bundle).second) return;
    std::vector<AgentId> others;
    for (const AgentId id : view.peers)
      if (id != view.self && id != from && id != bundle->author) others.push_back(id);
    if (!others.empty()) out.multicast(std::move(others), bundle);
  }

  /// Gives the replica an input. What it wants done is done, but what it has agreed on waits for settle().
  void consult(const View& view, const Input& input, Outbox& out) {
    Outbox wanted;
    replica_->step(view, input, wanted);
    out.spend(wanted.spent());
    for (const Effect& effect : wanted.effects()) {
      if (const auto* set = std::get_if<SetTimer>(&effect)) {
        SetTimer rekeyed = *set;
        rekeyed.key = timer(kReplica + set->key.name, set->key.id);
        out.put(rekeyed);
      } else if (const auto* cancel = std::get_if<CancelTimer>(&effect)) {
        out.cancel_timer(timer(kReplica + cancel->key.name, cancel->key.id));
      } else if (const auto* send = std::get_if<Send>(&effect); !send || !send->body->as<ClientReply>()) {
        out.put(effect);  // no author needs a reply: its own replica tells it
      }
      const auto* emit = std::get_if<Emit>(&effect);
      const auto* executed = emit ? emit->event->as<Executed>() : nullptr;
      if (executed) ordered_.push_back(*executed);
    }
  }

  /// Hands over what has its turn, and asks for a place for what has been written, until there is nothing to do.
  void settle(const View& view, Outbox& out) {
    while (true) {
      const auto next = ordered_.empty() ? bundles_.end() : bundles_.find({ordered_[0].client, ordered_[0].request});
      if (next != bundles_.end()) {
        const BundlePtr bundle = next->second;
        bundles_.erase(next);
        hand_over(view, *bundle, out);
      } else if (!asked_ && !written_.empty()) {
        ask(view, out);
      } else {
        return;
      }
    }
  }

  void hand_over(const View& view, const Bundle& bundle, Outbox& out) {
    const Executed executed = ordered_.front();
    ordered_.pop_front();
    handed_over_[bundle.author] = bundle.number;
    if (bundle.author == view.self) {
      asked_ = nullptr;
      out.cancel_timer(timer(kRetry));
      out.emit(RequestCompleted{.request = executed.request, .result = executed.result});
      for (const DeliveryNotice& notice : std::exchange(early_, {})) tell(view, notice, bundle, out);
      return;
    }
    for (const BundledMessage& message : bundle.messages)
      if (message.body && message.to.contains(view.self)) forward(view, Message{bundle.author, message.body}, out);
  }

  void ask(const View& view, Outbox& out) {
    Bundle bundle;
    bundle.author = view.self;
    bundle.number = ++number_;
    bundle.messages.swap(written_);
    const BundlePtr shared = share(std::move(bundle));
    bundles_.emplace(Name{view.self, number_}, shared);
    out.broadcast(view.peers, shared);
    asked_ = view.crypto.sign(ClientRequest{.client = view.self, .number = number_});
    out.emit(RequestIssued{.request = number_, .digest = asked_->digest()});
    retries_ = 0;
    out.set_timer_after_send(timer(kRetry), retry_);
    consult(view, Message{view.self, asked_}, out);
  }

  const Duration retry_;
  std::uint32_t retries_ = 0;  ///< of the open request, up to kRetryDoublings
  const std::unique_ptr<Protocol> replica_;
  std::vector<BundledMessage> written_;           ///< by whoever is inside, since the last bundle
  std::uint64_t number_ = 0;                      ///< of its last bundle
  ClientRequestPtr asked_;                        ///< for a place for that; nullptr when it has one
  std::map<Name, BundlePtr> bundles_;             ///< that have not been handed over
  std::deque<Executed> ordered_;                  ///< that have their place but have not been handed over
  std::map<AgentId, std::uint64_t> handed_over_;  ///< the last bundle of each author
  std::vector<DeliveryNotice> early_;             ///< who has the last bundle, while its place is not agreed
};

const bool registered = LayerCatalog::add<AtomicBroadcast>(
    {.name = "atomic_broadcast",
     .family = "delivery",
     .summary = "total order within a group, agreed by consensus",
     .about =
         "Like `sequencer`, but each member runs a Raft replica, and the replicas agree on the order. It tolerates the "
         "crash of any minority. Messages to other groups are not carried. Use it inside `exactly_once` and `fifo`.",
     .example = "- { group: peer, count: 5, stack: [exactly_once, fifo, atomic_broadcast, traffic], traffic: { "
                "pattern: all } }"});

}  // namespace
}  // namespace conclave
