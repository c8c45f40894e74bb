// One job of a search: a part of a generation that runs in a child process. SimGrid allows one engine in a process, so
// a job has a single workload.
//
// These are the methods:
//
//   - `single`: each deviation of a list alone (generation/single_deviations.hpp).
//   - `random`: random faults, usually with a new seed.
//   - `timed`: a kept schedule with a fault at one of its steps.
//   - `varied`: a kept schedule with a deviation that selects messages by their meaning.
//   - `by_view`: faults for each view, if messages have views.
//   - `walk`: one schedule that gets one further fault at a time.
//   - `crashes`, `outages`: lasting faults (generation/lasting_faults.hpp).
//   - `splits`: the honest agents are partitioned, and each Byzantine one takes part on both sides.
//   - `repeats`: Byzantine agents send each message twice, alone or in a split.
//   - `attacks`: the simple attacks of one Byzantine agent, such as equivocation, each once. If none was tried,
//     `not_tried` has `simple_attacks`.
//   - `writes`: a kill after each of up to 256 changes to files, also with other faults or a second kill.
//   - `segments`: small segments, alone or with a kept schedule.
//   - `twins`: the schedules of Twins. This method has no share of the budget, and runs only if the user selects it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "core/random.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/execution_advisories.hpp"
#include "tools/explorer/execution/reached_tally.hpp"
#include "tools/explorer/execution/search_scenario.hpp"
#include "tools/explorer/generation/corpus.hpp"
#include "tools/explorer/search_control.hpp"

namespace conclave {

/// How schedules are chosen. `all` divides the budget among the other methods, so no single job has it.
enum class SearchMethod {
  all,
  single,
  varied,
  by_view,
  twins,
  timed,
  random,
  walk,
  crashes,
  outages,
  splits,
  writes,
  segments,
  repeats,
  attacks,
  varied_or_by_view,
  inherited
};

/// The number of schedules that a job derives from one parent.
inline constexpr std::size_t kChildren = 12;

struct SearchJob {
  /// A `single` job with no schedules executes the empty one.
  SearchMethod method = SearchMethod::single;
  SearchWorkload workload = SearchWorkload::concurrent;
  std::uint64_t schedules = 0;
  /// The position in the list of single deviations, of simple attacks, or of inherited schedules.
  std::uint64_t first_single = 0;
  /// Indices into SearchState::entries; if empty, the parent is the empty schedule.
  std::vector<std::size_t> parents{};
  Stream draws{};
  std::uint64_t execution_events = kExecutionEventsMax;  ///< the event limit of each execution
  std::optional<std::uint64_t> events;                   ///< the event limit of the whole job
};

struct SearchJobResult {
  std::uint64_t executions = 0;
  std::uint64_t cut = 0;      ///< executions that reached kExecutionEventsMax
  std::uint64_t singles = 0;  ///< the length of the list of single deviations; set by a `single` job
  std::uint64_t attacks = 0;  ///< the number of all simple attacks; set by the job of the empty schedule
  std::array<std::uint64_t, kSituations> situations{};
  BySearchedFault<std::uint64_t> tried{};
  Duration longest_outage{};  ///< see SearchState
  bool stopped = false;       ///< the search stopped before the job was complete
  std::vector<std::uint32_t> examined;
  std::optional<Counterexample> failing;
  std::vector<SearchState::Entry> novel;
  std::vector<std::pair<StateFeature, std::uint64_t>> hits;
  SeenAdvisories advisories;
  ReachedTally reached;
  auto members() {
    return std::tie(executions, cut, singles, attacks, situations, tried, longest_outage, stopped, examined, failing,
                    novel, hits, advisories, reached);
  }
};

/// The schedule that a job is executing. It owns no heap memory, so another process can read it after a crash.
class RunningSchedule {
 public:
  /// Requires at most kDeviationsMax deviations.
  void set(const Schedule& schedule) {
    set_parent(schedule);
    begun_++;
  }
  /// Sets a schedule that is executed only to derive others, and does not count it.
  void set_parent(const Schedule& schedule) {
    std::ranges::copy(schedule, deviations_.begin());
    size_ = schedule.size();
  }
  void reset() { size_.reset(); }
  /// The number of schedules that the job has begun.
  std::uint64_t begun() const { return begun_; }
  std::optional<Schedule> get() const {
    if (!size_) return std::nullopt;
    return Schedule(deviations_.begin(), deviations_.begin() + *size_);
  }

 private:
  std::array<Deviation, kDeviationsMax> deviations_{};
  std::optional<std::size_t> size_;
  std::uint64_t begun_ = 0;
};

/// The read-only inputs that all jobs share.
struct SearchContext {
  const SearchScenario& scenario;
  const Adversary& adversary;
  const SearchControl& control;
};

/// Creates the process's SimGrid engine. Ends at the first counterexample.
SearchJobResult run_search_job(const SearchJob& job, const SearchContext& context, const SearchState& state,
                               const Corpus& corpus, RunningSchedule& running);

/// True for permanent crashes and long outages. Other methods do not vary such schedules, because the variations would
/// have few live agents or be slow.
constexpr bool has_lasting_faults(SearchMethod method) {
  return method == SearchMethod::crashes || method == SearchMethod::outages;
}

/// True for the methods that aim at one kind of bug. They have no effect on the schedules of the other methods.
constexpr bool is_directed(SearchMethod method) {
  return method == SearchMethod::splits || method == SearchMethod::writes || method == SearchMethod::segments ||
         method == SearchMethod::repeats || method == SearchMethod::attacks;
}

constexpr bool feeds_corpus(SearchMethod method) {
  return !has_lasting_faults(method) && !is_directed(method);
}

/// The kind of fault without which the method has nothing to try, if there is one.
constexpr std::optional<SearchedFault> fault_needed_by(SearchMethod method) {
  switch (method) {
    case SearchMethod::crashes: return SearchedFault::permanent_crashes;
    case SearchMethod::outages: return SearchedFault::long_outages;
    case SearchMethod::attacks:
    case SearchMethod::repeats:
    case SearchMethod::splits: return SearchedFault::byzantine;
    case SearchMethod::writes: return SearchedFault::kills_at_writes;
    case SearchMethod::segments: return SearchedFault::short_reads;
    default: return std::nullopt;
  }
}

/// True if a new coverage hash is enough to add a schedule of this method to the corpus. Methods that place faults by
/// time would produce too many distinct hashes.
constexpr bool keeps_kinds(SearchMethod method) {
  return method != SearchMethod::timed && method != SearchMethod::random && method != SearchMethod::walk;
}

}  // namespace conclave
