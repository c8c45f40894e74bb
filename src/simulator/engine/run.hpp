// Executes a prepared run on SimGrid, or rehearses its variants without it.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "core/checker.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/engine/prepared_run.hpp"
#include "simulator/engine/run_result.hpp"

namespace conclave {

/// Threads that a run may have at most.
inline constexpr unsigned kThreadsMax = 64;

class ComputationReader;
class EndForecastReader;
class LinkRateReader;
class PathReader;
struct StepLog;

struct RunOptions {
  std::vector<Observer*> observers;  ///< borrowed; see the events in canonical order
  std::function<bool(Time)> poll{};  ///< called now and then with the simulated time; true ends the run early
  unsigned threads = 1;              ///< of the windowed executor
  bool aside = false;                ///< observers see the events on a thread of their own, while the run goes on
  EndRule* end_rule = nullptr;       ///< borrowed. RunEnd::at stays `stop_at` unless the rule moves the end
  bool end_rule_ends = true;         ///< if false, the run only records where the rule would have ended it
  /// An observer sets it when it has no more interests, so that the events that only it wanted are no longer built.
  /// Borrowed; not with `aside`.
  bool* interests_shrunk = nullptr;
  /// This one of the observers needs only one in `vote_share` counted votes (trace/vote_sample.hpp). It may get more.
  const Observer* vote_sampler = nullptr;
  std::uint64_t vote_share = 1;

  // These readers take what no event shows. They are borrowed, and each pointer may be null.
  FaultRecorder* faults = nullptr;  ///< It gets the scheduled cuts, and must be among the observers.
  LinkRateReader* link_rates = nullptr;
  ComputationReader* computations = nullptr;  ///< A rehearsal does not call it.
  StepLog* step_log = nullptr;                ///< A rehearsal does not fill it.
  EndForecastReader* end_forecast = nullptr;  ///< Only a judged run informs it.
  std::vector<PathReader*> path_readers{};    ///< Only a judged run informs them.
  /// They are called if the run ends idle (RunEnd::idle), while its agents still exist.
  std::vector<std::function<void()>> on_idle{};
};

/// Runs the scenario. Call it at most once for a PreparedRun.
RunResult execute(PreparedRun& prepared, const RunOptions& options);

/// Runs a variant of the scenario, any number of times and without moving SimGrid's clock. Only faults, the seed, who
/// is faulty and `heal_at` may differ. Messages take what they take in execute(); a computation has a core for itself
/// and a transfer the route.
RunEnd rehearse(const PreparedRun& prepared, const Scenario& variant, const RunOptions& options);

}  // namespace conclave
