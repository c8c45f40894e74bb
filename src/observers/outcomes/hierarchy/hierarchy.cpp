// What a run reports of its hierarchy: the complexity of the jobs, the structure, who has which role and what makes up
// for what it lacks, what nobody could take and what was done instead, how good the assignment is against its bound,
// and for each job what was expected beside what was measured.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/estimate.hpp"
#include "core/faults/fault_events.hpp"
#include "core/field_access.hpp"
#include "core/groups/group_stack.hpp"
#include "core/groups/host_price.hpp"
#include "core/hosting/work_control.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/computation_borrower.hpp"
#include "observers/ledgers/hierarchy/pool_ledger.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "observers/outcomes/hierarchy/hierarchy_waste.hpp"
#include "observers/outcomes/hierarchy/host_rent.hpp"
#include "observers/outcomes/hierarchy/job_changes.hpp"
#include "observers/outcomes/hierarchy/job_progress.hpp"
#include "observers/outcomes/hierarchy/prediction_marks.hpp"
#include "observers/outcomes/task_executions.hpp"
#include "observers/outcomes/values.hpp"
#include "words/hierarchy/bound_events.hpp"
#include "words/hierarchy/cores_note.hpp"
#include "words/hierarchy/default_scheduler.hpp"
#include "words/hierarchy/estimate_note.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/move_note.hpp"
#include "words/hierarchy/role_events.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {
namespace {

/// Who believes to stand where. Whoever has been replaced and does not know it yet shares its place with its successor:
/// the time of that is summed up over all places.
class Places {
 public:
  void take(AgentId agent, std::uint32_t position, Time now) {
    leave(agent, now);
    positions_[agent] = position;
    change(holders_[position], 1, now);
  }
  void leave(AgentId agent, Time now) {
    const auto known = positions_.extract(agent);
    if (known) change(holders_[known.mapped()], -1, now);
  }
  /// Its host is off, or back: then it believes what it did.
  void stop(AgentId agent, Time now) {
    if (const auto known = positions_.find(agent); known != positions_.end()) off_[agent] = known->second;
    leave(agent, now);
  }
  void restart(AgentId agent, Time now) {
    if (const auto known = off_.extract(agent)) take(agent, known.mapped(), now);
  }
  Duration shared(Time end) const {
    Duration total = shared_;
    for (const auto& [position, holders] : holders_) total += shared(holders, end);
    return total;
  }

 private:
  struct Holders {
    int count = 0;
    Time since;
  };
  static Duration shared(const Holders& holders, Time now) {
    return holders.count > 1 ? (now - holders.since) * (holders.count - 1) : Duration::zero();
  }
  void change(Holders& holders, int by, Time now) {
    shared_ += shared(holders, now);
    holders = {holders.count + by, now};
  }

  std::map<AgentId, std::uint32_t> positions_;
  std::map<AgentId, std::uint32_t> off_;      ///< of those whose host is off
  std::map<std::uint32_t, Holders> holders_;  ///< by position
  Duration shared_{};
};

/// Who is there to work, and for how long: those with a role at the work, and whoever has begun a task.
class Attendance {
 public:
  using Periods = std::map<AgentId, std::vector<TimeWindow>>;

  void come(AgentId agent, Time now) {
    std::vector<TimeWindow>& own = periods_[agent];
    if (own.empty() || own.back().until != kNever) own.push_back({now, kNever});
  }
  void go(AgentId agent, Time now) {
    const auto own = periods_.find(agent);
    if (own != periods_.end() && own->second.back().until == kNever) own->second.back().until = now;
  }
  template <class Predicate>
  void go_if(const Predicate& goes, Time now) {
    for (const auto& [agent, own] : periods_)
      if (goes(agent)) go(agent, now);
  }
  std::vector<TimeWindow> periods(AgentId agent) const {
    return periods_.contains(agent) ? periods_.at(agent) : std::vector<TimeWindow>();
  }
  /// Of whoever has ever been there.
  const Periods& everybody() const { return periods_; }

 private:
  Periods periods_;
};

/// Returns the job that a message names in its field `job`, or in that of a task's name.
std::optional<std::uint64_t> job_named_by(const Record& message) {
  if (const auto* job = field_as<std::uint64_t>(message, "job")) return *job;

  std::optional<std::uint64_t> found;
  FieldCallback read_job([&found](std::string_view name, FieldReference field) {
    if (name == "job" && field.type == &codec::FieldOf<std::uint64_t>::type())
      found = *static_cast<const std::uint64_t*>(field.address);
  });
  FieldCallback find_task([&read_job](std::string_view name, FieldReference field) {
    if (name == "what" && field.type->shape.show) field.type->shape.show(field.address, read_job);
  });
  message.type->show(const_cast<Record&>(message), find_task);  // The visitors change nothing.
  return found;
}

/// Whether it is one of those who do the tasks.
bool is_at_work(const RoleAssigned& role) {
  return role.role != "root" && !role.role.starts_with("manager");
}

/// The options of the members that decide who does what, and how failures are handled.
OrderedJson coordination_of(const Value* options, const RecordPtr& designed) {
  OrderedJson out = OrderedJson::object();
  for (const char* key :
       {"structure", "span",    "scheduler",    "job_order",   "job_limit", "assignment", "fallback",
        "window",    "data",    "speculate",    "electors",    "election",  "lease",      "heartbeat",
        "detector",  "timeout", "task_timeout", "supervision", "staffing",  "on_failure", "worker_loss_limit"}) {
    const Value* value = options ? options->find(key) : nullptr;
    if (value && value->is_scalar()) out[key] = value->text;
    if (value && value->is_map() && !value->entries.empty())
      out[key] = value->entries.front().key;  // a component's name
  }
  if (out.contains("structure"))
    out.emplace("scheduler", std::string(default_scheduler(out["structure"].get<std::string>())));
  if (designed && out.value("span", "") == "0") out["span"] = std::to_string(designed->as<StructureDesigned>()->span);
  return out;
}

/// After this reorganisation, the root records its own span as a given one. Both texts are part of fingerprints.
constexpr std::string_view kOverloadReason = "a manager is overloaded", kGivenSpanReason = "the span is given";
constexpr std::string_view kNarrowedText = "the root halved the span, because a manager was overloaded (`overload`)";

class HierarchyOutcome final : public Outcome, public ComputationReader, public ComputationBorrower, public EndDemand {
 public:
  HierarchyOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        estimate_(facts.estimate),
        warm_up_end_(warm_up_end_of(facts)),
        progress_(facts),
        executions_(TaskExecutions::Of::jobs, facts.roster, progress_.timeline()),
        waste_(facts),
        pool_(facts),
        computations_(follow_computations(facts, *this)),
        demand_(hold_open(facts, *this)) {}

