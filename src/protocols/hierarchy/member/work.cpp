// The root's handling of results and of jobs that end.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"

namespace conclave {

/// Records a result at the root, closes finished jobs, and dispatches the tasks that have become ready.
void HierarchyMember::settle_at_root(const View& view, const HierarchyResult& result, Outbox& out) {
  office_.settle(view, leadership_.known(), result, tasks_.root_team(), out);
  if (close_jobs(view, out))
    audit_->query_idle_workers(view, result.name, {office_.done(), team().queued(), office_.done_since()}, out);
  reorganiser_->reassign_unfit_workers(view, out);
  tasks_.assign_tasks(view, out);
}

void HierarchyMember::note_effort_at_root(const View& view, const HierarchyResult& effort, Outbox& out) {
  office_.note_effort(effort, out);
  reorganiser_->reassign_unfit_workers(view, out);
}

/// Cancels a job for its owner.
void HierarchyMember::on_cancel(const View& view, AgentId from, std::uint64_t job, Outbox& out) {
  if (!leadership_.leads() || job >> 32 != index(from) || office_.tell_again(from, job, leadership_.known(), out))
    return;
  tasks_.recall_job(view, job, out);
  office_.end_without_result(leadership_.known(), from, job, false, out);
  close_jobs(view, out);
  reorganiser_->on_job_cancelled(view, out);
  if (placed()) tasks_.assign_tasks(view, out);
}

/// Closes the finished jobs and notifies the other electors. Returns true if there were any.
bool HierarchyMember::close_jobs(const View& view, Outbox& out) {
  const std::vector<ReportPtr> finished = office_.take_finished();
  for (const ReportPtr& report : finished) {
    if (office_.is_abandoned(*report)) tasks_.recall_job(view, report->job, out);
    office_.note_closed(report);
    reorganiser_->on_job_closed();
    tasks_.root_team().forget(view, report->job);
    HierarchyClosed closed;
    closed.epoch = leadership_.known();
    closed.report = report;
    if (succession_.electors().size() > 1) out.multicast(succession_.electors(), share(std::move(closed)));
  }
  return !finished.empty();
}

}  // namespace conclave
