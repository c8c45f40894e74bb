// The kinds of faults that a search reports as tried or not, and that `--without` leaves out.
#pragma once

#include <array>
#include <cstdint>

#include "simulator/scenario/explore_section.hpp"

namespace conclave {

/// Saved states count schedules in this order, so new kinds go last.
enum class SearchedFault : std::uint8_t {
  losses,
  delays,
  duplicates,
  partitions,
  one_way_partitions,
  restarts,
  pauses,
  disk_faults,
  byzantine,
  late_requests,  ///< the paced workload
  clock_faults,
  permanent_crashes,
  long_outages,   ///< see LongDuration
  process_kills,  ///< kills of agents with streams
  connection_resets,
  lost_state,       ///< restarts without memory
  kills_at_writes,  ///< kills between two changes that an application makes to its files
  short_reads,      ///< streams arrive in small segments
};
static_assert(kSearchedFaults.size() == static_cast<std::size_t>(SearchedFault::short_reads) + 1);

/// An array that is indexed by SearchedFault.
template <class T>
using BySearchedFault = std::array<T, kSearchedFaults.size()>;

constexpr std::size_t index(SearchedFault fault) {
  return static_cast<std::size_t>(fault);
}

}  // namespace conclave
