#include "explorer/search.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <set>
#include <type_traits>

#include "explorer/schedule_generator.hpp"
#include "process/interrupt.hpp"
#include "process/jobs.hpp"

namespace conclave {

namespace {

/// Jobs of a generation, and how many executions each of them has. More would learn later, fewer would wait longer for
/// each other.
constexpr std::size_t kJobs = 16;
constexpr std::size_t kParents = 24;   ///< of a job
constexpr std::size_t kChildren = 20;  ///< of a parent
constexpr std::size_t kSinglesOfJob = 512;

/// An execution that takes this long is stuck.
constexpr double kStuckSeconds = 300;
/// How long jobs have to return their results when the search stops.
constexpr double kJobGraceSeconds = 1;

/// What a job has seen, as bytes: it comes from another process of this program.
struct Seen {
  struct Novel {
    std::uint64_t kind;
    std::uint32_t fitness;
    Schedule schedule;
  };
  std::uint64_t executions = 0;
  std::array<std::uint64_t, kSituations> situations{};
  bool stopped = false;  ///< before the job was complete
  std::set<std::uint32_t> examined;
  std::optional<Counterexample> failing;
  std::vector<Novel> novel;

  std::string bytes() const;
  explicit Seen(const std::string& bytes);
  Seen() = default;
};

static_assert(std::is_trivially_copyable_v<Deviation>);

template <class T>
void append(std::string& out, const T& value) {
  out.append(reinterpret_cast<const char*>(&value), sizeof value);
}
template <class T>
T take(const std::string& bytes, std::size_t& at) {
  T value;
  std::memcpy(&value, bytes.data() + at, sizeof value);
  at += sizeof value;
  return value;
}

void append(std::string& out, const Schedule& schedule) {
  append(out, schedule.size());
  for (const Deviation& deviation : schedule) append(out, deviation);
}
Schedule take_schedule(const std::string& bytes, std::size_t& at) {
  Schedule schedule;
  for (auto left = take<std::size_t>(bytes, at); left > 0; left--) schedule.push_back(take<Deviation>(bytes, at));
  return schedule;
}

std::string Seen::bytes() const {
  std::string out;
  append(out, executions);
  append(out, situations);
  append(out, stopped);
  append(out, examined.size());
  for (const std::uint32_t check : examined) append(out, check);
  append(out, failing.has_value());
  if (failing) {
    append(out, failing->schedule);
    append(out, failing->check);
    append(out, failing->cut_at.has_value());
    if (failing->cut_at) append(out, *failing->cut_at);
    append(out, failing->detail.size());
    out += failing->detail;
  }
  append(out, novel.size());
  for (const Novel& each : novel) append(out, each.kind), append(out, each.fitness), append(out, each.schedule);
  return out;
}

Seen::Seen(const std::string& bytes) {
  std::size_t at = 0;
  executions = take<std::uint64_t>(bytes, at);
  situations = take<decltype(situations)>(bytes, at);
  stopped = take<bool>(bytes, at);
  for (auto left = take<std::size_t>(bytes, at); left > 0; left--) examined.insert(take<std::uint32_t>(bytes, at));
  if (take<bool>(bytes, at)) {
    Counterexample& found = failing.emplace();
    found.schedule = take_schedule(bytes, at);
    found.check = take<std::uint32_t>(bytes, at);
    if (take<bool>(bytes, at)) found.cut_at = take<Time>(bytes, at);
    const auto size = take<std::size_t>(bytes, at);
    found.detail = bytes.substr(at, size);
    at += size;
  }
  for (auto left = take<std::size_t>(bytes, at); left > 0; left--) {
    const auto kind = take<std::uint64_t>(bytes, at);
    const auto fitness = take<std::uint32_t>(bytes, at);
    novel.push_back({kind, fitness, take_schedule(bytes, at)});
  }
}

class Search {
 public:
  Search(ScheduleRunner& runner, const Adversary& adversary, const SearchOptions& options, const SearchControl& control)
      : runner_(runner), adversary_(adversary), options_(options), control_(control) {}

  SearchResult run() {
    if (options_.known) state_ = *options_.known;
    for (std::size_t i = 0; i < state_.entries.size(); i++) {
      known_.insert(state_.entries[i].kind);
      by_fitness_[state_.entries[i].fitness].push_back(i);
    }
    runner_.stop_when([&control = control_] { return control.should_stop(); });
    try {
      explore(runner_.run({}));
    } catch (const ExecutionStopped&) {
      cut_short_ = true;  // nothing was executed, so there is nothing new to save
    }
    if (!cut_short_) remember();
    result_.state = std::move(state_);
    return std::move(result_);
  }

 private:
  void explore(const Execution& undisturbed) {
    if (state_.schedules == 0) {
      state_.schedules = 1;
      learn({undisturbed.coverage_hash, undisturbed.fitness(), {}});
    }
    if (undisturbed.failure) {
      result_.found = {{}, undisturbed.failure->check, undisturbed.failure->verdict.detail, undisturbed.cut_at};
      return;
    }
    control_.schedules() = state_.schedules;
    const SearchMethod method = options_.method;
    if (!state_.all_single && (method == SearchMethod::all || method == SearchMethod::single)) all_single(undisturbed);
    while (!over() && method != SearchMethod::single) breed();
  }

