// The forecast from which Staff chooses its size under `staffing: fewest`. The spares are ordered by their use for the
// open work, so each number of members has one design.
//
// One forecast covers all open jobs. It assigns each task once it is ready, so the ready tasks of later jobs delay the
// further stages of earlier ones. In a run, they do that only as far as they fill the workers' windows.
//
// No member is ever released, so a deadline that even all members would miss is *hopeless*, and adds no member. There
// are three exceptions: the first design has no other job, such a job arrives while another one is open, or more than
// kHopelessJobsMax are open. The staff then becomes the fewest members that end the open work about as early as all.

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/heft.hpp"
#include "protocols/hierarchy/root/expected_tasks.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"
#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/root/timetable.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"
#include "words/hierarchy/policy_events.hpp"

namespace conclave {

namespace {

/// Orders the spares. The next one is the fastest for the class of tasks with the most work per power so far.
/// Among equally fast spares it is the nearest to the root.
class SpareOrder {
 public:
  /// Borrows all its arguments. The order begins with `staff`, whose first member is the root. A spare of the `reserve`
  /// is taken only for tasks that no other spare can do.
  SpareOrder(const std::vector<AgentId>& staff, AgentRange reserve, const Profiles& profiles,
             const std::vector<JobTask>& tasks, const PlanningRules& rules, ComputeSpeed default_speed,
             const MemberNetwork& network)
      : profiles_(profiles), rules_(rules), default_speed_(default_speed), reserve_(reserve) {
    std::map<std::tuple<std::uint32_t, std::uint32_t, std::uint64_t>, TaskClass> by_needs;
    for (const JobTask& task : tasks) {
      const TaskDetails& needs = details_of(task);
      by_needs.try_emplace({task.kind, needs.cores, needs.memory}, TaskClass{&task}).first->second.flops +=
          static_cast<double>(task.flops) + 1;
    }
    for (const auto& [needs, each] : by_needs) classes_.push_back(each);

    std::multimap<Duration, AgentId> by_distance;
    for (const auto& [member, profile] : profiles) by_distance.emplace(network.latency(staff.front(), member), member);
    for (const auto& [latency, member] : by_distance) spares_.push_back(member);
    std::stable_partition(spares_.begin(), spares_.end(), [&](AgentId spare) { return !reserve.contains(spare); });
    for (const AgentId member : staff) append(member, member == staff.front() ? nullptr : neediest_class(member));
  }

  /// Requires a position below the number of profiles.
  AgentId at(std::size_t position) {
    CONCLAVE_ASSERT(position < profiles_.size());
    while (order_.size() <= position) append_best_spare();
    return order_[position];
  }

  /// Returns the operations per second of a fully able member on this member's host.
  double host_power(AgentId member) const {
    const Machine& machine = profiles_.at(member).machine;
    return static_cast<double>(machine.speed > 0 ? machine.speed : default_speed_.flops) * cores_of(machine);
  }

 private:
  struct TaskClass {
    const JobTask* example;
    double flops = 0;
    double power = 0;
  };

  std::uint32_t cores_of(const Machine& machine) const { return rules_.all_cores ? std::max(1U, machine.cores) : 1; }

  /// Returns zero if the member cannot do such tasks.
  double power_for(const TaskClass& tasks, AgentId member) const {
    const Profile& profile = profiles_.at(member);
    const std::uint32_t kind = tasks.example->kind;
    if (!details_of(*tasks.example).fits(member, cores_of(profile.machine), profile.machine.memory)) return 0;
    if (kind >= rules_.roles.size()) return host_power(member);
    if (!may_hold(profile, rules_.roles, kind)) return 0;
    const double pace = static_cast<double>(profile.abilities[kind + 1]) / rules_.roles[kind].needs;
    return host_power(member) * std::clamp(pace, 0.01, 1.0);
  }

  static bool has_less_need(const TaskClass& one, const TaskClass& other) {
    return one.flops * other.power < other.flops * one.power;
  }

  /// Returns the class with the most work per power among those that the member can do, or null if there is none.
  TaskClass* neediest_class(AgentId member) {
    TaskClass* neediest = nullptr;
    for (TaskClass& each : classes_)
      if (power_for(each, member) > 0 && (!neediest || has_less_need(*neediest, each))) neediest = &each;
    return neediest;
  }

  void append(AgentId member, TaskClass* tasks) {
    if (tasks) tasks->power += power_for(*tasks, member);
    order_.push_back(member);
    std::erase(spares_, member);
  }

