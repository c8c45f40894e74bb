// Chained HotStuff and Fast-HotStuff, committing across a gap.
//   Yin, Malkhi, Reiter, Gueta and Abraham, "HotStuff: BFT Consensus in the Lens of Blockchain", arXiv 1803.05069,
//   section 5. Without the paper's dummy blocks, as github.com/relab/hotstuff had it: issue 249 there.
//   Jalalzai, Niu, Feng and Gai, "Fast-HotStuff", arXiv 2010.11454, with a wrong rule that the same repository keeps
//   for tests: `twins/vulnfhs.go`.
//
//   leader of view v       everyone        leader of view v + 1
//     |------- block --------->|                    |     it holds the certificate of the block before
//     |                        |------- vote ------>|     a quorum of votes is the block's certificate
//
// A block is committed when its certificate and those of its descendants make a chain: of two blocks in Fast-HotStuff,
// of three in HotStuff. Whoever waits too long goes to the next view and reports its newest certificate, and a leader
// without the certificate of the view before extends the newest of a quorum of reports.
//
// The wrong rule (`original`): any two or three certified blocks in a row will do. The paper of HotStuff says so too,
// but there every view has a block, if only a dummy, so that blocks in a row are from views in a row.
//
// The run. Nobody lies. Who collects the votes for a block alone sees its certificate, and is cut off until the next
// one.
//   view 1  B. Replica 1 has its certificate.
//   view 4  Replicas 0, 2 and 3 know of none: A, beside B. Replica 2 has its certificate.
//   view 6  Replicas 0, 1 and 3 know that of B: B', after B. Replica 3 has its certificate, and in Fast-HotStuff it
//           commits B.
//   view 8  Replicas 0, 1 and 2 know that of A, newer than that of B: A', after A. Replica 0 commits A.
// HotStuff takes two more blocks to come to the same.
//
// The repair (`repaired`): the blocks must be from views in a row. Then whoever votes for the last of them has a newer
// certificate than any other branch can have, and a quorum has voted.
//
// There are few blocks, so each proposal and each report shows all of them.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "campaigns/bugs/view_reports.hpp"
#include "core/catalog.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/service.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class ChainRule { original, repaired };
template <>
struct Choices<ChainRule> {
  static constexpr std::pair<ChainRule, std::string_view> kNames[] = {{ChainRule::original, "original"},
                                                                      {ChainRule::repaired, "repaired"}};
};

namespace {

/// A quorum has voted for a block.
struct ChainCertificate : RecordOf<ChainCertificate> {
  static constexpr std::string_view kName = "chain_certificate";
  std::uint64_t view = 0;
  std::uint64_t height = 0;
  Digest block;
  QuorumProof votes;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("height", self.height);
    field("block", self.block);
    field("votes", self.votes);
  }
};
using ChainCertificatePtr = std::shared_ptr<const ChainCertificate>;

/// What the leader of a view signs. Its parent is the block that the certificate is about; the first has neither.
struct ChainBlock : RecordOf<ChainBlock> {
  static constexpr std::string_view kName = "chain_block";
  std::uint64_t view = 0;
  ChainCertificatePtr certificate;
  BatchPtr batch;
  Signature signature;
  Memo<Digest> digest_memo{};
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("certificate", self.certificate);
    field("batch", self.batch);
    field("signature", self.signature);
  }
  Digest digest() const {
    return digest_memo.get([this] { return Digest::of(encode().bytes); });
  }
};
using ChainBlockPtr = std::shared_ptr<const ChainBlock>;
using Chain = std::vector<ChainBlockPtr>;  ///< from the first block on

struct ChainVote : RecordOf<ChainVote> {
  static constexpr std::string_view kName = "chain_vote";
  std::uint64_t view = 0;
  std::uint64_t height = 0;
  Digest block;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("height", self.height);
    field("block", self.block);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "vote", view, height}; }
};
using ChainVotePtr = std::shared_ptr<const ChainVote>;

/// NEW-VIEW: the sender has entered this view, and this is the newest certificate that it knows.
struct ChainReport : RecordOf<ChainReport> {
  static constexpr std::string_view kName = "chain_report";
  std::uint64_t view = 0;
  ChainCertificatePtr certificate;  ///< missing at first
  Chain chain;                      ///< up to the certified block
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("certificate", self.certificate);
    field("chain", self.chain);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "new-view", view}; }
  /// Of the view of the certificate; 0 without one.
  std::uint64_t certified() const { return certificate ? certificate->view : 0; }
};
using ChainReportPtr = std::shared_ptr<const ChainReport>;

