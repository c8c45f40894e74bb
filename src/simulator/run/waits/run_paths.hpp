// The critical paths of a finished run's units of work.
//
//   for (const KindPaths& kind : paths.kinds())
//     for (const PathSegment& segment : paths.path(kind, kind.units.front())) ...
//
// RunPaths combines what the WaitMeter has collected. StepGraph finds the parent of a step, TimerCatalog names a timer,
// and PathWalker divides one stage into segments. UnitWalker joins the stages of a unit and applies the rules, and
// WaitSums adds the paths up. A PathReader among RunOptions::path_readers gets single paths.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "observers/ledgers/work_account.hpp"
#include "simulator/run/waits/unit_walker.hpp"
#include "simulator/run/waits/wait_sums.hpp"

namespace conclave {

struct Scenario;

/// The paths of one kind of work.
struct KindPaths {
  std::string name;  ///< The kind's key in `work_timing`.
  const WorkAccount* account = nullptr;
  std::vector<EndedUnit> all_units{};  ///< The completed units that have a path. Those of a warm-up are first.
  Time from = kStartOfRun;             ///< The end of the warm-up. The other members omit the units offered before it.
  std::span<const EndedUnit> units{};  ///< The rest of `all_units`, as the ledger lists them.
  std::uint64_t without_path = 0;      ///< The other counted units, of which nearly all did not complete.
  std::unique_ptr<UnitWalker> walker{};
  bool is_sampled = false;  ///< The paths are too long to walk all of them.
  WaitBreakdown mean{};
  WaitBreakdown median{};   ///< It covers the middle 10% of the units by their latency.
  WaitBreakdown slowest{};  ///< It covers the slowest 5%.
};

/// The functions of this class fill caches, so only one thread may use an object.
class RunPaths {
 public:
  using Visit = std::function<void(const EndedUnit& unit, std::span<const PathSegment> latest_first)>;

  /// Borrows all arguments, which must be complete.
  RunPaths(const Scenario& scenario, const RunFacts& facts, const StepLog& steps, const LossLog& losses,
           std::span<const std::unique_ptr<StageTracker>> trackers);
  RunPaths(const RunPaths&) = delete;
  RunPaths& operator=(const RunPaths&) = delete;

  /// Finds and divides the paths of an account, which it borrows. It visits each path that gives the mean.
  void add_kind(std::string name, const WorkAccount& account, Time end, const Visit& visit);

  /// The kinds in the order of `work_timing`.
  std::span<const KindPaths> kinds() const { return kinds_; }
  /// Returns null if there is no such kind.
  const KindPaths* find(std::string_view kind) const;

  /// Returns the segments from the offer to the end, after the rules.
  std::vector<PathSegment> path(const KindPaths& kind, const EndedUnit& unit);
  /// Divides the mean latency of some units of the kind. It visits each path that it walks.
  WaitBreakdown divide(const KindPaths& kind, std::span<const EndedUnit> units, const Visit& visit = {});

  /// The step of a segment has its input: the sender, number and kind of a message, or the key of a timer.
  const LoggedStep& step(StepId id) const { return graph_[id]; }
  /// Returns the step that sent the message, set the timer or began the work, if there is one.
  StepId parent(StepId id) { return graph_.origin(id).parent; }
  const KnownTimer& timer(std::uint32_t position) const { return timers_[position]; }
  bool is_tick(std::uint32_t timer, AgentId agent) { return timers_.is_tick(timer, agent); }
  bool mostly_expires(std::uint32_t timer, AgentId agent) { return timers_.mostly_expires(timer, agent); }
  /// The time from which a fault may have acted in the run, or kNever.
  Time first_fault() const { return first_fault_; }
  const Scenario& scenario() const { return scenario_; }
  const RunFacts& facts() const { return facts_; }

 private:
  std::uint64_t walked_steps_max() const;
  std::size_t stride_for(std::span<const EndedUnit> units);
  void divide_all(KindPaths& kind, const Visit& visit);
  void divide_samples(std::size_t stride, KindPaths& kind, const Visit& visit);
  WaitBreakdown divide_every(std::size_t stride, const KindPaths& kind, std::span<const EndedUnit> units,
                             const Visit& visit);

  const Scenario& scenario_;
  const RunFacts& facts_;
  StepGraph graph_;
  TimerCatalog timers_;
  PathWalker walker_;
  const std::span<const std::unique_ptr<StageTracker>> trackers_;
  const Time first_fault_;
  std::vector<KindPaths> kinds_;
};

/// Is shown the paths of a run. Name it among RunOptions::path_readers.
class PathReader {
 public:
  /// It is called once after the run, before the results are written. The paths are valid only during the call.
  virtual void read_paths(RunPaths& paths) = 0;
  /// Whether the run must measure its waits for this reader, however large it is.
  virtual bool demands_paths() const { return true; }

 protected:
  ~PathReader() = default;
};

}  // namespace conclave
