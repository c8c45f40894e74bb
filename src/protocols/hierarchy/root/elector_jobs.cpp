// The stages of a job at the root: its offer, its beginning, the results of its tasks, and its end. RootOffice keeps
// the ledgers and reports to the owners. The other electors only store the offers and learn which jobs have ended.

#include <algorithm>
#include <vector>

#include "core/assert.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

namespace {

/// Returns the job with each task's kind set to the index of its role. Without configured roles, all tasks get kind 0.
/// A task that matches no configured role gets kNoSkill.
HierarchyJobPtr with_kinds_of(const std::vector<RoleSection>& roles, const HierarchyJobPtr& job) {
  const auto kind_of = [&](const JobTask& task) -> std::uint32_t {
    if (roles.empty()) return 0;
    if (task.skill.empty()) return task.kind < roles.size() ? task.kind : kNoSkill;
    const auto role =
        std::find_if(roles.begin(), roles.end(), [&](const RoleSection& each) { return each.skill == task.skill; });
    return role == roles.end() ? kNoSkill : static_cast<std::uint32_t>(role - roles.begin());
  };

  const auto right = [&](const JobTask& task) { return task.kind == kind_of(task); };
  if (std::ranges::all_of(job->tasks, right) && std::ranges::all_of(job->later, right)) return job;
  HierarchyJob same = *job;
  for (auto* tasks : {&same.tasks, &same.later})
    for (JobTask& task : *tasks) task.kind = kind_of(task);
  return share(std::move(same));
}

}  // namespace

void Elector::on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out) {
  if (view.peers.contains(from) ||
      (leadership_.leads() && office_.tell_again(from, job->job, leadership_.known(), out)))
    return;

  const bool fresh = office_.note_job(from, tasks_.with_call_times(with_kinds_of(options_.roles, job)));
  if (leadership_.leads() && (fresh || !oversight_.on())) ask_owners(view, out);  // or at the next heartbeat
  if (!fresh) return;

  const bool was_ready = is_root() && place_.ready();
  reorganiser_.on_new_job(view, out);
  if (!was_ready) return;
  if (place_.ready()) {
    begin_jobs(view, out);
  }
  tasks_.assign_tasks(view, out);
}

void Elector::on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out) {
  if (!leadership_.leads()) return;
  office_.note_open_jobs(view, leadership_.known(), from, answer, tasks_.root_team(), out);
  if (!place_.placed() || (!place_.ready() && !place_.new_term())) return;
  begin_jobs(view, out);
  tasks_.assign_tasks(view, out);
}

void Elector::on_tree_ready(const View& view, Outbox& out) {
  reorganiser_.on_tree_ready(view, out);
  if (!place_.ready()) return;  // a further revision has begun
  begin_jobs(view, out);
  tasks_.assign_tasks(view, out);
}

/// Begins the jobs that wait, and closes those that end at once.
void Elector::begin_jobs(const View& view, Outbox& out) {
  CONCLAVE_ASSERT(is_root());
  office_.begin_jobs(view, leadership_.known(), place_.nodes(), tasks_.root_team(), out);
  close_jobs(view, out);
}

/// Begins the previous root's jobs again, with the results that this member has computed as a worker. The office keeps
/// the results of a job that waits for its owner's answer.
void Elector::resume_jobs(const View& view, Outbox& out) {
  Team& team = tasks_.root_team();
  office_.begin_jobs(view, leadership_.known(), place_.nodes(), team, out);
  for (const auto& [name, done] : tasks_.own_results()) {
    team.tasks().withdraw(name);
    office_.settle(view, leadership_.known(), *done, team, out);
  }
  close_jobs(view, out);
}

void Elector::settle(const View& view, const HierarchyResult& result, Outbox& out) {
  office_.settle(view, leadership_.known(), result, tasks_.root_team(), out);
  if (close_jobs(view, out)) audit_.query_idle_workers(view, result.name, work_counts(), out);
  reorganiser_.reassign_unfit_workers(view, out);
  tasks_.assign_tasks(view, out);
}

void Elector::note_effort(const View& view, const HierarchyResult& effort, Outbox& out) {
  office_.note_effort(effort, out);
  reorganiser_.reassign_unfit_workers(view, out);
}

void Elector::count_lost_worker(const View& view, AgentId manager, AgentId worker, const LostTasks& running,
                                Outbox& out) {
  office_.count_lost_worker(view, leadership_.known(), {manager, worker}, running, tasks_.root_team(), out);
  close_jobs(view, out);
}

void Elector::recall_obsolete_tasks(AgentId subordinate, Outbox& out) {
  // With a task timeout, copies go on until their job ends, so that a member that only claims to work is detected.
  const bool at_once = options_.task_timeout == Duration() || options_.data == DataPath::direct;
  const auto obsolete = [&](TaskName name) {
    return office_.closed(name.job) || (at_once && office_.needs_no_worker(name));
  };
  tasks_.root_team().subordinates().recall_obsolete(subordinate, obsolete, leadership_.known(), out);
}

/// A worker lacks inputs that other workers hold (data_messages.hpp).
void Elector::on_locate(const View& view, AgentId from, const HierarchyLocate& locate, Outbox& out) {
  if (!is_root() || place_.new_term()) return;  // the results of the last term are still coming in
  office_.locate(view, leadership_.known(), from, locate, tasks_.root_team(), out);
  tasks_.assign_tasks(view, out);
}

/// Cancels a job for its owner.
void Elector::on_cancel(const View& view, AgentId from, std::uint64_t job, Outbox& out) {
  if (!leadership_.leads() || job >> 32 != index(from) || office_.tell_again(from, job, leadership_.known(), out))
    return;

  tasks_.recall_job(view, job, out);
  office_.end_without_result(leadership_.known(), from, job, false, out);
  close_jobs(view, out);
  reorganiser_.on_job_cancelled(view, out);
  if (place_.placed()) tasks_.assign_tasks(view, out);
}

/// Closes the finished jobs and notifies the other electors. Returns true if there were any.
bool Elector::close_jobs(const View& view, Outbox& out) {
  const std::vector<ReportPtr> finished = office_.take_finished();
  for (const ReportPtr& report : finished) {
    if (office_.is_abandoned(*report)) tasks_.recall_job(view, report->job, out);
    office_.note_closed(report);
    reorganiser_.on_job_closed();
    tasks_.root_team().tasks().forget(view, report->job);

    HierarchyClosed closed;
    closed.epoch = leadership_.known();
    closed.report = report;
    if (succession_.electors().size() > 1) out.multicast(succession_.electors(), share(std::move(closed)));
  }
  return !finished.empty();
}

}  // namespace conclave
