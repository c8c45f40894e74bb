#include "tools/explorer/search_job.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "core/hosting/file_changes.hpp"
#include "tools/explorer/generation/application_faults.hpp"
#include "tools/explorer/generation/generators.hpp"
#include "tools/explorer/generation/lasting_faults.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/simple_attacks.hpp"
#include "tools/explorer/generation/walk.hpp"
#include "tools/explorer/instance_parts.hpp"

namespace conclave {

namespace {

// The chance that `clock_skew` adds no skew to a schedule.
constexpr Chance kLeavesClocks = 50;
/// With several instances, some schedules take their faults from all, because a client or a bug may span them.
constexpr Chance kSpansInstances = 20;

class JobRun {
 public:
  JobRun(const SearchJob& job, const SearchContext& context, const SearchState& state, const Corpus& corpus,
         RunningSchedule& running)
      : job_(job),
        context_(context),
        state_(state),
        corpus_(corpus),
        running_(running),
        variant_(context.scenario.of(job.workload)),
        adversary_(context.adversary.in(variant_.quick)),
        targets_(adversary_.by_instance()),
        run_(variant_.quick),
        runner_(variant_, run_, context.adversary.layered),
        clock_draws_(job.draws.child(kClockDraws)),
        target_draws_(job.draws.child(kClockDraws + 1)),
        restart_draws_(job.draws.child(kClockDraws + 2)) {
    runner_.end_when_quiet(context.adversary.timeouts);
    runner_.limit_events(job.execution_events);
    runner_.stop_when([&control = context.control] { return control.should_stop(); });
  }

  SearchJobResult run() {
    try {
      switch (job_.method) {
        case SearchMethod::single: try_singles(); break;
        case SearchMethod::attacks: try_attacks(); break;
        case SearchMethod::inherited: try_inherited(); break;
        case SearchMethod::walk: try_walks(); break;
        case SearchMethod::writes: try_listed_kills(); [[fallthrough]];
        default: try_children();
      }
    } catch (const ExecutionStopped&) {
      result_.stopped = true;
    }
    result_.examined.assign(examined_.begin(), examined_.end());
    result_.hits.assign(hits_.begin(), hits_.end());
    return std::move(result_);
  }

 private:
  /// The index of the child of the job's stream that samples clock faults. Parents use the indices from 0 on.
  static constexpr std::uint64_t kClockDraws = std::uint64_t{1} << 32;

  bool done() const {
    return result_.failing || result_.executions == job_.schedules || (job_.events && events_ >= *job_.events);
  }

  /// The instance in which the schedule has Byzantine agents; null if it has none.
  const Adversary* target_of(const Schedule& schedule) const {
    const AgentSet byzantine = byzantine_agents(schedule);
    for (const Adversary& target : targets_)
      if ((byzantine & set_of(target.group.agents)) != 0) return &target;
    return nullptr;
  }

  /// Chooses the instance that a child attacks: that of the parent's Byzantine agents, or else that of its first faulty
  /// agent, or else a random one.
  const Adversary& choose_target(const Schedule& parent) {
    if (const Adversary* begun = target_of(parent)) return *begun;
    for (const Deviation& deviation : parent)
      if (const auto position = instance_of(deviation.agent, targets_)) return targets_[*position];
    return targets_[target_draws_.below(targets_.size())];
  }

  Execution run_parent(const Schedule& parent) {
    running_.set_parent(parent);
    std::optional<AllFileChanges> reported;
    if (job_.method == SearchMethod::writes) reported.emplace();
    Execution execution = runner_.run_with_timers(parent);
    running_.reset();
    return execution;
  }

  /// Continues the list of kills in the fault-free execution, which comes before any random ones. Each batch of kills
  /// is followed by the power failures after its writes, as far as the job's schedules reach.
  void try_listed_kills() {
    constexpr std::size_t kBatch = 16;
    const std::vector<Deviation> all = single_kills_at_writes(run_parent({}), adversary_, runner_.hop());
    for (std::size_t i = state_.tried[index(SearchedFault::kills_at_writes)]; i < all.size() && !done(); i += kBatch) {
      const auto kills = std::span(all).subspan(i, std::min(kBatch, all.size() - i));
      try_each(kills);
      try_each(power_failures_after_writes(kills, adversary_, runner_.hop()));
    }
  }

  void try_each(std::span<const Deviation> faults) {
    for (const Deviation& fault : faults) {
      if (done()) return;
      Generated single{{fault}, {}};
      try_out(single);
    }
  }

