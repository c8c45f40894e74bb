// Tells the root which tasks a worker was running when it was lost, for `worker_loss_limit`. A manager notices a worker
// that stays silent (failure_handling.cpp). One that restarts before it is suspected is noticed in one of two ways:
//
//   with its state      worker -> manager -> root   loss       these tasks were running
//                       worker -> manager -> root   result     each of its tasks, marked as untried
//
//   without its state   worker -> root              profile    I have restarted
//                       root   -> manager           restart    your worker has restarted
//                       manager -> root             loss       these tasks were running
//
// These messages are not repeated, so a restart can stay uncounted on a lossy network.

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/elector.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"

namespace conclave {

namespace {

/// The time of a restart distinguishes it from the worker's other losses.
std::uint64_t incident_of_restart(Time restarted) {
  return static_cast<std::uint64_t>(nanoseconds(restarted));
}

}  // namespace

/// The next periodic heartbeat would be too late, because a task can crash its worker at once.
void HierarchyMember::announce_running_tasks(const View& view, Outbox& out) {
  if (tasks_.update_listed_running() && place_.manager() != kNobody)
    out.send(place_.manager(), share(heartbeat(view, true)));
}

/// Has the root count a lost worker against its tasks. Another manager returns these tasks after its notice, so that
/// they reach no further worker before the root has decided.
void HierarchyMember::blame_tasks(const View& view, AgentId worker, LossReason reason, const LostTasks& running,
                                  Outbox& out) {
  if (rooted()) return elector_->count_lost_worker(view, view.self, worker, running, out);
  lost_tasks_[worker] = running;
  tell_loss(view, worker, reason, out);
  tasks_.return_waiting(view, running.names, out);
}

/// The root may have failed any of the member's tasks during the outage, or may do so for this restart. So the member
/// begins none of them by itself, and returns them after its notice.
void HierarchyMember::restart_without_own_tasks(const View& view, Outbox& out) {
  LostTasks running{incident_of_restart(view.now), tasks_.running()};
  const std::vector<OrderPtr> abandoned = tasks_.abandon_own_tasks();
  tasks_.restart(view, out);
  if (!running.names.empty()) report_own_restart(view, std::move(running), out);
  tasks_.return_untried(view, abandoned, out);
}

void HierarchyMember::report_own_restart(const View& view, LostTasks running, Outbox& out) {
  if (rooted() && !elector_->has_lost_lease(view.now))
    return elector_->count_lost_worker(view, view.self, view.self, running, out);
  if (place_.manager() == kNobody) return;
  out.send(place_.manager(), share(HierarchyLoss{.epoch = place_.epoch(),
                                                 .manager = place_.manager(),
                                                 .gone = view.self,
                                                 .reason = LossReason::restarted,
                                                 .running = std::move(running)}));
}

/// Runs at the root. The member has forgotten its manager, which must hear of the restart before the member gets a new
/// place.
void HierarchyMember::on_restarted_member(const View& view, AgentId member, Time restarted, Outbox& out) {
  const std::vector<OrgNode>& nodes = place_.nodes();
  const auto node = std::ranges::find(nodes, member, &OrgNode::holder);
  if (node == nodes.end() || node->skills == 0) return;

  const AgentId manager = nodes[node->parent].holder;
  HierarchyRestart notice{.worker = member, .restarted = restarted};
  if (manager == view.self) return on_restart(view, view.self, notice, out);
  out.send(manager, share(std::move(notice)));
}

void HierarchyMember::on_restart(const View& view, AgentId from, const HierarchyRestart& notice, Outbox& out) {
  const AgentId worker = notice.worker;
  if (!counts_lost_workers() || from != leadership_.owner_of(place_.epoch()) || !team().subordinates().has(worker))
    return;

  // A worker that had already missed a heartbeat when an order left was not lost to that task.
  const Time given_by =
      std::min(notice.restarted, team().subordinates().at(worker).history.running.heard() + oversight_.beat());
  const LostTasks running{incident_of_restart(notice.restarted), running_tasks(team(), worker, given_by)};
  if (running.names.empty()) return;

  tasks_.exclude(worker);
  tasks_.suspend(view, worker, running.incident);
  blame_tasks(view, worker, LossReason::restarted, running, out);
  tasks_.resume(view, running.incident, out);
}

/// The worker may have another manager by the time that this reaches the root.
void HierarchyMember::on_loss_by_restart(const View& view, AgentId from, const HierarchyLoss& loss, Outbox& out) {
  const bool was_suspected =
      loss.gone == from && !team().subordinates().joined(from);  // so this outage has been counted
  if (!loss.running || was_suspected) return;
  if (place_.manager() != kNobody) out.send(place_.manager(), share(HierarchyLoss(loss)));
  if (!rooted()) return;
  elector_->count_lost_worker(view, loss.manager, loss.gone, *loss.running, out);
  tasks_.assign_tasks(view, out);
}

}  // namespace conclave