  /// The run lasts until an elastic pool is at rest, because its idle workers are still paid.
  Time waits_until(Time, Time) const override { return pool_.rest_due(); }
  Time effects_due(Time, Time) const override { return pool_.rest_due(); }

  EventKinds interests() const override {
    return JobProgress::kInterests | EventKinds{EventKind::delivered, EventKind::sent, EventKind::dropped};
  }
  bool reads_record(const RecordType& kind) const override {
    return HierarchyWaste::reads_record(kind) || progress_.reads_record(kind) || executions_.reads_record(kind) ||
           JobChanges::reads_record(kind) || PredictionMarks::reads_record(kind) || is_care_record(kind) ||
           is_kind_among<ProfileDeclared, TaskAnalysed, StructureDesigned, RoleAssigned, RoleUnassigned>(kind) ||
           is_kind_among<AssignmentCertified, PerformancePredicted, JobStarted, JobFinished, JobAccepted>(kind) ||
           is_kind_among<TaskStarted, TaskFinished, TaskSettled, FallbackExecuted, MemberJoined>(kind) ||
           is_kind_among<StaleRefused, RoleChanged>(kind) || PoolLedger::reads_record(kind);
  }

  void observe(const Event& event) override {
    waste_.observe(event);
    if (event.kind == EventKind::dropped || event.kind == EventKind::delivered) return;
    if (event.kind == EventKind::sent) {
      count_job_message(event);
      return count_hand_over(event);
    }
    progress_.observe(event);
    executions_.observe(event);
    if (event.kind == EventKind::emitted) marks_.observe(*event.record);
    if (event.kind == EventKind::emitted) pool_.observe(event);
    if (event.kind == EventKind::requested) return;
    if (event.kind == EventKind::stopped) return on_stopped(event);
    if (event.kind == EventKind::restarted) return on_restarted(event);
    if (note_care(event)) return;
    if (roster_.truthful(event.agent)) job_changes_.observe(*event.record);
    dispatch<ProfileDeclared, TaskAnalysed, StructureDesigned, RoleAssigned, RoleUnassigned, AssignmentCertified,
             PerformancePredicted, JobStarted, JobFinished, JobAccepted, TaskStarted, TaskFinished, TaskSettled,
             FallbackExecuted, MemberJoined, StaleRefused, RoleChanged>(
        *event.record, Overload{
                           [&](const ProfileDeclared&) { members_[event.agent] = event.record; },
                           [&](const TaskAnalysed& job) { jobs_[job.job].analysed = event.record; },
                           [&](const StructureDesigned& designed) { on_designed(event, designed); },
                           [&](const RoleAssigned& role) { on_assigned(event, role); },
                           [&](const RoleUnassigned& role) { on_unassigned(event, role); },
                           [&](const AssignmentCertified& certified) { on_certified(certified); },
                           [&](const PerformancePredicted& said) { on_predicted(event, jobs_[said.job]); },
                           [&](const JobStarted& job) { on_started(event, job); },
                           [&](const JobFinished& job) { on_finished(event, job); },
                           [&](const JobAccepted& job) { on_accepted(event, job); },
                           [&](const TaskStarted& task) { on_begun(event, task); },
                           [&](const TaskFinished& task) { on_task(event, task); },
                           [&](const TaskSettled& task) { on_settled(task); },
                           [&](const FallbackExecuted&) { fallbacks_++; },
                           [&](const MemberJoined& joined) { on_joined(event, joined); },
                           [&](const StaleRefused&) { stale_++; },
                           [&](const RoleChanged&) { role_changes_++; },
                       });
  }

  void annotated(Time at, const Record& note) override {
    executions_.annotated(at, note);
    if (const auto* own = note.as<CoresNote>()) cores_[own->member] = own->cores;
    if (const auto* move = note.as<TaskMoveNote>()) moved_.emplace(move->job, move->task);
    if (const auto* task = note.as<OverestimateNote>()) overestimated_jobs_.insert(task->job);
  }
  void computed(Time at, const Record& note, Duration core_time) override { executions_.computed(at, note, core_time); }
  void borrow_computations(const Outcome& totals) override {
    computations_.cancel();
    whole_ = &dynamic_cast<const HierarchyOutcome&>(totals);
    executions_.borrow_usage(whole_->executions_);
  }

