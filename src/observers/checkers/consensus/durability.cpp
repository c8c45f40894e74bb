// Durability: a write that was acknowledged to a client survives. It is lost in one of two ways:
//
//   overwritten   after its execution, an honest replica decides or executes another value in its slot
//   forgotten     after its last execution, every honest replica that had it (slot_holders.hpp) restarts without it
//
// A restart shows that a replica lacks a write in each of these cases:
//
//   - It has lost its state.
//   - Its disk has kept nothing that was written since the request was issued.
//   - It reports a log that ends before the write's slot (LogRecovered).
//
// The disk of a replica that is still down at the end gives the same evidence. A replica that has been down since
// before the request lacks it too. Any other replica may still have it, so a commit index need not be durable. If all
// of those are down at the end, the write cannot be judged, which is a warning.
//
// A replica may hold a write that it has proposed, voted for or decided. If a protocol's followers emit no Voted, there
// is less evidence, and a write whose survival depends on them gets a note. The shipped protocols emit LogRecovered.

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/consensus/request_history.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/checkers/consensus/slot_history.hpp"
#include "observers/checkers/consensus/slot_holders.hpp"
#include "observers/checkers/consensus/vote_history.hpp"
#include "observers/ledgers/group_table.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

/// Deliveries show which replicas cannot have had a write. They make voting several times as expensive, so the checker
/// asks for them only if a replica can lose a write, or if its protocol is not known to report its votes.
bool durability_needs_deliveries(const RunFacts& facts) {
  const auto can_lose_writes = [](const PlannedFault& planned) {
    const FaultTraits& fault = traits_of(BehaviourKind::kName, planned.behaviour).fault;
    return fault.kind == BenignFault::restart || fault.controls_disk;
  };

  for (const Group& group : facts.roster.groups()) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    if (protocol && protocol->traits.client) continue;
    if (!protocol || !protocol->built_in) return true;
    if (protocol->family != "consensus") continue;
    if (facts.estimate.of(group.agents).sync > Duration::zero()) return true;
    for (const AgentId replica : group.agents)
      if (std::ranges::any_of(facts.roster.planned_faults(replica), can_lose_writes)) return true;
  }
  return false;
}

class Durability final : public Checker {
 public:
  Durability(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        needs_deliveries_(durability_needs_deliveries(facts)),
        timeline_(facts),
        requests_(facts),
        slots_(facts),
        votes_(facts) {}

  EventKinds interests() const override {
    return FaultTimeline::kInterests | (needs_deliveries_ ? EventKinds{EventKind::delivered} : EventKinds{});
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, Executed, Checkpointed, LogRecovered, FaultInjected>(kind) ||
           is_kind_among<DiskWritten, DiskSynced, DiskInterrupted, DiskRecovered>(kind) ||
           requests_.reads_record(kind) || slots_.reads_record(kind) || votes_.reads_record(kind);
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::delivered) return holders_.note_delivery(event);

    const bool is_fault = timeline_.observe(event);
    requests_.observe(event);
    slots_.observe(event);
    votes_.observe(event);
    if (event.kind != EventKind::emitted || !scope_.covers(event.agent)) return;

    const Observed at{event, ++observed_};
    if (is_fault && FaultTimeline::loses_state(event)) {
      restarts_[event.agent].push_back({at, 0});
      interrupted_.erase(event.agent);
    }

    observe_disk(at, *event.record);
    dispatch_to(
        *event.record, [&](const Decided& decided) { note_value(at, decided.sequence); },
        [&](const Executed& executed) {
          note_value(at, executed.sequence);
          note_state(at, executed.sequence);
        },
        [&](const Checkpointed& checkpointed) { note_state(at, checkpointed.sequence); },
        [&](const LogRecovered& log) {
          holders_.note_reached(event.agent, log.sequence);
          restarts_[event.agent].push_back({at, log.sequence});
        });
  }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t judged = 0;
    unknown_ = unconfirmed_ = 0;
    Violation violation;

