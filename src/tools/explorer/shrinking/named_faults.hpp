// Rewrites entries of `faults` to name individual messages and steps instead of probabilities and times. The new
// entries have the same effect on the logged execution.
//
// An ordinal counts only equal messages on one link. So removing one fault seldom renames the messages of another,
// which delta debugging needs.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "core/value.hpp"
#include "simulator/scenario/groups/clock_drift.hpp"
#include "tools/explorer/execution/execution_log.hpp"

namespace conclave {

using FaultList = std::vector<Value>;

/// One affected copy of a message.
struct AffectedCopy {
  std::size_t sending = 0;  ///< position in the log
  AgentId to{};
  Fate fate;
  std::size_t entry = 0;  ///< the index of the fault in the list
};

/// The copies that these entries affected, in order of sending. TCP segments are not messages, and are left out.
std::vector<AffectedCopy> affected_copies(const ExecutionLog& log, const std::vector<std::size_t>& entries);

enum class Naming {
  by_meaning,  ///< kind, view and slot or else plain fields, and the ordinal among those on the link
  by_kind,     ///< kind and ordinal only, so that neighbours merge into ranges
};

/// Returns one fault entry for each copy.
FaultList name_messages(const ExecutionLog& log, const Roster& roster, const std::vector<AffectedCopy>& copies,
                        Naming naming);

/// Joins named entries that differ only in their ordinals, then only in their receivers, then only in their senders.
FaultList merge_named(FaultList faults);
bool is_named(const Value& fault);
/// True if the entry names several ranges of ordinals.
bool has_scattered_ordinals(const Value& fault);

/// A fault that can replace several entries.
struct JoinedFaults {
  std::vector<std::size_t> entries;  ///< ascending
  Value fault;
};

/// Proposes one replacement for the named entries of each link and rule. It affects all messages of their kinds from
/// the first named one to the last, with the longest of their delays.
std::vector<JoinedFaults> joins_on_links(const FaultList& faults, const ExecutionLog& log, const Roster& roster);

/// Replaces the `at` of a crash or a disk fault by `after`. Returns one entry for each agent, tied to the last step in
/// which that agent sent or emitted a record. Returns nothing for other faults, or if no agent had such a step.
std::optional<FaultList> tie_to_steps(const Value& fault, const ExecutionLog& log, const Roster& roster);

/// Returns entries that set these clock errors explicitly, in place of sampling them. Agents with equal errors share an
/// entry.
FaultList pin_clocks(const std::vector<SampledClock>& clocks, const Roster& roster);
/// The clock error that an entry from pin_clocks() sets; nothing for any other fault.
std::optional<ClockSetting> pinned_error(const Value& fault);

/// The position of the event that triggered a fault with `after`.
std::optional<std::size_t> trigger_of(const Value& fault, const ExecutionLog& log, const Roster& roster);
/// When the entry at this position first had an effect; kNever if it had none.
Time first_effect(const FaultList& faults, std::size_t entry, const ExecutionLog& log, const Roster& roster);

/// When the fault ends according to its `until` or `lasts`, if it has either. `begins` is the time of its first effect.
std::optional<Time> end_of_fault(const Value& fault, Time begins);
/// The agents of a behaviour; empty if only the run determines them.
std::vector<AgentId> agents_of_fault(const Value& fault, const Roster& roster);
/// Whether the entry is a behaviour that takes this option.
bool has_option(const Value& fault, std::string_view option);
/// The duration under this key, or nothing if there is none.
std::optional<Duration> duration_at(const Value& map, std::string_view key);
void remove_key(Value& map, std::string_view key);
/// An entry that delays every message: all by the same time, or each by a random time with this mean.
Value delay_of_all(Duration by, bool random);

}  // namespace conclave