  OrderedJson value(const RunEnd& end) const override {
    if (jobs_.empty() && !designed_) return {};
    OrderedJson out;
    TaskExecutions::Totals totals = executions_.totals(end);
    OrderedJson jobs = OrderedJson::array();
    const std::size_t listed = result_detail().entries_most("jobs", jobs_.size());
    for (const auto& [id, job] : jobs_)
      if (jobs.size() < listed) jobs.push_back(value_of_job(id, job, totals.busy_by_job[id], end));
    put_list(out, "jobs", std::move(jobs), jobs_.size());
    progress_.add_ends(out, warm_up_end_, end.at);
    if (designed_) out["structure"] = value_of(designed_);
    if (designed_) out["structure"]["teams"] = teams();
    if (is_narrowed_) out["structure"]["reason"] = kNarrowedText;
    if (!members_.empty()) out["coordination"] = coordination_of(member_options(), designed_);
    add_assignments(out);
    OrderedJson& unassigned = out["unassigned_roles"] = OrderedJson::array();
    for (const RecordPtr& role : unassigned_) unassigned.push_back(value_of(role));
    add_efficiency(out);
    OrderedJson& idle = out["unassigned_agents"] = OrderedJson::array();
    for (const AgentId agent : unplaced()) idle.push_back(roster_.name(agent));
    out["profiles"] = profiles(end, totals);
    executions_.add_to(out, result_detail(), end.at);
    out["fallbacks_executed"] = fallbacks_;
    out["results_lost"] = progress_.results_lost();
    out["designs"] = designs_;
    out["role_changes"] = role_changes_;
    job_changes_.add_to(out);
    progress_.policies().add_to(out);
    if (pool_.is_used()) out["pool"] = {{"starts", pool_.starts()}, {"worker_ns", paid_time(end).count()}};
    if (const std::optional<HostRent> own = rent(end)) {
      out["paid"] = own->amount();
      out["paid_hosts"] = own->hosts();
    }
    out["places_taken"] = joins_;
    out["places_shared_ns"] = places_.shared(end.at).count();
    out["stale_refused"] = stale_;
    add_care(out);
    out["waste"] = waste_.value(wasted_members(), totals);
    out["load_distribution"] = load(end, totals);
    out["definitions"] = {
        {"latency_ns", "from the offer of a job to its report, also for a job that has failed"},
        {"turnaround_ns", "from the submission of a job to its report"},
        {"upper",
         "a bound on the makespan if hosts are as fast as declared; where it does not apply, `no_upper` gives the "
         "reason"},
        {"lower_bound_ns", "no organisation of all the members could have completed the job's tasks sooner"}};
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (jobs_.empty()) return {};
    const WorkCount jobs = progress_.jobs().count(end.at), tasks = progress_.tasks().count(end.at);
    std::string done = fmt::format("{} of {} done", jobs.completed, counted(jobs.offered, "job")), structure;
    if (tasks.failed > 0) done += fmt::format(" ({} of {} failed)", tasks.failed, counted(tasks.offered, "task"));
    const StructureDesigned* design = designed_ ? designed_->as<StructureDesigned>() : nullptr;
    if (design)
      structure =
          fmt::format("{}{} {} {}, span {}, {}", design->structure, design->structure == "tree" ? "" : " structure",
                      changes_ == 0 && design->members == members_.size() ? "of" : "designed for",
                      counted(design->members, "member"), design->span, counted(design->levels, "level"));
    SummaryFigures figures;
    figures.add(design ? fmt::format("{} by a {}", done, structure) : done, structure);
    if (is_narrowed_) figures.add_key(std::string(kNarrowedText));
    figures.add_key(job_changes_.summary());
    figures.add_key(progress_.deadline_summary(end.at));
    progress_.policies().add_figures(figures, jobs.offered);
    if (pool_.is_used())
      figures.add_key(fmt::format("{}, and {} of paid worker time", counted(pool_.starts(), "worker start"),
                                  rounded(paid_time(end))));
    if (const std::optional<HostRent> own = rent(end))
      figures.add_key(fmt::format("paid {:g} for {}", own->amount(), counted(own->hosts(), "host")));
    const auto offered_at = [](const auto& job) { return job.second.submitted.value_or(kNever); };
    const auto& [first_id, first] = *std::ranges::min_element(jobs_, {}, offered_at);
    if (first.predicted && first.makespan && !progress_.policies().is_abandoned(first_id))
      figures.add_key(fmt::format("the {}job took {} after the tree was built ({})", jobs_.size() > 1 ? "first " : "",
                                  rounded(*first.makespan), prediction_text(first_id, first, end)));
    figures.add_key(moves_text());
    if (const DurationSummary latency = progress_.jobs().latency(end.at); latency.count > 0)
      figures.add(fmt::format("job latency from offer to result {} median, {} worst", rounded(latency.p50),
                              rounded(latency.max)));
    if (design && !design->quicker.empty())
      figures.add(fmt::format("the root predicts a faster structure for the first job ({})", design->quicker));
    if (const std::string changes = counted(changes_, "reorganisation"); changes_ > 0)
      figures.add(fmt::format("{} took {}", changes, rounded(down_)), changes);
    if (role_changes_ > 0) figures.add_key(counted(role_changes_, "role change"));
    add_vacant_roles(figures);
    waste_.add_figures(figures, wasted_members(), executions_.totals(end));
    return figures;
  }

  std::vector<const WorkAccount*> work_accounts() const override {
    return {&progress_.jobs(), &progress_.tasks(), &executions_.account()};
  }
  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override { return progress_.causes(end); }
  std::vector<Advisory> notes(const RunEnd& end) const override { return progress_.notes(end.at); }

 private:
  struct TaskRun {
    std::string name;
    Time started;
    std::optional<Time> finished;
  };
  struct Weight {
    std::uint64_t each = 0;  ///< of one place of a role
    std::uint64_t all = 0;   ///< of all its places
  };
  struct Job {
    RecordPtr analysed;
    RecordPtr predicted;
    bool sold = false;  ///< contractors do its tasks, which the prediction ignores
    const Value* root_options = nullptr;
    RecordPtr accepted;
    AgentId owner = kNobody;
    std::optional<Time> submitted;
    std::optional<Time> began;           ///< for the first root that began it
    std::optional<Duration> turnaround;  ///< from its owner's wish to its end for the owner
    std::optional<Duration> makespan;    ///< from its beginning to its end for the root
    Time ended{};                        ///< When the makespan ended.
    std::uint64_t completed = 0;
    std::uint64_t failed = 0;
    std::map<std::pair<std::uint32_t, AgentId>, TaskRun> runs;  ///< of tasks that have names, by who has tried them
    std::map<std::uint32_t, AgentId> workers;                   ///< whose result has counted, of such tasks
    std::set<AgentId> executors;  ///< The members that have started its tasks, if they declare a `machine`.
    bool declares_machines = false;
  };

