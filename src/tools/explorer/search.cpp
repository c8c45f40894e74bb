#include "tools/explorer/search.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"

namespace conclave {

namespace {

/// The number of basic jobs in a generation. Early jobs are small, so that the search learns quickly. Later jobs are
/// larger, because each starts a process.
constexpr std::size_t kJobs = 16;
constexpr std::uint64_t kParentsGrowth = 2;  ///< parents added to each job in each generation
constexpr std::uint64_t kParentsMax = 20;
/// If the budget ends within a generation, its jobs get this many schedules in turn, for each instance.
constexpr std::uint64_t kTurn = 6;

/// How long jobs have to return their results when the search stops.
constexpr double kJobGraceSeconds = 1;

/// In the first generations the corpus is small, so random schedules find more than variations do.
constexpr std::uint64_t kEarlyGenerations = 2;

/// After the early generations, each has a round of further jobs for walks. Byzantine agents give walks many more
/// choices, so a long search with them has several rounds.
constexpr std::size_t kWalkJobs = 4;
constexpr std::size_t kWalkRoundsMax = 3;
constexpr std::uint64_t kGenerationsPerWalkRound = 4;
/// A job with the sustained workload has this many times fewer schedules, because they take longer.
constexpr std::uint64_t kSustainedDivisor = 3;

/// Each generation has a further job of permanent crashes and one of long outages.
constexpr std::size_t kLastingJobs = 2;
/// The positions of those two jobs: early enough for a short search to reach them, but after the first jobs that would
/// show an ordinary bug with ordinary faults.
constexpr std::ptrdiff_t kCrashJobPosition = 3, kOutageJobPosition = 8;
/// The event budgets of a job of long outages and of each of its executions, multiplied by the parents per job. Agents
/// that retry throughout an outage make it expensive, so only later generations complete such executions.
constexpr std::uint64_t kOutageJobEvents = 1u << 15, kOutageEvents = 1u << 12;
/// Once in this many generations, a single execution may use the whole event budget of its job.
constexpr std::uint64_t kPatientEvery = 3;

/// Each generation has a further job for each directed method that applies. Its size does not grow, because these
/// methods have few distinct schedules.
struct DirectedJob {
  SearchMethod method;
  std::ptrdiff_t position;  ///< its position among the jobs that are planned before it
  std::uint64_t schedules;
};
constexpr std::array<DirectedJob, 3> kDirectedJobs{
    {{SearchMethod::splits, 5, 48}, {SearchMethod::writes, 1, 48}, {SearchMethod::segments, 1, 2}}};
/// The last jobs of a generation are one with repeated messages, and in the first generation one with random faults
/// under the sustained workload. Only that workload fills windows and buffers, and a short search reaches no walk.
/// A job of simple attacks follows while any remain.
constexpr std::size_t kLastJobs = 3;
constexpr std::uint64_t kRepeatSchedules = 24, kFirstSustainedSchedules = 12, kAttackSchedules = 48;
constexpr std::size_t kJobsMax = kJobs + kWalkRoundsMax * kWalkJobs + kLastingJobs + kDirectedJobs.size() + kLastJobs;

/// The most schedules of a job that executes the corpus of another version.
constexpr std::uint64_t kInheritedSchedules = 96;

/// Marks the jobs, in each run of 8, that try single deviations while any remain.
constexpr std::array kSingleJobs{true, false, false, true, false, false, true, false};

/// The methods of the jobs, repeated to fill a generation. While single deviations remain, they take the jobs of
/// kSingleJobs, and the search counts as early. So without Byzantine agents, at least 3 of 8 jobs are always random.
std::span<const SearchMethod> portfolio(bool early, bool has_views, bool byzantine) {
  using enum SearchMethod;
  static constexpr std::array kByzantine{
      varied_or_by_view, random, timed, varied_or_by_view, timed, varied_or_by_view, timed, varied_or_by_view};
  static constexpr std::array kEarly{random, timed, random, random, varied_or_by_view, random, timed, random};
  static constexpr std::array kViews{random, timed, varied_or_by_view, timed, random, timed, random, timed};
  static constexpr std::array kPlain{random, timed, varied, timed, random, timed, random, timed};
  if (has_views && byzantine) return kByzantine;
  return early ? kEarly : has_views ? kViews : kPlain;
}

/// The schedules that a generation needs, so that Search::fit_budget() gives the job at `position` its first `count`.
std::uint64_t budget_to_reach(std::span<const SearchJob> jobs, std::size_t position, std::uint64_t count,
                              std::uint64_t turn) {
  const std::uint64_t rounds = (count - 1) / turn;
  std::uint64_t budget = count;
  for (std::size_t i = 0; i < jobs.size(); i++)
    if (i != position) budget += std::min(jobs[i].schedules, (i < position ? rounds + 1 : rounds) * turn);
  return budget;
}

std::uint64_t schedules_of(std::span<const SearchJob> jobs) {
  std::uint64_t sum = 0;
  for (const SearchJob& job : jobs) sum += job.schedules;
  return sum;
}

class Search {
 public:
  Search(const SearchContext& context, const SearchOptions& options)
      : context_(context),
        options_(options),
        control_(context.control),
        state_(options.known ? *options.known : SearchState{}),
        corpus_(state_),
        executed_before_(state_.schedules + state_.ahead),
        limit_(executed_before_ + options.schedules) {
    // A position in the list for another number of instances would skip deviations that were never tried.
    const std::uint64_t instances = 1 + context.adversary.others.size();
    if (std::exchange(state_.instances, instances) != instances) state_.next_single = state_.next_attack = 0;

    // Another version may have derived other workloads. A job has only one, so the schedules are grouped by it.
    for (SearchState::Inherited& each : state_.inherited)
      if (!context.scenario.has(each.workload)) each.workload = SearchWorkload::concurrent;
    std::ranges::stable_sort(state_.inherited, {}, &SearchState::Inherited::workload);
  }

