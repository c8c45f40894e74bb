// The kinds of faults that a search reports as tried or not, and that `--without` leaves out.
#pragma once

#include <array>
#include <cstdint>

#include "simulator/scenario/explore_section.hpp"

namespace conclave {

/// Saved states count schedules in this order, so new kinds go last. The manual prints their comments.
enum class SearchedFault : std::uint8_t {
  /// Selected or random messages are lost. Needs lossy links.
  losses,
  /// Messages arrive late, at the latest around `heal_at`.
  delays,
  /// Messages arrive three times, at once or far apart. Needs lossy links without TCP.
  duplicates,
  /// Two sides are separated for some views or for a time, while clients may reach both. Needs lossy links.
  partitions,
  /// Two sides are separated in one direction. Needs lossy links.
  one_way_partitions,
  /// An agent restarts with its state, also repeatedly. Needs lossy links.
  restarts,
  /// An agent handles no input for a time. Needs lossy or reliable links.
  pauses,
  /// Power failures, also between a write and its sync, and process kills and stalls of any agents. An application gets
  /// only power failures, which lose all its unsynced writes. Needs lossy links, and a `disk` or changed files.
  disk_faults,
  /// Agents have twins, alter fields, and withhold, repeat or imitate messages. Needs a fault model with Byzantine
  /// agents.
  byzantine,
  /// Requests come in the paced and the sustained workload. Needs several requests.
  late_requests,
  /// Each clock stays at its upper or lower bounds. Needs a `clock`.
  clock_faults,
  /// Agents stop for good. Needs a `quorum` or `--crashes`.
  permanent_crashes,
  /// An agent is away for longer than a long timer or setting. Needs lossy or reliable links, and no `heal_at` in the
  /// scenario.
  long_outages,
  /// An agent with streams is killed, and restarts from its disk or without state. Needs streams and lossy links.
  process_kills,
  /// The connections of an agent with streams are reset. Needs streams and lossy links.
  connection_resets,
  /// An agent restarts without its memory. Needs `loses_memory` or `--lost-state`.
  lost_state,
  /// An application is killed between two changes to its files. `--without process_kills` leaves it out too. Needs
  /// changed files and lossy links.
  kills_at_writes,
  /// Agents send their streams in small segments. Needs streams.
  short_reads,
};
static_assert(kSearchedFaults.size() == static_cast<std::size_t>(SearchedFault::short_reads) + 1);

/// An array that is indexed by SearchedFault.
template <class T>
using BySearchedFault = std::array<T, kSearchedFaults.size()>;

constexpr std::size_t index(SearchedFault fault) {
  return static_cast<std::size_t>(fault);
}

}  // namespace conclave
