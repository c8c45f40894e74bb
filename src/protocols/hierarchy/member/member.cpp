// A hierarchy of managers and workers that executes jobs. The first agents of the group are its electors, and one of
// them is the root. The root makes the other agents managers or workers. In names, a `report` is often a subordinate.
//
//   everyone -> electors   profile                   what I can do
//   owner    -> electors   job                       a graph of tasks
//   root:    analyse the job, design a shape, give roles to agents, predict
//   manager  -> report     charter                   your place, and who is below you
//   report   -> manager    joined                    I and all below me are in place, and have these tasks
//   manager  -> report     delegate                  a task whose predecessors are done
//   worker:  compute
//   report   -> manager    result
//   root     -> owner      report                    what failed, and what the others add up to
//
// Without faults a tree of n members over L levels forms in 2 (n - 1) messages and 2 L delays, and a task that is
// executed at depth l takes 2 l messages. The handlers are in these files:
//
//   formation.cpp         the root designs the organisation, and adapts it to newcomers and new jobs
//   places.cpp            charters distribute the organisation down the tree
//   work.cpp              delegation of tasks, and results
//   moves.cpp             waiting tasks move to idle workers
//   model_calls.cpp       tasks that are conversations with a language model
//   direct_data.cpp       large results go from worker to worker
//   failure_handling.cpp  failure detection, and reassignment of a failed member's tasks
//   probes.cpp            probes of a silent member before it is suspected
//   retransmission.cpp    retransmission of lost messages
//   trust.cpp             detection of withheld tasks, favouritism and false alarms
//   leadership.cpp        election of the root, and its lease
//
// An epoch consists of a term, which belongs to one root, and a revision, which counts that root's changes. A member
// obeys a charter only if the sender holds an appointment for that epoch, signed by the elector that owns the term. It
// rejects epochs below one that it has obeyed. This fences off a root or a manager that was replaced unawares.
//
// The supporting modules, here and elsewhere below protocols/hierarchy/:
//
//   task_graph  planning  assignment  structure  prediction  heft  organisation     the root's pure functions
//   root_office  ledger  fairness  staffing                                         the root's state
//   team  workforce  supervision                                                    a manager's state
//   exchange                                                                        a team leader's state
//   labour                                                                          a worker's state
//   oversight  pulse  discipline  succession  place  heartbeats  outgoing_results   every member's state

#include "protocols/hierarchy/member/member.hpp"

#include <algorithm>

#include "core/group_stack.hpp"
#include "core/promises.hpp"
#include "core/work_control.hpp"
#include "protocols/hierarchy/job_calls.hpp"
#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/owner_messages.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"
#include "protocols/hierarchy/timers.hpp"
#include "protocols/models/caller/capped_backoff.hpp"
#include "words/hierarchy/cores_note.hpp"

