// Unison: consensus with a fixed leader, which is the first replica, and one round of votes.
//
//   client     leader      other replicas
//     |--request->|              |
//     |           |--proposal--->|     the batch of requests for the next slot
//     |           |<----vote---->|     all to all; one vote per slot, for the first proposal
//     |<--reply---|<-------------|     a quorum of votes decides; slots are executed in order
//
// Safety. A replica votes once per slot, and two quorums of floor((n + f) / 2) + 1 share an honest replica. So at most
// one value per slot gets a quorum, even if the leader equivocates.
//
// Liveness needs an honest leader and reliable links, because there is no view change and no retransmission. To
// tolerate message loss, add a layer to the replicas and to the clients: `[at_least_once, unison]` and
// `[at_least_once, consensus_client]`.
//
// Without faults a slot takes n - 1 proposals, n (n - 1) votes and two message delays.

#include <map>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/service.hpp"
#include "words/consensus/events.hpp"

namespace unison_protocol {

using namespace conclave;

struct UnisonProposal : RecordOf<UnisonProposal> {
  static constexpr std::string_view kName = "unison_proposal";
  std::uint64_t slot = 0;
  BatchPtr batch;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("batch", self.batch);
    field("signature", self.signature);
  }
  // Role, phase, view and slot: faults select messages by these.
  Meaning meaning() const { return {MessageRole::proposal, "propose", 0, slot}; }
};

struct UnisonVote : RecordOf<UnisonVote> {
  static constexpr std::string_view kName = "unison_vote";
  std::uint64_t slot = 0;
  Digest digest;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "vote", 0, slot}; }
};

class Unison final : public Protocol {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    std::uint32_t batch = 64;
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("f", &Options::f, std::string(kResilienceMeaning))
                                    .add("batch", &Options::batch, "maximum number of requests per slot", {.least = 1});
      return table;
    }
  };

  Unison(const Options& options, const Deployment& deployment)
      : n_(deployment.group.agents.count),
        quorum_(byzantine_quorum(n_, options.f.value_or(most_faulty(n_)))),
        batch_max_(options.batch) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(input, [&](const Message& message) {
      if (message.body->as<ClientRequest>()) {
        service_.admit(view, std::static_pointer_cast<const ClientRequest>(message.body), out);
        return propose(view, out);
      }
      if (!view.peers.contains(message.from)) return;
      dispatch<UnisonProposal, UnisonVote>(
          *message.body, Overload{
                             [&](const UnisonProposal& proposal) { on_proposal(view, message.from, proposal, out); },
                             [&](const UnisonVote& vote) { on_vote(view, message.from, vote, out); },
                         });
    });
  }

 private:
  /// Number of slots accepted beyond the last executed one. It bounds the memory that a Byzantine replica can fill.
  static constexpr std::uint64_t kSlotsOpen = 16;

  struct Slot {
    BatchPtr batch;  ///< the proposal that this replica voted for
    VoteSet voters;  ///< voters for any value, so that each is counted once
    std::map<Digest, VoteSet> votes;
  };

  void propose(const View& view, Outbox& out) {
    if (view.self != leader(view) || proposed_ > executed_ || !service_.waiting()) return;
    const auto proposal = view.crypto.sign(
        UnisonProposal{.slot = ++proposed_, .batch = share(Batch{.requests = service_.batch(batch_max_, {})})});
    out.emit(Proposed{.view = 0, .sequence = proposal->slot, .digest = proposal->batch->digest()});
    out.broadcast(view.peers, proposal);
    on_proposal(view, view.self, *proposal, out);
  }

  void on_proposal(const View& view, AgentId from, const UnisonProposal& proposal, Outbox& out) {
    if (from != leader(view) || !open(proposal.slot) || !sound(view, proposal)) return;
    Slot& slot = slots_[proposal.slot];
    if (slot.batch) return;  // a second proposal gets no vote
    slot.batch = proposal.batch;
    const Digest digest = slot.batch->digest();
    out.emit(Voted{.phase = "vote", .view = 0, .sequence = proposal.slot, .digest = digest});
    const auto vote = view.crypto.sign(UnisonVote{.slot = proposal.slot, .digest = digest});
    out.broadcast(view.peers, vote);
    on_vote(view, view.self, *vote, out);
  }

  /// True if the leader signed the proposal and each client signed its request.
  bool sound(const View& view, const UnisonProposal& proposal) const {
    if (!proposal.batch || !proposal.batch->complete()) return false;
    if (proposal.batch->requests.size() > batch_max_) return false;
    for (const ClientRequestPtr& request : proposal.batch->requests)
      if (!service_.authentic(view, request)) return false;
    return view.crypto.verify(proposal, leader(view));
  }

  void on_vote(const View& view, AgentId from, const UnisonVote& vote, Outbox& out) {
    if (!open(vote.slot) || !view.crypto.verify(vote, from)) return;
    Slot& slot = slots_[vote.slot];
    const std::uint32_t rank = view.peers.rank(from);
    if (!slot.voters.add(rank, n_)) return;
    VoteSet& votes = slot.votes[vote.digest];
    votes.add(rank, n_);
    if (votes.count() == quorum_)
      out.emit(Certified{.phase = "vote",
                         .view = 0,
                         .sequence = vote.slot,
                         .digest = vote.digest,
                         .group_first = view.peers.first,
                         .voters = votes.words()});
    execute(view, out);
  }

  /// Executes decided slots in order. The leader then proposes the next one.
  void execute(const View& view, Outbox& out) {
    while (!slots_.empty() && slots_.begin()->first == executed_ + 1) {
      const Slot& slot = slots_.begin()->second;
      if (!slot.batch) return;
      const Digest digest = slot.batch->digest();
      const auto votes = slot.votes.find(digest);
      if (votes == slot.votes.end() || votes->second.count() < quorum_) return;
      executed_++;
      out.emit(Decided{.view = 0, .sequence = executed_, .digest = digest});
      service_.execute(view, 0, executed_, digest, slot.batch->requests, out);
      slots_.erase(slots_.begin());
      propose(view, out);
    }
  }

  AgentId leader(const View& view) const { return view.peers.first; }
  bool open(std::uint64_t slot) const { return slot > executed_ && slot <= executed_ + kSlotsOpen; }

  const std::uint32_t n_;
  const std::uint32_t quorum_;
  const std::uint32_t batch_max_;
  Service service_;                      ///< pending requests, execution, replies to clients
  std::map<std::uint64_t, Slot> slots_;  ///< open slots for which a message has arrived
  std::uint64_t proposed_ = 0;
  std::uint64_t executed_ = 0;
};

const bool registered =
    ProtocolCatalog::add<Unison>({.name = "unison",
                                  .family = "consensus",
                                  .summary = "a leader proposes, everyone votes, a quorum decides",
                                  .traits = {.reads = "crypto", .replica = {.quorum = QuorumRule::byzantine}}});

// Every scenario runs these checks, unless it declines them.
const bool promised =
    declare_promises("unison", {.checks = "agreement, validity, integrity, total_order, certificates"});

}  // namespace unison_protocol