  const Value* member_options() const {
    if (members_.empty()) return nullptr;
    const Group& group = roster_.group_of(members_.begin()->first);
    return estimate_.options(group.name, group.protocol);
  }

  /// Requires a prediction.
  std::vector<PredictionMark> marks_of(std::uint64_t id, const Job& job, const RunEnd& end) const {
    const auto moved = whole_->moved_.lower_bound({id, 0});
    return marks_.of({.predicted = *job.predicted->as<PerformancePredicted>(),
                      .member_options = job.root_options,
                      .is_sold = job.sold,
                      .has_moved_tasks = moved != whole_->moved_.end() && moved->first == id,
                      .has_overestimated_tasks = whole_->overestimated_jobs_.contains(id),
                      .makespan = job.makespan,
                      .interference = waste_.interference(id),
                      .began = job.began.value_or(kStartOfRun),
                      .contention = logs_of(end).contention,
                      .speeds = misdeclared_speeds(job)});
  }

  Duration paid_time(const RunEnd& end) const {
    return pool_.paid_time(end.at, progress_.jobs().count(end.at).open() > 0);
  }

  /// An elastic pool pays while its workers are on. Any other member that has ever had a place is paid for the whole
  /// period of the work, even if it fails. Returns nothing if no hierarchy has a price.
  std::optional<HostRent> rent(const RunEnd& end) const {
    const bool has_open_jobs = progress_.jobs().count(end.at).open() > 0;
    std::optional<HostRent> total;
    for (const Group& group : roster_.groups()) {
      const std::optional<PriceRate> price = host_price_of(estimate_, group);
      if (!price || !designing_groups_.contains(&group)) continue;

      if (!total) total.emplace();
      for (const AgentId member : group.agents) {
        const std::uint32_t host = logs_of(end).host_of(member);
        if (pool_.is_elastic(member)) {
          for (const TimeWindow& period : pool_.paid_periods(member, end.at, has_open_jobs))
            total->add(host, *price, period);
        } else if (ever_placed_.contains(member)) {
          total->add(host, *price, end.measured);
        }
      }
    }
    return total;
  }

  ComputeSpeed host_speed(AgentId member) const { return estimate_.of({member, 1}).speed; }

  std::vector<MisdeclaredSpeed> misdeclared_speeds(const Job& job) const {
    if (job.executors.empty()) return {};
    const auto declared = option_in<ComputeSpeed>(job.root_options->find("machine"), "speed");

    std::vector<MisdeclaredSpeed> speeds;
    for (const AgentId member : job.executors)
      if (const ComputeSpeed real = host_speed(member); declared && real.flops > 0 && real != *declared)
        speeds.push_back({roster_.name(member), *declared, real});
    return speeds;
  }

  std::string prediction_text(std::uint64_t id, const Job& job, const RunEnd& end) const {
    std::string text = fmt::format("{} predicted", rounded(job.predicted->as<PerformancePredicted>()->makespan));
    for (const PredictionMark& mark : marks_of(id, job, end)) text.append(" ").append(mark.summary);
    return text;
  }

  std::uint64_t tasks_moved() const {
    const auto is_own = [&](const auto& task) { return jobs_.contains(task.first); };
    return static_cast<std::uint64_t>(std::ranges::count_if(whole_->moved_, is_own));
  }

  /// Empty unless managers have overruled a scheduler that the scenario names.
  std::string moves_text() const {
    const Value* options = member_options();
    if (!options || !is_given(*options, "scheduler") || tasks_moved() == 0) return {};
    const bool is_off = is_given(*options, "rebalance") && options->find("rebalance")->text == "false";
    return fmt::format("managers moved {} {}", counted(tasks_moved(), "scheduled task"),
                       is_off ? "after reorganisations" : "(see `rebalance`)");
  }

  /// Of the message inside the envelopes of delivery layers.
  static std::string_view kind_of(const Event& event) {
    return event.record ? event.record->innermost().type->name : event.type->name;
  }

  /// Messages of the work: what the prediction is about.
  void count_job_message(const Event& event) {
    if (!event.record) return;
    for_each_content(*event.record, [&](const Record& message) {
      const std::string_view kind = message.type->name;
      if (kind != "hierarchy_delegate" && kind != "hierarchy_result" && kind != "hierarchy_report") return;
      if (const auto job = job_named_by(message)) job_messages_[*job] += event.copy + 1;
    });
  }

  /// Messages that exist only because places change hands.
  void count_hand_over(const Event& event) {
    const std::string_view kind = kind_of(event);
    const bool place = kind == "hierarchy_charter" || kind == "hierarchy_joined" || kind == "hierarchy_constitution";
    if (!place || changes_ == 0) return;
    const std::uint64_t copies = std::uint64_t{event.copy} + 1;
    hand_over_messages_ += copies;
    hand_over_bytes_ += copies * event.amount;
  }

  /// What is done about those who are missed or misbehave. False if the event is not about that.
  bool note_care(const Event& event) {
    return dispatch<Suspected, ElectionCalled, LeaderElected, Reorganised, MemberAccused, AbilityObserved, WorkTaken,
                    Escalated, StructureReady, PlaceLeft, JobSubmitted, FaultInjected>(
        *event.record, Overload{
                           [&](const Suspected&) { suspicions_++; },
                           [&](const ElectionCalled&) { elections_++; },
                           [&](const LeaderElected&) { leaders_++, down_since_ = down_since_.value_or(event.time); },
                           [&](const Reorganised& change) { on_reorganised(event, change); },
                           [&](const MemberAccused& said) {
                             accusations_[{said.accused, said.offence}]++;
                           },
                           [&](const AbilityObserved& seen) { observed_[seen.agent] = event.record; },
                           [&](const WorkTaken&) { exchanged_++; },
                           [&](const Escalated&) { escalations_++; },
                           [&](const StructureReady&) { on_ready(event); },
                           [&](const PlaceLeft&) { on_left(event); },
                           [&](const JobSubmitted& job) { on_submitted(event, jobs_[job.job]); },
                           [&](const FaultInjected&) { on_fault(event); },
                       });
  }