/// A block, all before it, and the reports that made the leader extend just that one; none if it has the certificate of
/// the view before, and none in HotStuff, which trusts in locks.
struct ChainProposal : RecordOf<ChainProposal> {
  static constexpr std::string_view kName = "chain_proposal";
  Chain chain;
  std::vector<ChainReportPtr> reports;
  static void fields(auto& self, auto& field) {
    field("chain", self.chain);
    field("reports", self.reports);
  }
  Meaning meaning() const {
    if (chain.empty() || !chain.back()) return {MessageRole::proposal, "propose"};
    return {MessageRole::proposal, "propose", chain.back()->view, chain.size()};
  }
};

/// `kLength` certified blocks in a row commit the first of them.
template <std::size_t kLength>
class Chained : public Protocol {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    ChainRule rule = ChainRule::original;
    Duration timeout = std::chrono::milliseconds(20);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("rule", &Options::rule,
                   "which certified blocks in a row commit the first; original: any; repaired: those of views in a row")
              .add("timeout", &Options::timeout, "patience with view 1; it doubles with each view",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Chained(const Options& options, const Deployment& deployment)
      : replicas_(deployment.group.agents),
        f_(options.f.value_or(most_faulty(replicas_.count))),
        rule_(options.rule),
        timeout_(options.timeout) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Message& message) { hear(view, message.from, message.body, out); },
        [&](const TimerFired&) {
          patient_ = false;
          if (!unfinished()) return;
          out.emit(PhaseTimedOut{.phase = "propose", .view = view_, .sequence = certified_.size() + 1});
          if (view_ <= certified_view() + 1 || reports_.reached(view_) >= quorum()) enter(view_ + 1, out);
          report(view, out);
          wait(out);
        },
        [&](const Restarted&) { wait_again(out); });
  }

 private:
  static constexpr TimerKey kPatience{};
  static constexpr std::uint64_t kDoublingsMax = 6;
  /// Votes for views so far ahead are not kept.
  static constexpr std::uint64_t kViewsAhead = 16;

  std::uint32_t quorum() const { return replicas_.count - f_; }
  /// Each leads two views in a row: with four replicas of which one is silent, no three others lead one after the
  /// other.
  AgentId leader(std::uint64_t number) const { return replicas_[number / 2 % replicas_.count]; }
  std::uint64_t certified_view() const { return certificate_ ? certificate_->view : 0; }

  void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
    const auto as = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(body); };
    if (const auto* request = body->as<ClientRequest>()) {
      const Service::Admission admission = service_.admit(view, as(*request), out);
      if (admission == Service::Admission::forged) return;
      if (admission == Service::Admission::known) asked_again_ = true;
      wait(out);
      return propose(view, out);
    }
    if (!view.peers.contains(from)) return;
    dispatch<ChainProposal, ChainVote, ChainReport>(
        *body, Overload{
                   [&](const ChainProposal& proposal) { on_proposal(view, proposal, out); },
                   [&](const ChainVote& vote) { on_vote(view, from, as(vote), out); },
                   [&](const ChainReport& report) { on_report(view, from, as(report), out); },
               });
  }

  // Proposing.

  /// True if there is something to order, or ordered and not committed here or, as it seems, elsewhere.
  bool unfinished() const { return service_.waiting() || asked_again_ || holds_requests(executed_); }
  /// True if a block from this one on holds a request.
  bool holds_requests(std::size_t from) const {
    for (std::size_t i = from; i < certified_.size(); i++)
      if (!certified_[i]->batch->requests.empty()) return true;
    return false;
  }

  void propose(const View& view, Outbox& out) {
    if (leader(view_) != view.self || proposed_ == view_) return;
    // What this leader knows to be committed, the others learn from its proposal.
    if (!unfinished() && !holds_requests(certified_.size() - std::min(certified_.size(), kLength))) return;
    std::vector<ChainReportPtr> reports;
    if (certified_view() + 1 != view_) {
      reports = reports_.about(view_, quorum());
      if (reports.empty()) return;
    }
    std::set<RequestName> under_way;
    for (const ChainBlockPtr& block : certified_)
      for (const ClientRequestPtr& request : block->batch->requests)
        under_way.emplace(request->client, request->number);
    Chain chain = certified_;
    chain.push_back(view.crypto.sign(ChainBlock{
        .view = view_, .certificate = certificate_, .batch = share(Batch{.requests = service_.batch(1, under_way)})}));
    proposed_ = view_;
    out.emit(Proposed{.view = view_, .sequence = chain.size(), .digest = chain.back()->digest()});
    const auto proposal = share(ChainProposal{
        .chain = std::move(chain), .reports = kLength == 2 ? std::move(reports) : std::vector<ChainReportPtr>()});
    out.broadcast(view.peers, proposal);
    on_proposal(view, *proposal, out);
  }

  // Voting.

  void on_proposal(const View& view, const ChainProposal& proposal, Outbox& out) {
    if (!sound(view, proposal.chain)) return;
    const ChainBlockPtr& block = proposal.chain.back();
    const Chain before(proposal.chain.begin(), std::prev(proposal.chain.end()));
    if (block->certificate) learn(view, block->certificate, before, out);
    if (newest_.empty() || newest_.back()->view < block->view) {
      newest_ = proposal.chain;
      certify(view, out);  // votes may have come before
    }
    if (block->view < view_ || block->view <= voted_ || !allowed(view, proposal)) return;
    if (block->view > view_) enter(block->view, out);
    voted_ = block->view;
    out.emit(Voted{.phase = "vote", .view = view_, .sequence = proposal.chain.size(), .digest = block->digest()});
    const auto vote =
        view.crypto.sign(ChainVote{.view = view_, .height = proposal.chain.size(), .block = block->digest()});
    const AgentId next = leader(view_ + 1);
    next == view.self ? on_vote(view, next, vote, out) : out.send(next, vote);
  }

  /// True if every block is signed by its leader and extends the one before, which a quorum has voted for.
  bool sound(const View& view, const Chain& chain) const {
    for (std::size_t i = 0; i < chain.size(); i++) {
      const ChainBlockPtr& block = chain[i];
      if (!block || !block->batch || !block->batch->complete() || block->batch->requests.size() > 1) return false;
      for (const ClientRequestPtr& request : block->batch->requests)
        if (!service_.authentic(view, request)) return false;
      if (!view.crypto.verify(*block, leader(block->view))) return false;
      if (i == 0 ? block->certificate != nullptr
                 : !certifies(view, block->certificate, chain[i - 1], i) || block->view <= chain[i - 1]->view)
        return false;
    }
    return !chain.empty();
  }

  bool certifies(const View& view, const ChainCertificatePtr& certificate, const ChainBlockPtr& block,
                 std::size_t height) const {
    return certificate && certificate->view == block->view && certificate->height == height &&
           certificate->block == block->digest() && certificate->votes.count() >= quorum() &&
           view.crypto.verify(
               *certificate,
               ChainVote{.view = certificate->view, .height = certificate->height, .block = certificate->block},
               view.peers, certificate->votes);
  }

  /// Fast-HotStuff: the leader must show that it extends the newest certificate of a quorum. HotStuff: the block must
  /// extend the one that this replica is locked on, or a newer certificate.
  bool allowed(const View& view, const ChainProposal& proposal) const {
    const ChainBlockPtr& block = proposal.chain.back();
    const std::uint64_t extended = block->certificate ? block->certificate->view : 0;
    if constexpr (kLength == 3) {
      return !locked_ || extended > locked_->view ||
             std::find_if(proposal.chain.begin(), proposal.chain.end(), [&](const auto& each) {
               return each->digest() == locked_->digest();
             }) != proposal.chain.end();
    } else {
      if (extended + 1 == block->view) return true;
      VoteSet reporters;
      for (const ChainReportPtr& report : proposal.reports) {
        if (!report || report->view != block->view || !sound(view, *report, report->signature.signer)) return false;
        if (report->certified() > extended) return false;
        reporters.add(view.peers.rank(report->signature.signer), view.peers.count);
      }
      return reporters.count() >= quorum();
    }
  }

  void on_vote(const View& view, AgentId from, const ChainVotePtr& vote, Outbox& out) {
    if (leader(vote->view + 1) != view.self || vote->view > view_ + kViewsAhead || !view.crypto.verify(*vote, from))
      return;
    votes_[vote->view].try_emplace(from, vote);
    certify(view, out);
  }

  /// Makes the certificate of the newest block that this replica knows, once a quorum has voted for it.
  void certify(const View& view, Outbox& out) {
    if (newest_.empty() || newest_.back()->view <= certified_view()) return;
    const ChainBlockPtr& block = newest_.back();
    std::vector<ChainVotePtr> votes;
    for (const auto& [replica, vote] : votes_[block->view])
      if (vote->block == block->digest() && vote->height == newest_.size()) votes.push_back(vote);
    if (votes.size() < quorum()) return;
    auto proof = view.crypto.prove(view.peers, votes, ProofForm::list);
    out.emit(Certified{.phase = "vote",
                       .view = block->view,
                       .sequence = newest_.size(),
                       .digest = block->digest(),
                       .group_first = view.peers.first,
                       .voters = proof.voters});
    learn(view,
          share(ChainCertificate{
              .view = block->view, .height = newest_.size(), .block = block->digest(), .votes = std::move(proof)}),
          newest_, out);
    propose(view, out);
  }

  // Committing.

  /// A certificate for the last block of the chain.
  void learn(const View& view, const ChainCertificatePtr& certificate, const Chain& chain, Outbox& out) {
    if (certificate->view > certified_view()) {
      certificate_ = certificate;
      certified_ = chain;
      votes_.erase(votes_.begin(), votes_.upper_bound(certificate->view));
      if (certificate->view >= view_) enter(certificate->view + 1, out);
    }
    if (chain.size() < 2) return;
    const ChainBlockPtr& parent = chain[chain.size() - 2];
    if (!locked_ || locked_->view < parent->view) locked_ = parent;
    if (chain.size() < kLength) return;
    const std::size_t first = chain.size() - kLength;
    if (rule_ == ChainRule::repaired && chain.back()->view != chain[first]->view + kLength - 1) return;
    if (executed_ <= first) asked_again_ = false;
    for (; executed_ <= first; executed_++) {
      const ChainBlockPtr& block = chain[executed_];
      out.emit(Decided{.view = block->view, .sequence = executed_ + 1, .digest = block->digest()});
      service_.execute(view, block->view, executed_ + 1, block->digest(), block->batch->requests, out);
    }
  }

  // Views.

  void enter(std::uint64_t next, Outbox& out) {
    view_ = next;
    out.emit(ViewEntered{.view = view_, .leader = leader(view_)});
    out.cancel_timer(kPatience);
    wait_again(out);
  }

  void wait_again(Outbox& out) {
    patient_ = false;
    wait(out);
  }

  void wait(Outbox& out) {
    if (patient_ || !unfinished()) return;
    patient_ = true;
    const std::uint64_t since = view_ - std::min(view_, certified_view() + 1);
    out.set_timer(kPatience, timeout_ * (std::int64_t{1} << std::min(since, kDoublingsMax)));
  }

  ChainReportPtr sign_report(const View& view) const {
    return view.crypto.sign(ChainReport{.view = view_, .certificate = certificate_, .chain = certified_});
  }

  /// Says in which view it is.
  void report(const View& view, Outbox& out) {
    const auto report = sign_report(view);
    out.broadcast(view.peers, report);
    on_report(view, view.self, report, out);
  }

  bool sound(const View& view, const ChainReport& report, AgentId from) const {
    if (!view.peers.contains(from) || !view.crypto.verify(report, from)) return false;
    if (!report.certificate) return report.chain.empty();
    return report.certificate->view < report.view && sound(view, report.chain) &&
           certifies(view, report.certificate, report.chain.back(), report.chain.size());
  }

  void on_report(const View& view, AgentId from, const ChainReportPtr& report, Outbox& out) {
    if (!sound(view, *report, from)) return;
    if (report->certificate) learn(view, report->certificate, report->chain, out);
    if (report->certified() < certified_view()) out.send(from, sign_report(view));  // it has missed that
    if (!reports_.add(from, report)) return;
    if (report->view >= view_ && reports_.reached(view_) == quorum()) wait_again(out);
    if (const auto later = reports_.pulled_to(view_, honest_witness(f_))) {
      enter(*later, out);
      this->report(view, out);
    }
    propose(view, out);
  }

  const AgentRange replicas_;
  const std::uint32_t f_;
  const ChainRule rule_;
  const Duration timeout_;
  Service service_;

  std::uint64_t view_ = 1;
  std::uint64_t proposed_ = 0;  ///< the last view in which this replica has
  std::uint64_t voted_ = 0;     ///< likewise
  bool patient_ = false;        ///< the timer is set

  ChainCertificatePtr certificate_;  ///< the newest
  Chain certified_;                  ///< up to its block
  Chain newest_;                     ///< up to the newest block that a leader has proposed
  ChainBlockPtr locked_;             ///< in HotStuff, what a proposal must extend if it has no newer certificate
  std::size_t executed_ = 0;         ///< blocks
  bool asked_again_ = false;         ///< for a request that they hold: others may need this replica to get as far
  std::map<std::uint64_t, std::map<AgentId, ChainVotePtr>> votes_;  ///< by view
  ViewReports<ChainReport> reports_;
};

class FastHotstuff final : public Chained<2> {
 public:
  using Chained::Chained;
};
class ChainedHotstuff final : public Chained<3> {
 public:
  using Chained::Chained;
};

const bool fast_registered =
    ProtocolCatalog::add<FastHotstuff>({.name = "fast_hotstuff",
                                        .family = "consensus",
                                        .summary = "commits with a certified child, whatever the views between them"});
const bool chained_registered = ProtocolCatalog::add<ChainedHotstuff>(
    {.name = "chained_hotstuff",
     .family = "consensus",
     .summary = "commits with a certified child and grandchild, whatever the views between them"});

}  // namespace
}  // namespace conclave
