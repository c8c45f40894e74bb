// Replaces the root by one of the electors; member/succession.hpp has the election algorithms. A new root starts from
// its latest copy of the organisation, and learns the finished and running tasks as the members rejoin. So a hand-over
// costs new charters, the members' lists of tasks, and the retransmission of results.

#include "protocols/hierarchy/root/elector.hpp"

#include <algorithm>
#include <variant>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/owner_check.hpp"
#include "protocols/hierarchy/sold_skills.hpp"
#include "protocols/hierarchy/timers.hpp"

namespace conclave {

namespace {

/// The clock drift that a lease allows for, in thousandths: the default, or the declared drift if that is larger.
std::uint32_t lease_drift(const ClockBounds& bounds) {
  return std::max(Succession::Rules{}.drift, static_cast<std::uint32_t>((bounds.drift_ppm + 999) / 1000));
}

PlanningRules planning_in(const MemberOptions& options, const Deployment& deployment) {
  const AgentRange group = deployment.group.agents;
  PlanningRules rules = planning_of(options);
  rules.costs = manager_costs(options, deployment);
  if (options.structure == StructureKind::given) rules.chart = std::make_shared<const Chart>(*options.chart, group);
  return rules;
}

}  // namespace

Elector::Elector(const Context& context, Scheduler& scheduler, const Deployment& deployment, ElectorCallbacks& member)
    : options_(context.options),
      profile_(context.profile),
      place_(context.place),
      oversight_(context.oversight),
      leadership_(context.leadership),
      tasks_(context.tasks),
      member_(member),
      transit_(deployment.estimate.between(deployment.group.agents, deployment.group.agents).worst),
      succession_({.kind = options_.election,
                   .patience = options_.answer_within,
                   .lease = options_.lease,
                   .drift = lease_drift(context.clocks.of(deployment.self)),
                   .ring = ring_of(leadership_.electors().count, options_.ring, Stream(deployment.seed, "ring"))},
                  electors_of(options_, deployment.group.agents), MemberTimer::kElection),
      office_(planning_in(options_, deployment),
              {options_.latency, options_.message_cost, bandwidth_of(options_), options_.speed,
               options_.data == DataPath::direct, options_.all_cores,
               prediction_limits(options_, deployment, scheduler.chooses() || has_batch_queue(options_))},
              options_.retries, &scheduler, options_.job_order),
      reorganiser_({options_, place_, tasks_.team(), context.send_queue, leadership_, office_}, member),
      audit_({leadership_, place_, tasks_.team(), context.clocks},
             {options_.heartbeat, options_.calm, options_.probation}) {
  CONCLAVE_ASSERT(leadership_.is_elector(deployment.self));
  office_.set_network({deployment.estimate, deployment.group.agents, deployment.self});

  if (scheduler_name(options_) == "adaptive") office_.allow_plan_previews();
  // Such a limit expects tasks that crash their workers, and a hierarchy ends with the majority of its electors.
  if (options_.worker_loss_limit) office_.hold_in_reserve(leadership_.electors());

  office_.name_skills(sold_skills(deployment.estimate, deployment.group));
  office_.limit_jobs(options_.job_limit);
  office_.set_policy({.keeps_spares = options_.staffing == StaffingPolicy::fewest,
                      .stops_failed_jobs = options_.on_failure == FailurePolicy::stop_job,
                      .worker_loss_limit = options_.worker_loss_limit});
}

// Inputs.

void Elector::open_registration(const View& view, Outbox& out) {
  office_.note_profile(view.self, profile_);
  out.set_timer({.name = MemberTimer::kRegister}, options_.register_for);
}

void Elector::start(const View& view, bool late, Outbox& out) {
  const bool is_first = view.self == leadership_.root();
  // The first root has its term of round 1. An elector of a lower rank that never hears of it must still outrank it.
  const std::uint32_t first_rank = leadership_.electors().rank(leadership_.root());
  if (first_rank > 0) succession_.skip_first_round();
  if (is_first && !late) {
    leadership_.take_over(view.self, {succession_.electors().size() + first_rank, 1});
    lease_.begin(view, succession_.electors());
    return renew_lease(view, out);
  }

  // The first root assumes a lease, and a restart may have erased a promise, so an elector supports no rival at first.
  if (oversight_.on()) succession_.promise_at_start(view.now);
  if (!late) return;
  succession_.skip_used_terms(true_time(view));

  if (!is_first) return;
  leadership_.forget_root();  // it has used the first term already
  // Without a lease it would depose a successor that knows the organisation, so it listens for one first.
  const bool listens =
      succession_.kind() != ElectionKind::lease && succession_.electors().size() > 1 && oversight_.on();
  if (!listens) return call_election(view, out);
  out.set_timer({.name = MemberTimer::kRootSearch}, 2 * options_.timeout);
}

void Elector::restart_timers(const View& view, Outbox& out) {
  out.set_timer({.name = MemberTimer::kRegister}, options_.register_for);
  if (leadership_.leads()) renew_lease(view, out);
  if (reorganiser_.has_removals()) out.set_timer({.name = MemberTimer::kRemoval}, Duration());
}

void Elector::restart_root_search(Outbox& out) {
  if (leadership_.root() == kNobody && !succession_.under_way())
    out.set_timer({.name = MemberTimer::kRootSearch}, 2 * options_.timeout);
}

void Elector::restart_election(const View& view, Outbox& out) {
  if (!succession_.under_way()) return;
  succession_.settled(out);
  call_election(view, out);
}

void Elector::on_timer(const View& view, TimerKey key, Outbox& out) {
  switch (key.name) {
    case MemberTimer::kRegister: return reorganiser_.on_registration_timer(view, out);
    case MemberTimer::kLease: return on_lease_timer(view, out);
    case MemberTimer::kRemoval: return reorganiser_.apply_removals(view, out);
    case MemberTimer::kRootSearch:
      if (leadership_.root() == kNobody) call_election(view, out);
      return;
    default:
      if (const auto won = succession_.on_timer(view, key, leadership_.known(), out)) take_over(view, *won, out);
  }
}

void Elector::on_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  const Record& body = *message.body;
  if (const auto* profile = body.as<HierarchyProfile>()) return on_profile(view, from, *profile, out);
  if (const auto* idle = body.as<HierarchyIdle>()) return on_idle(view, from, *idle, out);
  if (const auto* alarm = body.as<HierarchyFalseAlarm>()) return on_false_alarm(view, from, *alarm, out);
  if (const auto* superseded = body.as<HierarchySuperseded>()) return on_superseded(view, from, *superseded, out);
  if (body.as<HierarchyJob>())
    return on_job(view, from, std::static_pointer_cast<const HierarchyJob>(message.body), out);
  if (const auto* answer = body.as<HierarchyOpenJobs>()) return on_open_jobs(view, from, *answer, out);
  if (const auto* cancel = body.as<HierarchyCancel>()) return on_cancel(view, from, cancel->job, out);
  if (options_.data == DataPath::direct && view.peers.contains(from)) {
    if (const auto* locate = body.as<HierarchyLocate>()) return on_locate(view, from, *locate, out);
    if (const auto* lost = body.as<HierarchyDataLost>()) return office_.forget_result(from, lost->name);
  }
  if (leadership_.is_elector(from)) on_elector_message(view, message, out);
}

