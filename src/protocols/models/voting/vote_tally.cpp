// The replicated state machine of voting: a layer around any consensus protocol that counts the votes in its log.
//
//   requester              replicas                  voters
//     |-- open ------------->|                          |
//     |-- vote_request -------------------------------->|  each calls its model
//     |                      |<------------- vote ------|
//     |-- close ------------>|   only at the deadline   |
//     |<-- tally_report -----|                          |
//
// All honest replicas see the same entries in the same order. So they agree on which votes were in time, on the first
// vote of a voter that equivocates, and on the result. That result is wrong whenever most voters are.
//
// Tallies are not part of the protocol's snapshots, because that would need a change in each protocol. A replica that
// skips entries, by state transfer or a restart, therefore drops the polls that are open. It notices the gap because
// each execution extends a hash chain. A poll has no result if too many replicas skip entries while it is open.
//
// If the requester counted and only its result were committed, the replicas would have to trust it. So a poll takes one
// consensus request for each vote, and one more.
//
// A report is a result of the state machine. So if the replica has an executor, it waits for the entry's block.

#include <deque>
#include <map>
#include <utility>

#include "core/groups/execution.hpp"
#include "core/hosting/executor_events.hpp"
#include "protocols/models/voting/poll_tally.hpp"
#include "protocols/models/voting/vote_log.hpp"
#include "words/consensus/commitment.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class VoteTally final : public Layer {
 public:
  VoteTally(const NoOptions&, const Deployment& deployment)
      : estimate_(deployment.estimate),
        execution_(execution_of(deployment.estimate, deployment.group).value_or(ExecutionSection())) {}

  static void check(const NoOptions&, const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, deployment.group.protocol);
    if (!protocol) return;  // The stack has an error of its own.
    if (protocol->family == "consensus" && protocol->traits.replica.executes_requests && !protocol->traits.client)
      return;
    diagnostics.error(written.at,
                      "`vote_tally` is around `" + deployment.group.protocol + "`, which orders no requests",
                      "expected a consensus protocol, such as `pbft` or `raft`");
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    out.put(wanted);
    const auto* emit = std::get_if<Emit>(&wanted);
    if (!emit) return;
    if (const auto* executed = emit->event->as<Executed>()) {
      if (!follows(*executed)) open_.clear();
      history_ = executed->result;
      slot_ = executed->sequence;
    } else if (const auto* recorded = emit->event->as<MessageRecorded>()) {
      if (const auto entry = PollEntry::from(recorded->message)) apply(view, recorded->sender, *entry, out);
    } else if (const auto* block = emit->event->as<BlockExecuted>()) {
      for (; !held_.empty() && held_.front().slot <= block->sequence; held_.pop_front())
        out.send(held_.front().requester, held_.front().message);
    }
  }

 private:
  using PollName = std::pair<AgentId, std::uint64_t>;
  struct HeldReport {
    std::uint64_t slot;
    AgentId requester;
    RecordPtr message;
  };

  bool follows(const Executed& executed) const {
    std::string both(history_.bytes.begin(), history_.bytes.end());
    both.append(executed.request_digest.bytes.begin(), executed.request_digest.bytes.end());
    return Digest::of(both) == executed.result;
  }

  /// Returns null if the agent holds no polls among voters.
  const VoteRule* rule_of(const View& view, AgentId requester) {
    if (const auto known = rules_.find(requester); known != rules_.end()) return &known->second;
    std::optional<VoteRule> rule = vote_rule_of(requester, view.roster, estimate_);
    return rule && rule->has_voters() ? &rules_.emplace(requester, std::move(*rule)).first->second : nullptr;
  }

  void apply(const View& view, AgentId client, const PollEntry& entry, Outbox& out) {
    const VoteRule* rule = rule_of(view, entry.requester);
    if (!rule || (entry.kind != PollEntry::Kind::vote && client != entry.requester)) return;

    const PollName name{entry.requester, entry.poll};
    if (const auto closed = reports_.find(name); closed != reports_.end()) {
      if (entry.kind == PollEntry::Kind::close) send_report(entry.requester, closed->second, out);
      return;
    }

    if (entry.kind == PollEntry::Kind::open) open_.try_emplace(name, *rule);
    const auto open = open_.find(name);
    if (open == open_.end()) return;
    if (const auto sample = rule->sample_of(entry.poll, client); sample && entry.kind == PollEntry::Kind::vote)
      open->second.add(*sample, entry.answer);

    if (entry.kind != PollEntry::Kind::close && !open->second.is_settled(*rule)) return;
    report(view, name, open->second.result(*rule), out);
    open_.erase(open);
  }

  void report(const View& view, const PollName& name, PollClosed closed, Outbox& out) {
    const auto& [requester, poll] = name;
    closed.requester = requester;
    closed.poll = poll;
    closed.task = task_key(view.roster.group_of(requester).agents.rank(requester), poll);

    const RecordPtr message = share(
        TallyReport{.poll = poll, .answer = closed.answer, .reason = closed.reason, .all_voted = closed.absent == 0});
    reports_.emplace(name, message);
    out.emit(std::move(closed));
    send_report(requester, message, out);
  }

  void send_report(AgentId requester, const RecordPtr& message, Outbox& out) {
    if (execution_.cost(1, 1) > Duration::zero()) {
      held_.push_back({slot_, requester, message});
    } else {
      out.send(requester, message);
    }
  }

  const NetworkEstimate& estimate_;
  const ExecutionSection execution_;
  Digest history_;
  std::uint64_t slot_ = 0;  ///< The slot of the latest entry.
  std::deque<HeldReport> held_;
  std::map<AgentId, VoteRule> rules_;
  std::map<PollName, PollTally> open_;
  std::map<PollName, RecordPtr> reports_;  ///< The reports of closed polls, for a requester that has missed them.
};

const bool registered = LayerCatalog::add<VoteTally>(
    {.name = "vote_tally",
     .family = "models",
     .summary = "makes the replicas of a consensus protocol count the votes of model agents",
     .about = "Requesters and voters with the option `consensus_client` submit polls and votes as requests. Each "
              "replica counts them in the order of the log, by the requester's rule, and reports the result. Honest "
              "replicas agree on it even if it is wrong.",
     .example = "- { group: board, count: 4, stack: [vote_tally, pbft] }",
     .traits = {.reads = "nothing", .idle_when_silent = true, .known_peers = true}});

}  // namespace
}  // namespace conclave
