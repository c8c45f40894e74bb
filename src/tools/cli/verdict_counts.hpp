// The output that `run --seeds`, `swarm` and `test` share: warnings, notes and missed expectations over many seeds.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/run/trials/verdict_tally.hpp"

namespace conclave {

/// The seeds of one scenario.
struct SeededScenario {
  std::string file;
  std::vector<std::string> set{};
  bool swarm = false;

  /// The command that reproduces a seed.
  std::string command(std::uint64_t seed) const;
  /// The command with which a failed seed fails again.
  std::string failing_command(std::uint64_t seed, const RunVerdict& verdict) const;
};

/// A line for each count, such as "! warning in 2 runs of FILE, first with seed 1: TEXT". `file` may be empty.
std::string counts_text(const VerdictTally& tally, std::string_view indent, std::string_view file = {});

/// Appends an object for each count to the lists `warnings`, `notes` and `missed_expectations`, and creates those.
void add_counts_json(const VerdictTally& tally, const SeededScenario& scenario, nlohmann::ordered_json& object);

}  // namespace conclave