/// Handles the messages that only another elector may send.
void Elector::on_elector_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (const auto* call = message.body->as<ElectionCall>(); call && call->epoch.term > leadership_.root_epoch().term)
    note_denial(view, from, out);

  if (const auto* copy = message.body->as<HierarchyConstitution>()) {
    reorganiser_.on_copy(view, from, *copy, nullptr, out);
  } else if (message.body->as<HierarchyCopyRequest>()) {
    reorganiser_.on_copy_request(view, from, out);
  } else if (const auto* closed = message.body->as<HierarchyClosed>()) {
    if (from == leadership_.root() && closed->report) office_.note_closed(closed->report);
  } else if (const auto* abdication = message.body->as<HierarchyAbdication>()) {
    on_abdication(view, from, *abdication, out);
  } else if (const auto* won = message.body->as<ElectionWon>()) {
    if (from == leadership_.owner_of(won->epoch)) follow(view, from, won->epoch, out);
  } else if (const auto epoch = succession_.hear(view, message, leadership_.known(), leadership_.leads(), out)) {
    take_over(view, *epoch, out);
  }
}

void Elector::on_amended_copy(const View& view, AgentId from, const HierarchyConstitution& copy,
                              const HierarchyAmendment& amendment, Outbox& out) {
  reorganiser_.on_copy(view, from, copy, &amendment, out);
}

// Elections.

void Elector::on_root_suspected(const View& view, Outbox& out) {
  leadership_.forget_root();
  call_election(view, out);
}

/// `sender` has shown that it does not lead. A former root, or an elector that has falsely claimed to lead, is never
/// silent, so the failure detector would not suspect it.
void Elector::note_denial(const View& view, AgentId sender, Outbox& out) {
  if (sender == leadership_.root() && succession_.doubt_root()) member_.suspect(view, sender, out);
}

void Elector::call_election(const View& view, Outbox& out) {
  if (succession_.under_way()) return;
  for (const auto& [kind, text] : Choices<ElectionKind>::kNames)
    if (kind == succession_.kind()) out.emit(ElectionCalled{.known = leadership_.known(), .method = std::string(text)});
  if (const auto won = succession_.call(view, leadership_.known(), out)) take_over(view, *won, out);
}

