// Total order without gaps: all honest replicas execute the same requests in the same order with the same results, and
// none leaves a slot out. A replica may skip slots only by taking over the state of a stable checkpoint.
//
// The first honest replica of a group to come so far writes its log; every other one must repeat it. After a restart
// from disk a replica may go back to any request that it had executed.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <queue>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/containers/packed_table.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class TotalOrder final : public Checker {
 public:
  TotalOrder(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), replicas_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, Executed, Checkpointed, FaultInjected>(kind);
  }

  void observe(const Event& event) override {
    if (!violation_ && scope_.covers(event.agent)) judge(event);
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(executions_);
    if (executions_ == 0) return {true, "nothing was judged: no honest replica has executed anything", executions_};
    std::string detail =
        fmt::format("{} in one order, {}", counted(log_.entries.size(), "request"), counted(executions_, "execution"));
    if (transfers_ > 0) detail += fmt::format("; {} a replica took over a state", counted(transfers_, "time"));
    return {true, std::move(detail), executions_};
  }

 private:
  void judge(const Event& event) {
    Replica& replica = replicas_[event.agent];
    if (const auto* decided = event.record->as<Decided>()) {
      replica.decided.push(decided->sequence);
    } else if (const auto* checkpointed = event.record->as<Checkpointed>()) {
      on_checkpointed(event, *checkpointed, replica);
    } else if (const auto* executed = event.record->as<Executed>()) {
      on_executed(event, *executed, replica);
    } else if (!event.record->as<FaultInjected>()) {
      return;
    } else if (FaultTimeline::loses_state(event)) {
      replica = {};
    } else if (recovers_from_disk(event)) {
      replica.may_rewind = true;
      replica.position_reached = std::max(replica.position_reached, replica.position);
      replica.slot_reached = std::max(replica.slot_reached, replica.last);
    }
  }

  struct Entry {
    struct Content {
      explicit Content(const Executed& executed)
          : sequence(executed.sequence),
            client(index(executed.client)),
            request(executed.request),
            digest(digest_hash(executed.request_digest)),
            result(digest_hash(executed.result)) {}
      bool operator==(const Content&) const = default;
      std::uint64_t sequence, client, request, digest, result;
    };
    Content content;
    PackedPlace by;  ///< who executed it first
  };
  using Entries = PackedTable<Entry>;
  using LowestFirst = std::priority_queue<std::uint64_t, std::vector<std::uint64_t>, std::greater<>>;
  struct Replica {
    std::size_t position = 0;          ///< in the log, of its next execution
    std::uint64_t last = 0;            ///< slot that it has executed
    LowestFirst decided;               ///< slots from that one on
    bool may_rewind = false;           ///< it has executed nothing since a restart from disk
    std::size_t position_reached = 0;  ///< before its restarts from disk
    std::uint64_t slot_reached = 0;
  };

  /// Continues at this request if the replica had executed it, and otherwise at the beginning of its slot.
  static void rewind(Replica& replica, const Executed& executed, const Entries& log) {
    const std::uint64_t end = std::max(replica.position_reached, replica.position);
    const auto earlier = [&](const Entry& entry) { return entry.content.sequence < executed.sequence; };
    const std::uint64_t slot = log.partition_point(0, end, earlier);
    const Entry::Content content(executed);
    std::uint64_t same = slot;
    while (same < end && log.get(same)->content != content) same++;
    replica.position = same == end ? slot : same;
    replica.may_rewind = false;
  }

  void on_executed(const Event& event, const Executed& executed, Replica& replica) {
    Entries& log = log_.entries;
    if (replica.may_rewind) rewind(replica, executed, log);
    executions_ += replica.position >= replica.position_reached;
    std::uint64_t gap = std::max(replica.last, replica.slot_reached) + 1;
    for (; !replica.decided.empty() && replica.decided.top() <= executed.sequence - 1; replica.decided.pop())
      gap += replica.decided.top() == gap;
    if (gap < executed.sequence)
      return fail(event, gap, fmt::format("executed slot {} with slot {} left out", executed.sequence, gap));
    replica.last = executed.sequence;
    const Entry::Content content(executed);
    const Entry& entry = *log.insert(replica.position, {content, PackedPlace(event)}).first;
    if (const Entry::Content& first = entry.content; first != content) {
      const std::string difference = fmt::format(
          "executed request {} of {} at slot {} in position {}, where {} had executed request {} of {} at slot {}{}",
          executed.request, roster_.name(executed.client), executed.sequence, replica.position + 1,
          roster_.name(entry.by.place().agent), first.request,
          roster_.name(agent(static_cast<std::uint32_t>(first.client))), first.sequence,
          first.digest == content.digest ? ", with another result" : "");
      fail(event, executed.sequence, difference, entry.by.place());
    }
    replica.position++;
  }

  void on_checkpointed(const Event& event, const Checkpointed& checkpointed, Replica& replica) {
    auto& [log, states] = log_;
    const State state{digest_hash(checkpointed.state), PackedPlace(event)};
    if (const State& first = *states.insert(checkpointed.sequence, state).first; first.digest != state.digest)
      return fail(event, checkpointed.sequence,
                  fmt::format("has another state after slot {} than {}", checkpointed.sequence,
                              roster_.name(first.by.place().agent)),
                  first.by.place());
    const std::size_t position = log.partition_point(
        0, log.size(), [&](const Entry& entry) { return entry.content.sequence <= checkpointed.sequence; });
    if (position <= replica.position && checkpointed.sequence <= replica.last) return;
    if (position > std::max(replica.position, replica.position_reached)) transfers_++;
    replica.position = std::max(replica.position, position);
    replica.last = std::max(replica.last, checkpointed.sequence);
  }

  /// `other` is the event that this one does not agree with.
  void fail(const Event& event, std::uint64_t slot, const std::string& what, std::optional<EventPlace> other = {}) {
    Subject behind{{}, {{"slot", slot}}, {}};
    if (other) behind.agents = {other->agent}, behind.events = {*other};
    violation_.note(roster_, event, what, std::move(behind));
  }

  struct State {
    std::uint64_t digest;
    PackedPlace by;
  };
  /// What one group of replicas agrees on.
  struct Log {
    Entries entries;
    PackedTable<State> states;  ///< of checkpoints, by slot
  };

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  AgentTable<Replica> replicas_;
  Log log_;
  std::uint64_t executions_ = 0;
  std::uint64_t transfers_ = 0;
  Violation violation_;
};

const bool registered =
    CheckerCatalog::add<TotalOrder>({.name = "total_order",
                                     .family = "consensus",
                                     .summary = "honest replicas execute the same requests in one order, without gaps",
                                     .about = "A case is an execution by an honest replica.",
                                     .traits = {.checker = {.property = PropertyKind::safety},
                                                .idle_when_silent = true,
                                                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