  /// Whether note_care() reads records of this kind.
  static bool is_care_record(const RecordType& kind) {
    return is_kind_among<Suspected, ElectionCalled, LeaderElected, Reorganised, MemberAccused, AbilityObserved>(kind) ||
           is_kind_among<WorkTaken, Escalated, StructureReady, PlaceLeft, JobSubmitted, FaultInjected>(kind);
  }

  // Who is there.

  void on_stopped(const Event& event) {
    places_.stop(event.agent, event.time);
    leave(event.agent, event.time);
  }

  void on_restarted(const Event& event) {
    places_.restart(event.agent, event.time);
    come_back(event.agent, event.time);
  }

  void on_fault(const Event& event) {
    if (fault_effect(event) == FaultEffect::crashed) on_stopped(event);
    if (is_process_restart(fault_effect(event))) on_restarted(event);
    if (FaultTimeline::loses_state(event)) on_left(event);
  }

  void leave(AgentId agent, Time now) {
    off_.insert(agent);
    attendance_.go(agent, now);
  }

  void come_back(AgentId agent, Time now) {
    off_.erase(agent);
    const auto role = roles_.find(agent);
    if (role != roles_.end() && is_at_work(*role->second.front()->as<RoleAssigned>())) attendance_.come(agent, now);
  }

  /// Whoever it is about has lost its roles, or is given new ones.
  void on_reorganised(const Event& event, const Reorganised& change) {
    changes_ += std::exchange(last_change_, change.epoch) != change.epoch;  // one change may remove several members
    down_since_ = down_since_.value_or(event.time);
    if (change.reason == kOverloadReason) narrowed_by_ = event.agent;
    // Only a removal ends a role. A member that is placed or elected anew may keep its role, which is not announced
    // again.
    if (std::ranges::find(kRemovalReasons, change.reason) == kRemovalReasons.end()) return;
    if (change.epoch.term < term_of(event)) return;  // that root has been replaced
    if (auto roles = roles_.extract(change.about)) {
      removed_[change.about] = {change.epoch, std::move(roles.mapped())};
      attendance_.go(change.about, event.time);
    }
  }

  void on_ready(const Event& event) {
    ever_placed_.insert(event.agent);
    if (down_since_) down_ += event.time - *down_since_;
    down_since_.reset();
  }

  void add_care(OrderedJson& out) const {
    out["suspicions"] = suspicions_;
    out["elections"] = elections_;
    out["leaders_elected"] = leaders_;
    out["reorganisations"] = changes_;
    out["hand_over"] = {{"messages", hand_over_messages_}, {"bytes", hand_over_bytes_}, {"downtime_ns", down_.count()}};
    out["escalations"] = escalations_;
    out["tasks_exchanged"] = exchanged_;
    out["tasks_moved"] = tasks_moved();
    OrderedJson& accusations = out["accusations"] = OrderedJson::array();
    for (const auto& [what, count] : accusations_)
      accusations.push_back({{"agent", roster_.name(what.first)}, {"offence", what.second}, {"times", count}});
    OrderedJson& observed = out["observed_abilities"] = OrderedJson::array();
    for (const auto& [agent, record] : observed_) observed.push_back(value_of(record));
  }

  void on_predicted(const Event& event, Job& job) const {
    if (job.predicted) return;
    job.predicted = event.record;
    const Group& group = roster_.group_of(event.agent);
    job.sold = sells_work(estimate_, group);
    job.root_options = estimate_.options(group.name, group.protocol);
    const Value* machine = job.root_options ? job.root_options->find("machine") : nullptr;
    job.declares_machines = machine && machine->is_map();
  }

  static void on_submitted(const Event& event, Job& job) {
    job.owner = event.agent;
    job.submitted = event.time;
  }

  void on_started(const Event& event, const JobStarted& started) {
    Job& job = jobs_[started.job];
    if (!job.began) job.began = event.time;
  }

  void on_finished(const Event& event, const JobFinished& finished) {
    Job& job = jobs_[finished.job];
    if (job.accepted && job.makespan) return;  // an outdated root ends it once more
    job.makespan = event.time - job.began.value_or(event.time - finished.makespan);
    job.ended = event.time;
    job.completed = finished.completed, job.failed = finished.failed;
  }

  void on_accepted(const Event& event, const JobAccepted& accepted) {
    Job& job = jobs_[accepted.job];
    job.accepted = event.record;
    if (job.submitted) job.turnaround = event.time - *job.submitted;
  }

  void on_joined(const Event& event, const MemberJoined& joined) {
    joins_++;
    ever_placed_.insert(event.agent);
    managers_[event.agent] = joined.manager;
    placeless_.erase(event.agent);
    term_of(event) = std::max(term_of(event), joined.epoch.term);
    // A new root may not have heard of a removal. Then the member keeps its roles, which are not announced again.
    // Its charter can be older than the removal, because unchanged managers keep their appointments.
    if (const auto removed = removed_.find(event.agent);
        removed != removed_.end() &&
        (removed->second.first < joined.epoch || removed->second.first.term < term_of(event))) {
      if (roles_.try_emplace(event.agent, std::move(removed->second.second)).second) come_back(event.agent, event.time);
      removed_.erase(removed);
    }
    if (roster_.truthful(event.agent)) places_.take(event.agent, joined.position, event.time);
  }

  void on_left(const Event& event) {
    places_.leave(event.agent, event.time);
    placeless_.insert(event.agent);
  }

  /// Who reports to whom at the end, in the form of the option `chart`.
  OrderedJson teams() const {
    const AgentRange group = designer_->agents;
    std::map<std::uint32_t, std::vector<std::uint32_t>> reports;
    for (const auto& [member, manager] : managers_)
      if (group.contains(member) && group.contains(manager) && in_office(member) && roles_.contains(member))
        reports[group.rank(manager)].push_back(group.rank(member));

    OrderedJson all = OrderedJson::array();
    for (const auto& [manager, ranks] : reports) all.push_back({{"manager", manager}, {"reports", ranks}});
    return all;
  }