namespace conclave {

namespace {

/// The clock drift that a lease allows for, in thousandths: the default, or the declared drift if that is larger.
std::uint32_t lease_drift(const ClockBounds& bounds) {
  return std::max(Succession::Rules{}.drift, static_cast<std::uint32_t>((bounds.drift_ppm + 999) / 1000));
}

}  // namespace

HierarchyMember::HierarchyMember(const Options& options, const Deployment& deployment)
    : options_(options),
      profile_(own_profile(options, deployment)),
      transit_(deployment.estimate.between(deployment.group.agents, deployment.group.agents).worst),
      clocks_(deployment.estimate),
      scheduler_(make_scheduler(options, deployment)),
      leadership_({deployment.group.agents.first, std::min(options.electors, deployment.group.agents.count)}),
      tasks_({options_, profile_, leadership_, place_}, *scheduler_, deployment, *this),
      oversight_({options.detector, options.heartbeat, options.timeout, options.phi, true}, MemberTimer::kSilence),
      supervision_({options.supervision, options.restarts, options.period, options.backoff}),
      send_queue_(options.pace && options.heartbeat > Duration() ? options.heartbeat / 4 : kLongestDuration),
      succession_({.kind = options.election,
                   .patience = options.answer_within,
                   .lease = options.lease,
                   .drift = lease_drift(clocks_.of(deployment.self)),
                   .ring = ring_of(std::min(options.electors, deployment.group.agents.count), options.ring,
                                   Stream(deployment.seed, "ring"))},
                  electors_of(options, deployment.group.agents), MemberTimer::kElection),
      office_(planning_of(options),
              {options.latency, options.message_cost, bandwidth_of(options), options.speed,
               options.data == DataPath::direct, options.all_cores,
               prediction_limits(options, deployment, scheduler_->chooses())},
              options.retries, scheduler_.get(), options.job_order),
      reorganiser_(std::make_unique<Reorganiser>(
          Reorganiser::Context{options_, place_, team(), send_queue_, leadership_, office_},
          static_cast<ReorganiserCallbacks&>(*this))),
      audit_(std::make_unique<ManagerAudit>(ManagerAudit::Context{leadership_, place_, team(), clocks_},
                                            Discipline::Rules{options.heartbeat, options.calm, options.probation})) {
  office_.limit_jobs(options.job_limit);
  office_.set_policy({.keeps_spares = options.staffing == StaffingPolicy::fewest,
                      .stops_failed_jobs = options.on_failure == FailurePolicy::stop_job,
                      .worker_loss_limit = options.worker_loss_limit});
}

HierarchyMember::~HierarchyMember() = default;

void HierarchyMember::check(const Options& options, const Deployment& deployment, const Value& written,
                            Diagnostics& diagnostics) {
  check_member(options, deployment, written, diagnostics);
  check_member_models(options, deployment, written, diagnostics);
}

void HierarchyMember::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  // The root's estimates do not include the auction, so sold tasks always seem to be late.
  if (!derivation.given("speculate") && sells_work(deployment.estimate, deployment.group)) options.speculate = false;
  // Calls are usually late because of a rate limit. A copy would wait for the same limit, and be paid for as well.
  if (!derivation.given("speculate") && options.caller) options.speculate = false;
  // A task that has crashed its worker is late, and each copy would crash another before the loss is counted.
  if (!derivation.given("speculate") && options.worker_loss_limit) options.speculate = false;
  derive_timers(options, deployment, derivation);
  if (options.caller) note_capped_backoff(*options.caller, derivation);
  options.electors = std::min(options.electors, deployment.group.agents.count);  // the default may be too many
  report_unused_caller(options, deployment, derivation);
  warn_about_options(options, deployment, derivation);
}

void HierarchyMember::step(const View& view, const Input& input, Outbox& out) {
  send_queue_.observe(view, 2 * (options_.heartbeat + transit_));
  // After a pause, other inputs can come before the overdue timer. Only a heartbeat may still renew the lease.
  if (leadership_.leads() && lease_.expired(view.now) && !std::holds_alternative<Restarted>(input)) {
    const auto* message = std::get_if<Message>(&input);
    if (!message || !message->body->as<HierarchyBeat>()) step_down(view, "its lease has run out", out);
  }
  if (!tasks_.has_caller() || !tasks_.on_caller_input(view, input, out)) handle(view, input, out);
  if (tasks_.has_caller()) tasks_.report_conversations(view, out);
}

void HierarchyMember::handle(const View& view, const Input& input, Outbox& out) {
  match(
      input, [&](const Start&) { start(view, out); }, [&](const Restarted&) { restart(view, out); },
      [&](const TimerFired& timer) { on_timer(view, timer.key, out); },
      [&](const WorkFinished& work) { tasks_.on_work(view, work, out); },
      [&](const Message& message) { hear(view, message, out); });
}

void HierarchyMember::start(const View& view, Outbox& out) {
  out.emit(
      ProfileDeclared{.abilities = profile_.abilities, .capacity = profile_.capacity, .roles_max = profile_.roles_max});
  if (tasks_.cores() > 1)
    out.emit(WorkControl{.action = WorkControl::Action::annotate,
                         .note = share(CoresNote{.member = view.self, .cores = tasks_.cores()})});
  if (leadership_.is_elector(view.self)) {
    office_.note_profile(view.self, profile_);
    out.set_timer({.name = MemberTimer::kRegister}, options_.register_for);
  }
  declare(out);
  const bool late = true_time(view) > kStartOfRun;
  if (oversight_.on() && (late || view.self != leadership_.root())) succession_.promise_at_start(view.now);
  if (late) {
    start_without_state(view, out);
  } else if (view.self == leadership_.root()) {
    leadership_.take_over(view.self, {succession_.electors().size(), 1});  // round 1 of the elector of rank 0
    lease_.begin(view, succession_.electors());
    keep_lease(view, out);
  }
  neighbours_changed(view, out);
  set_beat(view, out);
}