/// Takes over as root after winning an election. Every member gets a new charter.
void Elector::take_over(const View& view, Epoch epoch, Outbox& out) {
  if (epoch < leadership_.known()) return;
  leadership_.take_over(view.self, epoch);
  lease_.begin(view, succession_.electors(), succession_.lease_start(view.now));
  out.emit(LeaderElected{.epoch = epoch});
  renew_lease(view, out);

  member_.forget_manager();
  office_.doubt_jobs(options_.answer_within);
  ask_owners(view, out);
  if (reorganiser_.begin_term(view, profile_.abilities[kLead], out)) {
    resume_jobs(view, out);
    if (options_.staffing == StaffingPolicy::fewest) call_roll(view, out);  // finds the spares that are alive
  }

  member_.neighbours_changed(view, out);
}

/// No rival can have been elected while this root's lease lasts, so it ignores such a claim.
void Elector::follow(const View& view, AgentId root, Epoch epoch, Outbox& out) {
  if (epoch < leadership_.root_epoch() || root == view.self ||
      (leadership_.leads() && lease_.excludes_rivals(view.now)))
    return;

  leadership_.follow(root, epoch);
  succession_.settled(out);
  succession_.renew(epoch, view.now);
  if (leadership_.leads()) step_down(view, "somebody else leads", out);
  leadership_.learn_term(epoch);
  member_.neighbours_changed(view, out);
}

void Elector::step_down(const View& view, std::string reason, Outbox& out) {
  if (!leadership_.leads()) return;
  resign(out);
  const bool alone = leadership_.root() == view.self;
  if (alone) leadership_.forget_root();

  if (place_.placed()) {
    member_.leave_place(view, std::move(reason), out);
  } else {
    out.emit(PlaceLeft{.epoch = leadership_.known(), .position = 0, .reason = std::move(reason)});
    member_.neighbours_changed(view, out);
  }
  if (alone) call_election(view, out);
}

void Elector::resign(Outbox& out) {
  CONCLAVE_ASSERT(leadership_.leads());
  leadership_.resign();
  reorganiser_.end_term();
  out.cancel_timer({.name = MemberTimer::kLease});
  office_.forget_progress();
}

/// Steps down, so that the next election is for a term above the reported one. Senders other than electors and job
/// owners must prove that term, or any member could depose the root.
void Elector::on_superseded(const View& view, AgentId from, const HierarchySuperseded& superseded, Outbox& out) {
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

void Elector::on_elector_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out) {
  if (leadership_.leads() && lease_.confirm(from, beat.echo, view.now)) renew_lease(view, out);

  const bool as_root = from == leadership_.owner_of(beat.epoch) && beat.under == kNobody && beat.epoch.term > 0 &&
                       beat.epoch.term >= leadership_.root_epoch().term;
  if (!as_root) note_denial(view, from, out);
  if (!as_root || beat.epoch < leadership_.root_epoch()) return;

  if (from != leadership_.root() || beat.epoch.term > leadership_.root_epoch().term)
    follow(view, from, beat.epoch, out);
  if (from != leadership_.root()) return;
  leadership_.note_root_heartbeat(beat.epoch, beat.sent, succession_.may_confirm(beat.epoch, view.now));
  succession_.renew(beat.epoch, view.now);
}

// The lease.

/// After a pause, other inputs can come before the overdue timer. Only a heartbeat may still renew the lease.
void Elector::check_lease(const View& view, const Input& input, Outbox& out) {
  if (!lease_.expired(view.now) || std::holds_alternative<Restarted>(input)) return;
  const auto* message = std::get_if<Message>(&input);
  if (!message || !message->body->as<HierarchyBeat>()) step_down(view, "its lease has run out", out);
}

/// Extends the root's lease from the electors' confirmations, and sets the timer that probes them before it expires.
/// The root steps down at expiry, because it may have lost its majority.
void Elector::renew_lease(const View& view, Outbox& out) {
  CONCLAVE_ASSERT(leadership_.leads());
  if (succession_.kind() != ElectionKind::lease || !oversight_.on() || succession_.electors().size() < 2) return;
  const Time end = succession_.lease_end(lease_.echoes(), view.now);
  lease_.extend_to(end);

  // Without losses, a heartbeat is confirmed within a round trip and two intervals.
  const Duration slack = options_.lease - oversight_.beat() * 9 / 4 - 2 * transit_;
  const Duration left = end - view.now, early = std::max(left - slack, oversight_.probe_interval());
  out.set_timer({.name = MemberTimer::kLease}, std::max(std::min(left, early), Duration(1)));
}

void Elector::on_lease_timer(const View& view, Outbox& out) {
  if (view.now >= lease_.end()) return step_down(view, "its lease has run out", out);
  for (const AgentId each : succession_.electors())
    if (each != view.self) member_.probe(view, each, out);
  out.set_timer({.name = MemberTimer::kLease}, std::min(lease_.end() - view.now, oversight_.probe_interval()));
}

}  // namespace conclave
