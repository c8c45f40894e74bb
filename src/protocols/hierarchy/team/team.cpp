#include "protocols/hierarchy/team/team.hpp"

#include <algorithm>
#include <bit>

#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/team/branch_silence.hpp"

namespace conclave {

namespace {

/// The subordinates of the first node, in ascending order.
std::set<AgentId> heads_of_branches(const std::vector<OrgNode>& nodes) {
  std::set<AgentId> heads;
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].parent == 0) heads.insert(nodes[i].holder);
  return heads;
}

OrderPtr avoiding_electors(HierarchyDelegate order) {
  order.avoids_electors = true;
  return share(std::move(order));
}

}  // namespace

void Team::reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept) {
  AgentMap<Report> before = std::exchange(reports_, {});
  for (const AgentId head : heads_of_branches(nodes)) {
    reports_[head].agent = head;
    reports_[head].is_off = pool_ && !pool_->is_ready(head);
  }
  note_change_of_all();
  const std::size_t workers_before = std::exchange(workers_, 0);
  plans_outdated_ = !queue_.empty() || given_ > 0;
  workforce_.clear();
  loads_.clear();
  speeds_.clear();
  queued_.clear();
  const bool has_routes = rules_.network && !reports_.empty();
  sender_.note_reorganisation(has_routes ? MemberNetwork(*rules_.network, view.peers, view.self) : MemberNetwork(),
                              nodes);
  std::vector<AgentId> branch(nodes.size(), kNobody);  // by node: the report at or above it
  for (std::uint32_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    branch[i] = node.parent == 0 ? node.holder : branch[node.parent];
    Report& report = reports_.at(branch[i]);
    report.members++;
    if (node.parent == 0) report.link = node.link;
    if (node.skills == 0) continue;
    report.several_roles = report.several_roles || !std::has_single_bit(node.skills);
    report.workers += node.cores, workers_ += node.cores;
    report.memory += std::min(node.memory.value_or(UINT64_MAX), UINT64_MAX - report.memory);
    for (std::uint32_t kind = 0; kind < kKinds; kind++)
      if (node.skills >> kind & 1) counted(report.by_kind, kind) += node.cores;
    workforce_.add(node.holder, {index(branch[i]), node.skills, std::max<std::uint64_t>(1, node.speed), node.paces},
                   view.now, node.cores, node.memory);
  }
  note_branches(nodes, branch);
  deadlines_.note_organisation(nodes);
  for (auto& [agent, old] : before) {
    const auto still = reports_.find(agent);
    if (still == reports_.end()) {
      for (const auto& [name, given] : old.given) {
        given_--, deadlines_.note_ended(given);
        wait_again(given);
      }
      continue;
    }
    Report& report = still->second;
    std::swap<SubordinateRecord>(report, old);
    report.given.carry_over();
    // Time begins anew only in a branch that has changed. Otherwise frequent revisions would hide lost and late tasks.
    if (kept.contains(agent)) {
      std::swap<BranchHistory>(report, old);
    } else {
      report.given.restart_deadlines(view.now, deadlines_.ended_bytes(), report.overdue);
      if (checks_silence_) silence_of(report)->excuse(view.now);
    }
    for (const auto& [name, given] : report.given)
      loads_.rebook(workforce_, view.now, {given.worker, given.takes, given.due, given.slots, given.memory()});
  }
  // A static schedule has no work for workers that have come since, and the managers below cannot tell how old it is.
  if (workers_ > workers_before) queue_.drop_plans_of_jobs(held_);
}

void Team::note_branches(const std::vector<OrgNode>& nodes, const std::vector<AgentId>& branch) {
  std::map<AgentId, std::pair<double, double>> speeds;  // by report: the lowest and the highest
  const bool switches = std::ranges::any_of(nodes, [](const OrgNode& node) { return node.assigned.has_value(); });
  expected_roles_ = switches ? std::make_shared<ExpectedRoles>(nodes, expected_roles_.get()) : nullptr;
  for (std::size_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    if (node.skills == 0 || node.parent == 0) continue;
    const auto speed = static_cast<double>(std::max<std::uint64_t>(1, node.speed));
    auto& [lowest, highest] = speeds.try_emplace(branch[i], speed, speed).first->second;
    lowest = std::min(lowest, speed), highest = std::max(highest, speed);
    for (std::size_t kind = 0; kind < node.paces.size() && kind < kKinds; kind++)
      if (node.skills >> kind & 1) lowest = std::min(lowest, speed * std::max(1u, node.paces[kind]) / 1000);
    reports_.at(branch[i]).speed_ratio = highest / lowest;
  }
}

void Team::set_window(std::uint32_t window) {
  rules_.window = window;
  for (const auto& [agent, report] : reports_) workforce_.unmark(index(agent));
}

void Team::disband() {
  *this = Team(rules_, sender_.emptied());
}

std::vector<AgentId> Team::reports() const {
  std::vector<AgentId> all;
  all.reserve(reports_.size());
  for (const auto& [agent, report] : reports_) all.push_back(agent);
  return all;
}