  SearchResult run() {
    begin();
    control_.schedules() = state_.schedules;
    const std::uint64_t before = state_.schedules;

    while (!over()) run_generation();
    save();

    result_.tried_nothing = state_.schedules == before && !finished();
    if (result_.found && !options_.known) result_.budget = std::min(budget_needed_, options_.schedules);
    result_.state = std::move(state_);
    return std::move(result_);
  }

 private:
  /// Executes the empty schedule.
  void begin() {
    const SearchJob job;
    std::vector<SearchJobResult> results = execute_jobs({&job, 1});
    if (results.empty() || results.front().stopped) {
      return;
    }

    has_begun_ = true;
    singles_ = results.front().singles;
    state_.attacks = results.front().attacks;
    state_.all_single = state_.next_single >= singles_;

    if (state_.schedules == 0) return merge_result(job, std::move(results.front()));
    result_.found = std::move(results.front().failing);
  }

  bool finished() const {
    return result_.found || result_.crash || state_.schedules >= limit_ ||
           (options_.method == SearchMethod::single && state_.all_single) ||
           (options_.method == SearchMethod::attacks && state_.next_attack >= state_.attacks);
  }

  bool over() const { return finished() || control_.should_stop(); }

  std::uint64_t turn_size() const { return kTurn * state_.instances; }

  /// Keeps the state before a generation that a limit has shortened. A resumed search runs that generation from its
  /// start, because otherwise the limit would change what it finds.
  void cut_short() {
    if (options_.remember && !before_cut_) before_cut_ = state_;
  }

  /// The position within a shortened generation advances only if all schedules up to the limit have passed.
  void save() {
    if (!options_.remember || !has_begun_) return;
    const bool has_reached_limit = !result_.found && !result_.crash && !was_stopped_;
    const std::uint64_t executed = std::max(executed_before_, has_reached_limit ? state_.schedules : 0);

    SearchState& saved = before_cut_ ? *before_cut_ : state_;
    saved.ahead = executed - std::min(executed, saved.schedules);
    options_.remember(saved);
  }

