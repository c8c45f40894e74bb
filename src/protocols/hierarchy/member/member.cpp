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
// executed at depth l takes 2 l messages.
//
// The member keeps its place, exchanges heartbeats, and passes every other input to one of its parts. The README of the
// family shows who owns what.
//
//   detail/leadership.hpp   who leads, and in which epoch
//   detail/task_flow.hpp    orders, results, loans and deadlines
//   root/elector.hpp        elections, jobs and reorganisations; only an elector has this part
//
// The member's own handlers are in these files:
//
//   places.cpp              charters distribute the organisation down the tree
//   failure_handling.cpp    heartbeats, failure detection, and the response to a lost subordinate
//   lost_workers.cpp        the tasks that a lost or restarted worker was running, for `worker_loss_limit`
//   pool_restarts.cpp       the start that a restarted worker needs under `elastic`
//   probes.cpp              probes of a silent member before it is suspected
//   retransmission.cpp      retransmission of lost messages
//   trust.cpp               accusations, and testimony about a manager
//
// An epoch consists of a term, which belongs to one root, and a revision, which counts that root's changes. A member
// obeys a charter only if the sender holds an appointment for that epoch, signed by the elector that owns the term. It
// rejects epochs below one that it has obeyed. This fences off a root or a manager that was replaced unawares.

#include "protocols/hierarchy/member/member.hpp"

#include <algorithm>

#include "core/dispatch_to.hpp"
#include "core/groups/group_stack.hpp"
#include "core/hosting/work_control.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/hierarchy/job_calls.hpp"
#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/first_root.hpp"
#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/seller_places.hpp"
#include "protocols/hierarchy/member/succession.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/elector.hpp"
#include "protocols/hierarchy/timers.hpp"
#include "protocols/models/caller/capped_backoff.hpp"
#include "words/hierarchy/cores_note.hpp"

namespace conclave {

HierarchyMember::HierarchyMember(const Options& options, const Deployment& deployment)
    : options_(options),
      profile_(with_seller_places(own_profile(options, deployment), options, deployment)),
      transit_(deployment.estimate.between(deployment.group.agents, deployment.group.agents).worst),
      bundled_handling_(bundled_handling(options, deployment)),
      clocks_(deployment.estimate),
      scheduler_(make_scheduler(options, deployment)),
      leadership_({deployment.group.agents.first, std::min(options.electors, deployment.group.agents.count)},
                  first_root(options, deployment)),
      tasks_({options_, profile_, leadership_, place_}, *scheduler_, deployment, *this),
      oversight_({options.detector, options.heartbeat, options.timeout, options.phi, true}, MemberTimer::kSilence),
      supervision_({options.supervision, options.restarts, options.period, options.backoff}),
      send_queue_(options.pace && options.heartbeat > Duration() ? options.heartbeat / 4 : kLongestDuration) {
  if (!leadership_.is_elector(deployment.self)) return;
  const Elector::Context context{options_, profile_, clocks_, place_, oversight_, send_queue_, leadership_, tasks_};
  elector_ = std::make_unique<Elector>(context, *scheduler_, deployment, static_cast<ElectorCallbacks&>(*this));
}

HierarchyMember::~HierarchyMember() = default;

void HierarchyMember::check(const Options& options, const Deployment& deployment, const Value& written,
                            Diagnostics& diagnostics) {
  check_member(options, deployment, written, diagnostics);
  check_member_models(options, deployment, written, diagnostics);
}

void HierarchyMember::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  imply_defaults(options, [&](std::string_view option) { return derivation.given(option); });

  // The root's estimates do not include the auction, so sold tasks always seem to be late.
  if (!derivation.given("speculate") && sells_work(deployment.estimate, deployment.group)) options.speculate = false;
  // Calls are usually late because of a rate limit. A copy would wait for the same limit, and be paid for as well.
  if (!derivation.given("speculate") && options.caller) options.speculate = false;
  // A task that has crashed its worker is late, and each copy would crash another before the loss is counted.
  if (!derivation.given("speculate") && options.worker_loss_limit) options.speculate = false;

  if (!sells_work(deployment.estimate, deployment.group)) derive_cores(options, deployment, derivation);
  derive_timers(options, deployment, derivation);
  if (options.caller) note_capped_backoff(*options.caller, derivation);
  options.electors = std::min(options.electors, deployment.group.agents.count);  // the default may be too many
  report_unused_caller(options, deployment, derivation);
  warn_about_options(options, deployment, derivation);
}

