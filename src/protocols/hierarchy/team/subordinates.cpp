#include "protocols/hierarchy/team/subordinates.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <map>
#include <memory>

#include "core/assert.hpp"
#include "protocols/hierarchy/team/load.hpp"

namespace conclave {

namespace {

/// One or two heartbeats may list a finished task because they crossed its result.
constexpr std::uint32_t kBeatsUntilRecall = 3;

/// A reported load expires after this many heartbeats, in case the message that ended it was lost.
constexpr std::uint32_t kLoadBeatsMax = 3;

/// Adds a member to the planned size of its branch.
void add_to_branch(Subordinate::Branch& branch, const OrgNode& node) {
  branch.members++;
  if (node.parent == 0) branch.link = node.link;
  if (node.skills == 0) return;

  branch.several_roles = branch.several_roles || !std::has_single_bit(node.skills);
  branch.cores += node.cores;
  branch.memory += std::min(node.memory.value_or(UINT64_MAX), UINT64_MAX - branch.memory);
  for (std::uint32_t kind = 0; kind < kSkillBits; kind++) {
    if ((node.skills >> kind & 1) == 0) continue;
    if (kind >= branch.cores_by_kind.size()) branch.cores_by_kind.resize(kind + 1);
    branch.cores_by_kind[kind] += node.cores;
  }
}

/// The lowest and the highest speed among some workers. The lowest allows for the pace of each of their roles.
struct SpeedRange {
  double lowest = std::numeric_limits<double>::infinity();
  double highest = 0;

  void add(const OrgNode& worker) {
    const auto speed = static_cast<double>(std::max<std::uint64_t>(1, worker.speed));
    lowest = std::min(lowest, speed);
    highest = std::max(highest, speed);
    for (std::size_t kind = 0; kind < worker.paces.size() && kind < kSkillBits; kind++)
      if (worker.skills >> kind & 1) lowest = std::min(lowest, speed * std::max(1U, worker.paces[kind]) / 1000);
  }
};

}  // namespace

// Membership.

std::vector<AgentId> Subordinates::agents() const {
  std::vector<AgentId> agents;
  agents.reserve(all_.size());
  for (const auto& [agent, subordinate] : all_) agents.push_back(agent);
  return agents;
}

bool Subordinates::joined(AgentId agent) const {
  const Subordinate* subordinate = find(agent);
  return subordinate && subordinate->history.joined;
}

bool Subordinates::all_joined(const std::function<bool(AgentId)>& is_excused) const {
  return std::ranges::all_of(
      all_, [&](const auto& each) { return each.second.history.joined || (is_excused && is_excused(each.first)); });
}

std::uint32_t Subordinates::members() const {
  std::uint32_t total = 1;
  for (const auto& [agent, subordinate] : all_) total += subordinate.history.members_joined;
  return total;
}

std::uint32_t Subordinates::skills() const {
  std::uint32_t skills = 0;
  for (const auto& [agent, subordinate] : all_)
    for (std::uint32_t kind = 0; kind < subordinate.branch.cores_by_kind.size(); kind++)
      skills |= std::uint32_t{subordinate.branch.cores_by_kind[kind] > 0} << kind;
  return skills;
}

AgentMap<Subordinate> Subordinates::reset(const std::vector<OrgNode>& nodes) {
  AgentMap<Subordinate> former = std::exchange(all_, {});
  changed_.clear();
  cores_ = 0;
  assignments_of_job_.clear();
  assigned_work_ = {};

  // The map is filled in ascending order, in which no insertion moves an entry.
  std::set<AgentId> direct;
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].parent == 0) direct.insert(nodes[i].holder);
  for (const AgentId agent : direct) {
    all_[agent].agent = agent;
    note_change(agent);
  }

  const std::vector<AgentId> heads = subordinate_by_node(nodes);
  std::map<AgentId, SpeedRange> team_speeds;
  for (std::size_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    add_to_branch(all_.at(heads[i]).branch, node);
    if (node.skills == 0) continue;
    cores_ += node.cores;
    if (node.parent != 0) team_speeds[heads[i]].add(node);
  }
  for (const auto& [agent, speeds] : team_speeds) all_.at(agent).branch.speed_ratio = speeds.highest / speeds.lowest;
  return former;
}