  /// Plans the jobs of one generation, executes them, and merges their results in the planned order. Inherited
  /// schedules come first, in generations that have no number.
  void run_generation() {
    const bool inherits = !state_.inherited.empty();
    const std::vector<SearchJob> whole = inherits ? plan_inherited() : plan();
    const std::uint64_t before = state_.schedules;
    std::vector<SearchJob> jobs = whole;
    fit_budget(jobs);
    std::vector<SearchJobResult> results = execute_jobs(jobs);

    // The state is saved without an incomplete generation, so that it does not depend on when the search stopped.
    // If a time limit ends the first generation, that would lose all progress of every call.
    // A resumed search must also meet a crash again.
    was_stopped_ = std::ranges::any_of(results, &SearchJobResult::stopped);
    if (result_.crash || (was_stopped_ && (ran_generation_ || interrupt_asked))) {
      cut_short();
    } else if (was_stopped_) {
      before_cut_.reset();
    }

    ran_generation_ = true;
    if (inherits) {
      remove_inherited(jobs, results);
    } else {
      state_.generation++;
    }
    for (const SearchJob& job : jobs)
      for (const std::size_t parent : job.parents) state_.entries[parent].chosen += feeds_corpus(job.method);

    std::uint64_t needed = schedules_of(whole);
    for (std::size_t i = 0; i < results.size() && !result_.found; i++) {
      if (results[i].failing) needed = budget_to_reach(whole, i, results[i].executions, turn_size());
      merge_result(jobs[i], std::move(results[i]));
    }
    budget_needed_ = std::max(budget_needed_, before + needed);
  }

  std::vector<SearchJob> plan_inherited() const {
    std::vector<SearchJob> jobs;
    for (std::size_t i = 0; i < state_.inherited.size(); i++) {
      const SearchWorkload workload = state_.inherited[i].workload;
      if (jobs.empty() || jobs.back().workload != workload || jobs.back().schedules == kInheritedSchedules) {
        if (jobs.size() == kJobs) break;
        jobs.push_back({.method = SearchMethod::inherited, .workload = workload, .first_single = i});
      }
      jobs.back().schedules++;
    }
    return jobs;
  }

  /// Removes the inherited schedules that the jobs have executed.
  void remove_inherited(std::span<const SearchJob> jobs, std::span<const SearchJobResult> results) {
    // From the end, so that the positions of the other jobs stay valid.
    for (std::size_t i = results.size(); i-- > 0;) {
      const auto first = state_.inherited.begin() + static_cast<std::ptrdiff_t>(jobs[i].first_single);
      state_.inherited.erase(first, first + static_cast<std::ptrdiff_t>(results[i].executions));
    }
  }

  std::vector<SearchJob> plan() const {
    const Stream draws = Stream(options_.seed, "explore").child(state_.generation);
    // Scale the jobs, so that each instance gets as many schedules as if it were searched alone.
    const std::uint64_t parents = state_.instances * std::min(kParentsMax, kParentsGrowth * (state_.generation + 1));
    const SearchMethod chosen = options_.method;
    const bool early = state_.generation < kEarlyGenerations || !state_.all_single;
    const std::span<const SearchMethod> methods =
        portfolio(early, options_.has_views, context_.adversary.byzantine > 0);
    if (chosen == SearchMethod::attacks) return {attack_job()};
    if (is_directed(chosen)) return {directed_job(chosen, parents * kChildren, draws)};

    std::vector<SearchJob> jobs;
    std::uint64_t next_single = state_.next_single;
    std::size_t others = 0;
    // Variations by view find most Byzantine attacks, and their results serve only the concurrent workload.
    const std::uint64_t paced_every = context_.adversary.byzantine > 0 ? 4 : 2;
    // the turns of timed and of random jobs
    std::array<std::uint64_t, 2> turns{state_.generation, state_.generation + 1};
    for (std::size_t i = 0; i < kJobs; i++) {
      SearchJob job{.schedules = parents * kChildren, .first_single = next_single, .draws = draws.child(i)};
      if (next_single < singles_ &&
          (chosen == SearchMethod::single || (chosen == SearchMethod::all && kSingleJobs[i % kSingleJobs.size()]))) {
        job.schedules = std::min(job.schedules, singles_ - next_single);
        next_single += job.schedules;
      } else if (chosen == SearchMethod::single) {
        break;
      } else if (has_lasting_faults(chosen)) {
        job = lasting_job(chosen, i, parents, job.draws);
      } else if (chosen == SearchMethod::walk) {
        job = walk_job(i, parents, job.draws);
      } else {
        job.method = chosen == SearchMethod::all ? methods[others++ % methods.size()] : chosen;
        if (context_.scenario.paced && !keeps_kinds(job.method) &&
            turns[job.method == SearchMethod::random]++ % paced_every == 1)
          job.workload = SearchWorkload::paced;
        Random random(job.draws.child(~std::uint64_t{0}));
        if (job.method == SearchMethod::timed) job.parents = corpus_.choose_by_feature(job.workload, parents, random);
        if (keeps_kinds(job.method)) job.parents = corpus_.choose_by_kind(parents, random);
      }
      jobs.push_back(std::move(job));
    }

    if (chosen == SearchMethod::all) add_further_jobs(jobs, parents, draws);
    return jobs;
  }

