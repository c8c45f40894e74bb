// The acts by which a schedule can deviate from the fault-free execution, and one table of their properties.
// A new act needs an enumerator, a row of the table, its options in deviation.cpp, and a generator that chooses it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tools/explorer/fault_kind.hpp"

namespace conclave {

/// The comments refer to the fields of Deviation.
enum class DeviationAct : std::uint8_t {
  lose,      ///< copies to `others` never arrive
  delay,     ///< they arrive later by `by`
  part,      ///< nothing passes between `others` and their far_side()
  restart,   ///< the agent is off for a time, and keeps its state
  miss,      ///< a Byzantine agent's twin does not receive the messages of `others`
  tell,      ///< it sends `others` the messages of its twin
  alter,     ///< it changes one field in its messages to `others`
  withhold,  ///< it sends `others` nothing
  // Saved states hold the numbers of these enumerators, so new ones go last.
  power_failure,  ///< `others` restart from their disks, which keep `nth` of the unsynced writes
  process_kill,   ///< `others` restart from all that they wrote
  disk_stall,     ///< the disks of `others` finish no sync
  duplicate,      ///< copies to `others` arrive twice more, each up to `by` after the one before
  reorder,        ///< they arrive later by a random time up to `by`
  pause,          ///< the agent handles no input for a time
  reseed,         ///< the run has the seed `nth`
  collude,        ///< the Byzantine agent is `two_faced`, and `nth` honest agents hear its first instance
  skew,     ///< the clocks of `others` are fast and ahead, and all other clocks slow and behind, each at the bounds of
            ///< its group; with an `nth`, the offsets are reversed
  crash,    ///< the agent stops for good
  kill,     ///< its process is killed, which closes its streams; it restarts from its disk, or without state
  reset,    ///< its connections are reset at `at`
  amnesia,  ///< a `restart` in which the agent keeps only its disk, if it has one
  split,    ///< the Byzantine agent shows its twin to `others`, and its first instance to `opposite`
  kill_at_write,  ///< a `kill` directly after its `nth` change to its files, which is expected at `at`
  segment,        ///< the writes of `others` to their streams arrive in several segments
  repeat,         ///< the Byzantine agent sends `others` each message twice
  send_both,      ///< it sends `others` the messages of both its instances
  imitate,        ///< it signs the messages that it receives as its own, and sends them to `others`
};

/// The part of a run that an act affects. It decides which fields of a Deviation the act uses, and how a scenario
/// writes the act.
enum class ActScope : std::uint8_t {
  link,        ///< selected messages from `agent` to `others`
  connection,  ///< the streams of `agent`, at the instant `at`
  stream,      ///< all streams of `others`
  stop,        ///< the process of `agent`, from `at` for the time `by`
  disk,        ///< the agents `others`, which must have disks, from `at` for the time `by`
  byzantine,   ///< the behaviour of `agent`
  clock,       ///< all clocks
  seed,        ///< the random choices of the run
};

struct ActTraits {
  static constexpr unsigned kLoses = 1;         ///< it drops messages, unless the deviation has a delay
  static constexpr unsigned kNeedsStreams = 2;  ///< it applies only to agents that use streams

  DeviationAct act{};
  ActScope scope{};
  /// The kind under which a search counts it. fault_of() refines this for link faults.
  std::optional<SearchedFault> fault;
  /// Its name in a scenario: a behaviour, a list of `second_self`, or the link rule of a deviation that has a delay.
  std::string_view written_as;
  unsigned flags = 0;
};

/// The traits of each act, indexed by DeviationAct.
inline constexpr auto kActTraits = std::to_array<ActTraits>({
    {DeviationAct::lose, ActScope::link, SearchedFault::losses, "slow", ActTraits::kLoses},
    {DeviationAct::delay, ActScope::link, SearchedFault::delays, "slow"},
    {DeviationAct::part, ActScope::link, SearchedFault::partitions, "slow", ActTraits::kLoses},
    {DeviationAct::restart, ActScope::stop, SearchedFault::restarts, "crash_recover"},
    {DeviationAct::miss, ActScope::byzantine, SearchedFault::byzantine, "misses"},
    {DeviationAct::tell, ActScope::byzantine, SearchedFault::byzantine, "tells"},
    {DeviationAct::alter, ActScope::byzantine, SearchedFault::byzantine, "alters"},
    {DeviationAct::withhold, ActScope::byzantine, SearchedFault::byzantine, "withholds"},
    {DeviationAct::power_failure, ActScope::disk, SearchedFault::disk_faults, "power_failure"},
    {DeviationAct::process_kill, ActScope::disk, SearchedFault::disk_faults, "process_kill"},
    {DeviationAct::disk_stall, ActScope::disk, SearchedFault::disk_faults, "disk_stall"},
    {DeviationAct::duplicate, ActScope::link, SearchedFault::duplicates, "duplicate"},
    {DeviationAct::reorder, ActScope::link, SearchedFault::delays, "reorder"},
    {DeviationAct::pause, ActScope::stop, SearchedFault::pauses, "pause"},
    {DeviationAct::reseed, ActScope::seed, std::nullopt, ""},
    {DeviationAct::collude, ActScope::byzantine, SearchedFault::byzantine, "two_faced"},
    {DeviationAct::skew, ActScope::clock, SearchedFault::clock_faults, ""},
    {DeviationAct::crash, ActScope::stop, SearchedFault::permanent_crashes, "crash"},
    {DeviationAct::kill, ActScope::stop, SearchedFault::process_kills, "process_kill", ActTraits::kNeedsStreams},
    {DeviationAct::reset, ActScope::connection, SearchedFault::connection_resets, "reset", ActTraits::kNeedsStreams},
    {DeviationAct::amnesia, ActScope::stop, SearchedFault::lost_state, "crash_recover"},
    {DeviationAct::split, ActScope::byzantine, SearchedFault::byzantine, "second_side"},
    {DeviationAct::kill_at_write, ActScope::stop, SearchedFault::kills_at_writes, "process_kill"},
    {DeviationAct::segment, ActScope::stream, SearchedFault::short_reads, "small_segments", ActTraits::kNeedsStreams},
    {DeviationAct::repeat, ActScope::byzantine, SearchedFault::byzantine, "repeats"},
    {DeviationAct::send_both, ActScope::byzantine, SearchedFault::byzantine, "sends_both"},
    {DeviationAct::imitate, ActScope::byzantine, SearchedFault::byzantine, "imitates"},
});

static_assert(
    [] {
      for (std::size_t i = 0; i < kActTraits.size(); i++)
        if (static_cast<std::size_t>(kActTraits[i].act) != i) return false;
      return true;
    }(),
    "the rows must be in the order of the enumerators");
static_assert(std::ranges::all_of(kActTraits,
                                  [](const ActTraits& row) {
                                    return row.fault ? index(*row.fault) < kSearchedFaults.size()
                                                     : row.scope == ActScope::seed;
                                  }),
              "each fault needs a named kind, under which a search reports it as tried or not");

}  // namespace conclave