void Subordinates::carry_over(Time now, Subordinate former, bool is_unchanged, std::uint64_t ended_bytes) {
  Subordinate& subordinate = all_.at(former.agent);
  CONCLAVE_ASSERT(!subordinate.history.joined && !subordinate.has_tasks());
  subordinate.record = std::move(former.record);
  subordinate.record.given.carry_over();
  for (const auto& [name, given] : subordinate.record.given) count(given, 1);

  // Time begins anew only in a branch that has changed. Otherwise frequent revisions would hide lost and late tasks.
  if (is_unchanged) {
    subordinate.history = std::move(former.history);
  } else {
    subordinate.record.given.restart_deadlines(now, ended_bytes, subordinate.record.overdue);
    if (BranchSilence* silence = silence_of(subordinate)) silence->excuse(now);
  }
}

bool Subordinates::note_joined(Time now, AgentId agent, std::uint32_t members) {
  Subordinate::History& history = all_.at(agent).history;
  history.members_joined = members;
  history.running.note_joined(now);
  estimates_.unmark(agent);
  note_change(agent);
  return !std::exchange(history.joined, true);
}

void Subordinates::exclude(AgentId agent) {
  if (!has(agent)) return;
  note_answer(agent);
  all_.at(agent).history.joined = false;
  note_change(agent);
}

void Subordinates::restart(Time now) {
  for (auto& [agent, subordinate] : all_) {
    subordinate.history.other_work_seen = now;
    for (auto& [name, given] : subordinate.record.given) {
      given.transfer = 0;
      given.since = now;
    }
  }
}

// Assignments.

bool Subordinates::has_room(const Subordinate& subordinate, const HierarchyDelegate& order) const {
  const Subordinate::Branch& branch = subordinate.branch;
  const BranchAssignments& given = subordinate.record.given;
  const std::uint32_t kind = order.task.kind;
  const bool any_worker =
      !needs_role(order) || (estimates_.expected_roles() && count_of_kind(branch.cores_by_kind, kind) == branch.cores);
  const std::uint64_t used = given.cores_from(priority_of(order), any_worker ? kNoSkill : kind);
  const std::uint64_t cores = any_worker ? branch.cores : count_of_kind(branch.cores_by_kind, kind);

  // Tasks of a higher priority overtake those that wait at a worker, so only the others are held back for memory.
  const TaskDetails& needs = details_of(order.task);
  const bool counts_memory = needs.memory > 0 && needs.priority == 0 && branch.memory != UINT64_MAX;

  // With a window of 1 no task queues in the branch, so all cores and all memory of a task must be free.
  if (rules_.window == 1)
    return used + std::max(1U, needs.cores) <= cores &&
           (!counts_memory || given.memory() + needs.memory <= branch.memory);
  return used < rules_.window * cores && (!counts_memory || given.memory() / rules_.window < branch.memory);
}

void Subordinates::note_window_change() {
  for (const auto& [agent, subordinate] : all_) estimates_.unmark(agent);
}

void Subordinates::count(const TaskAssignment& assignment, int change) {
  const JobTask& task = assignment.order->task;
  assigned_work_.count({{details_of(task).priority, task.kind}, task.flops, task.bytes}, change);

  const auto open = assignments_of_job_.try_emplace(assignment.order->name.job).first;
  open->second += change;
  CONCLAVE_ASSERT(open->second >= 0);
  if (open->second == 0) assignments_of_job_.erase(open);
}

void Subordinates::assign(AgentId agent, TaskAssignment assignment) {
  count(assignment, 1);
  all_.at(agent).record.given.assign(std::move(assignment));
  note_change(agent);
}

TaskAssignment Subordinates::unassign(AgentId agent, TaskName name, Ending ending) {
  Subordinate& subordinate = all_.at(agent);
  BranchAssignments& given = subordinate.record.given;
  const auto open = given.find(name);
  CONCLAVE_ASSERT(open != given.end());

  TaskAssignment ended = open->second;
  given.remove(open);
  count(ended, -1);
  if (given.size() == 0) subordinate.branch.returned.clear();
  estimates_.unmark(agent);
  note_change(agent);

  switch (ending) {
    case Ending::dropped: break;
    case Ending::settled:
      subordinate.branch.newest_settled = std::max(subordinate.branch.newest_settled, ended.since);
      break;
    case Ending::overdue:
      subordinate.record.missed.insert(name);
      subordinate.record.overdue.emplace(name, ended);
      break;
    case Ending::returned: subordinate.branch.returned.insert(name); break;
  }
  return ended;
}

