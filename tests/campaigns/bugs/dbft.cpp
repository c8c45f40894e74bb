// dBFT 2.0, the consensus of Neo, as it was in its first months: it can stand still for ever though nobody is faulty
// and no message is lost. The rule is from github.com/neo-project/neo, pull request 642; that it locks, from pull
// request 665; longer runs that lock later versions are in the formal models of github.com/nspcc-dev/dbft.
//
//   leader            everyone
//     |--prepare request->|
//     |<-prepare response>|     n - f preparations: commit
//     |<------commit----->|     n - f commits decide
//
// Who waits too long asks for another view, and n - f who ask for it enter it.
//
// The wrong rule (`original`) keeps two views from deciding differently: who has committed never leaves the view, and
// who has asked for another one never commits.
//
// The run. Messages are slow, and replicas 2 and 3 have n - f preparations when the patience of replicas 0 and 1 ends:
// two have committed, two want another view. Both sides wait for a third.
//
// The repair (`repaired`) is PBFT's, which the formal models propose as well: nobody is bound by a commit, for whoever
// asks for another view shows the newest n - f preparations that it has seen, and these bind the next leader.

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "campaigns/bugs/single_slot.hpp"

namespace conclave {

enum class DbftRule { original, repaired };
template <>
struct Choices<DbftRule> {
  static constexpr std::pair<DbftRule, std::string_view> kNames[] = {{DbftRule::original, "original"},
                                                                     {DbftRule::repaired, "repaired"}};
};

namespace {

/// PrepareResponse, and what the leader signs of its PrepareRequest.
struct DbftPreparation : RecordOf<DbftPreparation> {
  static constexpr std::string_view kName = "dbft_preparation";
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
  Meaning meaning() const { return {MessageRole::vote, "prepare", view, slot}; }
};
using DbftPreparationPtr = std::shared_ptr<const DbftPreparation>;

struct DbftCommit : RecordOf<DbftCommit> {
  static constexpr std::string_view kName = "dbft_commit";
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
using DbftCommitPtr = std::shared_ptr<const DbftCommit>;

/// n - f replicas have prepared this batch.
struct DbftPrepared : RecordOf<DbftPrepared> {
  static constexpr std::string_view kName = "dbft_prepared";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  BatchPtr batch;
  QuorumProof preparations;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("batch", self.batch);
    field("preparations", self.preparations);
  }
};
using DbftPreparedPtr = std::shared_ptr<const DbftPrepared>;

/// ChangeView: the sender wants to enter this view.
struct DbftChangeView : RecordOf<DbftChangeView> {
  static constexpr std::string_view kName = "dbft_change_view";
  std::uint64_t slot = 0;
  std::uint64_t view = 0;
  DbftPreparedPtr prepared;  ///< the newest; only the repaired protocol shows it
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("slot", self.slot);
    field("view", self.view);
    field("prepared", self.prepared);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "change view", view, slot}; }
};
using DbftChangeViewPtr = std::shared_ptr<const DbftChangeView>;
using DbftChangeViews = std::vector<DbftChangeViewPtr>;

/// PrepareRequest. The repaired protocol shows with it who wanted the view, and so what binds the leader.
struct DbftRequest : RecordOf<DbftRequest> {
  static constexpr std::string_view kName = "dbft_request";
  DbftPreparationPtr preparation;
  BatchPtr batch;
  DbftChangeViews changes;
  static void fields(auto& self, auto& field) {
    field("preparation", self.preparation);
    field("batch", self.batch);
    field("changes", self.changes);
  }
  Meaning meaning() const {
    if (!preparation) return {MessageRole::proposal, "prepare"};
    return {MessageRole::proposal, "prepare", preparation->view, preparation->slot};
  }
};

/// RecoveryRequest: whoever hears it says again all that it has said about this slot.
struct DbftRecovery : RecordOf<DbftRecovery> {
  static constexpr std::string_view kName = "dbft_recovery";
  std::uint64_t slot = 0;
  static void fields(auto& self, auto& field) { field("slot", self.slot); }
  Meaning meaning() const { return {MessageRole::view_change, "recovery", {}, slot}; }
};

