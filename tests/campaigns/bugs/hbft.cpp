// hBFT: Duan, Peisert and Levitt, "hBFT: Speculative Byzantine Fault Tolerance With Minimum Cost", IEEE TDSC 12, 2015.
// n = 3f + 1 replicas decide after two message delays, one less than PBFT; so an honest one can execute what the others
// drop. The run is from ByzzBench, github.com/joaomlneto/byzzbench, `schedules/hbft-known-violation-reproduced.json` of
// the branch hbft-bug-detection.
//
//   leader      everyone
//     |--prepare-->|
//     |<--commit-->|     2f + 1 of them decide
//
// A replica commits what its leader has prepared. If f + 1 commit something else, it gives up on the view.
//
// The wrong rule (`original`): the leader of a new view collects 2f + 1 reports of what replicas have committed to, and
// orders again what f + 1 of them name. That would do if all who made the decision were honest.
//
// The run. Replica 0 leads view 0 and lies.
//   view 0  It prepares a for replicas 1 and 2, and b for replica 3. Replica 2 alone sees that three commit to a, and
//           decides a.
//   view 1  Replicas 0 (b, a lie), 1 (a) and 3 (b) report: b is named twice. Replicas 1 and 3 decide b.
//
// The repair (`repaired`) is the third phase of PBFT: 2f + 1 commits are a certificate, and who has one says so; 2f + 1
// who have one decide. Reports show the newest certificate, and it binds the new leader. A decision leaves f + 1 honest
// replicas with a certificate, and one of them is among any 2f + 1 that report.
//
// Of the paper's protocol this is agreement and view change. Its checkpoints, by which clients that see different
// results make replicas converge, would come later than the run.

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "campaigns/bugs/single_slot.hpp"

namespace conclave {

enum class HbftRule { original, repaired };
template <>
struct Choices<HbftRule> {
  static constexpr std::pair<HbftRule, std::string_view> kNames[] = {{HbftRule::original, "original"},
                                                                     {HbftRule::repaired, "repaired"}};
};

namespace {

/// What a leader signs: its request for a view.
struct HbftPrepare : RecordOf<HbftPrepare> {
  static constexpr std::string_view kName = "hbft_prepare";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  BatchPtr batch;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("batch", self.batch);
    field("signature", self.signature);
  }
};
using HbftPreparePtr = std::shared_ptr<const HbftPrepare>;

/// COMMIT.
struct HbftCommit : RecordOf<HbftCommit> {
  static constexpr std::string_view kName = "hbft_commit";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  Digest digest;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "commit", view, slot}; }
};
using HbftCommitPtr = std::shared_ptr<const HbftCommit>;

/// A quorum has committed to this.
struct HbftCertificate : RecordOf<HbftCertificate> {
  static constexpr std::string_view kName = "hbft_certificate";
  HbftPreparePtr prepare;
  QuorumProof commits;
  static void fields(auto& self, auto& field) {
    field("prepare", self.prepare);
    field("commits", self.commits);
  }
};
using HbftCertificatePtr = std::shared_ptr<const HbftCertificate>;

/// The sender has a certificate. Only the repaired protocol says so.
struct HbftCertified : RecordOf<HbftCertified> {
  static constexpr std::string_view kName = "hbft_certified";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  Digest digest;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("digest", self.digest);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "certified", view, slot}; }
};
using HbftCertifiedPtr = std::shared_ptr<const HbftCertified>;

/// VIEW-CHANGE: what a replica has committed to last.
struct HbftViewChange : RecordOf<HbftViewChange> {
  static constexpr std::string_view kName = "hbft_view_change";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  HbftPreparePtr committed;        ///< may be missing
  HbftCertificatePtr certificate;  ///< the newest; may be missing
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("committed", self.committed);
    field("certificate", self.certificate);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "view-change", view, slot}; }
};
using HbftViewChangePtr = std::shared_ptr<const HbftViewChange>;
using HbftViewChanges = std::vector<HbftViewChangePtr>;

/// PREPARE, and in later views NEW-VIEW: a request, and the reports that allow it.
struct HbftProposal : RecordOf<HbftProposal> {
  static constexpr std::string_view kName = "hbft_proposal";
  HbftPreparePtr prepare;
  HbftViewChanges changes;
  static void fields(auto& self, auto& field) {
    field("prepare", self.prepare);
    field("changes", self.changes);
  }
  Meaning meaning() const {
    if (!prepare) return {MessageRole::proposal, "prepare"};
    return {MessageRole::proposal, "prepare", prepare->view, prepare->slot};
  }
};

