#include "protocols/hierarchy/team/team_tasks.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

namespace {

OrderPtr avoiding_electors(HierarchyDelegate order) {
  order.avoids_electors = true;
  return share(std::move(order));
}

std::size_t open_assignments(const Subordinates& subordinates) {
  std::size_t total = 0;
  for (const auto& [agent, subordinate] : subordinates.all()) total += subordinate.record.given.size();
  return total;
}

}  // namespace

TeamTasks::TeamTasks(const TeamRules& rules, WorkerEstimates& estimates, Subordinates& subordinates, OrderSender sender)
    : rules_(rules),
      estimates_(estimates),
      subordinates_(subordinates),
      sender_(std::move(sender)),
      deadlines_(rules.bandwidth) {}

std::vector<TaskName> TeamTasks::held() const {
  std::vector<TaskName> all(in_charge_.begin(), in_charge_.end());
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    const Subordinate::History& history = subordinate.history;
    if (history.joined) all.insert(all.end(), history.inherited.begin(), history.inherited.end());
  }
  if (all.size() == in_charge_.size()) return all;

  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

Workforce::Choice TeamTasks::soonest_in(const View& view, const HierarchyDelegate& order,
                                        const std::vector<std::uint32_t>& branches) const {
  const auto arrival = [&](std::uint32_t branch) { return sender_.arrival_time(view.now, order, agent(branch)); };
  return estimates_.workforce().soonest(estimates_.work_of(order), branches, kFarFuture, arrival);
}

// Waiting tasks.

void TeamTasks::enqueue(const OrderPtr& ready) {
  const TaskName name = ready->name;
  if (!in_charge_.insert(name).second) return;
  const OrderPtr order = kept_from_electors_.contains(name) ? avoiding_electors(*ready) : ready;
  queue_.add(order);

  if (const AgentId maker = sender_.maker_of(name); maker != kNobody) adoptable_.emplace_back(maker, order);
  const auto holder = brought_.extract(name);
  if (holder && subordinates_.joined(holder.mapped()) &&
      std::ranges::count(subordinates_.at(holder.mapped()).history.inherited, name) > 0)
    adoptable_.emplace_back(holder.mapped(), order);
}

void TeamTasks::withdraw(TaskName name) {
  if (!in_charge_.contains(name) || !queue_.remove(name)) return;
  CONCLAVE_ASSERT(!doubled_.contains(name));
  in_charge_.erase(name);
}

void TeamTasks::keep_from_electors(TaskName name) {
  if (rules_.electors.count <= 1 || !kept_from_electors_.insert(name).second) return;

  for (const OrderPtr& order : queue_.take_first([&](const HierarchyDelegate& each) { return each.name == name; }))
    queue_.add(avoiding_electors(*order));
  for (const auto& [agent, subordinate] : subordinates_.all())
    if (const TaskAssignment* given = subordinate.assignment(name))
      subordinates_.assignment(agent, name).order = avoiding_electors(*given->order);
}

std::vector<OrderPtr> TeamTasks::give_away_all() {
  return give_up(queue_.take_all());
}

std::vector<OrderPtr> TeamTasks::take_waiting(const OrderFilter& wanted, std::size_t most) {
  return give_up(queue_.take_last(wanted, most));
}

std::vector<OrderPtr> TeamTasks::take_kinds(std::uint32_t kinds, std::size_t most) {
  const auto is_wanted = [&](const HierarchyDelegate& order) {
    return order.task.kind < kSkillBits && (kinds >> order.task.kind & 1) != 0;
  };
  return give_up(queue_.take_first(is_wanted, most));
}

std::vector<OrderPtr> TeamTasks::take_hopeless() {
  const std::uint32_t skills = subordinates_.skills();
  const auto is_hopeless = [&](const HierarchyDelegate& order) {
    if (details_of(order.task).constrained()) return !estimates_.has_worker_for(order);
    if (order.kind != OrderKind::by_role) return false;
    const std::uint32_t kind = order.task.kind;
    return kind == kNoSkill ? subordinates_.cores() == 0 : kind >= kSkillBits || (skills >> kind & 1) == 0;
  };
  return give_up(queue_.take_first(is_hopeless));
}