void HierarchyMember::step(const View& view, const Input& input, Outbox& out) {
  send_queue_.observe(view, 2 * (options_.heartbeat + transit_));
  if (leadership_.leads()) elector_->check_lease(view, input, out);
  if (!tasks_.has_caller() || !tasks_.on_caller_input(view, input, out)) handle(view, input, out);
  if (tasks_.has_caller()) tasks_.report_conversations(view, out);
  if (counts_lost_workers()) announce_running_tasks(view, out);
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

  if (elector_) elector_->open_registration(view, out);
  const bool late = true_time(view) > kStartOfRun;
  if (late && counts_lost_workers()) restarted_ = view.now;
  declare(out);
  if (late) place_.leave();  // it may have lost its state, and the root may believe that it has had a place
  if (late) lose_readiness(view, out);

  if (elector_) elector_->start(view, late, out);
  neighbours_changed(view, out);
  set_beat(view, out);
}

/// Sets the timers again, which were lost when the host went down. The state has survived but may be outdated, and
/// other members' messages will correct it.
void HierarchyMember::restart(const View& view, Outbox& out) {
  for (const AgentId agent : oversight_.watched()) oversight_.unwatch(agent, out);
  neighbours_changed(view, out);
  set_beat(view, out);

  if (elector_) elector_->restart_timers(view, out);
  if (!placed()) declare(out);
  if (placed() && !place_.ready()) out.set_timer({.name = MemberTimer::kJoin}, options_.join_within);
  if (elector_) elector_->restart_root_search(out);
  if (counts_lost_workers()) {
    restart_without_own_tasks(view, out);
  } else {
    if (options_.elastic) tasks_.abandon_own_tasks();
    tasks_.restart(view, out);
  }
  lose_readiness(view, out);
  if (elector_) elector_->restart_election(view, out);
}

void HierarchyMember::declare(Outbox& out) const {
  HierarchyProfile mine;
  mine.abilities = profile_.abilities;
  mine.capacity = profile_.capacity;
  mine.roles_max = profile_.roles_max;
  mine.machine = profile_.machine;
  mine.heard = contact_.heard();
  mine.restarted = restarted_;
  out.multicast(leadership_.elector_list(), share(std::move(mine)));
}

void HierarchyMember::on_timer(const View& view, TimerKey key, Outbox& out) {
  switch (key.name) {
    case MemberTimer::kJoin: return in_place(view, out);
    case MemberTimer::kBeat: return beat(view, out);
    case MemberTimer::kSilence: return on_silence(view, agent(key.id), out);
    case MemberTimer::kOrphan: return leave_place(view, "its manager is gone", out);
    case MemberTimer::kBackoff: return resume(view, key.id, out);
    case MemberTimer::kStartUp:
    case MemberTimer::kKeepAlive: return tasks_.on_pool_timer(view, key, out);
    default:
      if (elector_) elector_->on_timer(view, key, out);
  }
}

