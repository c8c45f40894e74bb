// Failure detection and recovery. Each member exchanges heartbeats with its manager and its subordinates, and the root
// also with the electors.
//
// - If a subordinate is suspected, its tasks are reassigned after a backoff. Its manager notifies the root, which fills
//   the place. After too many failures within a period, the manager returns all its tasks.
// - If a manager is suspected, each subordinate that gets no new one in time leaves its place and registers again.
// - If the root is suspected, the electors elect another (root/elector.cpp).
//
// A heartbeat to a manager lists the tasks that the sender holds, so the manager can retransmit lost orders.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/elector.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"

namespace conclave {

/// Makes the failure detector watch the current manager and subordinates and, at an elector, the root.
void HierarchyMember::neighbours_changed(const View& view, Outbox& out) {
  const std::vector<AgentId> reports = team().subordinates().agents();
  supervision_.set_reports(reports);
  std::set<AgentId> wanted(reports.begin(), reports.end());
  if (place_.manager() != kNobody) wanted.insert(place_.manager());
  if (elector_ && !leadership_.leads() && leadership_.root() != kNobody) wanted.insert(leadership_.root());

  for (const AgentId agent : oversight_.watched())
    if (!wanted.contains(agent)) oversight_.unwatch(agent, out);
  for (const AgentId agent : wanted) oversight_.watch(view, agent, out);
}

void HierarchyMember::set_beat(const View& view, Outbox& out) {
  pulse_.expect(view.now + oversight_.beat());
  if (oversight_.on()) out.set_timer({.name = MemberTimer::kBeat}, oversight_.beat());
}

void HierarchyMember::beat(const View& view, Outbox& out) {
  const Duration lag = pulse_.lag(view.now, [&](AgentId report) { return team().subordinates().has(report); });
  if (!rooted() || !place_.ready() || options_.overload.count() == 0) {
    pulse_.relieved();
  } else if (pulse_.overloaded(lag, options_.overload) && elector_->on_overload(view, lag, out)) {
    pulse_.relieved();
  }

  if (elector_) elector_->review_roles(view, out);
  const std::vector<AgentId> reports = team().subordinates().agents();
  if (!options_.pace || !heartbeats_.queued(view.now)) {
    heartbeats_.on_send(view);
    send_beats(view, lag, out);
    for (const AgentId report : reports)
      if (oversight_.suspects(report)) tell_loss(view, report, LossReason::silent, out);  // the notice may be lost
  }

  tasks_.check_deadlines(view, loan_retry(), out);
  tasks_.assign_tasks(view, out);
  retransmit(view, out);
  set_beat(view, out);
}

HierarchyBeat HierarchyMember::heartbeat(const View& view, bool to_manager) const {
  HierarchyBeat beat;
  beat.lag = heartbeats_.lag();
  beat.epoch = leadership_.leads() ? leadership_.known() : place_.epoch();
  beat.sent = view.now;
  beat.echo = leadership_.confirmable_heartbeat();
  beat.under = place_.manager();
  if (to_manager) beat.held = tasks_.held();
  if (to_manager) beat.running = tasks_.listed_running();
  return beat;
}

void HierarchyMember::send_beats(const View& view, Duration lag, Outbox& out) {
  heartbeats_.note_lag(lag);
  std::vector<AgentId> to = team().subordinates().agents();
  const auto add = [&](AgentId agent) {
    if (const auto at = std::ranges::lower_bound(to, agent); at == to.end() || *at != agent) to.insert(at, agent);
  };
  if (leadership_.leads())
    for (const AgentId each : leadership_.electors()) add(each);
  if (elector_ && leadership_.root() != kNobody) add(leadership_.root());
  std::erase_if(to, [&](AgentId agent) { return agent == view.self || agent == place_.manager(); });

  if (!to.empty()) out.multicast(std::move(to), share(heartbeat(view, false)));
  if (place_.manager() != kNobody) out.send(place_.manager(), share(heartbeat(view, true)));
}

void HierarchyMember::on_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out) {
  contact_.on_heartbeat(view.now, from);
  if (elector_ && leadership_.is_elector(from)) elector_->on_elector_beat(view, from, beat, out);
  if (!team().subordinates().has(from)) return on_stray(view, from, beat, out);
  on_report_beat(view, from, beat, out);
}