  /// Adds the jobs of walks, of lasting faults and of the directed methods, and the first with the sustained workload.
  void add_further_jobs(std::vector<SearchJob>& jobs, std::uint64_t parents, const Stream& draws) const {
    const std::size_t rounds = state_.generation < kEarlyGenerations
                                   ? 0
                                   : std::min(context_.adversary.byzantine > 0 ? kWalkRoundsMax : 1,
                                              1 + state_.generation / kGenerationsPerWalkRound);
    for (std::size_t i = 0; i < rounds * kWalkJobs; i++) jobs.push_back(walk_job(i, parents, draws.child(kJobs + i)));

    for (const SearchMethod method : {SearchMethod::crashes, SearchMethod::outages})
      if (can_use(method))
        jobs.insert(jobs.begin() + (method == SearchMethod::crashes ? kCrashJobPosition : kOutageJobPosition),
                    lasting_job(method, state_.generation, parents, draws.child(jobs.size())));

    for (const auto& [method, position, schedules] : kDirectedJobs) {
      if (!can_use(method)) continue;
      // Most repeats are splits too, so later generations give both one budget, and do not delay the other methods.
      const bool is_shared = method == SearchMethod::splits && state_.generation >= kEarlyGenerations;
      const std::uint64_t own = schedules - (is_shared ? kRepeatSchedules : 0);
      jobs.insert(jobs.begin() + position, directed_job(method, own * state_.instances, draws.child(jobs.size())));
    }

    if (can_use(SearchMethod::repeats))
      jobs.push_back(
          directed_job(SearchMethod::repeats, kRepeatSchedules * state_.instances, draws.child(jobs.size())));
    if (state_.generation == 0 && context_.scenario.sustained)
      jobs.push_back({.method = SearchMethod::random,
                      .workload = SearchWorkload::sustained,
                      .schedules = kFirstSustainedSchedules * state_.instances,
                      .draws = draws.child(jobs.size())});
    if (state_.next_attack < state_.attacks) jobs.push_back(attack_job());
  }

  /// Continues the list of simple attacks. Requires that some remain.
  SearchJob attack_job() const {
    return {.method = SearchMethod::attacks,
            .schedules = std::min(kAttackSchedules * state_.instances, state_.attacks - state_.next_attack),
            .first_single = state_.next_attack};
  }

  bool can_use(SearchMethod method) const {
    const std::optional<SearchedFault> needed = fault_needed_by(method);
    return !needed || context_.adversary.allows(*needed);
  }

  /// Splits and repeats begin from the empty schedule. The other two methods do so in every other generation.
  SearchJob directed_job(SearchMethod method, std::uint64_t schedules, const Stream& draws) const {
    SearchJob job{.method = method, .schedules = schedules, .draws = draws};
    Random random(draws.child(~std::uint64_t{0}));
    if (method != SearchMethod::splits && method != SearchMethod::repeats && state_.generation % 2 == 1)
      job.parents = corpus_.choose_by_feature(job.workload, (schedules + kChildren - 1) / kChildren, random);
    return job;
  }

