// Delegates tasks down the tree and passes results up. A manager assigns a task to the branch that would finish it
// first (team.hpp), and a member without subordinates executes it. The result returns through the same managers, and
// each verifies it. Team leaders also exchange tasks with each other (moves.cpp).

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"

namespace conclave {

Team HierarchyMember::new_team() const {
  // With a task timeout, redundant copies are not recalled, so the timeout exposes a member that only claims to work.
  return Team({options_.window, options_.latency, bandwidth_of(options_), options_.task_timeout.count() == 0,
               options_.data == DataPath::direct, scheduler_->chooses() ? scheduler_.get() : nullptr,
               options_.all_cores ? std::min(profile_.machine.cores, kCoresMax) : 1, profile_.machine.memory,
               options_.rebalance.value_or(true), options_.speculate_after},
              kOrderSent);
}

void HierarchyMember::on_order(const View& view, AgentId from, const OrderPtr& order, Outbox& out) {
  idle_since_ = view.now;
  const bool peer = exchange_.has(from);
  // Peers may know different revisions of the same term, so only their terms are compared.
  const bool stale = peer ? order->epoch.term < place_.epoch().term : order->epoch < place_.epoch();
  if (stale) return out.emit(leadership_.refusal(from, order->epoch, HierarchyDelegate::kName));
  if ((from != place_.manager() && !peer) || !placed()) return;
  // An order that was rebuilt from its bytes has lost its calls. It counts as lost, and is sent again.
  if (const auto& calls = details_of(order->task).calls; calls && (!calls->plan || !caller_)) return;
  if (peer) {
    exchange_.note_loan();
    if (outgoing_.has_report(order->name) || exchange_.just_returned(from, order->name)) return;
    if (exchange_.borrow(from, order->name)) {
      out.emit(WorkTaken{.from = from, .job = order->name.job, .task = order->name.task});
    } else if (const std::vector<TaskName> own = held(); std::binary_search(own.begin(), own.end(), order->name)) {
      return;  // otherwise two peers lent the same task, and its result went to the other one
    }
  }
  const OrderPtr received = peer ? order : with_delegation_context(order);
  if (team_.empty()) return do_myself(view, received, out);
  team_.enqueue(received);
  give_out(view, out);
}

void HierarchyMember::do_myself(const View& view, const OrderPtr& order, Outbox& out) {
  if (const ResultPtr done = labour_.done(order->name)) return report(view, done, out);
  if (!team_.manager_fits(view.self, *order)) return rooted() ? team_.enqueue(order) : give_back(view, {order}, out);
  OrderPtr current = order;
  if (order->epoch < place_.epoch()) {
    HierarchyDelegate anew = *order;
    anew.epoch = place_.epoch();
    current = share(std::move(anew));
  }
  if (labour_.take(view, place_.manager(), current, out)) request_inputs(*current, out);
}

void HierarchyMember::give_out(const View& view, Outbox& out) {
  if (rooted() && place_.new_term()) return;
  if (!team_.empty()) take_own_tasks(view, out);
  for (const OrderPtr& own : team_.dispatch(view, place_.epoch(), out)) do_myself(view, own, out);
  if (team_.has_queue()) exchange_.announce_spare(place_.epoch(), out);
}

void HierarchyMember::on_recall(const View& view, AgentId from, const HierarchyRecall& recall, Outbox& out) {
  if (from != place_.manager() && !exchange_.has(from)) return;
  if (!labour_.held().empty()) idle_since_ = view.now;
  std::vector<TaskName> names = recall.names;
  if (from != place_.manager())
    std::erase_if(names, [&](TaskName name) { return exchange_.last_creditor(name) != from; });
  for (const ResultPtr& effort : labour_.drop(view, names, out)) out.send(place_.manager(), effort);
  std::map<AgentId, std::vector<TaskName>> lent;
  for (const TaskName name : names) {
    team_.recall(view, name, out, place_.epoch());
    for (const AgentId peer : exchange_.forget(name)) lent[peer].push_back(name);
  }
  for (auto& [peer, own] : lent)
    out.send(peer, share(HierarchyRecall{.epoch = place_.epoch(), .names = std::move(own)}));
  if (team_.has_queue()) give_out(view, out);
}

void HierarchyMember::on_result(const View& view, AgentId from, const ResultPtr& result, Outbox& out) {
  team_.note_answer(from);
  if (result->called_off) return on_effort(view, from, result, out);
  if (!result->completed && !result->tried && on_returned(view, from, result->name, out)) return give_out(view, out);
  const bool lent = exchange_.settle(from, result->name);
  if ((!team_.has(from) && !lent) || !believable(view, from, *result, out)) return;
  const bool news = team_.settle(view, from, *result, out);
  exchange_.busy();
  if (result->completed) team_.withdraw(result->name);
  if (news) report(view, result, out);
  give_out(view, out);
  seek_work(out);
}

/// Forwards the notice that a task has finished, so that the managers above do not start a speculative copy.
void HierarchyMember::on_finished(AgentId from, const HierarchyFinished& finished, Outbox& out) {
  if (team_.note_finished(from, finished.name) && place_.manager() != kNobody)
    out.send(place_.manager(), share(HierarchyFinished(finished)));
}

/// Forwards the effort spent on a recalled task to the root. A worker whose copies never finish first may be less able
/// than it claims, and the root has no results from which to see that.
void HierarchyMember::on_effort(const View& view, AgentId from, const ResultPtr& effort, Outbox& out) {
  if (!team_.has(from) || !view.crypto.verify(*effort, effort->worker)) return;
  if (!rooted()) return place_.manager() == kNobody ? void() : out.send(place_.manager(), effort);
  office_.note_effort(*effort, out);
  reorganiser_->reassign_unfit_workers(view, out);
}

/// Verifies the signature and the value of a completed result. On failure it accuses the sender, which should have
/// verified them too. For a wrong value, the root and the worker's own manager accuse the worker instead.
bool HierarchyMember::believable(const View& view, AgentId from, const HierarchyResult& result, Outbox& out) {
  if (!result.completed) return true;
  if (!view.crypto.verify(result, result.worker)) {
    accuse(view, {from, "forged result", result.name}, out);
    return false;
  }
  if (result.value == true_value(result.name)) return true;
  accuse(view, {team_.has(result.worker) || rooted() ? result.worker : from, "false result", result.name}, out);
  return false;
}

/// Reports the result of a task that this member executed itself. Does nothing if `result` is null.
void HierarchyMember::report_own(const View& view, const ResultPtr& result, Outbox& out) {
  if (!result) return;
  if (result->completed) team_.withdraw(result->name);  // the member may have become a manager since the task began
  report(view, result, out);
}

void HierarchyMember::report(const View& view, const ResultPtr& result, Outbox& out) {
  idle_since_ = view.now;
  if (rooted()) return settle(view, *result, out);
  const AgentId to = exchange_.creditor(result->name).value_or(place_.manager());
  if (!result->tried) exchange_.forget_return(to, result->name);
  if (to != kNobody) send_result(to, result, out);
}

/// Records a result at the root, closes finished jobs, and dispatches the tasks that have become ready.
void HierarchyMember::settle(const View& view, const HierarchyResult& result, Outbox& out) {
  office_.settle(view, leadership_.known(), result, team_, out);
  if (close_jobs(view, out))
    audit_->query_idle_workers(view, result.name, {office_.done(), team_.queued(), office_.done_since()}, out);
  reorganiser_->reassign_unfit_workers(view, out);
  give_out(view, out);
}

void HierarchyMember::send_result(AgentId to, const ResultPtr& result, Outbox& out) {
  const WorkKey key{.name = kResultSent, .id = outgoing_.next_id()};
  const std::uint64_t bytes = size_of(result->output);
  if (!send_data(to, result, bytes, key, out)) return;
  outgoing_.add_report(result->name);
  // If the transfer takes longer than the latency, a short notice tells the manager early that the task has finished.
  if (to != place_.manager() || transfer_time(bytes, bandwidth_of(options_)) <= options_.latency) return;
  HierarchyFinished finished;
  finished.epoch = place_.epoch();
  finished.name = result->name;
  out.send(place_.manager(), share(std::move(finished)));
}

/// Returns these orders as untried, so that their senders can assign them elsewhere.
void HierarchyMember::give_back(const View& view, const std::vector<OrderPtr>& orders, Outbox& out) {
  for (const OrderPtr& order : orders) {
    HierarchyResult failed;
    failed.epoch = place_.epoch();
    failed.name = order->name;
    failed.tried = false;
    report(view, share(std::move(failed)), out);
  }
}

/// A lost recall is sent again, because heartbeats still list the closed job's tasks.
void HierarchyMember::recall_job(const View& view, std::uint64_t job, Outbox& out) {
  team_.recall_job(view, job, leadership_.known(), out);
  std::vector<TaskName> own = labour_.held();
  std::erase_if(own, [&](TaskName name) { return name.job != job; });
  labour_.drop(view, own, out);
}

/// Cancels a job for its owner.
void HierarchyMember::on_cancel(const View& view, AgentId from, std::uint64_t job, Outbox& out) {
  if (!leadership_.leads() || job >> 32 != index(from) || office_.tell_again(from, job, leadership_.known(), out))
    return;
  recall_job(view, job, out);
  office_.end_without_result(leadership_.known(), from, job, false, out);
  close_jobs(view, out);
  reorganiser_->on_job_cancelled(view, out);
  if (placed()) give_out(view, out);
}

/// Closes the finished jobs and notifies the other electors. Returns true if there were any.
bool HierarchyMember::close_jobs(const View& view, Outbox& out) {
  const std::vector<ReportPtr> finished = office_.take_finished();
  for (const ReportPtr& report : finished) {
    if (office_.is_abandoned(*report)) recall_job(view, report->job, out);
    office_.note_closed(report);
    reorganiser_->on_job_closed();
    team_.forget(view, report->job);
    HierarchyClosed closed;
    closed.epoch = leadership_.known();
    closed.report = report;
    if (succession_.electors().size() > 1) out.multicast(succession_.electors(), share(std::move(closed)));
  }
  return !finished.empty();
}

/// All tasks for which this member is responsible, in ascending order.
std::vector<TaskName> HierarchyMember::held() const {
  std::vector<TaskName> all = team_.held();
  for (const std::vector<TaskName>& more : {labour_.held(), exchange_.all_lent()})
    all.insert(all.end(), more.begin(), more.end());
  outgoing_.append_reports(all);
  if (!std::ranges::is_sorted(all)) std::ranges::sort(all);
  return all;
}

}  // namespace conclave