void HierarchyMember::start_without_state(const View& view, Outbox& out) {
  place_.leave();  // the root may believe that it has had a place
  succession_.skip_used_terms(true_time(view));
  if (view.self != leadership_.root()) return;
  leadership_.forget_root();  // it has used the first term already
  // Without a lease it would depose a successor that knows the organisation, so it listens for one first.
  const bool listens =
      succession_.kind() != ElectionKind::lease && succession_.electors().size() > 1 && oversight_.on();
  listens ? out.set_timer({.name = MemberTimer::kRootSearch}, 2 * options_.timeout) : call_election(view, out);
}

/// Sets the timers again, which were lost when the host went down. The state has survived but may be outdated, and
/// other members' messages will correct it.
void HierarchyMember::restart(const View& view, Outbox& out) {
  for (const AgentId agent : oversight_.watched()) oversight_.unwatch(agent, out);
  neighbours_changed(view, out);
  set_beat(view, out);
  if (leadership_.is_elector(view.self)) out.set_timer({.name = MemberTimer::kRegister}, options_.register_for);
  if (leadership_.leads()) keep_lease(view, out);
  if (!placed()) declare(out);
  if (reorganiser_->has_removals()) out.set_timer({.name = MemberTimer::kRemoval}, Duration());
  if (placed() && !place_.ready()) out.set_timer({.name = MemberTimer::kJoin}, options_.join_within);
  if (leadership_.is_elector(view.self) && leadership_.root() == kNobody && !succession_.under_way())
    out.set_timer({.name = MemberTimer::kRootSearch}, 2 * options_.timeout);
  tasks_.restart(view, out);
  if (!succession_.under_way()) return;
  succession_.settled(out);
  call_election(view, out);
}

void HierarchyMember::declare(Outbox& out) const {
  HierarchyProfile mine;
  mine.abilities = profile_.abilities;
  mine.capacity = profile_.capacity;
  mine.roles_max = profile_.roles_max;
  mine.machine = profile_.machine;
  mine.heard = contact_.heard();
  out.multicast(leadership_.elector_list(), share(std::move(mine)));
}

void HierarchyMember::on_timer(const View& view, TimerKey key, Outbox& out) {
  switch (key.name) {
    case MemberTimer::kRegister: return reorganiser_->on_registration_timer(view, out);
    case MemberTimer::kJoin: return in_place(view, out);
    case MemberTimer::kBeat: return beat(view, out);
    case MemberTimer::kSilence: return on_silence(view, agent(key.id), out);
    case MemberTimer::kOrphan: return leave_place(view, "its manager is gone", out);
    case MemberTimer::kLease: return on_lease_timer(view, out);
    case MemberTimer::kBackoff: return resume(view, key.id, out);
    case MemberTimer::kRemoval: return reorganiser_->apply_removals(view, out);
    case MemberTimer::kRootSearch: return leadership_.root() == kNobody ? call_election(view, out) : void();
    default:
      if (const auto won = succession_.on_timer(view, key, leadership_.known(), out)) lead(view, *won, out);
  }
}

void HierarchyMember::hear(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (!team().empty()) out.spend(lead_delay(profile_.abilities[kLead], options_.lead_needs, options_.message_cost));
  if (oversight_.heard(view, from, out) && from == place_.manager()) out.cancel_timer({.name = MemberTimer::kOrphan});
  if (from == place_.manager() && !message.body->as<HierarchyReleased>())
    contact_.on_message(view.now, options_.heartbeat);
  const bool known = dispatch<HierarchyDelegate, HierarchyResult, HierarchyBeat, HierarchyCharter, HierarchyJoined,
                              HierarchyLoss, HierarchyReleased, HierarchyRecall, HierarchyFinished, HierarchyRollCall,
                              HierarchyAlarmQuery, HierarchyIdleQuery, HierarchyIdle, HierarchyCores>(
      *message.body,
      Overload{
          [&](const HierarchyDelegate&) {
            tasks_.on_order(view, from, std::static_pointer_cast<const HierarchyDelegate>(message.body), out);
          },
          [&](const HierarchyResult&) {
            tasks_.on_result(view, from, std::static_pointer_cast<const HierarchyResult>(message.body), out);
          },
          [&](const HierarchyBeat& beat) { on_beat(view, from, beat, out); },
          [&](const HierarchyCharter& charter) { on_charter(view, from, charter, out); },
          [&](const HierarchyCores& envelope) { on_cores(view, from, envelope, out); },
          [&](const HierarchyJoined& joined) { on_joined(view, from, joined, out); },
          [&](const HierarchyLoss& loss) { on_loss(view, from, loss, out); },
          [&](const HierarchyReleased& released) { on_released(view, from, released, out); },
          [&](const HierarchyAlarmQuery& query) { on_alarm_query(from, query, out); },
          [&](const HierarchyIdleQuery& query) { on_idle_query(view, from, query, out); },
          [&](const HierarchyIdle& idle) { on_idle(view, from, idle, out); },
          [&](const HierarchyRollCall& call) { on_roll_call(from, call, out); },
          [&](const HierarchyFinished& finished) { tasks_.on_finished(from, finished, out); },
          [&](const HierarchyRecall& recall) { tasks_.on_recall(view, from, recall, out); },
      });
  if (const auto* probe = known ? nullptr : message.body->as<HierarchyProbe>())
    return on_probe(view, from, *probe, out);
  if (const auto* amendment = known ? nullptr : message.body->as<HierarchyAmendment>())
    return on_amendment(view, from, *amendment, out);
  if (known || tasks_.on_other_message(view, message, out)) return;
  if (leadership_.is_elector(view.self)) hear_elector(view, message, out);
}