  void try_singles() {
    const Execution baseline = run_parent({});
    const std::vector<Deviation> all = singles_in_turn(baseline, variant_.quick.roster, targets_, runner_.hop());
    result_.singles = all.size();
    if (job_.schedules == 0) result_.attacks = attacks_on(baseline).size();
    if (job_.schedules == 0) return note({}, baseline.failure ? runner_.run({}) : baseline, {});

    for (std::uint64_t i = job_.first_single; i < all.size() && !done(); i++) {
      Generated single{{all[i]}, {}};
      try_out(single);
    }
  }

  std::vector<Schedule> attacks_on(const Execution& baseline) const {
    std::vector<Schedule> all;
    for (const Adversary& target : targets_)
      for (Schedule& attack : simple_attacks(baseline, variant_.quick.roster, target)) all.push_back(std::move(attack));
    return all;
  }

  void try_attacks() {
    std::vector<Schedule> all = attacks_on(run_parent({}));
    for (std::uint64_t i = job_.first_single; i < all.size() && !done(); i++) {
      Generated attack{std::move(all[i]), {}};
      try_out(attack);
    }
  }

  void try_inherited() {
    for (std::uint64_t i = job_.first_single; !done(); i++) {
      Generated inherited{state_.inherited.at(i).schedule, "earlier_corpus"};
      try_out(inherited);
    }
  }

  void try_children() {
    const Schedule empty;
    for (std::size_t i = 0; !done(); i++) {
      const Schedule& parent = job_.parents.empty() ? empty : state_.entries[job_.parents[i]].schedule;
      const Execution execution = run_parent(parent);
      Random random(job_.draws.child(i));

      for (std::size_t child = 0; (child < kChildren || job_.parents.empty()) && !done(); child++) {
        const Adversary& target = choose_target(parent);
        std::optional<Execution> part;
        if (target.foreign != 0 && !has_lasting_faults(job_.method) && !Sampler(target_draws_).chance(kSpansInstances))
          part = part_of(execution, target);
        const GeneratorInput input{parent, part ? *part : execution, variant_.quick.roster, target, runner_.hop(),
                                   random};
        Generated generated = with_clocks(generate(mix(target), input));
        const Execution tried = try_out(generated);
        if (job_.method == SearchMethod::writes && !done()) try_second_kill(generated, tried, target);
      }
    }
  }

  /// Tries a second kill during the recovery from the first. The writes of a recovery exist only in an execution with a
  /// kill, and the corpus may keep none of those.
  void try_second_kill(const Generated& first, const Execution& execution, const Adversary& target) {
    if (first.generator.empty()) return;
    const GeneratorInput input{first.schedule, execution, variant_.quick.roster, target, runner_.hop(), restart_draws_};
    if (std::optional<Schedule> schedule = with_kill_after_restart(input)) {
      Generated second{std::move(*schedule), first.generator};
      try_out(second);
    }
  }

  Mix mix(const Adversary& target) const {
    switch (job_.method) {
      case SearchMethod::varied: return Mix::varied;
      case SearchMethod::by_view: return Mix::by_view;
      case SearchMethod::crashes: return Mix::crashes;
      case SearchMethod::outages: return Mix::outages;
      case SearchMethod::splits: return Mix::splits;
      case SearchMethod::writes: return Mix::writes;
      case SearchMethod::segments: return Mix::segments;
      case SearchMethod::repeats: return Mix::repeats;
      case SearchMethod::twins: return Mix::twins;
      case SearchMethod::random: return Mix::random;
      case SearchMethod::timed: return target.byzantine > 0 ? Mix::timed_byzantine : Mix::timed;
      default: return Mix::varied_or_by_view;
    }
  }

  /// Each instance has its own walks, and they take turns.
  void try_walks() {
    const Execution baseline = run_parent({});
    std::vector<Walks> walks;
    walks.reserve(targets_.size());
    for (std::size_t i = 0; i < targets_.size(); i++)
      walks.emplace_back(part_of(baseline, targets_[i]), state_, variant_.quick.roster, targets_[i], runner_.hop(),
                         i == 0 ? job_.draws : job_.draws.child(i));

    for (std::size_t turn = 0; !done(); turn = (turn + 1) % walks.size()) {
      Generated next = with_clocks(walks[turn].next());
      Execution execution = try_out(next);
      walks[turn].advance(next.schedule, part_of(std::move(execution), targets_[turn]));
    }
  }