  /// The live members without a role.
  std::vector<AgentId> unplaced() const {
    std::vector<AgentId> agents;
    for (const auto& [agent, profile] : members_)
      if ((!roles_.contains(agent) || placeless_.contains(agent)) && !off_.contains(agent)) agents.push_back(agent);
    return agents;
  }

  /// Spares are unplaced on purpose.
  std::uint64_t wasted_members() const {
    if (!designed_) return 0;
    const auto is_wasted = [&](AgentId member) { return !progress_.policies().is_spare(member); };
    return static_cast<std::uint64_t>(std::ranges::count_if(unplaced(), is_wasted));
  }

  /// Whether the member is alive and in the tree, as far as it knows.
  bool in_office(AgentId member) const { return !off_.contains(member) && !placeless_.contains(member); }

  /// The totals see several hierarchies, and neither a design nor a term concerns the members of another.
  bool in_last_design(AgentId member) const {
    const Group* group = &roster_.group_of(member);
    return group == designer_ || !designing_groups_.contains(group);
  }
  std::uint64_t& term_of(const Event& event) { return terms_[roster_.group_of(event.agent).agents.first]; }

  void on_designed(const Event& event, const StructureDesigned& designed) {
    designed_ = event.record;
    is_narrowed_ = event.agent == narrowed_by_ && designed.reason == kGivenSpanReason;
    designs_++;
    unassigned_.clear(), weights_.clear(), designed_roles_.clear();
    designer_ = &roster_.group_of(event.agent);
    designing_groups_.insert(designer_);
    const auto is_dismissed = [&](const auto& member) { return in_last_design(member.first); };
    std::erase_if(roles_, is_dismissed), std::erase_if(removed_, is_dismissed);
    attendance_.go_if([&](AgentId member) { return in_last_design(member); }, event.time);
    design_ = designed.epoch;
    certifying_ = true;
  }

  void on_assigned(const Event& event, const RoleAssigned& role) {
    if (role.epoch.term < term_of(event) && role.epoch != design_) return;
    std::vector<RecordPtr>& own = roles_[role.holder];
    if (!own.empty() && own.front()->as<RoleAssigned>()->epoch != role.epoch) own.clear();
    own.push_back(event.record);
    is_at_work(role) ? attendance_.come(role.holder, event.time) : attendance_.go(role.holder, event.time);
    if (role.epoch == design_) designed_roles_[role.position] = role.role;
  }

  /// Names the roles that have no holder at the end and are left to the option `fallback`, the most critical first.
  void add_vacant_roles(SummaryFigures& figures) const {
    if (unassigned_.empty() || members_.empty()) return;
    std::set<std::string_view> known;
    for (const auto& [holder, roles] : roles_)
      for (const RecordPtr& record : roles) known.insert(record->as<RoleAssigned>()->role);
    std::multimap<std::uint32_t, const RoleUnassigned*, std::greater<>> vacant;
    for (const RecordPtr& record : unassigned_) {
      const RoleUnassigned& role = *record->as<RoleUnassigned>();
      const bool has_fallback =
          role.fallback == "generalist" || role.fallback == "manager" || role.fallback == "report";
      if (has_fallback && known.insert(role.role).second) vacant.emplace(role.criticality, &role);
    }
    for (const auto& [criticality, role] : vacant)
      figures.add_key(fmt::format("nobody can hold the role `{}` (criticality {}, `fallback: {}`)", role->role,
                                  criticality, role->fallback));
  }

  /// A role that a later job needs, and that the design did not plan for, counts as empty places.
  void on_unassigned(const Event& event, const RoleUnassigned& role) {
    constexpr std::uint64_t kEmptyPlace = 10'000;  // the penalty of an assignment, for each unit of criticality
    unassigned_.push_back(event.record);
    if (role.epoch == design_ && certifying_) return;
    const std::uint64_t each = role.criticality * kEmptyPlace;
    weights_.try_emplace(role.role, Weight{each, each * role.count});
  }

  /// Empty places count as what nobody does, the more the more critical the role is.
  void on_certified(const AssignmentCertified& certified) {
    certifying_ = certified.stage != "workers";
    for (std::size_t role = 0; role < certified.roles.size(); role++) {
      Weight& weight = weights_[certified.roles[role]];
      weight = {certified.penalties[role], weight.all + certified.counts[role] * certified.penalties[role]};
    }
  }

  /// The share of the places of the last design that the final tree fills, weighted by criticality and suitability.
  void add_efficiency(OrderedJson& out) const {
    std::map<std::string, std::uint64_t> filled;
    for (const auto& [holder, roles] : roles_)
      for (const RecordPtr& record : roles) {
        const auto& role = *record->as<RoleAssigned>();
        // A manager that was promoted later has a role without a level.
        const auto designed = role.role == "manager" ? designed_roles_.find(role.position) : designed_roles_.end();
        const auto weight = weights_.find(designed == designed_roles_.end() ? role.role : designed->second);
        if (in_office(holder) && in_last_design(holder) && weight != weights_.end())
          filled[weight->first] += weight->second.each * role.suitability / 1000;
      }
    std::uint64_t wanted = 0, reached = 0;
    for (const auto& [role, weight] : weights_) wanted += weight.all, reached += std::min(weight.all, filled[role]);
    if (wanted > 0) out["assignment_efficiency"] = static_cast<double>(reached * 1000 / wanted) / 1000;
  }

  void on_begun(const Event& event, const TaskStarted& task) {
    attendance_.come(event.agent, event.time);
    if (const auto job = jobs_.find(task.job); job != jobs_.end() && job->second.declares_machines)
      job->second.executors.insert(event.agent);
    if (!task.task_name.empty())
      jobs_[task.job].runs[{task.task, event.agent}] = {task.task_name, event.time, std::nullopt};
  }

  void on_settled(const TaskSettled& task) {
    Job& job = jobs_[task.job];
    if (task.completed && job.runs.contains({task.task, task.worker})) job.workers[task.task] = task.worker;
  }