void HierarchyMember::hear_elector(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (const auto* profile = message.body->as<HierarchyProfile>()) return on_profile(view, from, *profile, out);
  if (const auto* alarm = message.body->as<HierarchyFalseAlarm>()) return on_false_alarm(view, from, *alarm, out);
  if (const auto* superseded = message.body->as<HierarchySuperseded>())
    return on_superseded(view, from, *superseded, out);
  if (message.body->as<HierarchyJob>())
    return on_job(view, from, std::static_pointer_cast<const HierarchyJob>(message.body), out);
  if (const auto* answer = message.body->as<HierarchyOpenJobs>()) return on_open_jobs(view, from, *answer, out);
  if (const auto* cancel = message.body->as<HierarchyCancel>()) return on_cancel(view, from, cancel->job, out);
  if (options_.data == DataPath::direct && view.peers.contains(from)) {
    if (const auto* lost = message.body->as<HierarchyDataLost>()) return office_.forget_result(from, lost->name);
    if (const auto* locate = message.body->as<HierarchyLocate>()) {
      if (!rooted() || place_.new_term()) return;  // the results of the last term are still coming in
      office_.locate(view, leadership_.known(), from, *locate, tasks_.root_team(), out);
      return tasks_.assign_tasks(view, out);
    }
  }
  if (!leadership_.is_elector(from)) return;
  if (const auto* copy = message.body->as<HierarchyConstitution>()) {
    reorganiser_->on_copy(from, *copy, nullptr, out);
  } else if (message.body->as<HierarchyCopyRequest>()) {
    reorganiser_->on_copy_request(view, from, out);
  } else if (const auto* closed = message.body->as<HierarchyClosed>()) {
    if (from == leadership_.root() && closed->report) office_.note_closed(closed->report);
  } else if (const auto* won = message.body->as<ElectionWon>()) {
    if (from == leadership_.owner_of(won->epoch)) follow(view, from, won->epoch, out);
  } else if (const auto epoch = succession_.hear(view, message, leadership_.known(), leadership_.leads(), out)) {
    lead(view, *epoch, out);
  }
}

namespace {

constexpr EditionOption kMemberEditionOptions[] = {
    {3, "switch_roles", "true"}, {3, "single_computation", "true"}, {4, "demote_managers", "true"}};

constexpr Assumption kHierarchyMemberAssumptions[] = {
    {.condition = Assumed::temporary_cuts, .reason = "a root needs its electors, and a member needs the root"}};

const bool registered =
    ProtocolCatalog::add<HierarchyMember>({.name = "hierarchy_member",
                                           .family = "hierarchy",
                                           .summary = "a manager or worker of a hierarchy",
                                           .uses_host = true,
                                           .traits = {.reads = "crypto",
                                                      .idle_when_silent = true,
                                                      .instance = {.joins = "nothing"},
                                                      .edition_options = kMemberEditionOptions,
                                                      .known_peers = true,
                                                      .assumptions = kHierarchyMemberAssumptions}}) &&
    declare_promises("hierarchy_member", {.checks = "tree, role_holder, capacity, assignment_certificate, supervision",
                                          .timers = "register_for, join_within, timeout, lease, task_timeout"});

}  // namespace
}  // namespace conclave