  /// Spares that can do no task come last, as managers.
  void append_best_spare() {
    while (!classes_.empty()) {
      const auto neediest = std::ranges::max_element(classes_, has_less_need);
      const AgentId best = std::ranges::max(spares_, {}, [&](AgentId spare) {
        const double power = power_for(*neediest, spare);
        return std::pair(power > 0 && !reserve_.contains(spare), power);
      });
      if (power_for(*neediest, best) > 0) return append(best, &*neediest);
      classes_.erase(neediest);
    }
    append(spares_.front(), nullptr);
  }

  const Profiles& profiles_;
  const PlanningRules& rules_;
  const ComputeSpeed default_speed_;
  const AgentRange reserve_;
  std::vector<TaskClass> classes_;
  std::vector<AgentId> order_;
  std::vector<AgentId> spares_;  ///< These are not in `order_` yet.
};

/// Applies the root's planning and prediction to other sets of members.
class StaffForecast final : public Staff::Forecast {
 public:
  using Trial = Staff::Trial;
  struct Context {
    const PlanningRules& rules;
    const PredictionFacts& facts;
    const Profiles& profiles;
    const Incumbency& incumbency;
    const JobTable& jobs;
    const RoleCoverage& coverage;
    const Forecaster& forecaster;
    AgentRange reserve;
    JobOrder job_order;
  };

  /// Requires an open job. The first of `staff` is the root.
  StaffForecast(const Context& context, const View& view, const std::vector<AgentId>& staff, const Team& team)
      : context_(context),
        root_(view.self),
        tasks_(context.jobs.remaining_tasks()),
        order_(staff, context.reserve, context.profiles, tasks_, context.rules, context.facts.speed,
               context.forecaster.network()) {
    const auto deadline_of = [](const auto& job) { return job.second.job->deadline.value_or(kNever); };
    const auto last = std::ranges::max_element(context.jobs.open(), {}, deadline_of);
    last_job_ = last->first;

    // The root handles the present input and the last result, and then its report travels.
    const Duration margin = 2 * context.facts.limits.handling + context.facts.latency;
    const auto time_until = [&](Time due) { return due == kNever ? Duration() : due - true_time(view) - margin; };
    time_left_ = time_until(deadline_of(*last));

    const JobTable::TaskProgress progress = progress_of(team, view.now);
    for (const auto& job : context.jobs.open()) {
      const JobTable::Entry& offer = job.second;
      context.jobs.append_remaining(offer, progress, work_.tasks);
      arrivals_.resize(work_.tasks.size(), static_cast<std::int64_t>(offer.arrival));
      tails_.resize(work_.tasks.size(), time_left_ - time_until(deadline_of(job)));
      std::vector<std::int64_t>& jobs = offer.ledger ? begun_jobs_ : new_jobs_;
      jobs.push_back(static_cast<std::int64_t>(offer.arrival));
    }
    if (work_.tasks.empty()) work_.tasks = tasks_;  // without open tasks, the latest job stands in
    arrivals_.resize(tasks_.size());
    tails_.resize(tasks_.size());
  }

  std::uint64_t last_job() const { return last_job_; }
  std::size_t available() const override { return context_.profiles.size(); }
  AgentId member_at(std::size_t position) override { return order_.at(position); }

  /// A new design has a `delay`, which passes before the work can go on.
  Trial try_nodes(std::vector<OrgNode> nodes, bool in_teams, std::optional<Duration> delay) {
    context_.coverage.put_to_work(nodes);
    rate_workers(nodes, context_.profiles, context_.rules, context_.facts);
    // A team works through its own queue, which a redesign leaves uneven, so any job may be the last to end.
    const bool keeps_order = !(in_teams && delay) && context_.job_order == JobOrder::arrival;
    const std::vector<Duration> urgencies = urgencies_in(nodes, keeps_order);
    PredictionQueue queue{.at_team_leaders = in_teams, .has_deadline = true};
    const std::vector<AgentId> plan = plan_in(nodes, in_teams);
    const auto forecast = [&] { return context_.forecaster.expect({}, work_, nodes, plan, urgencies, queue).makespan; };
    const Duration makespan = forecast();

    queue.tails = tails_;
    for (std::size_t task = 0; task < tasks_.size(); task++)
      if (!has_deadline(task)) queue.tails[task] = -kLongestDuration;
    const auto is_in_time = [&](Duration end) {
      return end + (counts_delay_ && delay ? *delay : Duration()) <= time_left_;
    };
    const auto [least, most] = std::ranges::minmax(queue.tails);
    return {makespan, leaves_no_avoidable_vacancy(nodes) &&
                          (is_in_time(makespan + most) || (is_in_time(makespan + least) && is_in_time(forecast())))};
  }