OrderSender::Subordinate Subordinates::receiver(AgentId agent) {
  const auto found = all_.find(agent);
  if (found == all_.end()) return {.agent = agent};
  return {agent, found->second.branch.link, &found->second.record.given};
}

// Tasks that a subordinate has without an open assignment.

std::optional<TaskAssignment> Subordinates::note_result(AgentId agent, TaskName name) {
  Subordinate& subordinate = all_.at(agent);
  std::erase(subordinate.history.inherited, name);
  note_change(agent);
  if (subordinate.record.overdue.empty()) return std::nullopt;

  estimates_.unmark(agent);
  const auto late = subordinate.record.overdue.extract(name);
  return late ? std::optional(std::move(late.mapped())) : std::nullopt;
}

void Subordinates::drop_inherited(AgentId agent, TaskName name) {
  if (std::erase(all_.at(agent).history.inherited, name) > 0) note_change(agent);
}

void Subordinates::drop_overdue(AgentId agent, const std::vector<TaskName>& names) {
  CONCLAVE_ASSERT(!names.empty());
  Subordinate& subordinate = all_.at(agent);
  for (const TaskName name : names)
    if (subordinate.record.overdue.erase(name) > 0) subordinate.history.recalled.insert(name);
  estimates_.unmark(agent);
  note_change(agent);
}

bool Subordinates::forgive(TaskName name) {
  std::size_t forgiven = 0;
  for (auto& [agent, subordinate] : all_) forgiven += subordinate.record.missed.erase(name);
  return forgiven > 0;
}

void Subordinates::recall_obsolete(AgentId agent, const std::function<bool(TaskName)>& is_obsolete, Epoch epoch,
                                   Outbox& out) {
  const auto found = all_.find(agent);
  if (found == all_.end()) return;
  Subordinate& subordinate = found->second;
  const Subordinate::Record& record = subordinate.record;

  const std::map<TaskName, std::uint32_t> before = std::exchange(subordinate.branch.obsolete, {});
  HierarchyRecall recall;
  recall.epoch = epoch;
  for (const TaskName name : subordinate.history.inherited) {
    if (record.given.contains(name) || record.overdue.contains(name) || !is_obsolete(name)) continue;
    const auto listed = before.find(name);
    const std::uint32_t beats = listed == before.end() ? 1 : listed->second + 1;
    if (beats < kBeatsUntilRecall) {
      subordinate.branch.obsolete[name] = beats;
    } else {
      recall.names.push_back(name);
    }
  }

  if (!rules_.recalls) subordinate.history.recalled.insert(recall.names.begin(), recall.names.end());
  if (!recall.names.empty()) out.send(agent, share(std::move(recall)));
}

// Heartbeats.

void Subordinates::note_held(AgentId agent, const std::vector<TaskName>& held, const std::set<TaskName>& in_charge) {
  const auto found = all_.find(agent);
  if (found == all_.end()) return;
  const BranchAssignments& assignments = found->second.record.given;
  std::vector<TaskName>& inherited = found->second.history.inherited;
  const bool had_inherited = !inherited.empty();
  inherited.clear();

  // Nearly all listed tasks are assigned, so walking both lists saves a search for each.
  auto given = assignments.begin();
  for (const TaskName name : held) {
    while (given != assignments.end() && given->first < name) ++given;
    const bool is_given = given != assignments.end() && given->first == name && !given->second.redundant;
    if (!is_given && !in_charge.contains(name)) inherited.push_back(name);
  }
  if (had_inherited || !inherited.empty()) note_change(agent);
}

void Subordinates::note_backlog(Time now, AgentId agent, const std::vector<TaskName>& held) {
  Subordinate& subordinate = all_.at(agent);
  Subordinate::Record& record = subordinate.record;
  Subordinate::History& history = subordinate.history;

  if (!record.overdue.empty()) {
    estimates_.unmark(agent);
    note_change(agent);
  }
  std::erase_if(record.overdue, [&](const auto& each) { return !std::ranges::binary_search(held, each.first); });
  std::erase_if(history.recalled, [&](TaskName name) { return !std::ranges::binary_search(held, name); });

  const auto is_given = [&](TaskName name) { return record.given.contains(name); };
  if (BranchSilence* silence = silence_of(subordinate))
    silence->note_heartbeat(now, held, std::ranges::any_of(held, is_given));

  const auto is_other_work = [&](TaskName name) {
    return !is_given(name) && !record.overdue.contains(name) && !history.recalled.contains(name);
  };
  if (std::ranges::any_of(held, is_other_work)) history.other_work_seen = now;
}

