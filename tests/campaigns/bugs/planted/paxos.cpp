// Single-decree Paxos (Lamport, "Paxos Made Simple", 2001), in which every node proposes its own value and every
// acceptor reports to every learner. The option `bug` plants one defect.

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "core/catalog.hpp"
#include "core/disk.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class PaxosBug { none, own_value, stale_promise, mixed_ballots, accept_not_synced, restart_forgets_promise };
template <>
struct Choices<PaxosBug> {
  static constexpr std::pair<PaxosBug, std::string_view> kNames[] = {
      {PaxosBug::none, "none"},
      {PaxosBug::own_value, "own_value"},
      {PaxosBug::stale_promise, "stale_promise"},
      {PaxosBug::mixed_ballots, "mixed_ballots"},
      {PaxosBug::accept_not_synced, "accept_not_synced"},
      {PaxosBug::restart_forgets_promise, "restart_forgets_promise"}};
};

namespace {

/// All messages, and the acceptor's stored state, have the same fields.
template <class Self, MessageRole Role>
struct PaxosRecord : RecordOf<Self> {
  std::uint64_t ballot = 0;
  std::uint64_t accepted = 0;  ///< the ballot in which `value` was accepted
  std::uint64_t value = 0;
  static void fields(auto& self, auto& field) {
    field("ballot", self.ballot);
    field("accepted", self.accepted);
    field("value", self.value);
  }
  Meaning meaning() const { return {Role, Self::kName, ballot}; }
  static auto of(std::uint64_t number, std::uint64_t accepted_in = 0, std::uint64_t content = 0) {
    Self made;
    made.ballot = number;
    made.accepted = accepted_in;
    made.value = content;
    return share(std::move(made));
  }
};
struct PaxosPrepare : PaxosRecord<PaxosPrepare, MessageRole::view_change> {
  static constexpr std::string_view kName = "planted_prepare";
};
struct PaxosPromise : PaxosRecord<PaxosPromise, MessageRole::vote> {
  static constexpr std::string_view kName = "planted_promise";
};
struct PaxosAccept : PaxosRecord<PaxosAccept, MessageRole::proposal> {
  static constexpr std::string_view kName = "planted_accept";
};
struct PaxosAccepted : PaxosRecord<PaxosAccepted, MessageRole::vote> {
  static constexpr std::string_view kName = "planted_accepted";
};

class PlantedPaxos final : public Protocol {
 public:
  struct Options {
    PaxosBug bug = PaxosBug::none;
    Duration timeout = std::chrono::milliseconds(100);
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("bug", &Options::bug, "the planted defect")
                                    .add("timeout", &Options::timeout, "the least time between two ballots of a node",
                                         {.least = Duration(1)});
      return table;
    }
  };
  PlantedPaxos(const Options& options, const Deployment&) : options_(options) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { recover(view, out); }, [&](const Restarted&) { wait(view, out); },
        [&](const TimerFired&) { begin_ballot(view, out); },
        [&](const Message& message) {
          dispatch<PaxosPrepare, PaxosPromise, PaxosAccept, PaxosAccepted>(
              *message.body, [&](const auto& body) { hear(view, message.from, body, out); });
        });
  }

 private:
  static Digest digest_of(std::uint64_t value) { return Digest::of(std::to_string(value)); }

  void recover(const View& view, Outbox& out) {
    Disk disk(view, out);
    if (!disk.recovered().empty()) {
      const auto& stored = *disk.recovered().back()->as<PaxosPromise>();
      seen_ = stored.ballot;
      promised_ = options_.bug == PaxosBug::restart_forgets_promise ? stored.accepted : stored.ballot;
      accepted_ = stored.accepted;
      value_ = stored.value;
    }
    disk.barrier();
    wait(view, out);
  }

  void store(const View& view, Outbox& out, bool sync = true) const {
    Disk disk(view, out);
    disk.write(PaxosPromise::of(std::max(promised_, ballot_), accepted_, value_));
    if (sync) disk.barrier();
  }

  void wait(const View& view, Outbox& out) const {
    out.set_timer({}, options_.timeout + options_.timeout * static_cast<std::int64_t>(view.random.below(1000)) / 1000);
  }

  void begin_ballot(const View& view, Outbox& out) {
    if (decided_) return;
    const std::uint64_t n = view.peers.count;
    ballot_ = (std::max({seen_, promised_, ballot_}) / n + 1) * n + view.peers.rank(view.self);
    proposed_ = false;
    promises_.clear();
    store(view, out);
    tell_all(view, PaxosPrepare::of(ballot_), out);
    wait(view, out);
  }

  static void tell_all(const View& view, const RecordPtr& message, Outbox& out) {
    out.broadcast(view.peers, message);
    out.send(view.self, message);
  }

  void hear(const View& view, AgentId from, const PaxosPrepare& prepare, Outbox& out) {
    if (prepare.ballot <= promised_) return;
    promised_ = prepare.ballot;
    store(view, out);
    out.send(from, PaxosPromise::of(promised_, accepted_, value_));
  }

  void hear(const View& view, AgentId from, const PaxosPromise& promise, Outbox& out) {
    if (proposed_ || (promise.ballot != ballot_ && options_.bug != PaxosBug::stale_promise)) return;
    promises_[from] = {promise.accepted, promise.value};
    if (2 * promises_.size() <= view.peers.count) return;
    std::pair<std::uint64_t, std::uint64_t> latest{0, ballot_};
    for (const auto& [acceptor, known] : promises_)
      if (options_.bug != PaxosBug::own_value) latest = std::max(latest, known);
    proposed_ = true;
    out.emit(Proposed{.view = ballot_, .sequence = 1, .digest = digest_of(latest.second)});
    tell_all(view, PaxosAccept::of(ballot_, 0, latest.second), out);
  }

  void hear(const View& view, AgentId, const PaxosAccept& accept, Outbox& out) {
    if (accept.ballot < promised_) return;
    promised_ = accepted_ = accept.ballot;
    value_ = accept.value;
    store(view, out, options_.bug != PaxosBug::accept_not_synced);
    out.emit(Voted{.phase = "accepted", .view = accepted_, .sequence = 1, .digest = digest_of(value_)});
    tell_all(view, PaxosAccepted::of(accepted_, accepted_, value_), out);
  }

  void hear(const View& view, AgentId from, const PaxosAccepted& vote, Outbox& out) {
    std::set<AgentId>& voters = votes_[options_.bug == PaxosBug::mixed_ballots ? vote.value : vote.ballot];
    if (!voters.insert(from).second || voters.size() != view.peers.count / 2 + 1) return;
    decided_ = true;
    out.emit(Decided{.view = vote.ballot, .sequence = 1, .digest = digest_of(vote.value)});
  }

  const Options options_;
  std::uint64_t promised_ = 0;
  std::uint64_t accepted_ = 0;
  std::uint64_t value_ = 0;
  std::uint64_t seen_ = 0;  ///< the highest ballot of an earlier incarnation
  std::uint64_t ballot_ = 0;
  bool proposed_ = true;  ///< in `ballot_`
  bool decided_ = false;
  std::map<AgentId, std::pair<std::uint64_t, std::uint64_t>> promises_;  ///< the accepted ballot and its value
  std::map<std::uint64_t, std::set<AgentId>> votes_;                     ///< by ballot
};

const bool registered = ProtocolCatalog::add<PlantedPaxos>({.name = "planted_paxos",
                                                            .family = "consensus",
                                                            .summary = "single-decree Paxos with a planted bug",
                                                            .persists = true,
                                                            .traits = {.replica = {.quorum = QuorumRule::majority}}});

}  // namespace
}  // namespace conclave
