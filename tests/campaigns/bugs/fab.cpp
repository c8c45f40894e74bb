// FaB Paxos, parameterised: Martin and Alvisi, "Fast Byzantine Consensus", IEEE TDSC 3, 2006. n = 3f + 2t + 1 replicas
// bear f liars, and decide after two message delays if no more than t are faulty. With n = 4 that is f = 1 and t = 0.
// It can stand still for ever: Abraham, Gueta, Malkhi, Alvisi, Kotla and Martin, "Revisiting Fast Practical Byzantine
// Fault Tolerance", arXiv 1712.01367, section 3.
//
//   leader       everyone
//     |--propose---->|
//     |<--accepted-->|     one value a view; ceil((n + 3f + 1) / 2) of them decide
//     |              |     ceil((n + f + 1) / 2) of them are a commit proof
//     |<-commitproof>|     ceil((n + f + 1) / 2) replicas that have one decide
//
// View change. Each replica tells the next leader the value that it has accepted last, and its newest commit proof. n -
// f of these reports are the leader's progress certificate, which goes with its proposal: replicas accept only a value
// that the certificate vouches for.
//
// The wrong rule (`original`): a certificate vouches for a value unless another one was accepted by
// ceil((n - f + 1) / 2) of its reporters, or has a commit proof. Old and new evidence rule each other out.
//
// The run. Replica 0 leads view 0 and lies.
//   view 0  It proposes a to replicas 1 and 2, and b to replica 3. Replica 2 alone sees three who have accepted a: it
//   has
//           a commit proof.
//   view 1  Replicas 1 (a), 3 (b) and 0 (b, a lie) report: b is vouched for. Only replicas 1 and 2 hear of it.
//   view 2  and ever after. The honest reports are b, b with the proof for a, and b: the proof rules out b, and three
//           who have accepted b rule out a. Nobody may propose anything, though replica 0 just keeps silent.
//
// The repair (`repaired`), after arXiv 1801.10022: only evidence from the newest view that anyone reports counts. In it
// a commit proof decides, else a value that enough have accepted, else any that was accepted.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "campaigns/bugs/single_slot.hpp"

namespace conclave {

enum class FabRule { original, repaired };
template <>
struct Choices<FabRule> {
  static constexpr std::pair<FabRule, std::string_view> kNames[] = {{FabRule::original, "original"},
                                                                    {FabRule::repaired, "repaired"}};
};

namespace {

/// What a leader signs: its value for a view.
struct FabValue : RecordOf<FabValue> {
  static constexpr std::string_view kName = "fab_value";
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
using FabValuePtr = std::shared_ptr<const FabValue>;

/// ACCEPTED.
struct FabAccepted : RecordOf<FabAccepted> {
  static constexpr std::string_view kName = "fab_accepted";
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
  Meaning meaning() const { return {MessageRole::vote, "accepted", view, slot}; }
};
using FabAcceptedPtr = std::shared_ptr<const FabAccepted>;

/// A commit proof: enough replicas have accepted this value in this view.
struct FabProof : RecordOf<FabProof> {
  static constexpr std::string_view kName = "fab_proof";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  BatchPtr batch;
  QuorumProof accepted;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("batch", self.batch);
    field("accepted", self.accepted);
  }
};
using FabProofPtr = std::shared_ptr<const FabProof>;

/// COMMITPROOF: the sender has a commit proof. It keeps the proof itself: among those who decide somebody is honest.
struct FabCommitted : RecordOf<FabCommitted> {
  static constexpr std::string_view kName = "fab_committed";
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
  Meaning meaning() const { return {MessageRole::vote, "commitproof", view, slot}; }
};
using FabCommittedPtr = std::shared_ptr<const FabCommitted>;

/// REP: what a replica knows when it enters a view.
struct FabReport : RecordOf<FabReport> {
  static constexpr std::string_view kName = "fab_report";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  FabValuePtr accepted;  ///< last; may be missing
  FabProofPtr proof;     ///< the newest; may be missing
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("accepted", self.accepted);
    field("proof", self.proof);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "rep", view, slot}; }
};
using FabReportPtr = std::shared_ptr<const FabReport>;
using FabReports = std::vector<FabReportPtr>;