bool Subordinates::note_load(AgentId agent, const HierarchyLoad& load, const std::set<TaskName>& in_charge) {
  const auto found = all_.find(agent);
  if (found == all_.end()) return false;
  const Subordinate& subordinate = found->second;
  Subordinate::Branch& branch = found->second.branch;

  HierarchyLoad assigned;
  branch.borrowed.clear();
  for (const TaskName name : load.names) {
    if (const TaskAssignment* given = subordinate.assignment(name)) {
      assigned.add(given->order->task);
    } else if (in_charge.contains(name)) {
      branch.borrowed.push_back(name);
    }
  }

  std::vector<std::int64_t> by_kind(kSkillBits);
  for (std::uint32_t kind = 0; kind < kSkillBits; kind++)
    by_kind[kind] = std::int64_t{count_of_kind(load.by_kind, kind)} - count_of_kind(assigned.by_kind, kind);
  // An inherited task that occupies no worker, such as a promoted worker's own, is in the count of a manager above.
  // The list then stays whole, so that the load counts as hidden and is passed up.
  const auto is_listed = [&](TaskName name) { return std::ranges::binary_search(load.names, name); };
  const bool misleads_above =
      load.cores < load.names.size() && std::ranges::any_of(subordinate.history.inherited, is_listed);
  while (!misleads_above && !by_kind.empty() && by_kind.back() == 0) by_kind.pop_back();

  const std::int64_t cores = static_cast<std::int64_t>(std::min<std::uint64_t>(load.cores, UINT32_MAX)) -
                             static_cast<std::int64_t>(assigned.cores);
  const bool has_changed = cores != branch.hidden_cores || by_kind != branch.hidden_by_kind;
  if (has_changed) note_change(agent);
  branch.hidden_cores = cores;
  branch.hidden_by_kind = std::move(by_kind);
  branch.load_age = 0;
  return has_changed;
}

std::uint32_t Subordinates::count_beat() {
  std::uint32_t longest = 0;
  for (auto& [agent, subordinate] : all_) {
    Subordinate::Branch& branch = subordinate.branch;
    if (++branch.load_age > kLoadBeatsMax) {
      if (branch.hidden_cores != 0) note_change(agent);
      branch.hidden_cores = 0;
      branch.hidden_by_kind.clear();
      branch.borrowed.clear();
    }
    branch.idle_beats = subordinate.history.joined && subordinate.has_idle_worker() ? branch.idle_beats + 1 : 0;
    longest = std::max(longest, branch.idle_beats);
  }
  return longest;
}

// Evidence of silence.

BranchSilence* Subordinates::silence_of(Subordinate& subordinate) const {
  if (checks_silence_ && !subordinate.record.silence) subordinate.record.silence = std::make_unique<BranchSilence>();
  return subordinate.record.silence.get();
}

BranchSilence& Subordinates::watch_silence(AgentId agent) {
  checks_silence_ = true;
  return *silence_of(all_.at(agent));
}

void Subordinates::note_answer(AgentId agent) {
  const auto found = all_.find(agent);
  if (found != all_.end() && found->second.record.silence) *found->second.record.silence = {};
}

void Subordinates::note_recall(Time now, AgentId agent, const std::vector<TaskName>& names) {
  Subordinate& subordinate = all_.at(agent);
  if (BranchSilence* silence = silence_of(subordinate)) silence->note_recall(now);
  // Only the checks of deadlines read and prune these names, and `recalls` is true if tasks have no timeout.
  if (!rules_.recalls) subordinate.history.recalled.insert(names.begin(), names.end());
}

void Subordinates::note_retransmission(Time now, AgentId agent) {
  if (BranchSilence* silence = silence_of(all_.at(agent))) silence->note_retransmission(now);
}

// Batch systems.

void Subordinates::note_indices_cleared() {
  for (const auto& [agent, subordinate] : all_) note_change(agent);
}

void Subordinates::note_pool_change(AgentId agent) {
  CONCLAVE_ASSERT(rules_.elastic && has(agent));
  note_change(agent);
}

void Subordinates::set_off(AgentId agent, bool is_off) {
  CONCLAVE_ASSERT(rules_.elastic.has_value());
  const bool was_off = std::exchange(all_.at(agent).branch.is_off, is_off);
  if (was_off && !is_off) estimates_.unmark(agent);
}

}  // namespace conclave
