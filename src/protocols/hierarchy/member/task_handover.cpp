// Hands tasks over when the member changes its place, or a subordinate joins or is lost. A task must not be lost, and
// should not be executed twice, so the member drops the waiting tasks that another manager will assign again.
//
// A member that gets subordinates passes on each of its own tasks for which one of them would save 20% of the remaining
// time.

#include <algorithm>
#include <utility>

#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"
#include "protocols/hierarchy/team/speculation.hpp"

namespace conclave {

namespace {

/// A window that never limits, because no job has more tasks.
constexpr std::uint32_t kNoWindow = kTasksMax;

/// Returns the order by which a team with these `skills` can get one of its manager's own tasks. A task that has fallen
/// to the manager goes only to a holder of its role, so the result is null while the team has none.
OrderPtr order_for_team(const OrderPtr& own, std::uint32_t skills) {
  if (own->kind != OrderKind::by_manager) return own;
  if (!has_kind(skills, own->task.kind)) return nullptr;

  HierarchyDelegate order = *own;
  order.kind = OrderKind::by_role;
  return share(std::move(order));
}

}  // namespace

void TaskFlow::on_new_place(const View& view, PlaceChange change) {
  CONCLAVE_ASSERT(place_.placed());
  const AgentId manager = place_.manager();
  if (BatchDispatcher* batch = team_.batch_dispatcher(); batch && change.new_root) batch->forget_pool();
  team_.reset(view, place_.nodes(), change.kept);
  // Managers above teams delegate all tasks immediately, so tasks queue at the team leaders, which can exchange them.
  team_.set_window(place_.in_teams() && !leads_team(place_.nodes()) ? kNoWindow : options_.window);

  // A new root reassigns every task that no member reports. Drop the queue, because a former subordinate may already be
  // executing these tasks.
  if (change.new_root) {
    team_.tasks().give_away_all();
    exchange_.forget_loans();
  }

  if (!change.peers.empty()) exchange_.set_team(place_.nodes());
  std::sort(change.peers.begin(), change.peers.end());
  for (const OrderPtr& order : exchange_.reset(std::move(change.peers))) team_.tasks().enqueue(order);

  if (team_.subordinates().empty() && manager != kNobody) keep_one_window();
  if (!team_.subordinates().empty())  // a root that began a job alone has taken all of it
    for (const OrderPtr& order : labour_.shed(own_window())) team_.tasks().enqueue(order);
  if (change.new_manager && manager != kNobody) drop_waiting_tasks();

  listed_running_.reset();  // the manager has forgotten the list
  labour_.renew(manager, place_.epoch());
  labour_.take_roles(place_.nodes()[0]);
}

/// A manager that becomes a worker cannot do the tasks of its whole team. It drops the excess, which its own manager
/// notices from its answer and gives to others.
void TaskFlow::keep_one_window() {
  std::vector<OrderPtr> orders = team_.tasks().give_away_all();
  orders.resize(std::min<std::size_t>(orders.size(), own_window()));
  for (const OrderPtr& order : orders) team_.tasks().enqueue(order);
}

/// The former manager gives this member's tasks to others, and the new one has no orders for them. If the member kept a
/// long queue, two branches would work through it, or nobody could move it to idle workers.
void TaskFlow::drop_waiting_tasks() {
  team_.tasks().give_away_all();
  labour_.shed(own_window());
  earlier_managers_tasks_ = held();
}

/// A member may have taken tasks before it had subordinates. A task that one of them would end clearly sooner goes to
/// the team. If it has started, the team gets a speculative copy, and the first result counts. Returns true if the team
/// has got a task.
bool TaskFlow::pass_on_own_tasks(const View& view, Outbox& out) {
  if (labour_.idle()) copied_tasks_.clear();
  if (labour_.idle() || team_.subordinates().empty()) return false;

  bool has_passed = false;
  std::vector<TaskName> moved;
  const std::uint32_t skills = team_.subordinates().skills();
  for (const auto& [own, has_started, left] : labour_.outlook(view.now)) {
    const OrderPtr order = order_for_team(own, skills);
    if (!order || copied_tasks_.contains(order->name)) continue;
    if ((has_started && !options_.speculate) || !would_end_sooner(team_, view, *order, left)) continue;

    if (has_started) {
      copied_tasks_.insert(order->name);
    } else {
      moved.push_back(order->name);
    }
    team_.tasks().enqueue(order);
    has_passed = true;
  }

  if (!moved.empty()) labour_.drop(view, moved, out);
  return has_passed;
}

/// Stops this manager's execution of a task that a subordinate has completed, as a copy or for an earlier manager.
void TaskFlow::end_own_copy(const View& view, TaskName name, Outbox& out) {
  copied_tasks_.erase(name);
  if (!labour_.idle()) labour_.drop(view, name, out);
}

void TaskFlow::on_charters_sent(const View& view, Outbox& out) {
  // The root of a pool is not paid, so a worker that is elected leaves its tasks to others.
  if (options_.elastic && is_root()) labour_.drop(view, labour_.held(), out);

  // A new root has no record of finished tasks, so send their results again.
  if (place_.new_term() && place_.manager() != kNobody)
    for (const ResultPtr& done : replay_.begin(labour_, view.now, options_.lease - 2 * options_.heartbeat))
      send_result(place_.manager(), done, out);
  if (!team_.subordinates().empty()) return_untried(view, team_.tasks().take_hopeless(), out);
}

void TaskFlow::on_place_left() {
  CONCLAVE_ASSERT(!place_.placed());
  team_.disband();
  exchange_.reset({});
}

void TaskFlow::on_joined(const View& view, AgentId subordinate, const HierarchyJoined& joined, Outbox& out) {
  // The answer may lack tasks that the subordinate has returned because their role is vacant, and overtake that return.
  if (!team_.tasks().note_joined(view, subordinate, joined.members, joined.held)) return;
  if (place_.new_term() && !leadership_.leads()) team_.tasks().give_away_all();  // as in on_new_place()
  return_untried(view, team_.tasks().take_hopeless(), out);
}

std::vector<TaskName> TaskFlow::suspend(const View& view, AgentId subordinate, std::uint64_t incident) {
  return team_.tasks().take_back(view, subordinate, incident);
}

void TaskFlow::resume(const View& view, std::uint64_t incident, Outbox& out) {
  team_.tasks().end_pause(incident);
  assign_tasks(view, out);
}

void TaskFlow::escalate(const View& view, std::uint64_t incident, Outbox& out) {
  const std::vector<OrderPtr> all = team_.tasks().give_away_all();
  out.emit(Escalated{.incident = incident, .tasks = all.size()});
  return_untried(view, all, out);
}

bool TaskFlow::update_listed_running() {
  const bool is_evident =
      place_.manager() == kNobody || !team_.subordinates().empty() || labour_.runs_in_order_of_arrival();
  const auto listed = is_evident ? std::nullopt : std::optional(labour_.running());
  return std::exchange(listed_running_, listed) != listed;
}

void TaskFlow::return_waiting(const View& view, const std::vector<TaskName>& names, Outbox& out) {
  const auto is_named = [&](const HierarchyDelegate& order) { return std::ranges::count(names, order.name) > 0; };
  return_untried(view, team_.tasks().take_waiting(is_named, names.size()), out);
}

}  // namespace conclave
