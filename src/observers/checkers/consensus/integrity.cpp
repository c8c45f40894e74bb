// Integrity: an honest replica decides each slot once, executes slots in order and each request at most once, and only
// what it has decided for that slot. A slot may hold several requests. After a restart from disk it may repeat its
// decisions and executions, each in the same slot as before.

#include <fmt/format.h>

#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/containers/packed_table.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/checkers/consensus/slot_history.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

/// One replica's decisions. A slot takes one bit, unless the decision differs from the first one in the SlotHistory.
class ReplicaDecisions {
 public:
  /// Keeps an earlier decision, and then returns false.
  bool insert(std::uint64_t slot, const SlotHistory::Claim& decision) {
    std::uint64_t& word = *slots_.insert(slot / 64, 0).first;
    if ((word >> slot % 64 & 1) != 0) return false;
    word |= std::uint64_t{1} << slot % 64;
    if (decision.value != decision.slot->value) others_.emplace(slot, decision.value);
    return true;
  }
  /// Returns null if the slot is undecided. `first` is its value in the history.
  const ShortDigest* find(std::uint64_t slot, const ShortDigest& first) const {
    if (!contains(slot)) return nullptr;
    const auto other = others_.empty() ? others_.end() : others_.find(slot);
    return other == others_.end() ? &first : &other->second;
  }
  void add_missing(const ReplicaDecisions& from) {
    for (const auto& [slot, value] : from.others_)
      if (!contains(slot)) others_.emplace(slot, value);
    from.slots_.each([&](std::uint64_t key, std::uint64_t word) { *slots_.insert(key, 0).first |= word; });
  }

 private:
  bool contains(std::uint64_t slot) const {
    return !slots_.empty() && (slots_.get(slot / 64).value_or(0) >> slot % 64 & 1) != 0;
  }

  PackedTable<std::uint64_t> slots_;
  std::map<std::uint64_t, ShortDigest> others_;
};

class Integrity final : public Checker {
 public:
  Integrity(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), history_(facts), replicas_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, Executed, FaultInjected>(kind) || history_.reads_record(kind);
  }

  void observe(const Event& event) override {
    history_.observe(event);
    if (!violation_ && scope_.covers(event.agent)) judge(event);
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(executions_);
    if (executions_ == 0) return {true, "nothing was judged: no honest replica has executed anything", executions_};
    return {true, fmt::format("{}, each of a decided slot, none repeated", counted(executions_, "execution")),
            executions_};
  }

 private:
  using Requests = std::map<AgentId, PackedTable<std::uint64_t>>;  ///< their slots, by client and number
  struct Replica {
    ReplicaDecisions decided;
    std::uint64_t last_executed = 0;
    Requests requests;
    ReplicaDecisions forgotten;  ///< what it decided before it lost its memory
    Requests replayable;         ///< what it executed before a restart from disk
    bool from_disk = false;      ///< its last restart; it then need not repeat a decision to execute it

    const ShortDigest* decision(std::uint64_t slot, const ShortDigest& first) const {
      if (const ShortDigest* found = decided.find(slot, first)) return found;
      return from_disk ? forgotten.find(slot, first) : nullptr;
    }
    std::optional<std::uint64_t> slot_before_restart(AgentId client, std::uint64_t request) const {
      if (replayable.empty()) return std::nullopt;
      const auto slots = replayable.find(client);
      return slots == replayable.end() ? std::nullopt : slots->second.get(request);
    }
  };

  static void add_missing(const PackedTable<std::uint64_t>& from, PackedTable<std::uint64_t>& to) {
    from.each([&](std::uint64_t request, std::uint64_t slot) { to.insert(request, slot); });
  }

  void judge(const Event& event) {
    if (const auto* decided = event.record->as<Decided>()) on_decided(event, *decided);
    if (const auto* executed = event.record->as<Executed>()) on_executed(event, *executed);
    if (!event.record->as<FaultInjected>()) return;
    if (recovers_from_disk(event)) {
      Replica& replica = replicas_[event.agent];
      replica.forgotten.add_missing(std::exchange(replica.decided, {}));
      for (const auto& [client, slots] : std::exchange(replica.requests, {}))
        add_missing(slots, replica.replayable[client]);
      replica.last_executed = 0;
      replica.from_disk = true;
    } else if (FaultTimeline::loses_state(event)) {
      Replica& replica = replicas_[event.agent];
      ReplicaDecisions before = std::move(replica.forgotten);
      before.add_missing(replica.decided);
      replica = {};
      replica.forgotten = std::move(before);
    }
  }

  void on_decided(const Event& event, const Decided& decided) {
    Replica& replica = replicas_[event.agent];
    const SlotHistory::Claim& decision = history_->latest();
    if (!replica.decided.insert(decided.sequence, decision))
      return fail(event, decided.sequence, fmt::format("decided slot {} twice", decided.sequence));
    const ShortDigest* before = replica.forgotten.find(decided.sequence, decision.slot->value);
    if (!before || *before == decision.value) return;
    fail(event, decided.sequence,
         fmt::format("decided {} at slot {}, where it had decided {} before it {}", decided.digest.text(),
                     decided.sequence, before->text(), replica.from_disk ? "restarted" : "lost its memory"));
  }

  /// A Byzantine client can give different requests one number, in different sessions. Its requests are therefore told
  /// apart by their digests, and get keys above all numbers of a workload.
  std::uint64_t key_of(const Executed& executed) {
    constexpr std::uint64_t kFirstKey = std::uint64_t{1} << 48;
    if (roster_.truthful(executed.client)) return executed.request;
    return byzantine_keys_.try_emplace({executed.request, executed.request_digest}, kFirstKey + byzantine_keys_.size())
        .first->second;
  }

  void on_executed(const Event& event, const Executed& executed) {
    const std::uint64_t request = key_of(executed);
    Replica& replica = replicas_[event.agent];
    const std::optional<std::uint64_t> before = replica.slot_before_restart(executed.client, request);
    executions_ += !before;
    const SlotHistory::Claim& execution = history_->latest();
    const ShortDigest* decided = replica.decision(executed.sequence, execution.slot->value);
    if (!decided) {
      fail(event, executed.sequence, fmt::format("executed slot {} without having decided it", executed.sequence));
    } else if (*decided != execution.value) {
      fail(event, executed.sequence,
           fmt::format("executed {} at slot {}, where it had decided {}", executed.digest.text(), executed.sequence,
                       decided->text()));
    } else if (executed.sequence < replica.last_executed) {
      fail(event, executed.sequence,
           fmt::format("executed slot {} after slot {}", executed.sequence, replica.last_executed));
    } else if (!replica.requests[executed.client].insert(request, executed.sequence).second ||
               (before && *before != executed.sequence)) {
      fail(event, executed.sequence,
           fmt::format("executed request {} of {} twice", executed.request, roster_.name(executed.client)));
    }
    replica.last_executed = executed.sequence;
  }

  void fail(const Event& event, std::uint64_t slot, const std::string& what) {
    violation_.note(roster_, event, what, {{}, {{"slot", slot}}, {}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  WorkView<SlotHistory> history_;
  AgentTable<Replica> replicas_;
  std::map<std::pair<std::uint64_t, Digest>, std::uint64_t> byzantine_keys_;
  std::uint64_t executions_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Integrity>(
    {.name = "integrity",
     .family = "consensus",
     .summary = "slots and requests are decided and executed once, as decided",
     .about = "A case is an execution by an honest replica.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