  void on_task(const Event& event, const TaskFinished& task) {
    finished_tasks_[event.agent]++;
    if (!task.task_name.empty()) jobs_[task.job].runs[{task.task, event.agent}].finished = event.time;
  }

  OrderedJson value_of_job(std::uint64_t id, const Job& job, const std::map<AgentId, Duration>& busy,
                           const RunEnd& end) const {
    OrderedJson out{{"job", id},
                    {"owner", job.owner == kNobody ? OrderedJson() : OrderedJson(roster_.name(job.owner))},
                    {"complexity", value_of(job.analysed)},
                    {"completed", job.completed},
                    {"failed", job.failed},
                    {"accepted", value_of(job.accepted)},
                    {"predicted", value_of(job.predicted)}};
    if (const std::string_view reason = waste_.why_unbounded(id); job.predicted && !reason.empty()) {
      out["predicted"].erase("upper");
      out["predicted"]["no_upper"] =
          pool_times_in(job.root_options) ? "workers start and stop under `elastic`" : reason;
    }
    std::vector<std::string> assumed;
    if (job.predicted)
      for (const PredictionMark& mark : marks_of(id, job, end)) assumed.push_back(mark.assumption);
    if (!assumed.empty()) out["predicted"]["assumes"] = join_text(assumed, "; ");
    if (job.turnaround) out["turnaround_ns"] = job.turnaround->count();
    if (const auto latency = progress_.latency(id)) out["latency_ns"] = latency->count();
    if (job.makespan) out["measured"] = measured(id, job, busy);
    if (const auto lower = waste_.lower_bound(id); lower && job.makespan)
      out["measured"]["lower_bound_ns"] = lower->count();
    if (!job.workers.empty()) out["tasks"] = schedule(job);
    return out;
  }

  /// Who did which task and when.
  OrderedJson schedule(const Job& job) const {
    OrderedJson tasks = OrderedJson::array();
    for (const auto& [task, worker] : job.workers) {
      const TaskRun& run = job.runs.at({task, worker});
      tasks.push_back({{"task", task},
                       {"name", run.name},
                       {"worker", roster_.name(worker)},
                       {"started_ns", nanoseconds(run.started)},
                       {"finished_ns", nanoseconds(run.finished.value_or(run.started))}});
    }
    return tasks;
  }

  /// In the terms of PerformancePredicted, to be compared with it.
  OrderedJson measured(std::uint64_t id, const Job& job, const std::map<AgentId, Duration>& busy) const {
    Duration total{}, most{};
    for (const auto& [agent, time] : busy) total += time, most = std::max(most, time);
    const std::int64_t whole = std::max<std::int64_t>(1, job.makespan->count() / 1000);
    const auto overlaps = [&job](TimeWindow period) {
      return period.from < job.ended && period.until > job.ended - *job.makespan;
    };
    auto workers = static_cast<std::int64_t>(busy.size());
    for (const auto& [agent, periods] : attendance_.everybody())
      workers += !busy.contains(agent) && std::ranges::any_of(periods, overlaps);

    return {{"makespan_ns", job.makespan->count()},
            {"load_mean", total.count() / std::max<std::int64_t>(1, workers) / whole},
            {"load_max", most.count() / whole},
            {"messages", job_messages_.contains(id) ? job_messages_.at(id) : 0}};
  }

  /// What everybody can do, and what is left of it: of each resource, of the roles that it may hold, and of its time.
  OrderedJson profiles(const RunEnd& end, TaskExecutions::Totals& totals) const {
    OrderedJson all = OrderedJson::array();
    for (const auto& [agent, record] : members_) {
      const auto& profile = *record->as<ProfileDeclared>();
      std::vector<std::uint32_t> left = profile.capacity;
      std::uint32_t held = 0;
      if (const auto roles = roles_.find(agent); roles != roles_.end())
        for (const RecordPtr& role : roles->second) {
          const std::vector<std::uint32_t>& demand = role->as<RoleAssigned>()->demand;
          for (std::size_t k = 0; k < std::min(left.size(), demand.size()); k++)
            left[k] -= std::min(left[k], demand[k]);
          held++;
        }
      all.push_back({{"agent", roster_.name(agent)},
                     {"abilities", profile.abilities},
                     {"capacity", profile.capacity},
                     {"remaining", left},
                     {"roles_max", profile.roles_max},
                     {"roles_left", profile.roles_max - std::min(profile.roles_max, held)},
                     {"busy_ns", totals.busy[agent].count()},
                     {"idle_ns",
                      (present(agent, end, totals) - executions_.time_up(agent, totals.periods[agent], end)).count()}});
    }
    return all;
  }

  /// The speed of each computing member's host, as a share of the fastest in its group. Managers and sellers have none.
  std::map<AgentId, double> relative_speeds() const {
    std::map<AgentId, double> speeds;
    for (const Group& group : roster_.groups()) {
      if (sells_work(estimate_, group)) continue;

      std::map<AgentId, std::uint64_t> workers;
      std::uint64_t fastest = 0;
      for (auto each = roles_.lower_bound(group.agents.first);
           each != roles_.end() && group.agents.contains(each->first); ++each) {
        if (!in_office(each->first) || !is_at_work(*each->second.front()->as<RoleAssigned>())) continue;
        workers[each->first] = host_speed(each->first).flops;
        fastest = std::max(fastest, workers[each->first]);
      }

      for (const auto& [worker, flops] : workers)
        if (flops > 0) speeds[worker] = static_cast<double>(flops) / static_cast<double>(fastest);
    }
    return speeds;
  }