    const bool is_safe = has_nothing_at_risk(end.at);
    requests_->completions().each([&](std::uint64_t, const Acknowledgement& acknowledged) {
      if (acknowledged.issue.read_only) return;
      if (is_safe && acknowledged.was_executed) {
        judged++;
        return;
      }

      const auto execution = requests_->execution(acknowledged.name(), acknowledged.result);
      if (!execution) return;  // The result is false, which `belief` reports.
      judged++;
      if (!violation) check_not_overwritten(acknowledged, *execution, violation);
      if (!violation) check_not_forgotten(acknowledged, *execution, {acknowledged.issue.first_at, end.at}, violation);
    });

    if (violation) return violation.verdict(judged);
    if (judged == 0) return {true, "nothing was judged: no write was acknowledged to an honest client", judged};
    if (const std::uint64_t unjudged = unknown_ + unconfirmed_; unjudged > 0)
      return with_cases(
          {true, fmt::format("{}, of which {} could not be judged", counted(judged, "acknowledged write"), unjudged),
           judged},
          {.held = judged - unjudged, .undecided = unjudged});
    return {true, fmt::format("{}, none lost", counted(judged, "acknowledged write")), judged};
  }

  Advisories advisories() const override {
    Advisories found;
    if (unknown_ > 0)
      found.warn("unjudged_cases",
                 fmt::format("could not judge {}: every replica that may hold them is down at the end; let the "
                             "replicas restart before `stop_at`",
                             counted(unknown_, "acknowledged write")),
                 {{"cases", unknown_}});
    if (unconfirmed_ > 0)
      found.note("unjudged_cases",
                 fmt::format("could not judge {}: no replica that is known to have had the value still has it; emit "
                             "`Voted` when a replica stores one",
                             counted(unconfirmed_, "acknowledged write")),
                 {{"cases", unconfirmed_}});
    return found;
  }

 private:
  using Execution = RequestHistory::Execution;
  using Acknowledgement = RequestHistory::Completion;
  struct Observed {
    EventPlace place;
    std::uint64_t order = 0;  ///< The position among the events that this checker has observed.
  };
  struct SlotValue {
    EventPlace at;
    std::uint64_t order;  ///< It is comparable with the order of an Execution.
    ShortDigest value;
  };
  struct Restart {
    Observed at;
    /// The highest slot that the replica may still hold.
    std::uint64_t highest_slot = std::numeric_limits<std::uint64_t>::max();
    Time written_before = kNever;  ///< All that the replica holds was written before this time.
  };
  struct DiskContent {
    /// The numbers and times of the last durable write and of all later ones.
    std::vector<std::pair<std::uint64_t, Time>> writes;

    void sync(std::uint64_t through) {
      const auto unsynced = std::ranges::find_if(writes, [&](const auto& write) { return write.first > through; });
      if (unsynced != writes.begin()) writes.erase(writes.begin(), unsynced - 1);
    }
    void lose(std::size_t count) { writes.resize(writes.size() - std::min(count, writes.size())); }
    Time written_before() const { return writes.empty() ? kStartOfRun : writes.back().second + Duration(1); }
  };
  struct GroupLog {
    std::map<std::uint64_t, std::vector<SlotValue>> changes;  ///< Each slot's values after its first one.
    /// The last event that shows a state after a slot, as pairs of slot and order. Such a state includes all earlier
    /// slots, so it replaces their entries: the slots descend and the orders ascend.
    std::vector<std::pair<std::uint64_t, std::uint64_t>> states;

    void add_state(std::uint64_t slot, std::uint64_t order) {
      while (!states.empty() && states.back().first <= slot) states.pop_back();
      states.emplace_back(slot, order);
    }
    /// Requires a state after the slot.
    std::uint64_t last_seen(std::uint64_t slot) const {
      return (std::ranges::partition_point(states, [slot](const auto& state) { return state.first >= slot; }) - 1)
          ->second;
    }
  };

  GroupLog& log_of(AgentId replica) { return logs_.of(replica).value; }

  /// True if no slot has changed its value, and no replica has restarted or is down.
  bool has_nothing_at_risk(Time end) const {
    const auto is_intact = [&](const auto& entry) {
      const AgentRange group = entry.second.group->agents;
      return entry.second.value.changes.empty() &&
             std::none_of(group.begin(), group.end(), [&](AgentId replica) { return down_at(replica, end); });
    };
    return restarts_.empty() && interrupted_.empty() && std::ranges::all_of(logs_.entries(), is_intact);
  }

  void observe_disk(const Observed& at, const Record& record) {
    const AgentId replica = at.place.agent;
    if (const auto* written = record.as<DiskWritten>()) {
      disks_[replica].writes.emplace_back(written->write, at.place.time);
    } else if (const auto* synced = record.as<DiskSynced>()) {
      disks_[replica].sync(synced->through);
    } else if (const auto* interrupted = record.as<DiskInterrupted>()) {
      disks_[replica].lose(interrupted->lost);
      interrupted_.insert_or_assign(replica, Restart{.at = at, .written_before = disks_[replica].written_before()});
    } else if (record.as<DiskRecovered>()) {
      interrupted_.erase(replica);
      restarts_[replica].push_back({.at = at, .written_before = disks_[replica].written_before()});
    }
  }

  void note_value(const Observed& at, std::uint64_t slot) {
    holders_.note_reached(at.place.agent, slot);
    auto& changes = log_of(at.place.agent).changes;
    const SlotHistory::Claim& claim = slots_->latest();
    const auto changed = changes.empty() ? changes.end() : changes.find(slot);
    if (claim.value != (changed == changes.end() ? claim.value_before : changed->second.back().value))
      changes[slot].push_back({at.place, requests_->observed(), claim.value});
  }

  void note_state(const Observed& at, std::uint64_t slot) {
    holders_.note_reached(at.place.agent, slot);
    log_of(at.place.agent).add_state(slot, at.order);
  }

  /// A value that is replaced before the acknowledgement counts only if the write does not return to the slot.
  void check_not_overwritten(const Acknowledgement& acknowledged, const Execution& execution, Violation& violation) {
    const GroupLog& log = log_of(execution.at.place().agent);
    const auto changed = log.changes.find(execution.slot);
    if (changed == log.changes.end()) return;

    const std::vector<SlotValue>& values = changed->second;
    const auto other = std::ranges::find_if(values, [&](const SlotValue& each) {
      if (each.order < execution.order || each.value == execution.value) return false;
      return each.at.time >= acknowledged.at.place().time || values.back().value != execution.value;
    });
    if (other == values.end()) return;

    const EventPlace& at = other->at;
    fail(acknowledged, execution, {at},
         fmt::format("{} decided {} for that slot at {:.6f} s", roster_.name(at.agent), other->value.text(),
                     seconds(at.time)),
         violation);
  }

  /// `since_request` lasts until the end of the run.
  void check_not_forgotten(const Acknowledgement& acknowledged, const Execution& execution, TimeWindow since_request,
                           Violation& violation) {
    const AgentId executor = execution.at.place().agent;
    const bool has_restarted = restarts_.contains(executor) || interrupted_.contains(executor);
    if (!has_restarted && !down_at(executor, since_request.until)) return;

    const VoteSet supporters = votes_->supporters(roster_.group_of(executor).agents, execution.slot, execution.value);
    const std::uint64_t last_seen = log_of(executor).last_seen(execution.slot);

    std::vector<EventPlace> evidence;
    bool unknown = false, unconfirmed = false;
    for (const AgentId replica : roster_.group_of(executor).agents) {
      if (!scope_.covers(replica)) continue;
      if (const auto restart = restart_without(replica, execution.slot, since_request.from, last_seen)) {
        evidence.push_back(*restart);
      } else if (!down_throughout(replica, since_request)) {
        const auto holding = holders_.of(replica, execution.slot, supporters, since_request.from);
        if (holding == SlotHolders::Holding::never) continue;
        const bool down = down_at(replica, since_request.until);
        if (!down && holding == SlotHolders::Holding::shown) return;
        bool& doubt = down ? unknown : unconfirmed;
        doubt = true;
      }
    }

    if (unknown || unconfirmed) {
      std::uint64_t& unjudged = unconfirmed ? unconfirmed_ : unknown_;
      unjudged++;
      return;
    }
    if (evidence.empty()) return;

    std::ranges::stable_sort(evidence, {}, &EventPlace::time);
    const EventPlace last = evidence.back();
    const auto down = interrupted_.find(last.agent);
    const bool restarted = down == interrupted_.end() || down->second.at.place.time != last.time;
    fail(acknowledged, execution, evidence,
         fmt::format("no replica has had it since {} {} at {:.6f} s", roster_.name(last.agent),
                     restarted ? "restarted without it" : "went down without it on its disk", seconds(last.time)),
         violation);
  }

  /// Returns the replica's first restart that is later than the order `after`, and that shows that the replica lacks
  /// the request of this slot and issue time. If there is none, the end of its process can show the same.
  std::optional<EventPlace> restart_without(AgentId replica, std::uint64_t slot, Time issued,
                                            std::uint64_t after) const {
    const auto lacks = [&](const Restart& restart) {
      return restart.at.order > after && (restart.highest_slot < slot || restart.written_before <= issued);
    };

    if (const auto restarts = restarts_.find(replica); restarts != restarts_.end())
      for (const Restart& restart : restarts->second)
        if (lacks(restart)) return restart.at.place;
    const auto down = interrupted_.find(replica);
    if (down != interrupted_.end() && lacks(down->second)) return down->second.at.place;
    return std::nullopt;
  }

  /// A paused replica keeps its memory, so it does not count.
  bool down_at(AgentId replica, Time at) const {
    return std::ranges::any_of(timeline_.downtimes(replica, {at, at}), [&](const Downtime& downtime) {
      return downtime.cause != Downtime::Cause::pause && downtime.window.contains(at);
    });
  }

  bool down_throughout(AgentId replica, TimeWindow window) const {
    return std::ranges::any_of(timeline_.downtimes(replica, {window.until, window.from}),
                               [&](const Downtime& downtime) {
                                 return downtime.cause != Downtime::Cause::pause &&
                                        downtime.window.from < window.from && downtime.window.until > window.until;
                               });
  }

  /// Requires some evidence; its last event is the one that `loss` describes.
  void fail(const Acknowledgement& acknowledged, const Execution& execution, const std::vector<EventPlace>& evidence,
            const std::string& loss, Violation& violation) const {
    const auto [client, number] = acknowledged.name();
    Subject subject{{evidence.back().agent, client},
                    {{"request", number}, {"slot", execution.slot}},
                    {execution.at.place(), acknowledged.at.place()}};
    subject.events.insert(subject.events.end(), evidence.begin(), evidence.end());
    violation.note(fmt::format("request {} of {} was executed at slot {} and acknowledged at {:.6f} s, but {}", number,
                               roster_.name(client), execution.slot, seconds(acknowledged.at.place().time), loss),
                   std::move(subject));
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  const bool needs_deliveries_;
  FaultTimeline timeline_;
  WorkView<RequestHistory> requests_;
  WorkView<SlotHistory> slots_;
  WorkView<VoteHistory> votes_;
  SlotHolders holders_{roster_};
  GroupTable<GroupLog> logs_{roster_};
  std::map<AgentId, std::vector<Restart>> restarts_;
  std::map<AgentId, Restart> interrupted_;  ///< The replicas that have not restarted yet.
  std::map<AgentId, DiskContent> disks_;
  std::uint64_t observed_ = 0;
  std::uint64_t unknown_ = 0;      ///< The number of writes that only replicas that are down may hold.
  std::uint64_t unconfirmed_ = 0;  ///< The number of writes that a running replica may hold without having shown it.
};

const bool registered = CheckerCatalog::add<Durability>(
    {.name = "durability",
     .family = "consensus",
     .summary = "a write that was acknowledged to a client survives",
     .about = "Fails if an honest replica puts another value into the slot of an acknowledged write, or if all honest "
              "replicas that had that write restart without it, or are down with disks that lack it. It warns if "
              "all replicas that may hold a write are down at the end. A commit index need not be durable. A case is "
              "an acknowledged write. It is undecided if the run does not show whether a replica still has it.",
     .example = "checks: [durability]",
     .traits = {.checker = {.property = PropertyKind::durability}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
