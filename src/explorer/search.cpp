#include "explorer/search.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <set>
#include <type_traits>

#include "explorer/schedule_generator.hpp"
#include "process/jobs.hpp"

namespace conclave {

namespace {

/// Jobs of a generation, and how many executions each of them has. More would learn later, fewer would wait longer for
/// each other.
constexpr std::size_t kJobs = 16;
constexpr std::size_t kParents = 24;   ///< of a job
constexpr std::size_t kChildren = 20;  ///< of a parent
constexpr std::size_t kSinglesOfJob = 512;

/// No play takes long: a job that does is stuck.
constexpr std::chrono::minutes kJobLimit{5};

/// What a job has seen, as bytes: it comes from another process of this program.
struct Seen {
  struct Novel {
    std::uint64_t kind;
    std::uint32_t fitness;
    Schedule schedule;
  };
  std::uint64_t executions = 0;
  std::array<std::uint64_t, kSituations> situations{};
  std::optional<Schedule> failing;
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
  append(out, failing.has_value());
  if (failing) append(out, *failing);
  append(out, novel.size());
  for (const Novel& each : novel) append(out, each.kind), append(out, each.fitness), append(out, each.schedule);
  return out;
}

Seen::Seen(const std::string& bytes) {
  std::size_t at = 0;
  executions = take<std::uint64_t>(bytes, at);
  situations = take<decltype(situations)>(bytes, at);
  if (take<bool>(bytes, at)) failing = take_schedule(bytes, at);
  for (auto left = take<std::size_t>(bytes, at); left > 0; left--) {
    const auto kind = take<std::uint64_t>(bytes, at);
    const auto fitness = take<std::uint32_t>(bytes, at);
    novel.push_back({kind, fitness, take_schedule(bytes, at)});
  }
}

class Search {
 public:
  Search(ScheduleRunner& runner, const SearchOptions& options) : runner_(runner), options_(options) {}

  SearchResult run() {
    if (options_.known) state_ = *options_.known;
    for (std::size_t i = 0; i < state_.entries.size(); i++) {
      known_.insert(state_.entries[i].kind);
      by_fitness_[state_.entries[i].fitness].push_back(i);
    }
    const Execution undisturbed = runner_.run({});
    if (state_.schedules == 0) {
      state_.schedules = 1;
      learn({undisturbed.coverage_hash, undisturbed.fitness(), {}});
    }
    if (undisturbed.failure) {
      result_.found = Schedule();
    } else {
      const SearchMethod method = options_.method;
      if (!state_.all_single && (method == SearchMethod::all || method == SearchMethod::single))
        all_single(undisturbed);
      while (!over() && method != SearchMethod::single) breed();
    }
    if (!cut_short_) remember();
    result_.state = std::move(state_);
    return std::move(result_);
  }

 private:
  bool over() const {
    return result_.found || !result_.crashes.empty() || state_.schedules >= options_.schedules ||
           (options_.enough && options_.enough(state_.schedules));
  }

  void remember() const {
    if (options_.remember) options_.remember(state_);
  }

  /// The next step is smaller than it would be without a bound. Who goes on later goes on from before it, or the bound
  /// would change what is found.
  void cut_short() {
    remember();
    cut_short_ = true;
  }

  void all_single(const Execution& undisturbed) {
    const std::vector<Deviation> all =
        single_deviations(undisturbed.injection_points, runner_.scenario().roster, options_.liars, runner_.hop());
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
      carry_out(jobs, [&](std::size_t job) {
        Seen seen;
        const std::size_t begin = first + job * kSinglesOfJob;
        for (std::size_t i = begin; i < std::min(next, begin + kSinglesOfJob) && !seen.failing; i++)
          try_out({all[i]}, seen);
        return seen;
      });
      state_.single = state_.schedules - 1;
    }
    state_.all_single = next == all.size();
  }