bool Team::note_joined(const View& view, AgentId agent, std::uint32_t members, const std::vector<TaskName>& held) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return false;
  const std::size_t waiting_before = queue_.size();
  Report& report = known->second;
  // A second answer to one charter may have crossed the orders that followed the first.
  const bool first = !std::exchange(report.joined, true);
  workforce_.unmark(index(agent));
  note_change(agent);
  report.members_joined = members;
  report.running.note_joined(view.now);
  // What it had been given and does not have never reached it, or went down with somebody: it waits again.
  for (auto given = report.given.begin(); first && given != report.given.end();) {
    if (!given->second.is_delivered() || std::binary_search(held.begin(), held.end(), given->first)) {
      ++given;
      continue;
    }
    const TaskAssignment lost = given->second;
    given = take(view, report, given);
    wait_again(lost);
  }
  const bool lost_some = queue_.size() > waiting_before;
  // What it has that waits here need not be given to anybody else.
  const auto is_held = [&](const HierarchyDelegate& order) { return std::ranges::binary_search(held, order.name); };
  for (const OrderPtr& order : queue_.take_first(is_held)) adopt(view, agent, order);
  note_held(agent, held);
  std::erase_if(brought_, [&](const auto& each) { return each.second == agent; });
  for (const TaskName name : report.inherited) brought_[name] = agent;
  return lost_some;
}

/// The report has the task already, so no order leaves, or it has the result, which an order makes it send again.
void Team::adopt(const View& view, AgentId agent, const OrderPtr& order) {
  const auto there = [&](std::uint32_t) { return view.now; };
  give(view, agent, order, workforce_.soonest(work_of(*order), {index(agent)}, kFarFuture, there));
  reports_.at(agent).given.at(order->name).unsent = sender_.maker_of(order->name) == agent;
}

void Team::adopt_inherited(const View& view) {
  for (const auto& [agent, order] : std::exchange(adoptable_, {})) {
    if (!joined(agent) || reports_.at(agent).given.contains(order->name)) continue;
    // The result may have been lost with the only worker of that branch that can run the task.
    const bool repeats = sender_.maker_of(order->name) == agent && reports_.at(agent).members > 1;
    if (repeats && soonest_in(view, *order, {index(agent)}).worker == kNobody) continue;
    if (queue_.remove(*order)) adopt(view, agent, order);
  }
}

void Team::note_held(AgentId agent, const std::vector<TaskName>& held) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  Report& report = known->second;
  const bool had_inherited = !report.inherited.empty();
  report.inherited.clear();
  auto given = report.given.begin();  // nearly all are among these, so walking both lists saves a search for each
  for (const TaskName name : held) {
    while (given != report.given.end() && given->first < name) ++given;
    const bool is_given = given != report.given.end() && given->first == name && !given->second.redundant;
    if (!is_given && !held_.contains(name)) report.inherited.push_back(name);
  }
  if (had_inherited || !report.inherited.empty()) note_change(agent);
}

