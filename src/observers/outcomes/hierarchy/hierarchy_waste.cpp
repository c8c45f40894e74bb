#include "observers/outcomes/hierarchy/hierarchy_waste.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/dispatch_to.hpp"
#include "core/faults/fault_events.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "words/hierarchy/bound_events.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/role_events.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {

namespace {

constexpr std::string_view kAfterFault = "a fault was injected before the job ended";
constexpr std::string_view kSharedWorkers = "another job shared the workers";

bool shows_fault(const Event& event) {
  if (event.kind == EventKind::delivered) return event.held_back > Duration() || event.copy > 0;
  if (event.kind == EventKind::emitted) return event.record->as<FaultInjected>() != nullptr;
  return event.kind == EventKind::dropped || event.kind == EventKind::stopped;
}

}  // namespace

bool HierarchyWaste::reads_record(const RecordType& kind) {
  return is_kind_among<FaultInjected, AssignmentCertified, RoleAssigned, MemberDeclined, JobStopped>(kind) ||
         is_kind_among<TaskStarted, PerformancePredicted, JobFinished, MakespanBounded, MemberAccused>(kind) ||
         is_kind_among<FallbackExecuted, Reorganised, RoleChanged>(kind);
}

void HierarchyWaste::observe(const Event& event) {
  if (!faults_ && shows_fault(event)) {
    faults_ = true;
    void_bounds(kAfterFault);
  }
  if (event.kind != EventKind::emitted) return;
  follow_profiles(event);

  const auto on_started = [&](const TaskStarted& task) { repeated_ += !started_.emplace(task.job, task.task).second; };
  const auto on_job_finished = [&](const JobFinished& finished) {
    if (open_.erase(finished.job) == 0) return;
    bounded_.erase(finished.job);
    Job& job = jobs_.at(finished.job);
    job.makespan = event.time - job.began;
    job.has_failed_tasks = finished.failed > 0;
    job.interference = faults_ ? JobInterference::fault : JobInterference::none;
    if (job.jobs_begun != jobs_.size())
      job.interference = job.jobs_begun == 1 ? JobInterference::unforeseen_jobs : JobInterference::other_jobs;
  };

  if (const auto* stopped = event.record->as<JobStopped>()) {
    open_.erase(stopped->job);
    bounded_.erase(stopped->job);
  }
  if (event.record->as<RoleChanged>()) void_bounds("a worker changed its role during the job");
  if (const auto* said = event.record->as<PerformancePredicted>()) ignores_fallback_ = said->ignores_fallback;
  if (event.record->as<FallbackExecuted>() && ignores_fallback_) void_bounds("managers did the tasks of a vacant role");

  const auto on_bounded = [&](const MakespanBounded& bound) {
    const auto job = jobs_.find(bound.job);
    // The bound covers only the completed tasks, while the makespan includes those that ran and failed.
    if (job == jobs_.end() || job->second.has_failed_tasks) return;
    if (!job->second.lower && !has_false_profile_ && !has_layer(event.agent, kAuctionedWork))
      job->second.lower = bound.lower;
  };
  dispatch_to(
      *event.record, on_started,
      [&](const PerformancePredicted& said) { on_predicted(event, said.job, said.upper > Duration()); },
      on_job_finished, on_bounded,
      [&](const MemberAccused& said) {
        accusations_++;
        false_accusations_ += !roster_.is_attacker(said.accused);
      },
      [&](const FallbackExecuted&) { fallbacks_++; },
      [&](const Reorganised&) { void_bounds("the organisation changed during the job"); });
}

void HierarchyWaste::follow_profiles(const Event& event) {
  const auto on_registered = [&](AgentId member) { has_false_profile_ |= falsifiers_.contains(member); };
  dispatch_to(
      *event.record,
      [&](const FaultInjected& fault) {
        if (fault.message == "hierarchy_profile" && roster_.is_attacker(event.agent)) falsifiers_.insert(event.agent);
      },
      [&](const AssignmentCertified& problem) { std::ranges::for_each(problem.agents, on_registered); },
      [&](const RoleAssigned& role) { on_registered(role.holder); },
      [&](const MemberDeclined& declined) { on_registered(declined.member); });
}