  bool over() const {
    return result_.found || !result_.crashes.empty() || state_.schedules >= options_.schedules ||
           control_.should_stop();
  }

  void remember() const {
    if (options_.remember) options_.remember(state_);
  }

  /// The next step is smaller than it would be without a bound. Who goes on later goes on from before it, or the bound
  /// would change what is found.
  void cut_short() {
    if (!cut_short_) remember();
    cut_short_ = true;
  }

  void all_single(const Execution& undisturbed) {
    const Roster& roster = runner_.scenario().roster;
    std::vector<Deviation> all = single_power_failures(undisturbed.crash_points, roster, adversary_, runner_.hop());
    const std::vector<Deviation> of_messages =
        single_deviations(undisturbed.injection_points, roster, adversary_, runner_.hop());
    all.insert(all.end(), of_messages.begin(), of_messages.end());
    std::size_t next = state_.single;
    while (next < all.size() && !over()) {
      const std::size_t first = next;
      const std::uint64_t left = options_.schedules - state_.schedules;
      next = std::min(all.size(), first + kJobs * kSinglesOfJob);
      if (next - first > left) {
        cut_short();
        next = first + left;
      }
      const std::size_t jobs = (next - first + kSinglesOfJob - 1) / kSinglesOfJob;
      std::vector<Seen> results = carry_out(jobs, [&](std::size_t job, Seen& seen) {
        const std::size_t begin = first + job * kSinglesOfJob;
        for (std::size_t i = begin; i < std::min(next, begin + kSinglesOfJob) && !seen.failing; i++)
          try_out({all[i]}, seen);
      });
      // The state counts a prefix of the deviations, so after a stopped job only a counterexample is of use.
      bool prefix = true;
      for (Seen& seen : results) {
        if (result_.found) break;
        if (!prefix) {
          result_.found = std::move(seen.failing);
          continue;
        }
        prefix = !seen.stopped;
        state_.single += seen.executions;
        take_in(std::move(seen));
      }
    }
    state_.all_single = state_.single >= all.size();
  }

  /// One generation: each job adds to some of what is known.
  void breed() {
    const std::uint64_t left = options_.schedules - state_.schedules;
    if (left < kJobs * kParents * kChildren) cut_short();
    const Stream draws = Stream(options_.seed, "explore").child(state_.generation);
    const std::vector<std::size_t> chosen = choose_parents(draws);
    std::vector<std::size_t> parents = chosen;
    parents.resize(std::min<std::size_t>(parents.size(), (left + kChildren - 1) / kChildren));
    const std::size_t jobs = (parents.size() + kParents - 1) / kParents;
    std::vector<Seen> results = carry_out(jobs, [&](std::size_t job, Seen& seen) {
      for (std::size_t i = job * kParents; i < std::min(parents.size(), (job + 1) * kParents); i++) {
        const Schedule& parent = state_.entries[parents[i]].schedule;
        const Execution execution = runner_.run(parent);
        ScheduleGenerator drawing(execution, runner_.scenario().roster, adversary_, runner_.hop(),
                                  Random(draws.child(i)));
        const std::size_t children = std::min<std::size_t>(kChildren, left - i * kChildren);
        for (std::size_t child = 0; child < children && !seen.failing; child++)
          try_out(child_of(parent, drawing, child), seen);
        if (seen.failing) break;
      }
    });
    // The state is saved without an incomplete generation, so that it does not depend on when the search stopped.
    // If no generation completed, that would lose all progress.
    if (bred_ && std::ranges::any_of(results, &Seen::stopped)) cut_short();
    bred_ = true;
    state_.generation++;
    for (const std::size_t parent : chosen) state_.entries[parent].chosen++;
    for (Seen& seen : results)
      if (!result_.found) take_in(std::move(seen));
  }

  Schedule child_of(const Schedule& parent, ScheduleGenerator& drawing, std::size_t child) const {
    switch (options_.method) {
      case SearchMethod::varied: return drawing.vary(parent);
      case SearchMethod::by_view: return child % 2 == 0 ? drawing.go_on(parent) : drawing.draw(Vocabulary::all);
      case SearchMethod::twins: return drawing.draw(Vocabulary::twins);
      default:
        if (child % 3 == 0) return drawing.vary(parent);
        return child % 3 == 1 ? drawing.go_on(parent) : drawing.draw(Vocabulary::all);
    }
  }