std::vector<TaskName> Team::held() const {
  std::vector<TaskName> all(held_.begin(), held_.end());
  for (const auto& [agent, report] : reports_)
    if (report.joined) all.insert(all.end(), report.inherited.begin(), report.inherited.end());
  if (all.size() == held_.size()) return all;
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

std::map<TaskName, Team::Progress> Team::progress(Time now) const {
  std::map<TaskName, Progress> all;
  for (const auto& [agent, report] : reports_)
    for (const auto& [name, given] : report.given) {
      const Duration left = given.left(now);
      all[name] = {given.worker, left * given.slots, left < given.takes ? seconds(left) / seconds(given.takes) : 1};
    }
  return all;
}

bool Team::all_joined() const {
  return std::all_of(reports_.begin(), reports_.end(), [](const auto& each) { return each.second.joined; });
}

bool Team::all_joined(const std::function<bool(AgentId)>& except) const {
  return std::ranges::all_of(reports_, [&](const auto& each) { return each.second.joined || except(each.first); });
}

std::uint32_t Team::members() const {
  std::uint32_t total = 1;
  for (const auto& [agent, report] : reports_) total += report.members_joined;
  return total;
}

void Team::enqueue(const OrderPtr& ready) {
  if (!held_.insert(ready->name).second) return;
  const OrderPtr order = kept_from_electors_.contains(ready->name) ? avoiding_electors(*ready) : ready;
  queue_.add(order);
  if (const AgentId maker = sender_.maker_of(order->name); maker != kNobody) adoptable_.emplace_back(maker, order);
  const auto holder = brought_.extract(order->name);
  if (holder && joined(holder.mapped()) && std::ranges::count(reports_.at(holder.mapped()).inherited, order->name) > 0)
    adoptable_.emplace_back(holder.mapped(), order);
}

std::vector<TaskName> Team::running_tasks(AgentId worker, Time given_by) const {
  const Report& report = reports_.at(worker);
  if (report.members > 1) return {};
  // The tasks that it has from another manager, or has kept too long, came before those that it is given now.
  const auto is_older = [&](TaskName name) { return !report.given.contains(name) && !report.overdue.contains(name); };
  const std::int64_t older = std::ssize(report.overdue) + std::ranges::count_if(report.inherited, is_older);
  return report.running.among(report.given.tasks(), std::int64_t{workforce_.cores(worker)} - older, given_by);
}

void Team::keep_from_electors(TaskName name) {
  if (rules_.electors.count <= 1 || !kept_from_electors_.insert(name).second) return;
  for (const OrderPtr& order : queue_.take_first([&](const HierarchyDelegate& each) { return each.name == name; }))
    queue_.add(avoiding_electors(*order));
  for (auto& [agent, report] : reports_)
    if (const auto given = report.given.find(name); given != report.given.end())
      given->second.order = avoiding_electors(*given->second.order);
}

std::vector<TaskName> Team::take_back(const View& view, AgentId agent, std::uint64_t incident) {
  std::vector<TaskName> names;
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return names;
  BranchAssignments& all = known->second.given;
  for (auto given = all.begin(); given != all.end();) {
    const TaskAssignment lost = given->second;
    names.push_back(given->first);
    given = take(view, known->second, given);
    wait_again(lost);
    queue_.pause(names.back(), incident);
  }
  return names;
}

void Team::end_pause(std::uint64_t incident) {
  queue_.end_pause(incident);
}

void Team::exclude(AgentId agent) {
  note_answer(agent);
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  known->second.joined = false;
  note_change(agent);
}

bool Team::joined(AgentId agent) const {
  const auto known = reports_.find(agent);
  return known != reports_.end() && known->second.joined;
}

std::vector<OrderPtr> Team::take_hopeless() {
  std::vector<std::uint32_t> holders(kKinds);
  for (const auto& [agent, report] : reports_)
    for (std::uint32_t kind = 0; kind < kKinds; kind++) holders[kind] += count_at(report.by_kind, kind);
  return give_up(queue_.take_first([&](const HierarchyDelegate& order) {
    const std::uint32_t kind = order.task.kind;
    const bool has_role =
        order.kind != OrderKind::by_role || (kind == kNoSkill ? workers_ > 0 : kind < kKinds && holders[kind] > 0);
    return details_of(order.task).constrained() ? !has_worker_for(order) : !has_role;
  }));
}

std::vector<OrderPtr> Team::take_kinds(std::uint32_t kinds, std::size_t most) {
  const auto is_wanted = [&](const HierarchyDelegate& order) {
    return order.task.kind < kKinds && (kinds >> order.task.kind & 1) != 0;
  };
  return give_up(queue_.take_first(is_wanted, most));
}

void Team::withdraw(TaskName name) {
  if (held_.contains(name) && queue_.remove(name)) held_.erase(name);
}

std::vector<OrderPtr> Team::give_away_all() {
  return give_up(queue_.take_all());
}

std::vector<OrderPtr> Team::give_up(std::vector<OrderPtr> orders) {
  for (const OrderPtr& order : orders) held_.erase(order->name);
  return orders;
}

std::uint32_t Team::skills() const {
  std::uint32_t all = 0;
  for (const auto& [agent, report] : reports_)
    for (std::uint32_t kind = 0; kind < kKinds; kind++)
      all |= std::uint32_t{count_at(report.by_kind, kind) > 0} << kind;
  return all;
}

std::vector<OrderPtr> Team::give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go) {
  return give_away_half(skills, may_go, [](std::uint32_t) { return 1.0; });
}

std::vector<OrderPtr> Team::give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go,
                                           const std::function<double(std::uint32_t)>& share_of_kind) {
  std::vector<TaskQueue::Position> theirs;
  std::map<std::uint32_t, double> quota;  // by kind
  for (auto waiting = queue_.begin(); waiting != queue_.end(); ++waiting) {
    const OrderPtr& order = waiting->second;
    const std::uint32_t kind = order->task.kind;
    if (!can_lend(*order, skills) || is_pinned(*order) || !may_go(order->name)) continue;
    theirs.push_back(waiting);
    quota[kind] += share_of_kind(kind);
  }
  std::vector<OrderPtr> orders;
  for (const std::size_t half = theirs.size() / 2; orders.size() < half && !theirs.empty(); theirs.pop_back()) {
    if (quota[theirs.back()->second->task.kind]-- < 0.5) continue;
    orders.push_back(queue_.take(theirs.back()));
  }
  return give_up(std::move(orders));
}

void Team::forget(const View& view, std::uint64_t job) {
  held_.erase(held_.lower_bound({job, 0}), held_.lower_bound({job + 1, 0}));
  doubled_.erase(doubled_.lower_bound({job, 0}), doubled_.lower_bound({job + 1, 0}));
  std::erase_if(kept_from_electors_, [job](TaskName name) { return name.job == job; });
  deadlines_.forget_job(job);
  sender_.forget_job(job);
  queue_.remove_job(job);
  for (auto& [agent, report] : reports_)
    for (auto given = report.given.lower_bound({job, 0}); given != report.given.end() && given->first.job == job;)
      given = take(view, report, given);
}

}  // namespace conclave
