// `explore`: the options of a search, for `conclave explore` and `conclave test`. They do not affect a run, so the
// resolved scenario lacks them, and stored results and search states stay valid when a budget changes.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/params.hpp"

namespace conclave {

struct Draft;

inline constexpr const char* kExploreKey = "explore";

/// The names of the kinds of faults, in the order of SearchedFault.
inline constexpr auto kSearchedFaults = std::to_array<std::string_view>(
    {"losses", "delays", "duplicates", "partitions", "one_way_partitions", "restarts", "pauses", "disk_faults",
     "byzantine", "late_requests", "clock_faults", "permanent_crashes", "long_outages", "process_kills",
     "connection_resets", "lost_state", "kills_at_writes", "short_reads"});
/// The names of the methods, in the order of SearchMethod.
inline constexpr auto kSearchMethods =
    std::to_array<std::string_view>({"all", "single", "varied", "by_view", "twins", "timed", "random", "walk",
                                     "crashes", "outages", "splits", "writes", "segments", "repeats", "attacks"});
/// The names of the generators, in the order of the table in explorer/generation/generators.cpp.
inline constexpr auto kSearchGenerators = std::to_array<std::string_view>(
    {"noise",       "fault_sequence",   "race",          "fault_at_step",   "late_delivery",
     "variation",   "link_fault",       "disk_fault",    "twin_at_message", "views",
     "later_views", "isolated_leaders", "fork",          "twin_partitions", "concealment",
     "hidden_step", "forgery",          "collusion",     "clock_skew",      "permanent_crash",
     "long_outage", "consistent_split", "kill_at_write", "segmentation",    "repetition"});

struct CountsByGroup {
  std::vector<std::pair<std::string, std::uint32_t>> counts;
};

struct ExploreSection {
  bool enabled = true;  ///< `explore: false` overrides the section of an included file
  std::uint64_t schedules = 1000;
  std::uint64_t seed = 1;
  std::uint64_t requests = 2;
  std::uint64_t step_seconds = 20;
  std::optional<std::string> group;
  std::optional<std::uint32_t> byzantine;
  CountsByGroup crashes;
  std::vector<std::string> correct;
  std::vector<std::string> lost_state;
  bool reliable = false;
  bool lossy = false;
  std::vector<std::string> without;
  std::string method = "all";
  std::vector<std::string> without_generator;
  bool strict = false;
  static const ParamTable& params();
};

template <>
struct ParamType<ExploreSection> {
  static std::string name() { return "section, true or false"; }
  static std::string schema();
  static std::optional<ExploreSection> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const ExploreSection&) { return {}; }
};

/// Checks the names in the section, and the keys that exclude each other. Requires the roster.
void check_explore(Draft& draft);

/// Returns the section of a document whose includes are resolved, or nothing if it is absent or `false`. It reports no
/// errors.
std::optional<ExploreSection> explore_in(const Value& document);

}  // namespace conclave