void HierarchyMember::on_report_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out) {
  // A new root with an outdated copy of the organisation has restored an older appointment, which this subordinate
  // rejects. Once released, it registers again, and the root renews the appointments above it.
  if (beat.under == view.self && !team().subordinates().joined(from) && charter_epoch() < beat.epoch) {
    HierarchyReleased released;
    released.epoch = beat.epoch;
    return out.send(from, share(std::move(released)));
  }

  if (beat.under == view.self) {
    pulse_.note(from, beat.lag);
    tasks_.note_held(view, from, beat.held);
    if (counts_lost_workers()) tasks_.note_running(view.now, from, beat);
  }
  if (beat.under == view.self && rooted()) elector_->recall_obsolete_tasks(from, out);
  retransmit_to(view, from, beat, out);
}

/// Releases a member whose heartbeats name this one as its manager, although it is not a subordinate.
void HierarchyMember::on_stray(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out) {
  if (beat.under != view.self || place_.epoch() < beat.epoch) return;
  if (!heartbeats_.note_stray(from)) return;
  HierarchyReleased released;
  released.epoch = std::max(place_.epoch(), beat.epoch);
  out.send(from, share(std::move(released)));
}

void HierarchyMember::suspect(const View& view, AgentId agent, Outbox& out) {
  if (!oversight_.watches(agent)) return;  // this member left its place earlier in the step
  oversight_.suspect(agent);
  const Time silent_since = true_time_at(view, view.now - oversight_.patience(agent));
  out.emit(Suspected{.suspect = agent, .silence = true_time(view) - silent_since});
  if (team().subordinates().has(agent)) lose_report(view, agent, LossReason::silent, out);
  if (team().subordinates().has(agent) && awaits_nobody()) in_place(view, out);
  if (agent == place_.manager()) out.set_timer({.name = MemberTimer::kOrphan}, options_.join_within);
  if (elector_ && agent == leadership_.root() && !leadership_.leads()) elector_->on_root_suspected(view, out);
}

/// Takes back the tasks of a failed or accused subordinate, and reports the loss. The supervision strategy decides
/// whether the tasks of other subordinates restart too.
void HierarchyMember::lose_report(const View& view, AgentId report, LossReason reason, Outbox& out) {
  std::vector<TaskName> running;
  // A worker that had already missed a heartbeat when an order left was not lost to that task.
  if (options_.worker_loss_limit && reason == LossReason::silent)
    running = running_tasks(team(), report, oversight_.last_heard(report) + oversight_.beat());

  tasks_.exclude(report);
  const Supervision::Response response = supervision_.lost(view.now, report, rooted());
  for (const AgentId each : response.stop) {
    const std::vector<TaskName> names = tasks_.suspend(view, each, response.incident);
    out.emit(WorkStopped{
        .incident = response.incident, .report = each, .order = supervision_.order_of(each), .tasks = names.size()});
    if (each == report || names.empty()) continue;
    HierarchyRecall recall;
    recall.epoch = place_.epoch();
    recall.names = names;
    out.send(each, share(std::move(recall)));
  }
  supervision_.ended(report);

  if (!running.empty()) blame_tasks(view, report, reason, {response.incident, std::move(running)}, out);
  if (response.escalate) {
    tasks_.escalate(view, response.incident, out);
  } else {
    out.set_timer({.name = MemberTimer::kBackoff, .id = response.incident}, response.backoff);
  }
  tell_loss(view, report, reason, out);
}

void HierarchyMember::resume(const View& view, std::uint64_t incident, Outbox& out) {
  out.emit(WorkRestarted{.incident = incident,
                         .strategy = std::string(name(supervision_.rules().strategy)),
                         .backoff = supervision_.resume(incident)});
  tasks_.resume(view, incident, out);
}

void HierarchyMember::tell_loss(const View& view, AgentId gone, LossReason reason, Outbox& out) {
  HierarchyLoss loss;
  loss.epoch = place_.epoch();
  loss.manager = view.self;
  loss.gone = gone;
  loss.reason = reason;
  if (lost_tasks_.contains(gone)) loss.running = lost_tasks_.at(gone);
  if (place_.manager() != kNobody) return out.send(place_.manager(), share(std::move(loss)));
  if (rooted()) elector_->remove_member(view, gone, view.self, reason, out);
}

void HierarchyMember::on_loss(const View& view, AgentId from, const HierarchyLoss& loss, Outbox& out) {
  if (!team().subordinates().has(from)) return;
  if (loss.reason == LossReason::restarted) return on_loss_by_restart(view, from, loss, out);
  if (loss.reason != LossReason::silent) tasks_.excuse_silence(from);  // it has found the cause of its silence
  if (rooted()) return elector_->on_loss(view, loss, out);
  if (place_.manager() != kNobody) out.send(place_.manager(), share(HierarchyLoss(loss)));
}

}  // namespace conclave