  /// The record of a role has the root's figures at the time of the assignment, and these are those of the run's end.
  void add_assignments(OrderedJson& out) const {
    const std::map<AgentId, double> speeds = relative_speeds();
    OrderedJson& assignments = out["assignments"] = OrderedJson::array();
    for (const auto& [holder, roles] : roles_)
      for (const RecordPtr& record : roles) {
        if (!in_office(holder)) continue;
        const auto& role = *record->as<RoleAssigned>();
        const std::uint64_t tasks = finished_tasks_.contains(holder) ? finished_tasks_.at(holder) : 0;
        const double speed = speeds.contains(holder) ? speeds.at(holder) : 1;
        assignments.push_back({{"role", role.role},
                               {"position", role.position},
                               {"agent", roster_.name(holder)},
                               {"suitability", role.suitability},
                               {"confidence", (tasks + 1) * 1000 / (tasks + 2)},
                               {"expected", std::llround(role.suitability * speed)},
                               {"adaptations", adaptations(role)}});
      }
    const std::size_t total = assignments.size();
    out["assigned"] = total;
  }

  static OrderedJson adaptations(const RoleAssigned& role) {
    OrderedJson out = OrderedJson::array();
    for (const Adaptation& each : role.adaptations)
      out.push_back({{"skill", each.skill},
                     {"has", each.has},
                     {"needs", each.needs},
                     {"slowdown", static_cast<double>(each.needs) / static_cast<double>(std::max(1u, each.has))}});
    return out;
  }

  /// The time in the measurement period in which the member was up, and had a worker's role or a task. In an
  /// elastic pool, it must have been on.
  Duration present(AgentId member, const RunEnd& end, TaskExecutions::Totals& totals) const {
    std::vector<TimeWindow> periods = pool_.is_elastic(member) ? pool_.periods_on(member) : attendance_.periods(member);
    periods.insert(periods.end(), totals.periods[member].begin(), totals.periods[member].end());
    return executions_.time_up(member, std::move(periods), end);
  }

  std::uint32_t usable_cores(AgentId member) const {
    return whole_->cores_.contains(member) ? whole_->cores_.at(member) : 1;
  }

  /// Of all who were there to work, also of those who never had anything to do.
  OrderedJson load(const RunEnd& end, TaskExecutions::Totals& totals) const {
    std::vector<std::int64_t> busy;
    double occupied_s = 0, capacity_s = 0;
    for (const auto& [agent, periods] : attendance_.everybody()) {
      busy.push_back(totals.busy[agent].count());
      const double own_s = seconds(present(agent, end, totals)) * usable_cores(agent);
      occupied_s += std::min(seconds(totals.occupied[agent]), own_s);  // twins run two tasks on each core
      capacity_s += own_s;
    }
    std::sort(busy.begin(), busy.end());
    if (busy.empty()) return {};
    std::int64_t total = 0;
    for (const std::int64_t each : busy) total += each;
    std::vector<std::int64_t> reordered = busy;
    return {{"workers", busy.size()},
            {"idle", std::count(busy.begin(), busy.end(), 0)},
            {"busy_share",
             capacity_s > 0 ? OrderedJson(std::floor(occupied_s / capacity_s * 1000 + 1e-6) / 1000) : OrderedJson()},
            {"busy_mean_ns", total / static_cast<std::int64_t>(busy.size())},
            {"busy_median_ns", percentile(reordered, 50)},
            {"busy_least_ns", busy.front()},
            {"busy_most_ns", busy.back()}};
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const Time warm_up_end_;
  const HierarchyOutcome* whole_ = this;  ///< the outcome of the whole run, which alone is told the next three
  std::map<AgentId, std::uint32_t> cores_;
  std::set<std::pair<std::uint64_t, std::uint32_t>> moved_;  ///< jobs and tasks
  std::set<std::uint64_t> overestimated_jobs_;
  JobProgress progress_;
  TaskExecutions executions_;
  HierarchyWaste waste_;
  PoolLedger pool_;
  std::map<AgentId, RecordPtr> members_;  ///< with their profiles
  std::set<AgentId> off_;
  Attendance attendance_;
  std::set<const Group*> designing_groups_;  ///< only looked up
  const Group* designer_ = nullptr;
  JobChanges job_changes_;
  PredictionMarks marks_;
  std::map<std::uint64_t, Job> jobs_;
  Places places_;
  std::set<AgentId> ever_placed_;
  std::map<AgentId, AgentId> managers_;  ///< of each member, when it last took a place
  RecordPtr designed_;
  AgentId narrowed_by_ = kNobody;  ///< The last root that has halved the span.
  bool is_narrowed_ = false;       ///< The last design has that span.
  std::map<AgentId, std::vector<RecordPtr>> roles_;
  std::map<AgentId, std::pair<Epoch, std::vector<RecordPtr>>> removed_;  ///< when, and from which roles
  std::map<AgentId, std::uint64_t> terms_;  ///< by group: the highest in which a place was taken
  std::vector<RecordPtr> unassigned_;
  std::set<AgentId> placeless_;  ///< members that have left a place and taken no other
  bool certifying_ = false;      ///< the certificates of the last design are still to come
  Epoch last_change_;
  Epoch design_;                                         ///< the last one that was made anew
  std::map<std::uint32_t, std::string> designed_roles_;  ///< in that design, by position
  std::map<std::string, Weight> weights_;                ///< by role
  std::map<std::pair<AgentId, std::string>, std::uint64_t> accusations_;
  std::map<AgentId, RecordPtr> observed_;
  std::map<AgentId, std::uint64_t> finished_tasks_;
  std::optional<Time> down_since_;  ///< a hand-over is under way
  Duration down_{};
  std::uint64_t suspicions_ = 0, elections_ = 0, leaders_ = 0, changes_ = 0, escalations_ = 0, exchanged_ = 0;
  std::uint64_t hand_over_messages_ = 0, hand_over_bytes_ = 0;
  std::map<std::uint64_t, std::uint64_t> job_messages_;  ///< The key is the job.
  std::uint64_t fallbacks_ = 0;
  std::uint64_t designs_ = 0;
  std::uint64_t joins_ = 0;
  std::uint64_t role_changes_ = 0;
  std::uint64_t stale_ = 0;
  Subscription computations_;
  Subscription demand_;
};

const bool registered = OutcomeCatalog::add<HierarchyOutcome>(
    {.name = "hierarchy",
     .family = "hierarchy",
     .summary = "complexity, structure, roles, and what was predicted beside what was measured",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