void HierarchyMember::hear(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (!team().subordinates().empty())
    out.spend(lead_delay(profile_.abilities[kLead], options_.lead_needs, options_.message_cost));

  // A manager of an earlier term that has lost its memory keeps asking the electors for a place. That must not keep one
  // of them below it, because the new root may have no place for either.
  const auto* request = message.body->as<HierarchyProfile>();
  const bool is_former_manager = request && request->restarted && from == place_.manager() &&
                                 oversight_.suspects(from) && place_.epoch().term < leadership_.known().term;
  if (!is_former_manager && oversight_.heard(view, from, out) && from == place_.manager())
    out.cancel_timer({.name = MemberTimer::kOrphan});
  if (from == place_.manager() && !message.body->as<HierarchyReleased>())
    contact_.on_message(view.now, options_.heartbeat);

  const bool known = dispatch_to(
      *message.body,
      [&](const HierarchyDelegate&) {
        if (unready_since_) return report_lost_readiness(view, out);
        tasks_.on_order(view, from, std::static_pointer_cast<const HierarchyDelegate>(message.body), out);
      },
      [&](const HierarchyResult&) {
        tasks_.on_result(view, from, std::static_pointer_cast<const HierarchyResult>(message.body), out);
      },
      [&](const HierarchyBeat& beat) { on_beat(view, from, beat, out); },
      [&](const HierarchyCharter& charter) { on_charter(view, from, charter, out); },
      [&](const HierarchyJoined& joined) { on_joined(view, from, joined, out); },
      [&](const HierarchyLoss& loss) { on_loss(view, from, loss, out); },
      [&](const HierarchyReleased& released) { on_released(view, from, released, out); },
      [&](const HierarchyRecall& recall) { tasks_.on_recall(view, from, recall, out); },
      [&](const HierarchyFinished& finished) { tasks_.on_finished(from, finished, out); },
      [&](const HierarchyRollCall& call) { on_roll_call(from, call, out); },
      [&](const HierarchyAlarmQuery& query) { on_alarm_query(from, query, out); },
      [&](const HierarchyIdleQuery& query) { on_idle_query(view, from, query, out); },
      [&](const HierarchyCores& envelope) { on_cores(view, from, envelope, out); });
  if (const auto* probe = known ? nullptr : message.body->as<HierarchyProbe>())
    return on_probe(view, from, *probe, out);
  if (const auto* amendment = known ? nullptr : message.body->as<HierarchyAmendment>())
    return on_amendment(view, from, *amendment, out);
  if (known || tasks_.on_other_message(view, message, out)) return;

  if (const auto* notice = message.body->as<HierarchyRestart>()) {
    if (options_.elastic) return on_pool_restart(view, from, *notice, out);
    return on_restart(view, from, *notice, out);
  }
  if (const auto* profile = message.body->as<HierarchyProfile>(); profile && profile->restarted && rooted())
    on_restarted_member(view, from, *profile->restarted, out);
  if (elector_) elector_->on_message(view, message, out);
}

void HierarchyMember::settle_at_root(const View& view, const HierarchyResult& result, Outbox& out) {
  elector_->settle(view, result, out);
}

void HierarchyMember::note_effort_at_root(const View& view, const HierarchyResult& effort, Outbox& out) {
  elector_->note_effort(view, effort, out);
}

std::uint32_t HierarchyMember::kinds_left_to_root() const {
  return elector_->own_kinds();
}

namespace {

constexpr Assumption kHierarchyMemberAssumptions[] = {
    {.condition = Assumed::temporary_cuts, .reason = "a root needs its electors, and a member needs the root"}};

const bool registered =
    ProtocolCatalog::add<HierarchyMember>({.name = "hierarchy_member",
                                           .family = "hierarchy",
                                           .summary = "a manager or worker of a hierarchy",
                                           .uses_host = true,
                                           .traits = {.reads = "crypto, host_price",
                                                      .idle_when_silent = true,
                                                      .instance = {.joins = "nothing"},
                                                      .known_peers = true,
                                                      .assumptions = kHierarchyMemberAssumptions}}) &&
    declare_promises("hierarchy_member", {.checks = "tree, role_holder, capacity, assignment_certificate, supervision",
                                          .timers = "register_for, join_within, timeout, lease, task_timeout"}) &&
    declare_timers("hierarchy_member", {{MemberTimer::kRegister, "register_for"},
                                        {MemberTimer::kJoin, "join_within"},
                                        {MemberTimer::kBeat, "heartbeat"},
                                        {MemberTimer::kSilence, "timeout"},
                                        {MemberTimer::kOrphan, "join_within"},
                                        {MemberTimer::kLease, "lease"},
                                        {MemberTimer::kBackoff, "backoff"},
                                        {MemberTimer::kElection + std::uint32_t{Succession::kAnswer}, "answer_within"},
                                        {MemberTimer::kElection + std::uint32_t{Succession::kRetry}, "election_retry"},
                                        {MemberTimer::kBundleGap, "bundle_gap"},
                                        {MemberTimer::kCollection, "profile_collection"},
                                        {MemberTimer::kProfileTurn, "profile_turn"},
                                        {MemberTimer::kRemoval, "removal"},
                                        {MemberTimer::kRootSearch, "root_search"},
                                        {MemberTimer::kStartUp, "elastic.start_up"},
                                        {MemberTimer::kKeepAlive, "elastic.keep_alive"}});

}  // namespace
}  // namespace conclave