/// `original`: what f + 1 have committed to. Nullptr if the leader is free.
BatchPtr named_by_some(const HbftViewChanges& changes, std::uint32_t f) {
  std::map<Digest, std::uint32_t> named;
  for (const HbftViewChangePtr& change : changes)
    if (change->committed && ++named[change->committed->batch->digest()] == honest_witness(f))
      return change->committed->batch;
  return nullptr;
}

/// `repaired`: what the newest certificate says. Nullptr if the leader is free.
BatchPtr certified_last(const HbftViewChanges& changes) {
  HbftPreparePtr newest;
  for (const HbftViewChangePtr& change : changes)
    if (change->certificate && (!newest || newest->view < change->certificate->prepare->view))
      newest = change->certificate->prepare;
  return newest ? newest->batch : nullptr;
}

class Hbft final : public SingleSlot {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    HbftRule rule = HbftRule::original;
    Duration timeout = std::chrono::milliseconds(20);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("rule", &Options::rule,
                   "when a replica decides; original: once a quorum has committed; repaired: once a quorum knows that "
                   "a quorum has")
              .add("timeout", &Options::timeout, "patience with view 0; it doubles with each view",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Hbft(const Options& options, const Deployment& deployment)
      : SingleSlot(deployment.group.agents, options.f, options.timeout), rule_(options.rule) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

 protected:
  void propose(const View& view, Outbox& out) override {
    if (leader(view_number()) != view.self || committed_in(view_number())) return;
    const HbftViewChanges changes = changes_.about(view_number(), quorum());
    if (view_number() > 0 && changes.empty()) return;
    const BatchPtr obliged = obligation(changes);
    const BatchPtr batch = obliged ? obliged : wanted();
    if (!batch) return;
    const auto prepare = view.crypto.sign(HbftPrepare{.slot = slot(), .view = view_number(), .batch = batch});
    out.emit(Proposed{.view = view_number(), .sequence = slot(), .digest = batch->digest()});
    out.broadcast(view.peers, share(HbftProposal{.prepare = prepare, .changes = changes}));
    commit(view, prepare, out);
  }

  void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) override {
    const auto as = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(body); };
    dispatch<HbftProposal, HbftCommit, HbftCertified, HbftViewChange>(
        *body, Overload{
                   [&](const HbftProposal& proposal) { on_proposal(view, proposal, out); },
                   [&](const HbftCommit& commit) { on_commit(view, from, as(commit), out); },
                   [&](const HbftCertified& certified) { on_certified(view, from, as(certified), out); },
                   [&](const HbftViewChange& change) { on_view_change(view, from, as(change), out); },
               });
  }

  void give_up(const View& view, Outbox& out) override {
    if (view_number() > 0 && changes_.reached(view_number()) < quorum())
      return out.broadcast(view.peers, changes_.of(view.self));  // it may have been lost
    change_view(view, view_number() + 1, out);
  }

  bool proves(const View& view, const SlotDecided& decided) const override {
    return rule_ == HbftRule::original ? proven_by<HbftCommit>(view, decided, quorum())
                                       : proven_by<HbftCertified>(view, decided, quorum());
  }

  void forget() override {
    committed_.reset();
    certificate_.reset();
    commits_.clear();
    certified_.clear();
    changes_.clear();
  }

  std::string phase() const override { return committed_in(view_number()) ? "commit" : "prepare"; }

 private:
  std::uint32_t quorum() const { return byzantine_quorum(n_, f_); }
  bool committed_in(std::uint64_t number) const { return committed_ && committed_->view == number; }
  BatchPtr obligation(const HbftViewChanges& changes) const {
    return rule_ == HbftRule::original ? named_by_some(changes, f_) : certified_last(changes);
  }

  static HbftCommit commit_to(const HbftPrepare& prepare) {
    return {.slot = prepare.slot, .view = prepare.view, .digest = prepare.batch->digest()};
  }

  /// True if the leader of its view has signed it.
  bool sound(const View& view, const HbftPreparePtr& prepare) const {
    return prepare && prepare->slot == slot() && SingleSlot::sound(view, prepare->batch) &&
           view.crypto.verify(*prepare, leader(prepare->view));
  }
  bool sound(const View& view, const HbftCertificate& certificate) const {
    return sound(view, certificate.prepare) && certificate.commits.count() >= quorum() &&
           view.crypto.verify(certificate, commit_to(*certificate.prepare), view.peers, certificate.commits);
  }
  bool sound(const View& view, const HbftViewChange& change, AgentId from) const {
    return view.peers.contains(from) && change.slot == slot() && view.crypto.verify(change, from) &&
           (!change.committed || (change.committed->view < change.view && sound(view, change.committed))) &&
           (!change.certificate ||
            (sound(view, *change.certificate) && change.certificate->prepare->view < change.view));
  }

  void on_proposal(const View& view, const HbftProposal& proposal, Outbox& out) {
    const HbftPreparePtr& prepare = proposal.prepare;
    if (!sound(view, prepare)) return;
    remember(prepare->batch);
    if (prepare->view < view_number()) return;
    if (prepare->view > 0) {
      VoteSet reporters;
      for (const HbftViewChangePtr& change : proposal.changes) {
        if (!change || change->view != prepare->view || !sound(view, *change, change->signature.signer)) return;
        reporters.add(view.peers.rank(change->signature.signer), n_);
      }
      if (reporters.count() < quorum() || proposal.changes.size() != reporters.count()) return;
      const BatchPtr obliged = obligation(proposal.changes);
      if (obliged && obliged->digest() != prepare->batch->digest()) return;
      if (prepare->view > view_number()) change_view(view, prepare->view, out);
    }
    commit(view, prepare, out);
  }

  /// Commits to one request a view.
  void commit(const View& view, const HbftPreparePtr& prepare, Outbox& out) {
    if (prepare->view != view_number() || committed_in(prepare->view)) return;
    committed_ = prepare;
    remember(prepare->batch);
    out.emit(Voted{.phase = "commit", .view = prepare->view, .sequence = slot(), .digest = prepare->batch->digest()});
    const auto vote = view.crypto.sign(commit_to(*prepare));
    out.broadcast(view.peers, vote);
    on_commit(view, view.self, vote, out);
  }

  void on_commit(const View& view, AgentId from, const HbftCommitPtr& vote, Outbox& out) {
    if (!SingleSlot::sound(view, *vote, from)) return;
    const std::vector<HbftCommitPtr> alike = commits_.add(from, vote);
    // That decides it, says the paper.
    if (rule_ == HbftRule::original && alike.size() >= quorum() && find(vote->digest)) return decide(view, alike, out);
    if (!committed_in(vote->view) || vote->view != view_number()) return;
    if (committed_->batch->digest() != vote->digest) {
      if (alike.size() >= honest_witness(f_)) give_up(view, out);
    } else if (alike.size() >= quorum()) {
      certify(view, alike, out);
    }
  }

  /// A quorum has committed in this view to what this replica has. Who has left a view has reported that it has no
  /// certificate of it, and makes none.
  void certify(const View& view, const std::vector<HbftCommitPtr>& commits, Outbox& out) {
    if (certificate_ && certificate_->prepare == committed_) return;
    certificate_ = share(
        HbftCertificate{.prepare = committed_, .commits = view.crypto.prove(view.peers, commits, ProofForm::list)});
    const Digest digest = committed_->batch->digest();
    out.emit(Certified{.phase = "commit",
                       .view = view_number(),
                       .sequence = slot(),
                       .digest = digest,
                       .group_first = view.peers.first,
                       .voters = certificate_->commits.voters});
    const auto certified = view.crypto.sign(HbftCertified{.slot = slot(), .view = view_number(), .digest = digest});
    out.broadcast(view.peers, certified);
    on_certified(view, view.self, certified, out);
  }

  void on_certified(const View& view, AgentId from, const HbftCertifiedPtr& certified, Outbox& out) {
    if (rule_ == HbftRule::original || !SingleSlot::sound(view, *certified, from)) return;
    const std::vector<HbftCertifiedPtr> alike = certified_.add(from, certified);
    if (alike.size() >= quorum() && find(certified->digest)) decide(view, alike, out);
  }

  /// Enters a view and says what it has committed to.
  void change_view(const View& view, std::uint64_t next, Outbox& out) {
    enter_view(next, out);
    const auto change = view.crypto.sign(
        HbftViewChange{.slot = slot(), .view = next, .committed = committed_, .certificate = certificate_});
    out.broadcast(view.peers, change);
    on_view_change(view, view.self, change, out);
  }

  void on_view_change(const View& view, AgentId from, const HbftViewChangePtr& change, Outbox& out) {
    if (!sound(view, *change, from) || !changes_.add(from, change)) return;
    if (change->view >= view_number() && changes_.reached(view_number()) == quorum()) wait_again(out);
    if (const auto later = changes_.pulled_to(view_number(), honest_witness(f_))) change_view(view, *later, out);
    propose(view, out);
  }

  const HbftRule rule_;
  HbftPreparePtr committed_;        ///< to what, last
  HbftCertificatePtr certificate_;  ///< the newest
  SlotVotes<HbftCommit> commits_;
  SlotVotes<HbftCertified> certified_;
  ViewReports<HbftViewChange> changes_;
};

const bool registered = ProtocolCatalog::add<Hbft>(
    {.name = "hbft",
     .family = "consensus",
     .summary = "decides after two delays with 3f + 1 replicas; one can execute what the others drop"});

}  // namespace
}  // namespace conclave