// Dispatching.

std::vector<OrderPtr> TeamTasks::give_up(std::vector<OrderPtr> orders) {
  for (const OrderPtr& order : orders) {
    const bool was_in_charge = in_charge_.erase(order->name) > 0;
    CONCLAVE_ASSERT(was_in_charge && !doubled_.contains(order->name));
  }
  return orders;
}

void TeamTasks::give(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice) {
  CONCLAVE_ASSERT(in_charge_.contains(order->name));
  // The subordinate may still have a redundant copy from an earlier execution, whose result would decide nothing.
  if (subordinates_.at(agent).assignment(order->name)) take(view, agent, order->name, Subordinates::Ending::dropped);

  TaskAssignment assignment{.order = order,
                            .since = view.now,
                            .ended_bytes_at_start = deadlines_.ended_bytes(),
                            .worker = choice.worker,
                            .takes = choice.takes,
                            .due = choice.done,
                            .slots = choice.slots};
  deadlines_.note_assigned(assignment);
  deadlines_.note_possible_time(estimates_.at_slowest_contractor(choice.worker, choice.takes));

  given_++;
  subordinates_.assign(agent, std::move(assignment));
  lowest_priority_ = std::min(lowest_priority_, priority_of(*order));
  highest_priority_ = std::max(highest_priority_, priority_of(*order));

  sender_.add(agent, order);
  estimates_.book(*order, choice);
}

void TeamTasks::give_copy(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice) {
  const bool is_first_copy = doubled_.insert(order->name).second;
  CONCLAVE_ASSERT(is_first_copy && !subordinates_.at(agent).record.given.contains(order->name));
  give(view, agent, order, choice);
}

// Reorganisations, failures and restarts.

void TeamTasks::reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept) {
  const std::size_t cores_before = subordinates_.cores();
  AgentMap<Subordinate> before = subordinates_.reset(nodes);
  queued_.clear();
  const bool has_routes = rules_.network && !subordinates_.empty();
  sender_.note_reorganisation(has_routes ? MemberNetwork(*rules_.network, view.peers, view.self) : MemberNetwork(),
                              nodes);
  deadlines_.note_organisation(nodes);

  for (auto& [agent, former] : before) {
    if (subordinates_.has(agent)) {
      subordinates_.carry_over(view.now, std::move(former), kept.contains(agent), deadlines_.ended_bytes());
      for (const auto& [name, given] : subordinates_.at(agent).record.given) estimates_.rebook(view.now, given);
      continue;
    }
    for (const auto& [name, given] : former.record.given) {
      given_--;
      deadlines_.note_ended(given);
      wait_again(given);
    }
  }

  // A static schedule has no work for workers that have come since, and the managers below cannot tell how old it is.
  if (subordinates_.cores() > cores_before) queue_.drop_plans_of_jobs(in_charge_);

  // These checks visit all subordinates and copies, so only a step that does so anyway can afford them.
  CONCLAVE_ASSERT(given_ == open_assignments(subordinates_));
  CONCLAVE_ASSERT(std::ranges::includes(in_charge_, doubled_));
}