/// PROPOSE: a value and, but in view 0, the progress certificate that vouches for it.
struct FabProposal : RecordOf<FabProposal> {
  static constexpr std::string_view kName = "fab_proposal";
  FabValuePtr value;
  FabReports certificate;
  static void fields(auto& self, auto& field) {
    field("value", self.value);
    field("certificate", self.certificate);
  }
  Meaning meaning() const {
    if (!value) return {MessageRole::proposal, "propose"};
    return {MessageRole::proposal, "propose", value->view, value->slot};
  }
};

// The rules: what does a certificate vouch for?

/// Values by how many reporters have accepted them last, and those with a commit proof.
struct FabEvidence {
  std::map<Digest, std::uint32_t> accepted;
  std::set<Digest> proven;

  /// Of all reports, or only what is from one view.
  explicit FabEvidence(const FabReports& reports, std::optional<std::uint64_t> view = {}) {
    for (const FabReportPtr& report : reports) {
      if (report->accepted && report->accepted->view == view.value_or(report->accepted->view))
        accepted[report->accepted->batch->digest()]++;
      if (report->proof && report->proof->view == view.value_or(report->proof->view))
        proven.insert(report->proof->batch->digest());
    }
  }
};

bool vouches_original(const FabReports& reports, const Digest& value, std::uint32_t enough) {
  const FabEvidence all(reports);
  for (const auto& [other, count] : all.accepted)
    if (other != value && count >= enough) return false;
  return all.proven.empty() || (all.proven.size() == 1 && all.proven.contains(value));
}

bool vouches_repaired(const FabReports& reports, const Digest& value, std::uint32_t enough) {
  std::optional<std::uint64_t> newest;
  for (const FabReportPtr& report : reports) {
    if (report->accepted) newest = std::max(newest, std::optional(report->accepted->view));
    if (report->proof) newest = std::max(newest, std::optional(report->proof->view));
  }
  if (!newest) return true;
  const FabEvidence last(reports, newest);
  if (!last.proven.empty()) return last.proven.contains(value);
  const auto known = last.accepted.find(value);
  if (known == last.accepted.end()) return false;
  return known->second >= enough || std::none_of(last.accepted.begin(), last.accepted.end(),
                                                 [=](const auto& each) { return each.second >= enough; });
}