  /// Ignores the hopeless deadlines from now on. If that leaves no measure for the staff, or if they show an overload,
  /// the aim becomes to end all work about as early as all members would. `makespan_of_all` is that time.
  void drop_hopeless_deadlines(bool has_staff, Duration makespan_of_all) {
    constexpr std::int64_t kMakespanResolution = 50;
    std::set<std::int64_t> hopeless;
    find_hopeless(new_jobs_, 1, hopeless);
    const std::size_t tolerated = hopeless.empty() ? kHopelessJobsMax : 1;
    find_hopeless(begun_jobs_, tolerated, hopeless);
    const bool is_overload = hopeless.size() > tolerated;
    ignored_jobs_ = std::move(hopeless);

    if (!is_overload && (has_staff || ignored_jobs_.size() < context_.jobs.size())) return;
    ignored_jobs_.clear();
    std::ranges::fill(tails_, Duration());
    time_left_ = makespan_of_all + makespan_of_all / kMakespanResolution;
    counts_delay_ = false;
  }

  std::size_t least_size_by_power() override {
    std::map<Duration, double> due;  // flops, by the time that is left for them
    for (std::size_t task = 0; task < tasks_.size(); task++)
      if (has_deadline(task) && details_of(tasks_[task]).follows_speed())
        due[time_left_ - tails_[task]] += static_cast<double>(work_.tasks[task].flops);

    double needed = 0, flops = 0;
    for (const auto& [time, own] : due) {
      flops += own;
      needed = std::max(needed, flops / seconds(std::max(time, Duration(1))));
    }

    std::size_t size = 1;
    for (double power = order_.host_power(root_); power < needed && size < context_.profiles.size(); size++)
      power += order_.host_power(order_.at(size));
    return size;
  }

  /// With `structure: best`, the quickest structure counts.
  Trial try_size(std::size_t size) override {
    Profiles members;
    for (std::size_t i = 0; i < size; i++) members.insert(*context_.profiles.find(order_.at(i)));
    const StructureKind wanted = context_.rules.structure;
    Trial best;
    for (const auto& [structure, text] : Choices<StructureKind>::kNames) {
      if (wanted == StructureKind::best ? structure >= StructureKind::best : structure != wanted) continue;
      const std::vector<OrgNode> nodes = design_for(members, structure);
      const Duration delay = context_.forecaster.handover_time(size) + forming_time(nodes);
      if (const Trial trial = try_nodes(nodes, has_teams(structure), delay); trial.makespan < best.makespan)
        best = trial;
    }
    return best;
  }

 private:
  /// The roles without a holder, the holders that are missing to reach `fewest`, the needs that no worker meets, and
  /// whether all tasks fall to members of the reserve.
  using Shortfall = std::tuple<std::pair<std::uint32_t, std::uint32_t>, std::size_t, bool>;

  /// More hopeless jobs than this are an overload.
  static constexpr std::size_t kHopelessJobsMax = 8;

  bool has_deadline(std::size_t task) const { return !ignored_jobs_.contains(arrivals_[task]); }

  /// Adds those of the jobs that all members would end too late. It bisects, and stops once it has more than `most`.
  void find_hopeless(std::span<const std::int64_t> jobs, std::size_t most, std::set<std::int64_t>& hopeless) {
    if (jobs.empty() || hopeless.size() > most) return;
    ignored_jobs_ = {arrivals_.begin(), arrivals_.end()};
    for (const std::int64_t job : jobs) ignored_jobs_.erase(job);
    if (try_size(available()).meets_deadlines) return;
    if (jobs.size() == 1) {
      hopeless.insert(jobs.front());
      return;
    }

    find_hopeless(jobs.first(jobs.size() / 2), most, hopeless);
    find_hopeless(jobs.subspan(jobs.size() / 2), most, hopeless);
  }

  /// The planned worker of each task, or nothing. A second job would end an optional plan.
  std::vector<AgentId> plan_in(const std::vector<OrgNode>& nodes, bool in_teams) const {
    if (context_.jobs.size() > 1) return {};
    const HierarchyJob& job = context_.jobs.first_or_latest();
    const std::vector<AgentId> plan = context_.forecaster.preview_plan(job, nodes, in_teams);
    return plan.empty() ? plan : ExpectedJob(job).reordered(plan, kNobody);
  }

  /// Running tasks keep their workers, so they go first. Unless the jobs keep the order of their arrival, the one with
  /// the earliest deadline goes last.
  std::vector<Duration> urgencies_in(const std::vector<OrgNode>& nodes, bool keeps_order) const {
    std::vector<Duration> urgencies = upward_ranks(work_.tasks, nodes, context_.facts);
    const auto precedence = [&](std::size_t task) {
      return std::tuple(work_.tasks[task].flops < tasks_[task].flops, details_of(tasks_[task]).priority,
                        keeps_order ? -arrivals_[task] : -tails_[task].count(), urgencies[task]);
    };
    std::vector<std::size_t> order(tasks_.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, std::greater(), precedence);
    for (std::size_t i = 0; i < order.size(); i++) urgencies[order[i]] = Duration(order.size() - i);
    return urgencies;
  }