bool TeamTasks::note_joined(const View& view, AgentId agent, std::uint32_t members, const std::vector<TaskName>& held) {
  const Subordinate* subordinate = subordinates_.find(agent);
  if (!subordinate) return false;
  const auto is_held = [&](const HierarchyDelegate& order) { return std::ranges::binary_search(held, order.name); };

  // A delivered task that the subordinate lacks was lost on the way, or with a member. Only the first answer to a
  // charter shows that, because a second one may have crossed the orders that followed the first.
  const std::size_t waiting_before = queue_.size();
  if (subordinates_.note_joined(view.now, agent, members)) {
    const BranchAssignments& assignments = subordinate->record.given;
    for (auto next = assignments.begin(); next != assignments.end();) {
      const auto& [name, given] = *next++;
      if (given.is_delivered() && !is_held(*given.order))
        wait_again(take(view, agent, name, Subordinates::Ending::dropped));
    }
  }
  const bool has_lost_tasks = queue_.size() > waiting_before;

  // A waiting task that the subordinate has need not go to another one.
  for (const OrderPtr& order : queue_.take_first(is_held)) adopt(view, agent, order);

  subordinates_.note_held(agent, held, in_charge_);
  std::erase_if(brought_, [&](const auto& each) { return each.second == agent; });
  for (const TaskName name : subordinate->history.inherited) brought_[name] = agent;
  return has_lost_tasks;
}

/// Assigns a task that the subordinate has already, so that no order leaves. If it has the result instead, the order
/// does leave, and makes it send that result again.
void TeamTasks::adopt(const View& view, AgentId agent, const OrderPtr& order) {
  const auto at_once = [&](std::uint32_t) { return view.now; };
  const Workforce::Choice choice =
      estimates_.workforce().soonest(estimates_.work_of(*order), {index(agent)}, kFarFuture, at_once);
  give(view, agent, order, choice);
  subordinates_.assignment(agent, order->name).unsent = sender_.maker_of(order->name) == agent;
}

void TeamTasks::adopt_inherited(const View& view) {
  for (const auto& [agent, order] : std::exchange(adoptable_, {})) {
    if (!subordinates_.joined(agent) || subordinates_.at(agent).record.given.contains(order->name)) continue;

    // The result may have been lost with the only worker of that branch that can run the task.
    const bool repeats = sender_.maker_of(order->name) == agent && subordinates_.at(agent).is_team();
    if (repeats && soonest_in(view, *order, {index(agent)}).worker == kNobody) continue;
    if (queue_.remove(*order)) adopt(view, agent, order);
  }
}

std::vector<TaskName> TeamTasks::take_back(const View& view, AgentId agent, std::uint64_t incident) {
  const Subordinate* subordinate = subordinates_.find(agent);
  if (!subordinate) return {};

  std::vector<TaskName> names;
  for (const auto& [name, given] : subordinate->record.given) names.push_back(name);
  for (const TaskName name : names) {
    wait_again(take(view, agent, name, Subordinates::Ending::dropped));
    queue_.pause(name, incident);
  }
  return names;
}

void TeamTasks::restart(Time now) {
  queue_.end_all_pauses();
  sender_.note_restart();
  subordinates_.restart(now);
}

// Orders.

void TeamTasks::send_waiting(const View& view, Epoch epoch, Outbox& out) {
  const auto receiver = [&](AgentId agent) { return subordinates_.receiver(agent); };
  sender_.send_pending(view.now, epoch, receiver, out);
}

void TeamTasks::on_transfer_end(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out) {
  const auto receiver = [&](AgentId agent) { return subordinates_.receiver(agent); };
  sender_.on_transfer_end(view.now, epoch, transfer, receiver, out);
}

void TeamTasks::replace_lost(const View& view, AgentId agent, const std::vector<TaskName>& held, Time before,
                             Epoch epoch, Outbox& out) {
  const Subordinate* subordinate = subordinates_.find(agent);
  if (!subordinate) return;

  auto listed = held.begin();
  for (const auto& [name, given] : subordinate->record.given) {
    while (listed != held.end() && *listed < name) ++listed;
    if ((listed != held.end() && *listed == name) || !given.is_delivered() || given.since >= before) continue;

    // The deadline runs on, because the subordinate may be dropping its results.
    TaskAssignment& lost = subordinates_.assignment(agent, name);
    lost.resent_for += view.now - lost.since;
    subordinates_.note_retransmission(view.now, agent);
    sender_.send(view.now, epoch, subordinates_.receiver(agent), lost, out);
  }
}

}  // namespace conclave