void HierarchyWaste::on_predicted(const Event& event, std::uint64_t id, bool bounded) {
  const auto [job, first] = jobs_.try_emplace(id, Job{event.time});
  if (!first) return;

  const bool alone = open_.empty();
  if (alone) job->second.jobs_begun = jobs_.size();
  void_bounds(kSharedWorkers);
  open_.insert(id);
  bounded_.insert(id);

  if (has_layer(event.agent, kAuctionedWork)) void_bounds("contractors do the work");
  if (has_layer(event.agent, kRequestsWork)) void_bounds("messages wait for consensus");
  if (!alone) void_bounds(kSharedWorkers);
  if (!bounded) void_bounds("the demands of the tasks are not bounded in advance");
  if (faults_) void_bounds(kAfterFault);
}

void HierarchyWaste::void_bounds(std::string_view reason) {
  for (const std::uint64_t id : std::exchange(bounded_, {})) jobs_.at(id).unbounded = reason;
}

bool HierarchyWaste::has_layer(AgentId member, std::string_view serving) const {
  return has_layer_serving(estimate_, roster_.group_of(member), serving);
}

std::string_view HierarchyWaste::why_unbounded(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  return known == jobs_.end() ? std::string_view() : known->second.unbounded;
}

std::optional<Duration> HierarchyWaste::lower_bound(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  return known == jobs_.end() ? std::nullopt : known->second.lower;
}

JobInterference HierarchyWaste::interference(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  return known == jobs_.end() ? JobInterference::fault : known->second.interference;
}

std::optional<HierarchyWaste::Comparison> HierarchyWaste::least_efficient() const {
  std::optional<Comparison> worst;
  for (const auto& [id, job] : jobs_) {
    if (!job.makespan || !job.lower || *job.lower == Duration()) continue;
    const Comparison own{id, *job.makespan, *job.lower};
    if (!worst || own.ratio() > worst->ratio()) worst = own;
  }
  return worst;
}

OrderedJson HierarchyWaste::value(std::uint64_t unplaced, const TaskExecutions::Totals& times) const {
  OrderedJson out{{"accusations", accusations_},
                  {"false_accusations", false_accusations_},
                  {"repeated_executions", repeated_},
                  {"repeated_ns", times.wasted.count()},
                  {"dropped_ns", times.dropped.count()},
                  {"recalled_ns", times.recalled.count()},
                  {"crashed_ns", times.crashed.count()},
                  {"unplaced_members", unplaced},
                  {"fallbacks", fallbacks_}};
  if (const std::optional<Comparison> worst = least_efficient()) {
    out["job"] = worst->job;
    out["makespan_ns"] = worst->makespan.count();
    out["makespan_lower_bound_ns"] = worst->lower.count();
  }
  return out;
}

void HierarchyWaste::add_figures(SummaryFigures& figures, std::uint64_t unplaced,
                                 const TaskExecutions::Totals& times) const {
  // With several jobs, the ratio would mostly show that a small one had to queue.
  if (const std::optional<Comparison> only = jobs_.size() == 1 ? least_efficient() : std::nullopt)
    figures.add_key(fmt::format("the job took {:.2f} times its minimum of {}", only->ratio(), rounded(only->lower)));

  std::vector<std::string> losses;
  const auto add = [&](std::uint64_t count, std::string_view noun, std::string_view more = {}) {
    if (count > 0) losses.push_back(counted(count, noun).append(more));
  };
  add(accusations_, "accusation", false_accusations_ > 0 ? fmt::format(" ({} false)", false_accusations_) : "");
  const Duration repeating = times.wasted - times.aborted;
  add(repeated_, "repeated execution", repeating > Duration() ? fmt::format(" ({})", rounded(repeating)) : "");
  add(times.aborts, "execution", fmt::format(" for stopped jobs ({})", rounded(times.aborted)));
  add(unplaced, "member", " outside the tree");
  add(fallbacks_, "fallback execution");
  if (!losses.empty()) figures.add_key("waste: " + join_text(losses, ", "));
}

}  // namespace conclave