  /// Where clocks may be skewed, half of the schedules that inherit no skew get one.
  Generated with_clocks(Generated generated) {
    const bool skewed = std::ranges::count(generated.schedule, Deviation::Act::skew, &Deviation::act) > 0;
    if (adversary_.with_clock == 0 || skewed || Sampler(clock_draws_).chance(kLeavesClocks)) return generated;

    const Execution none;
    const GeneratorInput input{generated.schedule, none,          variant_.quick.roster,
                               adversary_,         runner_.hop(), clock_draws_};
    return {generate(Mix::clocks, input).schedule, generated.generator};
  }

  /// Confines the schedule to the fault model, executes it, and records the result.
  Execution try_out(Generated& generated) {
    Schedule& schedule = generated.schedule;
    const Adversary* target = target_of(schedule);
    const Adversary& adversary = target ? *target : adversary_;
    adversary.confine(schedule, runner_.hop());

    running_.set(schedule);
    Execution execution = runner_.run(schedule);
    running_.reset();

    context_.control.schedules()++;
    for (std::size_t i = 0; i < kSituations; i++) result_.situations[i] += execution.situations >> i & 1u;
    note(schedule, execution, generated.generator);
    return execution;
  }

  void note(Schedule schedule, const Execution& execution, std::string_view generator) {
    result_.executions++;
    events_ += execution.events;

    BySearchedFault<bool> tried{};
    if (job_.method != SearchMethod::outages) {
      result_.cut += execution.cut_at.has_value();
    } else if (!execution.cut_at && !generator.empty()) {
      result_.longest_outage = std::max(result_.longest_outage, longest_outage(schedule, adversary_.heal_at));
      tried[index(SearchedFault::long_outages)] = true;
    }
    tried[index(SearchedFault::late_requests)] =
        job_.workload != SearchWorkload::concurrent && job_.workload != SearchWorkload::long_concurrent;
    for (const Deviation& deviation : schedule)
      if (const auto fault = fault_of(deviation)) tried[index(*fault)] = true;
    // This count is also the position of try_listed_kills(), which must skip no kill.
    if (job_.method == SearchMethod::inherited) tried[index(SearchedFault::kills_at_writes)] = false;
    for (std::size_t i = 0; i < tried.size(); i++) result_.tried[i] += tried[i];

    for (std::uint32_t check = 0; check < variant_.quick.checks.size(); check++)
      if (std::ranges::find(execution.vacuous, check) == execution.vacuous.end()) examined_.insert(check);
    result_.reached.add_execution(execution.reached);
    result_.advisories.add_execution(execution.advisories, schedule, job_.workload);

    if (const auto& failure = execution.failure) {
      result_.failing = {std::move(schedule), failure->check, failure->verdict.detail, execution.cut_at,
                         execution.stop_at,   job_.workload,  std::string(generator)};
      return;
    }

    SearchState::Entry entry{.schedule = std::move(schedule),
                             .kind = execution.coverage_hash,
                             .fitness = execution.fitness(),
                             .workload = job_.workload,
                             .conflict = execution.states.conflict};
    for (const StateFeature feature : execution.states.features)
      if (hits_[feature]++ == 0 && !state_.hits.contains(feature)) entry.features.push_back(feature);
    const bool new_kind = keeps_kinds(job_.method) && !corpus_.knows(entry.kind) && kinds_.insert(entry.kind).second;
    if (new_kind || !entry.features.empty()) result_.novel.push_back(std::move(entry));
  }

  const SearchJob& job_;
  const SearchContext& context_;
  const SearchState& state_;
  const Corpus& corpus_;
  RunningSchedule& running_;
  const SearchVariant& variant_;
  const Adversary adversary_;
  const std::vector<Adversary> targets_;
  const PreparedRun run_;
  ScheduleRunner runner_;
  Random clock_draws_;
  Random target_draws_;
  Random restart_draws_;
  std::uint64_t events_ = 0;
  std::set<std::uint64_t> kinds_;  ///< the new coverage hashes that this job has found
  std::set<std::uint32_t> examined_;
  std::map<StateFeature, std::uint64_t> hits_;
  SearchJobResult result_;
};

}  // namespace

SearchJobResult run_search_job(const SearchJob& job, const SearchContext& context, const SearchState& state,
                               const Corpus& corpus, RunningSchedule& running) {
  return JobRun(job, context, state, corpus, running).run();
}

}  // namespace conclave