  /// Those that have been chosen least, by and large: as many of each promise, while there are such.
  std::vector<std::size_t> choose_parents(const Stream& draws) const {
    constexpr std::size_t kRivals = 4;
    Random random(draws.child(~std::uint64_t{0}));
    std::vector<std::size_t> parents;
    std::vector<std::uint64_t> chosen;
    chosen.reserve(state_.entries.size());
    for (const SearchState::Entry& entry : state_.entries) chosen.push_back(entry.chosen);
    for (std::size_t i = 0; i < kJobs * kParents; i++) {
      std::uint32_t fitness = i % (kFitnessMax + 1);
      while (by_fitness_[fitness].empty()) fitness = (fitness + kFitnessMax) % (kFitnessMax + 1);
      const std::vector<std::size_t>& alike = by_fitness_[fitness];
      const auto any = [&] { return alike[random.below(alike.size())]; };
      std::size_t best = any();
      for (std::size_t rival = 1; rival < kRivals; rival++) {
        const std::size_t other = any();
        if (chosen[other] < chosen[best]) best = other;
      }
      chosen[best]++;
      parents.push_back(best);
    }
    return parents;
  }

  void try_out(Schedule schedule, Seen& seen) {
    adversary_.confine(schedule, runner_.hop());
    const Execution execution = runner_.run(schedule);
    seen.executions++;
    control_.schedules()++;
    for (std::uint32_t check = 0; check < runner_.scenario().checks.size(); check++)
      if (std::ranges::find(execution.vacuous, check) == execution.vacuous.end()) seen.examined.insert(check);
    for (std::size_t i = 0; i < kSituations; i++) seen.situations[i] += execution.situations >> i & 1u;
    if (execution.failure) {
      seen.failing = {std::move(schedule), execution.failure->check, execution.failure->verdict.detail,
                      execution.cut_at};
    } else if (!known_.contains(execution.coverage_hash)) {
      known_.insert(execution.coverage_hash);  // of this process
      seen.novel.push_back({execution.coverage_hash, execution.fitness(), std::move(schedule)});
    }
  }

  using Job = std::function<void(std::size_t, Seen&)>;

  /// Runs in the process of the job.
  static std::string result_of(const Job& job, std::size_t number) {
    hear_interrupts();
    Seen seen;
    try {
      job(number, seen);
    } catch (const ExecutionStopped&) {
      seen.stopped = true;
    }
    return seen.bytes();
  }

  /// Runs the jobs, each in a process of its own. Returns their results in order, up to the first job that found a
  /// counterexample or crashed. A job that gave no result before the search stopped counts as stopped.
  std::vector<Seen> carry_out(std::size_t jobs, const Job& job) {
    std::vector<Seen> results(jobs);
    for (Seen& seen : results) seen.stopped = true;
    std::vector<std::string> crashes(jobs);
    Workers workers(options_.jobs, kNoTimeLimit);
    std::optional<double> stopped_s;
    std::pair<std::uint64_t, double> progress(control_.schedules(), control_.elapsed_s());  // the latest, and when
    for (std::size_t next = 0; !stopped_s || control_.elapsed_s() < *stopped_s + kJobGraceSeconds;) {
      if (!stopped_s && control_.should_stop()) {
        stopped_s = control_.elapsed_s();
        workers.interrupt();
      }
      for (; next < jobs && !stopped_s && !workers.full(); next++)
        workers.start(next, [&] { return result_of(job, next); });
      if (workers.idle()) break;
      for (JobResult& ended : workers.wait()) {
        if (ended.crash.empty()) results[ended.tag] = Seen(ended.output);
        if (!stopped_s) crashes[ended.tag] = std::move(ended.crash);
        if (results[ended.tag].failing || !crashes[ended.tag].empty()) jobs = std::min(jobs, ended.tag + 1);
      }
      if (progress.first != control_.schedules()) progress = {control_.schedules(), control_.elapsed_s()};
      if (control_.elapsed_s() - progress.second > kStuckSeconds) {
        result_.crashes.emplace_back("an execution does not end");
        return {};
      }
    }
    results.resize(jobs);
    if (!crashes[jobs - 1].empty()) result_.crashes.push_back(crashes[jobs - 1]);
    return results;
  }

  void take_in(Seen&& seen) {
    state_.schedules += seen.executions;
    for (std::size_t i = 0; i < kSituations; i++) state_.situations[i] += seen.situations[i];
    result_.examined.merge(seen.examined);
    result_.found = std::move(seen.failing);
    for (Seen::Novel& each : seen.novel) learn(std::move(each));
  }

  void learn(Seen::Novel each) {
    if (!known_.insert(each.kind).second) return;
    by_fitness_[each.fitness].push_back(state_.entries.size());
    state_.entries.push_back({std::move(each.schedule), each.kind, each.fitness});
  }

  ScheduleRunner& runner_;
  const Adversary& adversary_;
  const SearchOptions& options_;
  const SearchControl& control_;
  std::set<std::uint64_t> known_;                                     ///< kinds of executions
  std::array<std::vector<std::size_t>, kFitnessMax + 1> by_fitness_;  ///< positions of the entries
  SearchState state_;
  bool cut_short_ = false;
  bool bred_ = false;  ///< this call has run a generation
  SearchResult result_;
};

}  // namespace

SearchResult search(ScheduleRunner& runner, const Adversary& adversary, const SearchOptions& options,
                    const SearchControl& control) {
  return Search(runner, adversary, options, control).run();
}

}  // namespace conclave
