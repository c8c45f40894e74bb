// Rewrites entries of `faults` so that they do the same in one execution, but name messages and steps instead of
// probabilities and times.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "core/value.hpp"
#include "explorer/execution/execution_log.hpp"
#include "scenario/groups/clock_drift.hpp"

namespace conclave {

using FaultList = std::vector<Value>;

/// One affected copy of a message.
struct AffectedCopy {
  std::size_t sending = 0;  ///< position in the log
  AgentId to{};
  Fate fate;
  std::size_t entry = 0;  ///< of the fault
};

/// Those of these entries, in the order in which they were sent. TCP segments are no messages, and are left out.
std::vector<AffectedCopy> affected_copies(const ExecutionLog& log, const std::vector<std::size_t>& entries);

enum class Naming {
  by_meaning,  ///< kind, view and slot or else plain fields, and the ordinal among those on the link
  by_kind,     ///< kind and ordinal only, so that neighbours merge into ranges
};

/// An entry for each copy.
FaultList name_messages(const ExecutionLog& log, const Roster& roster, const std::vector<AffectedCopy>& copies,
                        Naming naming);

/// Joins named entries that differ only in their ordinals, then only in their receivers, then only in their senders.
FaultList merge_named(FaultList faults);
bool is_named(const Value& fault);
/// Whether it names several ranges of ordinals.
bool has_scattered_ordinals(const Value& fault);

/// One entry in place of several.
struct JoinedFaults {
  std::vector<std::size_t> entries;  ///< ascending
  Value fault;
};

/// For each link and rule, the named entries that affect only that link, and an entry that affects all messages of
/// their kinds from their first to their last. It has the longest of their delays.
std::vector<JoinedFaults> joins_on_links(const FaultList& faults, const ExecutionLog& log, const Roster& roster);

/// For a crash or a disk fault with `at`: an entry for each agent, tied by `after` to the last step in which that agent
/// sent or emitted something. Nothing for other faults, and if no agent had such a step.
std::optional<FaultList> tie_to_steps(const Value& fault, const ExecutionLog& log, const Roster& roster);

/// Entries that give the agents these errors in place of sampled ones. Agents with equal errors share one.
FaultList pin_clocks(const std::vector<SampledClock>& clocks, const Roster& roster);
/// The error that such an entry sets; nothing for any other fault.
std::optional<ClockSetting> pinned_error(const Value& fault);

/// The position of the event that triggered a fault with `after`.
std::optional<std::size_t> trigger_of(const Value& fault, const ExecutionLog& log, const Roster& roster);
/// When the entry at this position first had an effect; kNever if it had none.
Time first_effect(const FaultList& faults, std::size_t entry, const ExecutionLog& log, const Roster& roster);

/// By its `until` or `lasts`, if it has one. `begins` is its first effect.
std::optional<Time> end_of_fault(const Value& fault, Time begins);
/// The agents of a behaviour; empty if only the run determines them.
std::vector<AgentId> agents_of_fault(const Value& fault, const Roster& roster);
/// Whether the entry is a behaviour that takes this option.
bool has_option(const Value& fault, std::string_view option);
/// Nothing unless the map has a duration under this key.
std::optional<Duration> duration_at(const Value& map, std::string_view key);
void remove_key(Value& map, std::string_view key);
/// An entry that delays every message: all by the same time, or each by a random time with this mean.
Value delay_of_all(Duration by, bool random);

}  // namespace conclave
