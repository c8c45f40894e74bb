// A whole exploration: prepares a scenario, searches for a violation, shrinks it, confirms it on the timed engine and
// writes it as a counterexample.
#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/user_error.hpp"

namespace conclave {

/// As many Byzantine agents as the protocol should tolerate.
inline constexpr unsigned kToleratedByProtocol = ~0u;

/// In the order of SearchMethod.
inline const std::vector<std::string> kSearchMethods{"all", "single", "varied", "by_view", "twins"};

struct ExplorationOptions {
  std::string file;
  std::uint64_t schedules = 0;  ///< 0 for the default of SearchOptions
  std::uint64_t requests = 2;   ///< per client, at most
  unsigned byzantine = kToleratedByProtocol;
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  bool reliable = false;  ///< messages are delayed instead of lost
  std::string method = "all";
  std::string state;  ///< the file in which progress is saved, if any
  std::vector<std::string> set;
  std::string out = "found.yaml";
};

/// Hooks that run in the process of the search.
struct ExplorationMonitor {
  std::function<bool(std::uint64_t)> should_stop;  ///< called between generations with the number of schedules
  std::function<double()> finish;                  ///< called once at the end; returns the elapsed seconds
};

/// The scenario cannot be loaded. what() holds the diagnostics.
struct InvalidScenario : UserError {
  using UserError::UserError;
};

/// Returns the object of `conclave explore --json`, or nothing if an interrupt came before there was one. Throws
/// UserError.
std::optional<nlohmann::ordered_json> explore(const ExplorationOptions& options, const ExplorationMonitor& monitor);

}  // namespace conclave
