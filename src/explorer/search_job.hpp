// One job of a search: a share of a generation, which a process of its own executes. SimGrid allows one engine in a
// process, so a job has a single workload.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "core/random.hpp"
#include "explorer/adversary.hpp"
#include "explorer/execution/execution_advisories.hpp"
#include "explorer/execution/reached_tally.hpp"
#include "explorer/execution/search_scenario.hpp"
#include "explorer/generation/corpus.hpp"
#include "explorer/search_control.hpp"

namespace conclave {

/// How schedules are chosen. `all` shares the budget among the others, and is the method of no job.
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
  varied_or_by_view
};

/// The schedules that a job derives from one parent.
inline constexpr std::size_t kChildren = 12;

struct SearchJob {
  /// A `single` job with no schedules executes the empty one.
  SearchMethod method = SearchMethod::single;
  SearchWorkload workload = SearchWorkload::concurrent;
  std::uint64_t schedules = 0;
  std::uint64_t first_single = 0;
  std::vector<std::size_t> parents{};  ///< positions in the state; without any, the parent is the empty schedule
  Stream draws{};
  std::uint64_t execution_events = kExecutionEventsMax;  ///< after which an execution is cut
  std::optional<std::uint64_t> events;                   ///< after which the job ends
};

struct SearchJobResult {
  std::uint64_t executions = 0;
  std::uint64_t cut = 0;      ///< those that reached kExecutionEventsMax
  std::uint64_t singles = 0;  ///< the number of all schedules with one deviation; set by a `single` job
  std::array<std::uint64_t, kSituations> situations{};
  BySearchedFault<std::uint64_t> tried{};
  Duration longest_outage{};  ///< see SearchState
  bool stopped = false;       ///< before the job was complete
  std::vector<std::uint32_t> examined;
  std::optional<Counterexample> failing;
  std::vector<SearchState::Entry> novel;
  std::vector<std::pair<StateFeature, std::uint64_t>> hits;
  SeenAdvisories advisories;
  ReachedTally reached;
  auto members() {
    return std::tie(executions, cut, singles, situations, tried, longest_outage, stopped, examined, failing, novel,
                    hits, advisories, reached);
  }
};

/// The schedule that a job is executing. It owns no heap memory, so another process can read it after a crash.
class RunningSchedule {
 public:
  /// Requires at most kDeviationsMax deviations.
  void set(const Schedule& schedule) {
    std::ranges::copy(schedule, deviations_.begin());
    size_ = schedule.size();
    begun_++;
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

/// What all jobs read.
struct SearchContext {
  const SearchScenario& scenario;
  const Adversary& adversary;
  const SearchControl& control;
};

/// Creates the process's SimGrid engine. Ends at the first counterexample.
SearchJobResult run_search_job(const SearchJob& job, const SearchContext& context, const SearchState& state,
                               const Corpus& corpus, RunningSchedule& running);

/// Other methods do not vary its schedules: those would have few agents left, or be slow.
constexpr bool has_lasting_faults(SearchMethod method) {
  return method == SearchMethod::crashes || method == SearchMethod::outages;
}

/// Whether executions of the method are also kept for a new coverage hash. Faults in time would yield too many.
constexpr bool keeps_kinds(SearchMethod method) {
  return method != SearchMethod::timed && method != SearchMethod::random && method != SearchMethod::walk;
}

}  // namespace conclave