  /// Plans a job of permanent crashes or long outages. Odd turns use the paced workload, if there is one. In every
  /// other pair of turns, the crashes are added to schedules from the corpus.
  SearchJob lasting_job(SearchMethod method, std::uint64_t turn, std::uint64_t parents, const Stream& draws) const {
    SearchJob job{.method = method, .schedules = parents * kChildren, .draws = draws};
    if (method == SearchMethod::crashes) {
      if (turn % 2 == 1 && context_.scenario.paced) job.workload = SearchWorkload::paced;
      Random random(draws.child(~std::uint64_t{0}));
      if (turn / 2 % 2 == 1) job.parents = corpus_.choose_by_feature(job.workload, parents, random);
      return job;
    }

    job.workload =
        turn % 2 == 1 && context_.scenario.long_paced ? SearchWorkload::long_paced : SearchWorkload::long_concurrent;
    job.events = parents * kOutageJobEvents;
    const bool patient = (turn + 1) % kPatientEvery == 0;
    job.execution_events = std::min(2 * options_.outage_events + parents * (patient ? kOutageJobEvents : kOutageEvents),
                                    kExecutionEventsMax);
    return job;
  }

  /// Plans a job of random walks. The last two of a round use the paced and the sustained workload, if those exist.
  SearchJob walk_job(std::size_t position, std::uint64_t parents, const Stream& draws) const {
    SearchJob job{.method = SearchMethod::walk, .schedules = parents * kChildren, .draws = draws};
    if (position % kWalkJobs == 2 && context_.scenario.paced) job.workload = SearchWorkload::paced;
    if (position % kWalkJobs == 3 && context_.scenario.sustained) {
      job.workload = SearchWorkload::sustained;
      job.schedules /= kSustainedDivisor;
    }
    return job;
  }

  /// Shortens all jobs to fit the remaining budget, so that even a small budget has every method. Each job executes a
  /// prefix of its schedules, and a larger budget only lengthens those prefixes. The jobs that remain keep their
  /// positions.
  void fit_budget(std::vector<SearchJob>& jobs) {
    std::uint64_t left = limit_ - state_.schedules;
    if (schedules_of(jobs) <= left) return;
    cut_short();

    std::vector<std::uint64_t> shares(jobs.size());
    for (std::size_t i = 0; left > 0; i = (i + 1) % jobs.size()) {
      const std::uint64_t more = std::min({turn_size(), left, jobs[i].schedules - shares[i]});
      shares[i] += more;
      left -= more;
    }

    for (std::size_t i = 0; i < jobs.size(); i++) jobs[i].schedules = shares[i];
    std::erase_if(jobs, [](const SearchJob& job) { return job.schedules == 0; });
  }

  /// Runs the job and returns its serialised result. It is called in the job's process.
  std::string result_of(const SearchJob& job, RunningSchedule& running, const StepWatch& watch) const {
    watch.attach();
    hear_interrupts();
    return to_transferred(run_search_job(job, context_, state_, corpus_, running));
  }