class Fab final : public SingleSlot {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    FabRule rule = FabRule::original;
    Duration timeout = std::chrono::milliseconds(20);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("rule", &Options::rule,
                   "what a new leader may propose; original: whatever no evidence speaks against; repaired: what the "
                   "evidence of the newest view speaks for")
              .add("timeout", &Options::timeout, "patience with view 0; it doubles with each view",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Fab(const Options& options, const Deployment& deployment)
      : SingleSlot(deployment.group.agents, options.f, options.timeout), rule_(options.rule) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

 protected:
  void propose(const View& view, Outbox& out) override {
    if (leader(view_number()) != view.self || proposed_) return;
    const FabReports certificate = reports_.about(view_number(), n_ - f_);
    if (view_number() > 0 && certificate.empty()) return;
    const BatchPtr batch = choose(certificate);
    if (!batch) return;
    proposed_ = true;
    const auto value = view.crypto.sign(FabValue{.slot = slot(), .view = view_number(), .batch = batch});
    out.emit(Proposed{.view = view_number(), .sequence = slot(), .digest = batch->digest()});
    out.broadcast(view.peers, share(FabProposal{.value = value, .certificate = certificate}));
    accept(view, value, out);
  }

  void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) override {
    const auto as = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(body); };
    dispatch<FabProposal, FabAccepted, FabCommitted, FabReport>(
        *body, Overload{
                   [&](const FabProposal& proposal) { on_proposal(view, proposal, out); },
                   [&](const FabAccepted& accepted) { on_accepted(view, from, as(accepted), out); },
                   [&](const FabCommitted& committed) { on_committed(view, from, as(committed), out); },
                   [&](const FabReport& report) { on_report(view, from, as(report), out); },
               });
  }

  void give_up(const View& view, Outbox& out) override {
    if (view_number() > 0 && reports_.reached(view_number()) < n_ - f_)
      return out.broadcast(view.peers, reports_.of(view.self));  // it may have been lost
    report_to(view, view_number() + 1, out);
  }

  bool proves(const View& view, const SlotDecided& decided) const override {
    return proven_by<FabAccepted>(view, decided, enough_to_decide()) ||
           proven_by<FabCommitted>(view, decided, enough_to_prove());
  }

  void forget() override {
    proposed_ = false;
    accepted_.reset();
    proof_.reset();
    votes_.clear();
    committed_.clear();
    reports_.clear();
  }

  std::string phase() const override { return accepted_ && accepted_->view == view_number() ? "accepted" : "propose"; }

 private:
  std::uint32_t enough_to_prove() const { return byzantine_quorum(n_, f_); }
  std::uint32_t enough_to_decide() const { return (n_ + 3 * f_) / 2 + 1; }

  bool vouches(const FabReports& certificate, const BatchPtr& batch) const {
    const std::uint32_t enough = (n_ - f_) / 2 + 1;
    return rule_ == FabRule::original ? vouches_original(certificate, batch->digest(), enough)
                                      : vouches_repaired(certificate, batch->digest(), enough);
  }

  /// What the certificate vouches for: first of what is reported, then of what clients want. Nullptr if there is
  /// nothing.
  BatchPtr choose(const FabReports& certificate) const {
    for (const FabReportPtr& report : certificate) {
      if (report->proof && vouches(certificate, report->proof->batch)) return report->proof->batch;
      if (report->accepted && vouches(certificate, report->accepted->batch)) return report->accepted->batch;
    }
    const BatchPtr own = wanted();
    return own && vouches(certificate, own) ? own : nullptr;
  }

  void on_proposal(const View& view, const FabProposal& proposal, Outbox& out) {
    const FabValuePtr& value = proposal.value;
    if (!sound(view, value)) return;
    remember(value->batch);
    if (value->view < view_number()) return;
    if (value->view > 0) {
      VoteSet reporters;
      for (const FabReportPtr& report : proposal.certificate) {
        if (!report || report->view != value->view || !sound(view, *report, report->signature.signer)) return;
        reporters.add(view.peers.rank(report->signature.signer), n_);
      }
      if (reporters.count() < n_ - f_ || proposal.certificate.size() != n_ - f_) return;
      if (!vouches(proposal.certificate, value->batch)) return;
      if (value->view > view_number()) report_to(view, value->view, out);
    }
    accept(view, value, out);
  }

  /// True if the leader of its view has signed the value.
  bool sound(const View& view, const FabValuePtr& value) const {
    return value && value->slot == slot() && SingleSlot::sound(view, value->batch) &&
           view.crypto.verify(*value, leader(value->view));
  }
  bool sound(const View& view, const FabProof& proof) const {
    return proof.slot == slot() && SingleSlot::sound(view, proof.batch) &&
           proof.accepted.count() >= enough_to_prove() &&
           view.crypto.verify(proof,
                              FabAccepted{.slot = proof.slot, .view = proof.view, .digest = proof.batch->digest()},
                              view.peers, proof.accepted);
  }
  bool sound(const View& view, const FabReport& report, AgentId from) const {
    return view.peers.contains(from) && report.slot == slot() && view.crypto.verify(report, from) &&
           (!report.accepted || (report.accepted->view < report.view && sound(view, report.accepted))) &&
           (!report.proof || (report.proof->view < report.view && sound(view, *report.proof)));
  }

  /// Accepts one value a view.
  void accept(const View& view, const FabValuePtr& value, Outbox& out) {
    if (value->view != view_number() || (accepted_ && accepted_->view == value->view)) return;
    accepted_ = value;
    const Digest digest = value->batch->digest();
    remember(value->batch);
    out.emit(Voted{.phase = "accepted", .view = value->view, .sequence = slot(), .digest = digest});
    const auto vote = view.crypto.sign(FabAccepted{.slot = slot(), .view = value->view, .digest = digest});
    out.broadcast(view.peers, vote);
    on_accepted(view, view.self, vote, out);
  }

  void on_accepted(const View& view, AgentId from, const FabAcceptedPtr& vote, Outbox& out) {
    if (!SingleSlot::sound(view, *vote, from)) return;
    const std::vector<FabAcceptedPtr> alike = votes_.add(from, vote);
    const BatchPtr batch = find(vote->digest);
    if (!batch || alike.size() < enough_to_prove()) return;
    if (alike.size() >= enough_to_decide()) return decide(view, alike, out);
    // Who has gone on has already reported that it has no proof of this view.
    if (vote->view == view_number() && (!proof_ || proof_->view < vote->view)) prove(view, batch, alike, out);
  }

  void prove(const View& view, const BatchPtr& batch, const std::vector<FabAcceptedPtr>& votes, Outbox& out) {
    proof_ = share(FabProof{.slot = slot(),
                            .view = view_number(),
                            .batch = batch,
                            .accepted = view.crypto.prove(view.peers, votes, ProofForm::list)});
    out.emit(Certified{.phase = "accepted",
                       .view = view_number(),
                       .sequence = slot(),
                       .digest = batch->digest(),
                       .group_first = view.peers.first,
                       .voters = proof_->accepted.voters});
    const auto committed =
        view.crypto.sign(FabCommitted{.slot = slot(), .view = view_number(), .digest = batch->digest()});
    out.broadcast(view.peers, committed);
    on_committed(view, view.self, committed, out);
  }

  void on_committed(const View& view, AgentId from, const FabCommittedPtr& committed, Outbox& out) {
    if (!SingleSlot::sound(view, *committed, from)) return;
    const std::vector<FabCommittedPtr> alike = committed_.add(from, committed);
    if (alike.size() >= enough_to_prove() && find(committed->digest)) decide(view, alike, out);
  }

  /// Enters a view and says what it has accepted.
  void report_to(const View& view, std::uint64_t next, Outbox& out) {
    proposed_ = false;
    enter_view(next, out);
    const auto report =
        view.crypto.sign(FabReport{.slot = slot(), .view = next, .accepted = accepted_, .proof = proof_});
    out.broadcast(view.peers, report);
    on_report(view, view.self, report, out);
  }

  void on_report(const View& view, AgentId from, const FabReportPtr& report, Outbox& out) {
    if (!sound(view, *report, from)) return;
    if (!reports_.add(from, report)) return;
    if (report->view >= view_number() && reports_.reached(view_number()) == n_ - f_) wait_again(out);
    if (const auto later = reports_.pulled_to(view_number(), honest_witness(f_))) report_to(view, *later, out);
    propose(view, out);
  }

  const FabRule rule_;
  bool proposed_ = false;  ///< in this view
  FabValuePtr accepted_;   ///< last
  FabProofPtr proof_;      ///< the newest
  SlotVotes<FabAccepted> votes_;
  SlotVotes<FabCommitted> committed_;
  ViewReports<FabReport> reports_;
};

const bool registered = ProtocolCatalog::add<Fab>(
    {.name = "fab", .family = "consensus", .summary = "decides after two delays, and can stand still for ever"});

}  // namespace
}  // namespace conclave