class Dbft final : public SingleSlot {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    DbftRule rule = DbftRule::original;
    Duration timeout = std::chrono::milliseconds(20);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("rule", &Options::rule,
                   "what a commit binds; original: the replica, to its view; repaired: the next leader, to the batch")
              .add("timeout", &Options::timeout, "patience with view 0; it doubles with each view",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Dbft(const Options& options, const Deployment& deployment)
      : SingleSlot(deployment.group.agents, options.f, options.timeout), rule_(options.rule) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

 protected:
  void propose(const View& view, Outbox& out) override {
    if (leader(view_number()) != view.self || wants_another() || preparations_.of(view.self, view_number())) return;
    const DbftChangeViews changes = rule_ == DbftRule::repaired ? wanted_by(view_number()) : DbftChangeViews();
    const DbftPreparedPtr bound = newest(changes);
    const BatchPtr batch = bound ? bound->batch : wanted();
    if (!batch) return;
    const auto preparation = sign_preparation(view, *batch);
    out.emit(Proposed{.view = view_number(), .sequence = slot(), .digest = batch->digest()});
    remember(batch);
    say(view, share(DbftRequest{.preparation = preparation, .batch = batch, .changes = changes}), out);
    count(view, view.self, preparation, out);
  }

  void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) override {
    const auto as = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(body); };
    dispatch<DbftRequest, DbftPreparation, DbftCommit, DbftChangeView, DbftRecovery>(
        *body, Overload{
                   [&](const DbftRequest& request) { on_request(view, request, out); },
                   [&](const DbftPreparation& preparation) {
                     if (from == leader(preparation.view)) return;  // it says so in its request
                     count(view, from, as(preparation), out);
                   },
                   [&](const DbftCommit& commit) { on_commit(view, from, as(commit), out); },
                   [&](const DbftChangeView& change) { on_change_view(view, as(change), out); },
                   [&](const DbftRecovery&) {
                     for (const RecordPtr& said : said_) out.send(from, said);
                   },
               });
  }

  void give_up(const View& view, Outbox& out) override {
    out.broadcast(view.peers, share(DbftRecovery{.slot = slot()}));
    if (wants_another() || (rule_ == DbftRule::original && committed())) return;
    const auto change = view.crypto.sign(DbftChangeView{
        .slot = slot(), .view = view_number() + 1, .prepared = rule_ == DbftRule::repaired ? prepared_ : nullptr});
    say(view, change, out);
    on_change_view(view, change, out);
  }

  bool proves(const View& view, const SlotDecided& decided) const override {
    return proven_by<DbftCommit>(view, decided, quorum());
  }

  void forget() override {
    preparations_.clear();
    commits_.clear();
    changes_.clear();
    prepared_.reset();
    wanted_ = 0;
    said_.clear();
  }

  std::string phase() const override { return committed() ? "commit" : "prepare"; }

 private:
  std::uint32_t quorum() const { return n_ - f_; }
  bool committed() const { return prepared_ && prepared_->view == view_number(); }
  bool wants_another() const { return wanted_ > view_number(); }

  void say(const View& view, const RecordPtr& message, Outbox& out) {
    said_.push_back(message);
    out.broadcast(view.peers, message);
  }

  DbftPreparationPtr sign_preparation(const View& view, const Batch& batch) const {
    return view.crypto.sign(DbftPreparation{.slot = slot(), .view = view_number(), .digest = batch.digest()});
  }

  /// A quorum that wanted the view; nobody if there is none.
  DbftChangeViews wanted_by(std::uint64_t number) const {
    DbftChangeViews found;
    const auto known = changes_.find(number);
    if (known == changes_.end() || known->second.size() < quorum()) return found;
    for (const auto& [replica, change] : known->second)
      if (found.size() < quorum()) found.push_back(change);
    return found;
  }

  /// The newest preparations that are shown; nullptr if there are none.
  static DbftPreparedPtr newest(const DbftChangeViews& changes) {
    DbftPreparedPtr last;
    for (const DbftChangeViewPtr& change : changes)
      if (change->prepared && (!last || last->view < change->prepared->view)) last = change->prepared;
    return last;
  }

  void on_request(const View& view, const DbftRequest& request, Outbox& out) {
    const DbftPreparationPtr& preparation = request.preparation;
    if (!preparation || preparation->slot != slot() || !sound(view, request.batch)) return;
    const AgentId proposer = leader(preparation->view);
    if (preparation->digest != request.batch->digest() || !SingleSlot::sound(view, *preparation, proposer)) return;
    remember(request.batch);
    if (!allowed(view, request)) return;
    count(view, proposer, preparation, out);
    respond(view, out);
  }

  /// True if the leader had the right to propose this. In the original protocol it may propose anything.
  bool allowed(const View& view, const DbftRequest& request) const {
    if (rule_ == DbftRule::original || request.preparation->view == 0) return true;
    VoteSet wanting;
    for (const DbftChangeViewPtr& change : request.changes) {
      if (!change || change->view != request.preparation->view || !sound(view, *change, change->signature.signer))
        return false;
      wanting.add(view.peers.rank(change->signature.signer), n_);
    }
    const DbftPreparedPtr bound = newest(request.changes);
    return wanting.count() >= quorum() && (!bound || bound->batch->digest() == request.preparation->digest);
  }

  /// Prepares what the leader of this view has proposed first.
  void respond(const View& view, Outbox& out) {
    const DbftPreparationPtr proposed = preparations_.of(leader(view_number()), view_number());
    if (!proposed || wants_another() || preparations_.of(view.self, view_number())) return;
    const auto preparation = sign_preparation(view, *find(proposed->digest));
    say(view, preparation, out);
    count(view, view.self, preparation, out);
  }

  void count(const View& view, AgentId from, const DbftPreparationPtr& preparation, Outbox& out) {
    if (!SingleSlot::sound(view, *preparation, from)) return;
    preparations_.add(from, preparation);
    if (from == view.self)
      out.emit(Voted{.phase = "prepare", .view = preparation->view, .sequence = slot(), .digest = preparation->digest});
    commit(view, out);
  }

  /// Commits once a quorum has prepared what the leader has proposed.
  void commit(const View& view, Outbox& out) {
    const DbftPreparationPtr own = preparations_.of(view.self, view_number());
    if (!own || committed() || wants_another()) return;
    const Digest digest = own->digest;
    const std::vector<DbftPreparationPtr> votes = preparations_.alike(view_number(), digest);
    if (votes.size() < quorum()) return;
    prepared_ = share(DbftPrepared{.slot = slot(),
                                   .view = view_number(),
                                   .batch = find(digest),
                                   .preparations = view.crypto.prove(view.peers, votes, ProofForm::list)});
    out.emit(Certified{.phase = "prepare",
                       .view = view_number(),
                       .sequence = slot(),
                       .digest = digest,
                       .group_first = view.peers.first,
                       .voters = prepared_->preparations.voters});
    out.emit(Voted{.phase = "commit", .view = view_number(), .sequence = slot(), .digest = digest});
    const auto vote = view.crypto.sign(DbftCommit{.slot = slot(), .view = view_number(), .digest = digest});
    say(view, vote, out);
    on_commit(view, view.self, vote, out);
  }

  void on_commit(const View& view, AgentId from, const DbftCommitPtr& vote, Outbox& out) {
    if (!SingleSlot::sound(view, *vote, from)) return;
    const std::vector<DbftCommitPtr> alike = commits_.add(from, vote);
    if (alike.size() >= quorum() && find(vote->digest)) decide(view, alike, out);
  }

  bool sound(const View& view, const BatchPtr& batch) const { return SingleSlot::sound(view, batch); }
  bool sound(const View& view, const DbftChangeView& change, AgentId from) const {
    if (!view.peers.contains(from) || change.slot != slot() || !SingleSlot::sound(view, change, from)) return false;
    if (!change.prepared) return true;
    const DbftPrepared& prepared = *change.prepared;
    return prepared.slot == slot() && prepared.view < change.view && sound(view, prepared.batch) &&
           prepared.preparations.count() >= quorum() &&
           view.crypto.verify(
               prepared,
               DbftPreparation{.slot = prepared.slot, .view = prepared.view, .digest = prepared.batch->digest()},
               view.peers, prepared.preparations);
  }

  /// From whoever wants the view, or from who passes that on.
  void on_change_view(const View& view, const DbftChangeViewPtr& change, Outbox& out) {
    const AgentId wanting = change->signature.signer;
    if (!sound(view, *change, wanting)) return;
    if (wanting == view.self) wanted_ = std::max(wanted_, change->view);
    auto& changes = changes_[change->view];
    changes.try_emplace(wanting, change);
    if (change->view <= view_number() || changes.size() < quorum()) return;
    if (rule_ == DbftRule::original && committed()) return;
    for (const auto& [replica, each] : changes) said_.push_back(each);  // for who has not heard them all
    enter_view(change->view, out);
    propose(view, out);
    respond(view, out);
  }

  const DbftRule rule_;
  SlotVotes<DbftPreparation> preparations_;
  SlotVotes<DbftCommit> commits_;
  std::map<std::uint64_t, std::map<AgentId, DbftChangeViewPtr>> changes_;  ///< by the view that is wanted
  DbftPreparedPtr prepared_;                                               ///< what this replica has committed to last
  std::uint64_t wanted_ = 0;                                               ///< the last view that it has asked for
  std::vector<RecordPtr> said_;                                            ///< all that it has to say about the slot
};

const bool registered = ProtocolCatalog::add<Dbft>(
    {.name = "dbft", .family = "consensus", .summary = "can stand still for ever though nobody is faulty"});

}  // namespace
}  // namespace conclave
