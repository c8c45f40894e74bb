// Two-phase commit of one transaction, with cooperative termination: a prepared participant that hears no outcome asks
// all other nodes. The first node coordinates. The messages declare no meaning. The option `bug` plants one defect.

#include <optional>
#include <set>
#include <string>

#include "core/catalog.hpp"
#include "core/disk.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class CommitBug { none, late_vote, votes_after_abort, timeout_commits, restart_aborts, vote_not_stored };
template <>
struct Choices<CommitBug> {
  static constexpr std::pair<CommitBug, std::string_view> kNames[] = {
      {CommitBug::none, "none"},
      {CommitBug::late_vote, "late_vote"},
      {CommitBug::votes_after_abort, "votes_after_abort"},
      {CommitBug::timeout_commits, "timeout_commits"},
      {CommitBug::restart_aborts, "restart_aborts"},
      {CommitBug::vote_not_stored, "vote_not_stored"}};
};

namespace {

struct CommitPrepare : RecordOf<CommitPrepare> {
  static constexpr std::string_view kName = "planted_can_commit";
  static void fields(auto&, auto&) {}
};
struct CommitYes : RecordOf<CommitYes> {
  static constexpr std::string_view kName = "planted_yes";
  static void fields(auto&, auto&) {}
};
struct CommitInquiry : RecordOf<CommitInquiry> {
  static constexpr std::string_view kName = "planted_inquiry";
  static void fields(auto&, auto&) {}
};
struct CommitOutcome : RecordOf<CommitOutcome> {
  static constexpr std::string_view kName = "planted_outcome";
  bool commit = false;
  static void fields(auto& self, auto& field) { field("commit", self.commit); }
};

class PlantedCommit final : public Protocol {
 public:
  struct Options {
    CommitBug bug = CommitBug::none;
    Duration timeout = std::chrono::seconds(1);
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("bug", &Options::bug, "the planted defect")
                                    .add("timeout", &Options::timeout, "how long the coordinator waits for the votes",
                                         {.least = Duration(1)});
      return table;
    }
  };
  PlantedCommit(const Options& options, const Deployment&) : options_(options) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { start(view, out); }, [&](const Restarted&) { resume(view, out); },
        [&](const TimerFired&) { time_out(view, out); },
        [&](const Message& message) {
          dispatch<CommitPrepare, CommitYes, CommitInquiry, CommitOutcome>(
              *message.body, [&](const auto& body) { hear(view, message.from, body, out); });
        });
  }

 private:
  static bool coordinates(const View& view) { return view.self == view.peers.first; }

  void start(const View& view, Outbox& out) {
    Disk disk(view, out);
    for (const RecordPtr& record : disk.recovered()) {
      prepared_ = prepared_ || record->as<CommitYes>();
      if (const auto* outcome = record->as<CommitOutcome>()) outcome_ = outcome->commit;
    }
    disk.barrier();
    if (disk.restarts() > 0) return resume(view, out);
    if (!coordinates(view)) return;
    out.broadcast(view.peers, share(CommitPrepare{}));
    out.set_timer({}, options_.timeout);
  }

  void resume(const View& view, Outbox& out) {
    if (outcome_) return;
    if (coordinates(view) || options_.bug == CommitBug::restart_aborts) return decide(view, false, out);
    if (prepared_) out.set_timer({}, options_.timeout);
  }

  void time_out(const View& view, Outbox& out) {
    if (outcome_) return;
    if (coordinates(view)) return decide(view, false, out);
    if (options_.bug == CommitBug::timeout_commits && ++inquiries_ > 2) return decide(view, true, out);
    out.broadcast(view.peers, share(CommitInquiry{}));
    out.set_timer({}, options_.timeout);
  }

  /// The event waits for the sync, because a decision that a power failure undoes was never made.
  void decide(const View& view, bool commit, Outbox& out) {
    outcome_ = commit;
    const auto outcome = share(CommitOutcome{.commit = commit});
    Disk disk(view, out);
    disk.write(outcome);
    disk.barrier();
    disk.emit_held(share(Decided{.sequence = 1, .digest = Digest::of(commit ? "commit" : "abort")}));
    if (coordinates(view)) out.broadcast(view.peers, outcome);
  }

  void hear(const View& view, AgentId from, const CommitPrepare&, Outbox& out) {
    if (prepared_ || (outcome_ && options_.bug != CommitBug::votes_after_abort)) return;
    prepared_ = true;
    Disk disk(view, out);
    if (options_.bug != CommitBug::vote_not_stored) disk.write(CommitYes{});
    disk.barrier();
    out.send(from, share(CommitYes{}));
    out.set_timer({}, options_.timeout / 2);
  }

  void hear(const View& view, AgentId from, const CommitYes&, Outbox& out) {
    if (outcome_ && options_.bug != CommitBug::late_vote) return;
    if (votes_.insert(from).second && votes_.size() + 1 == view.peers.count) decide(view, true, out);
  }

  /// A participant that has not voted may abort.
  void hear(const View& view, AgentId from, const CommitInquiry&, Outbox& out) {
    if (!outcome_ && !prepared_ && !coordinates(view)) decide(view, false, out);
    if (outcome_) out.send(from, share(CommitOutcome{.commit = *outcome_}));
  }

  void hear(const View& view, AgentId, const CommitOutcome& outcome, Outbox& out) {
    if (!outcome_) decide(view, outcome.commit, out);
  }

  const Options options_;
  bool prepared_ = false;
  std::optional<bool> outcome_;
  std::set<AgentId> votes_;
  std::uint32_t inquiries_ = 0;
};

const bool registered = ProtocolCatalog::add<PlantedCommit>({.name = "planted_commit",
                                                             .family = "consensus",
                                                             .summary = "two-phase commit with a planted bug",
                                                             .persists = true,
                                                             .traits = {.replica = {.quorum = QuorumRule::majority}}});

}  // namespace
}  // namespace conclave