  std::vector<OrgNode> design_for(const Profiles& members, StructureKind structure) const {
    PlanningRules rules = context_.rules;
    rules.structure = structure;
    return make_plan(root_, {}, members, tasks_, rules, context_.incumbency).nodes;
  }

  /// Charters go down the levels, and each manager handles the answers of all its subordinates.
  Duration forming_time(const std::vector<OrgNode>& nodes) const {
    std::vector<std::int64_t> inputs(nodes.size(), 1);
    for (std::size_t i = 1; i < nodes.size(); i++) inputs[nodes[i].parent]++;
    const Duration level = 2 * context_.facts.latency + context_.facts.limits.handling * std::ranges::max(inputs);
    Duration time{};
    for (std::size_t at = nodes.size() - 1; at != 0; at = nodes[at].parent) time += level;
    return time;
  }

  Shortfall shortfall_of(const std::vector<OrgNode>& nodes) const {
    const auto is_in_reserve = [&](const OrgNode& node) { return context_.reserve.contains(node.holder); };
    return {context_.coverage.vacancies(nodes, context_.jobs.needed_kinds(context_.rules.roles.size())),
            unmet_needs(tasks_, nodes, context_.profiles, context_.rules).size(),
            std::ranges::all_of(nodes, is_in_reserve)};
  }

  /// A design must not save members at the price of a fallback, or by leaving all tasks to the reserve.
  bool leaves_no_avoidable_vacancy(const std::vector<OrgNode>& nodes) {
    const Shortfall own = shortfall_of(nodes);
    if (own == Shortfall()) return true;
    if (!unavoidable_) unavoidable_ = shortfall_of(design_for(context_.profiles, StructureKind::flat));
    return own <= *unavoidable_;
  }

  const Context context_;
  const AgentId root_;
  const std::vector<JobTask> tasks_;
  SpareOrder order_;
  HierarchyJob work_;                   ///< This has `tasks_`, less the work that is done.
  std::vector<std::int64_t> arrivals_;  ///< Each task has the number of offers before its job.
  std::vector<Duration> tails_;         ///< Each task has the time from its deadline to the latest one.
  Duration time_left_{};                ///< This is the time until the latest deadline.
  /// False once `time_left_` is a makespan instead of a deadline.
  bool counts_delay_ = true;
  /// These three name jobs as `arrivals_` does. The deadlines of the ignored jobs do not count.
  std::vector<std::int64_t> begun_jobs_;
  std::vector<std::int64_t> new_jobs_;
  std::set<std::int64_t> ignored_jobs_;
  std::uint64_t last_job_ = 0;
  std::optional<Shortfall> unavoidable_;
};

}  // namespace

bool RootOffice::choose_staff(const View& view, const std::vector<OrgNode>& nodes, const Team& team, Outbox& out) {
  if (!staff_.keeps_spares()) return false;
  CONCLAVE_ASSERT(nodes.empty() || nodes[0].holder == view.self);
  std::vector<AgentId> present{view.self};
  for (std::size_t i = 1; i < nodes.size(); i++) present.push_back(nodes[i].holder);
  staff_.reset(present);
  if (jobs_.empty() || nodes.size() >= profiles_.size()) return false;

  const JobOrder order = timetable_->order(false);
  StaffForecast forecast(
      {rules_, facts_, profiles_, incumbency_, jobs_, coverage_, *forecaster_, staff_.reserve(), order}, view, present,
      team);
  if (!nodes.empty() && forecast.try_nodes(nodes, in_teams(), {}).meets_deadlines) return false;
  Staff::Trial trial = staff_.grow(forecast, nodes.size() + 1);
  if (!trial.meets_deadlines) {
    staff_.reset(present);
    forecast.drop_hopeless_deadlines(!nodes.empty(), trial.makespan);
    const bool is_enough = !nodes.empty() && forecast.try_nodes(nodes, in_teams(), {}).meets_deadlines;
    if (is_enough) return false;
    trial.makespan = staff_.grow(forecast, nodes.size() + 1).makespan;
  }

  const std::size_t placed = choose_plan(view.self, {}).nodes.size();
  if (placed <= nodes.size()) {  // no role is open to the spares
    staff_.reset(present);
    return false;
  }

  out.emit(StaffChosen{.job = forecast.last_job(),
                       .members = static_cast<std::uint32_t>(placed),
                       .available = static_cast<std::uint32_t>(profiles_.size()),
                       .makespan = trial.makespan,
                       .meets_deadline = trial.meets_deadlines});
  return true;
}

}  // namespace conclave
