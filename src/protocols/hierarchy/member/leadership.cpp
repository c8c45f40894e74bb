// Replaces the root by one of the electors; succession.hpp has the election algorithms. A new root starts from its
// latest copy of the organisation, and learns the finished and running tasks as the members rejoin. So a hand-over
// costs new charters, the members' lists of tasks, and the retransmission of results.

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/owner_check.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"

namespace conclave {

void HierarchyMember::call_election(const View& view, Outbox& out) {
  if (succession_.under_way()) return;
  for (const auto& [kind, text] : Choices<ElectionKind>::kNames)
    if (kind == succession_.kind()) out.emit(ElectionCalled{.known = leadership_.known(), .method = std::string(text)});
  if (const auto won = succession_.call(view, leadership_.known(), out)) lead(view, *won, out);
}

/// Takes over as root after winning an election. Every member gets a new charter.
void HierarchyMember::lead(const View& view, Epoch epoch, Outbox& out) {
  if (epoch < leadership_.known()) return;
  leadership_.take_over(view.self, epoch);
  lease_.begin(view, succession_.electors(), succession_.lease_start(view.now));
  out.emit(LeaderElected{.epoch = epoch});
  keep_lease(view, out);
  place_.forget_manager();
  office_.doubt_jobs(options_.answer_within);
  office_.ask_owners(view, leadership_.known(), out);
  if (reorganiser_->begin_term(view, profile_.abilities[kLead], out)) {
    // The office keeps the results of a job that waits for its owner's answer.
    office_.begin_jobs(view, leadership_.known(), place_.nodes(), tasks_.root_team(), out);
    for (const auto& [name, done] : tasks_.own_results()) {
      tasks_.root_team().withdraw(name);
      office_.settle(view, leadership_.known(), *done, tasks_.root_team(), out);
    }
    close_jobs(view, out);
    if (options_.staffing == StaffingPolicy::fewest) call_roll(view, out);  // finds the spares that are alive
  }
  neighbours_changed(view, out);
}

/// No rival can have been elected while this root's lease lasts, so it ignores such a claim.
void HierarchyMember::follow(const View& view, AgentId root, Epoch epoch, Outbox& out) {
  if (epoch < leadership_.root_epoch() || root == view.self ||
      (leadership_.leads() && lease_.excludes_rivals(view.now)))
    return;
  leadership_.follow(root, epoch);
  succession_.settled(out);
  succession_.renew(epoch, view.now);
  if (leadership_.leads()) step_down(view, "somebody else leads", out);
  leadership_.learn_term(epoch);
  neighbours_changed(view, out);
}

void HierarchyMember::step_down(const View& view, std::string reason, Outbox& out) {
  if (!leadership_.leads()) return;
  resign(out);
  const bool alone = leadership_.root() == view.self;
  if (alone) leadership_.forget_root();
  if (placed()) {
    leave_place(view, std::move(reason), out);
  } else {
    out.emit(PlaceLeft{.epoch = leadership_.known(), .position = 0, .reason = std::move(reason)});
    neighbours_changed(view, out);
  }
  if (alone) call_election(view, out);
}

/// Stops leading, and discards the root's record of the jobs' progress.
void HierarchyMember::resign(Outbox& out) {
  leadership_.resign();
  reorganiser_->end_term();
  out.cancel_timer({.name = MemberTimer::kLease});
  office_.forget_progress();
}

/// Tells a root whose charter was refused that a later term exists. A root can outlive a successor that it never knew
/// of, and cannot place the members that obeyed the successor. A member that the successor still serves does not
/// report, so two live roots do not depose each other in turn.
void HierarchyMember::report_later_term(Epoch refused, Outbox& out) const {
  const bool has_root = leadership_.root() != kNobody && leadership_.root_epoch().term == leadership_.known().term;
  if (refused.term == leadership_.known().term || placed() || has_root) return;
  HierarchySuperseded superseded;
  superseded.epoch = leadership_.known();
  superseded.proof = obeyed_;
  out.send(leadership_.owner_of(refused), share(std::move(superseded)));
}

/// Steps down, so that the next election is for a term above the reported one. Senders other than electors and job
/// owners must prove that term, or any member could depose the root.
void HierarchyMember::on_superseded(const View& view, AgentId from, const HierarchySuperseded& superseded,
                                    Outbox& out) {
  const Epoch later{superseded.epoch.term, 0};
  if (!leadership_.leads() || later.term <= leadership_.known().term) return;
  const AppointmentPtr& proof = superseded.proof;
  const auto proven = [&] {
    return proof && proof->epoch.term == later.term && view.crypto.verify(*proof, leadership_.owner_of(later));
  };
  if (!leadership_.is_elector(from) && !owns_jobs(view.roster, from) && !proven()) return;
  leadership_.learn_term(later);
  step_down(view, "a later term has begun", out);
}

/// Extends the root's lease from the electors' confirmations, and sets the timer that probes them before it expires.
/// The root steps down at expiry, because it may have lost its majority.
void HierarchyMember::keep_lease(const View& view, Outbox& out) {
  if (succession_.kind() != ElectionKind::lease || !oversight_.on() || succession_.electors().size() < 2) return;
  const Time end = succession_.lease_end(lease_.echoes(), view.now);
  lease_.extend_to(end);
  // Without losses, a heartbeat is confirmed within a round trip and two intervals.
  const Duration slack = options_.lease - oversight_.beat() * 9 / 4 - 2 * transit_;
  const Duration left = end - view.now, early = std::max(left - slack, oversight_.probe_interval());
  out.set_timer({.name = MemberTimer::kLease}, std::max(std::min(left, early), Duration(1)));
}

void HierarchyMember::on_elector_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out) {
  if (leadership_.leads() && lease_.confirm(from, beat.echo, view.now)) keep_lease(view, out);
  const bool as_root = from == leadership_.owner_of(beat.epoch) && beat.under == kNobody && beat.epoch.term > 0 &&
                       beat.epoch.term >= leadership_.root_epoch().term;
  // An elector that has falsely claimed to lead is never silent, so the failure detector would not suspect it.
  if (!as_root && from == leadership_.root() && succession_.doubt_root()) suspect(view, from, out);
  if (!as_root || beat.epoch < leadership_.root_epoch()) return;
  if (from != leadership_.root() || beat.epoch.term > leadership_.root_epoch().term)
    follow(view, from, beat.epoch, out);
  if (from != leadership_.root()) return;
  leadership_.note_root_heartbeat(beat.epoch, beat.sent, succession_.may_confirm(beat.epoch, view.now));
  succession_.renew(beat.epoch, view.now);
}

}  // namespace conclave
