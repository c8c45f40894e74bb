// Delegates tasks down the tree and passes results up. A manager assigns a task to the branch that would finish it
// first (team.hpp), and a member without subordinates executes it. The result returns through the same managers, and
// each verifies it. Team leaders also exchange tasks with each other (task_moves.cpp).

#include "protocols/hierarchy/member/detail/task_flow.hpp"

#include <algorithm>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"
#include "protocols/hierarchy/job_calls.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"
#include "protocols/hierarchy/timers.hpp"
#include "protocols/models/caller/model_caller.hpp"

namespace conclave {

namespace {

/// A worker cuts a task into time slices by its machine's speed. A task that is sold is sold whole, so a member inside
/// the `auctioned` layer works with no known speed.
Profile labour_profile(Profile profile, const Deployment& deployment) {
  if (sells_work(deployment.estimate, deployment.group)) profile.machine.speed = 0;
  return profile;
}

std::unique_ptr<ModelCaller> make_caller(const MemberOptions& options, const Deployment& deployment) {
  return options.caller ? std::make_unique<ModelCaller>(*options.caller, deployment) : nullptr;
}

std::uint32_t usable_cores(const MemberOptions& options, const Profile& profile) {
  return options.all_cores ? std::min(profile.machine.cores, kCoresMax) : 1;
}

/// The speed of the slowest host among the bidders of the layer `auctioned`, or 0 if none is known.
std::uint64_t slowest_contractor(const Deployment& deployment) {
  const Value* layer = version_options(deployment.estimate, deployment.group.name, "auctioned");
  const Value* auctioneer = layer ? layer->find("auctioneer") : nullptr;
  const Value* bidders = auctioneer && auctioneer->is_map() ? auctioneer->find("bidders") : nullptr;
  if (!bidders) return 0;

  std::uint64_t slowest = 0;
  for (const Value& name : bidders->is_list() ? bidders->items : std::vector{*bidders}) {
    const Group* group = deployment.roster.find(name.text);
    const std::uint64_t speed = group ? deployment.estimate.of(group->agents).speed.flops : 0;
    if (speed > 0 && (slowest == 0 || speed < slowest)) slowest = speed;
  }
  return slowest;
}

TeamRules team_rules(const MemberOptions& options, const Profile& profile, Scheduler& scheduler, AgentRange electors,
                     const Deployment& deployment) {
  // A manager's estimates leave out auctions, so it would queue sold tasks at near workers to save a far shorter route.
  // A member's declared speed says nothing about a sold task either, so there is none to correct.
  const bool works_itself = !sells_work(deployment.estimate, deployment.group);

  // With a task timeout, redundant copies are not recalled, so the timeout exposes a member that only claims to work.
  return {.window = options.window,
          .latency = options.latency,
          .bandwidth = bandwidth_of(options),
          .bundled_handling = bundled_handling(options, deployment),
          .recalls = options.task_timeout.count() == 0,
          .direct_data = options.data == DataPath::direct,
          .scheduler = scheduler.chooses() ? &scheduler : nullptr,
          .own_cores = usable_cores(options, profile),
          .own_memory = profile.machine.memory,
          .rebalance = options.rebalance.value_or(true),
          .speculate_after = options.speculate_after,
          .electors = electors,
          .network = works_itself ? &deployment.estimate : nullptr,
          .restores_speeds = works_itself,
          .slowest_contractor = options.task_timeout > Duration() ? slowest_contractor(deployment) : 0,
          .backfills = backfills(options),
          .elastic = options.elastic};
}

}  // namespace

TaskFlow::TaskFlow(const Context& context, Scheduler& scheduler, const Deployment& deployment,
                   TaskFlowCallbacks& member)
    : options_(context.options),
      profile_(context.profile),
      leadership_(context.leadership),
      place_(context.place),
      member_(member),
      refused_kinds_(kinds_refused_by_root(profile_, planning_of(options_))),
      team_(team_rules(options_, profile_, scheduler, leadership_.electors(), deployment), kOrderSent),
      exchange_(options_.data == DataPath::direct),
      caller_(make_caller(options_, deployment)),
      labour_(labour_profile(profile_, deployment), needs_of(options_), usable_cores(options_, profile_),
              options_.data == DataPath::direct, caller_.get(),
              profile_model(options_.profiles, deployment.group.agents.rank(deployment.self)),
              sells_work(deployment.estimate, deployment.group)),
      replay_(deployment.estimate.of(deployment.group.agents)) {
  if (options_.switch_roles) labour_.switch_among(options_.roles);
}

TaskFlow::~TaskFlow() = default;

std::vector<TaskName> TaskFlow::held() const {
  std::vector<TaskName> all = team_.tasks().held();
  for (const std::vector<TaskName>& more : {labour_.held(), exchange_.all_lent()})
    all.insert(all.end(), more.begin(), more.end());
  outgoing_.append_reports(all);
  if (!std::ranges::is_sorted(all)) std::ranges::sort(all);
  return all;
}

void TaskFlow::restart(const View& view, Outbox& out) {
  idle_since_ = view.now;
  outgoing_.clear();
  exchange_.restart();
  team_.restart(view, out);
  labour_.restart(view, out);
  assign_tasks(view, out);
}

void TaskFlow::on_pool_timer(const View& view, TimerKey key, Outbox& out) {
  if (BatchDispatcher* batch = team_.batch_dispatcher()) batch->on_pool_timer({view.now, place_.epoch(), out}, key);
  assign_tasks(view, out);
}

void TaskFlow::note_pool_restart(const View& view, AgentId worker, Time restarted, Outbox& out) {
  if (!team_.batch_dispatcher()->note_restart({view.now, place_.epoch(), out}, worker, restarted)) return;

  // The incidents of the supervision count from 1, and this one ends at once.
  constexpr std::uint64_t kRestartIncident = UINT64_MAX;
  suspend(view, worker, kRestartIncident);
  resume(view, kRestartIncident, out);
}

void TaskFlow::on_work(const View& view, const WorkFinished& work, Outbox& out) {
  switch (work.key.name) {
    case kOrderSent: return team_.tasks().on_transfer_end(view, work, place_.epoch(), out);
    case kLoanSent: return exchange_.arrived(work.key.id, work.completed);
    case kResultSent:
    case kDataSent: return outgoing_.finish(work.key.id);
    default: return report_own_result(view, labour_.finish(view, work, out), out);
  }
}

bool TaskFlow::on_other_message(const View& view, const Message& message, Outbox& out) {
  return on_move_message(view, message, out) || on_data_message(view, message, out);
}

// Orders.

void TaskFlow::on_order(const View& view, AgentId from, const OrderPtr& order, Outbox& out) {
  idle_since_ = view.now;
  const bool peer = exchange_.has(from);
  // Peers may know different revisions of the same term, so only their terms are compared.
  const bool stale = peer ? order->epoch.term < place_.epoch().term : order->epoch < place_.epoch();
  if (stale) return out.emit(leadership_.refusal(from, order->epoch, HierarchyDelegate::kName));
  if ((from != place_.manager() && !peer) || !place_.placed()) return;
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
  if (team_.subordinates().empty()) return execute(view, received, out);
  team_.tasks().enqueue(received);
  assign_tasks(view, out);
}

void TaskFlow::execute(const View& view, const OrderPtr& order, Outbox& out) {
  if (const ResultPtr done = labour_.done(order->name)) return report_result(view, done, out);
  if (is_root() && (options_.elastic || has_kind(refused_kinds_, order->task.kind)))
    return team_.tasks().enqueue(order);
  if (!team_.rules().manager_fits(view.self, *order)) {
    if (is_root()) return team_.tasks().enqueue(order);
    return return_untried(view, {order}, out);
  }

  OrderPtr current = order;
  if (order->epoch < place_.epoch()) {
    HierarchyDelegate anew = *order;
    anew.epoch = place_.epoch();
    current = share(std::move(anew));
  }
  if (labour_.take(view, place_.manager(), current, out)) request_inputs(*current, out);
}

void TaskFlow::assign_tasks(const View& view, Outbox& out) {
  if (is_root() && place_.new_term()) return;
  if (!team_.subordinates().empty()) take_own_tasks(view, out);
  dispatch(view, out);
  if (pass_on_own_tasks(view, out)) dispatch(view, out);
  if (!team_.tasks().queue().empty()) exchange_.announce_spare(place_.epoch(), out);
}

void TaskFlow::dispatch(const View& view, Outbox& out) {
  for (const OrderPtr& own : team_.dispatch(view, place_.epoch(), out)) execute(view, own, out);
}

/// Keeps the tasks that this manager or its subordinates began earlier from being assigned again. The root also
/// executes the tasks for which no other member is qualified.
void TaskFlow::take_own_tasks(const View& view, Outbox& out) {
  team_.tasks().adopt_inherited(view);
  const std::vector<TaskName> own = labour_.held();
  for (const TaskName name : own)
    if (!copied_tasks_.contains(name)) team_.tasks().withdraw(name);

  const std::size_t window = own_window();
  if (!is_root() || member_.kinds_left_to_root() == 0 || own.size() >= window) return;
  for (const OrderPtr& order : team_.tasks().take_kinds(member_.kinds_left_to_root(), window - own.size()))
    execute(view, order, out);
}

void TaskFlow::on_recall(const View& view, AgentId from, const HierarchyRecall& recall, Outbox& out) {
  if (from != place_.manager() && !exchange_.has(from)) return;
  if (!labour_.held().empty()) idle_since_ = view.now;

  std::vector<TaskName> names = recall.names;
  if (from != place_.manager())
    std::erase_if(names, [&](TaskName name) { return exchange_.last_creditor(name) != from; });
  for (const ResultPtr& effort : labour_.drop(view, names, out)) out.send(place_.manager(), effort);

  std::map<AgentId, std::vector<TaskName>> lent;
  for (const TaskName name : names) {
    team_.tasks().recall(view, name, out, place_.epoch());
    for (const AgentId peer : exchange_.forget(name)) lent[peer].push_back(name);
  }
  for (auto& [peer, own] : lent)
    out.send(peer, share(HierarchyRecall{.epoch = place_.epoch(), .names = std::move(own)}));

  if (!team_.tasks().queue().empty()) assign_tasks(view, out);
}

/// A lost recall is sent again, because heartbeats still list the closed job's tasks.
void TaskFlow::recall_job(const View& view, std::uint64_t job, Outbox& out) {
  root_team().tasks().recall_job(view, job, leadership_.known(), out);
  std::vector<TaskName> own = labour_.held();
  std::erase_if(own, [&](TaskName name) { return name.job != job; });
  labour_.drop(view, own, out);
}

// Results.

void TaskFlow::on_result(const View& view, AgentId from, const ResultPtr& result, Outbox& out) {
  team_.subordinates().note_answer(from);
  if (result->called_off) return on_effort(view, from, result, out);
  if (!result->completed && !result->tried && on_returned(view, from, result->name, out))
    return assign_tasks(view, out);

  const bool lent = exchange_.settle(from, result->name);
  if ((!team_.subordinates().has(from) && !lent) || !verify_result(view, from, *result, out)) return;
  const bool news = team_.tasks().settle(view, from, *result, out);
  exchange_.busy();
  if (result->completed) team_.tasks().withdraw(result->name);
  if (result->completed) end_own_copy(view, result->name, out);

  if (news) report_result(view, result, out);
  assign_tasks(view, out);
  request_loans(out);
}

/// Forwards the notice that a task has finished, so that the managers above do not start a speculative copy.
void TaskFlow::on_finished(AgentId from, const HierarchyFinished& finished, Outbox& out) {
  if (team_.tasks().note_finished(from, finished.name) && place_.manager() != kNobody)
    out.send(place_.manager(), share(HierarchyFinished(finished)));
}

/// Forwards the effort spent on a recalled task to the root. A worker whose copies never finish first may be less able
/// than it claims, and the root has no results from which to see that.
void TaskFlow::on_effort(const View& view, AgentId from, const ResultPtr& effort, Outbox& out) {
  if (!team_.subordinates().has(from) || !view.crypto.verify(*effort, effort->worker)) return;
  if (is_root()) return member_.note_effort_at_root(view, *effort, out);
  if (place_.manager() != kNobody) out.send(place_.manager(), effort);
}

/// Verifies the signature and the value of a completed result. On failure it accuses the sender, which should have
/// verified them too. For a wrong value, the root and the worker's own manager accuse the worker instead.
bool TaskFlow::verify_result(const View& view, AgentId from, const HierarchyResult& result, Outbox& out) {
  if (!result.completed) return true;
  if (!view.crypto.verify(result, result.worker)) {
    member_.accuse(view, {from, "forged result", result.name}, out);
    return false;
  }

  if (result.value == true_value(result.name)) return true;
  const AgentId accused = team_.subordinates().has(result.worker) || is_root() ? result.worker : from;
  member_.accuse(view, {accused, "false result", result.name}, out);
  return false;
}

/// Reports the result of a task that this member executed itself. Does nothing if `result` is null.
void TaskFlow::report_own_result(const View& view, const ResultPtr& result, Outbox& out) {
  if (!result) return;
  TeamTasks& tasks = team_.tasks();
  if (result->completed) tasks.withdraw(result->name);  // the member may have become a manager since the task began
  if (copied_tasks_.erase(result->name) > 0) {
    if (!result->completed && std::ranges::binary_search(tasks.held(), result->name)) return;  // the copy goes on
    tasks.recall(view, result->name, out, place_.epoch());
  }
  report_result(view, result, out);
}

/// Passes a result to the peer that lent the task, or else to the manager. The root settles it.
void TaskFlow::report_result(const View& view, const ResultPtr& result, Outbox& out) {
  idle_since_ = view.now;
  if (is_root()) return member_.settle_at_root(view, *result, out);
  const AgentId to = exchange_.creditor(result->name).value_or(place_.manager());
  if (!result->tried) exchange_.forget_return(to, result->name);
  if (to != kNobody) send_result(to, result, out);
}

void TaskFlow::send_result(AgentId to, const ResultPtr& result, Outbox& out) {
  CONCLAVE_ASSERT(to != kNobody);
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

void TaskFlow::return_untried(const View& view, const std::vector<OrderPtr>& orders, Outbox& out) {
  for (const OrderPtr& order : orders) {
    HierarchyResult failed;
    failed.epoch = place_.epoch();
    failed.name = order->name;
    failed.tried = false;
    report_result(view, share(std::move(failed)), out);
  }
}

}  // namespace conclave