  /// Runs the jobs, each in a process of its own. Returns their results in order, up to the first job that found a
  /// counterexample or crashed. A job that gave no result before the search stopped counts as stopped.
  std::vector<SearchJobResult> execute_jobs(std::span<const SearchJob> planned) {
    std::size_t jobs = planned.size();
    std::vector<SearchJobResult> results(jobs);
    for (SearchJobResult& result : results) result.stopped = true;
    const SharedMemory<std::array<RunningSchedule, kJobsMax>> running;
    std::map<std::size_t, StepWatch> watches;  // of the running jobs whose results are still needed
    Workers workers(options_.jobs, kNoTimeLimit);
    std::optional<double> stopped_s;
    const auto is_in_step = [](auto& entry) { return !entry.second.has_moved_on(); };
    for (std::size_t next = 0; !stopped_s || control_.elapsed_s() < *stopped_s + kJobGraceSeconds;) {
      // Abandoning a job within a step could hide an endless one.
      if (!stopped_s && control_.should_stop() && std::ranges::count_if(watches, is_in_step) == 0) {
        stopped_s = control_.elapsed_s();
        workers.interrupt();
      }

      for (; next < jobs && !control_.should_stop() && !workers.full(); next++)
        workers.start(next, [&, &watch = watches[next]] { return result_of(planned[next], (*running)[next], watch); });
      if (watches.empty()) break;

      for (const JobResult& ended : workers.wait()) {
        const std::size_t job = ended.tag;
        if (job >= jobs) continue;
        const auto endless = watches.extract(job).mapped().report(context_.scenario.written.roster);
        const std::string crash = endless.value_or(crash_of(ended));
        if (crash.empty()) results[job] = from_transferred<SearchJobResult>(ended.output);
        if (crash.empty() ? !results[job].failing : stopped_s && !endless) continue;

        jobs = job + 1;
        result_.crash.reset();
        if (crash.empty()) continue;
        result_.crash = {crash, (*running)[job].get(), planned[job].workload, endless.has_value()};
        results[job].executions = (*running)[job].begun();
      }

      watches.erase(watches.lower_bound(jobs), watches.end());
      for (auto& [job, watch] : watches) watch.check(control_.elapsed_s(), control_.step_limit_s());
      control_.show_progress(control_.schedules());
    }

    results.resize(jobs);
    return results;
  }

  void merge_result(const SearchJob& job, SearchJobResult&& seen) {
    state_.schedules += seen.executions;
    if (job.method == SearchMethod::single && job.schedules > 0) {
      state_.single += seen.executions;
      // `next_single` counts a contiguous prefix of the list, so jobs after a shortened one do not advance it.
      if (job.first_single == state_.next_single) state_.next_single += seen.executions;
      state_.all_single = state_.next_single >= singles_;
    }
    if (job.method == SearchMethod::attacks) state_.next_attack += seen.executions;
    if (seen.executions > 0) state_.note_workload(job.workload);

    // No method varies schedules of the sustained workload, so they would only take features from the schedules that
    // are varied.
    const bool first_sustained = job.method == SearchMethod::random && job.workload == SearchWorkload::sustained;
    if (options_.method == SearchMethod::all && (is_directed(job.method) || first_sustained) && !seen.failing) {
      state_.directed += seen.executions;
    } else {
      for (std::size_t i = 0; i < kSituations; i++) state_.situations[i] += seen.situations[i];
    }

    for (std::size_t i = 0; i < seen.tried.size(); i++) state_.tried[i] += seen.tried[i];
    state_.longest_outage = std::max(state_.longest_outage, seen.longest_outage);
    result_.cut += seen.cut;
    for (const ReachedTally::Entry& entry : seen.reached.all) state_.reached.merge(entry);
    for (const SeenAdvisory& advisory : seen.advisories.all) result_.advisories.merge(advisory);
    result_.examined.insert(seen.examined.begin(), seen.examined.end());
    result_.found = std::move(seen.failing);

    if (options_.method == SearchMethod::all && (!feeds_corpus(job.method) || first_sustained)) return;
    for (const auto& [feature, hits] : seen.hits) state_.hits[feature] += hits;
    for (SearchState::Entry& entry : seen.novel) corpus_.offer(std::move(entry), keeps_kinds(job.method));
  }

  const SearchContext& context_;
  const SearchOptions& options_;
  const SearchControl& control_;
  SearchState state_;
  Corpus corpus_;
  const std::uint64_t executed_before_;    ///< the schedules of all earlier calls
  const std::uint64_t limit_;              ///< the most schedules of all calls together
  std::uint64_t singles_ = 0;              ///< the length of the list of single deviations
  std::uint64_t budget_needed_ = 1;        ///< see SearchResult::budget
  std::optional<SearchState> before_cut_;  ///< see cut_short()
  bool has_begun_ = false;                 ///< the empty schedule has been executed
  bool was_stopped_ = false;               ///< the time limit or an interrupt has ended the last generation
  bool ran_generation_ = false;            ///< this call has run a generation
  SearchResult result_;
};

}  // namespace

SearchResult search(const SearchContext& context, const SearchOptions& options) {
  return Search(context, options).run();
}

}  // namespace conclave