  /// One generation: each job adds to some of what is known.
  void breed() {
    const std::uint64_t left = options_.schedules - state_.schedules;
    if (left < kJobs * kParents * kChildren) cut_short();
    const Stream draws = Stream(options_.seed, "explore").child(state_.generation++);
    std::vector<std::size_t> parents = choose_parents(draws);
    parents.resize(std::min<std::size_t>(parents.size(), (left + kChildren - 1) / kChildren));
    const std::size_t jobs = (parents.size() + kParents - 1) / kParents;
    carry_out(jobs, [&](std::size_t job) {
      Seen seen;
      for (std::size_t i = job * kParents; i < std::min(parents.size(), (job + 1) * kParents); i++) {
        const Schedule& parent = state_.entries[parents[i]].schedule;
        const Execution execution = runner_.run(parent);
        // Who is off loses what comes: not where nothing may be lost.
        const AgentSet restartable = options_.kept > Duration::zero() ? 0 : runner_.sound();
        ScheduleGenerator drawing(execution, restartable, runner_.scenario().roster, options_.liars, runner_.hop(),
                                  Random(draws.child(i)));
        const std::size_t children = std::min<std::size_t>(kChildren, left - i * kChildren);
        for (std::size_t child = 0; child < children && !seen.failing; child++)
          try_out(child_of(parent, drawing, child), seen);
        if (seen.failing) break;
      }
      return seen;
    });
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
  std::vector<std::size_t> choose_parents(const Stream& draws) {
    constexpr std::size_t kRivals = 4;
    Random random(draws.child(~std::uint64_t{0}));
    std::vector<std::size_t> parents;
    for (std::size_t i = 0; i < kJobs * kParents; i++) {
      std::uint32_t fitness = i % (kFitnessMax + 1);
      while (by_fitness_[fitness].empty()) fitness = (fitness + kFitnessMax) % (kFitnessMax + 1);
      const std::vector<std::size_t>& alike = by_fitness_[fitness];
      const auto any = [&] { return alike[random.below(alike.size())]; };
      std::size_t best = any();
      for (std::size_t rival = 1; rival < kRivals; rival++) {
        const std::size_t other = any();
        if (state_.entries[other].chosen < state_.entries[best].chosen) best = other;
      }
      state_.entries[best].chosen++;
      parents.push_back(best);
    }
    return parents;
  }

  void try_out(Schedule schedule, Seen& seen) {
    if (options_.kept > Duration::zero())
      for (Deviation& deviation : schedule)
        if (deviation.loses()) deviation.by = options_.kept;
    const Execution execution = runner_.run(schedule);
    seen.executions++;
    for (std::size_t i = 0; i < kSituations; i++) seen.situations[i] += execution.situations >> i & 1u;
    if (execution.failure) {
      seen.failing = std::move(schedule);
    } else if (!known_.contains(execution.coverage_hash)) {
      known_.insert(execution.coverage_hash);  // of this process
      seen.novel.push_back({execution.coverage_hash, execution.fitness(), std::move(schedule)});
    }
  }

  /// Runs so many jobs, each in a process of its own, and takes in what they have seen in their order.
  void carry_out(std::size_t jobs, const std::function<Seen(std::size_t)>& job) {
    std::vector<JobResult> ended(jobs);
    // A generation always completes, so that the saved state does not depend on when an interrupt came.
    run_jobs(
        jobs, {options_.jobs, kJobLimit, OnInterrupt::ignore}, [&](std::size_t number) { return job(number).bytes(); },
        [&](JobResult&& each) { ended[each.tag] = std::move(each); });
    for (const JobResult& each : ended) {
      if (each.timed_out || !each.crash.empty()) {
        result_.crashes.push_back(each.timed_out ? "an execution does not end" : each.crash);
        return;
      }
      take_in(Seen(each.output));
      if (result_.found) return;
    }
  }

  void take_in(Seen&& seen) {
    state_.schedules += seen.executions;
    for (std::size_t i = 0; i < kSituations; i++) state_.situations[i] += seen.situations[i];
    result_.found = std::move(seen.failing);
    for (Seen::Novel& each : seen.novel) learn(std::move(each));
  }

  void learn(Seen::Novel each) {
    if (!known_.insert(each.kind).second) return;
    by_fitness_[each.fitness].push_back(state_.entries.size());
    state_.entries.push_back({std::move(each.schedule), each.kind, each.fitness});
  }

  ScheduleRunner& runner_;
  const SearchOptions& options_;
  std::set<std::uint64_t> known_;                                     ///< kinds of executions
  std::array<std::vector<std::size_t>, kFitnessMax + 1> by_fitness_;  ///< positions of the entries
  SearchState state_;
  bool cut_short_ = false;
  SearchResult result_;
};

}  // namespace

SearchResult search(ScheduleRunner& runner, const SearchOptions& options) {
  return Search(runner, options).run();
}

}  // namespace conclave
