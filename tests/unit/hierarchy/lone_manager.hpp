// A manager's Team without a cluster, for the tests of its parts. The manager is agent 0, and all tasks are of job 1.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

struct LoneManager {
  /// Numbers of tasks, each with the number of the agent to which a message about it goes.
  using Receivers = std::map<std::uint32_t, std::uint32_t>;

  /// The subordinates are the workers 1 to `workers`, which have joined.
  explicit LoneManager(std::uint32_t workers, const TeamRules& rules = {}) : LoneManager(flat(workers), rules) {}
  LoneManager(const std::vector<OrgNode>& nodes, const TeamRules& rules)
      : members(roster.add("member", kMembers, "hierarchy_member")),
        crypto(keys, agent(0), {}),
        view{agent(0), Time(), members, roster, random, crypto},
        team(rules, 1) {
    team.reset(view, nodes, {});
    for (const AgentId subordinate : team.subordinates().agents()) team.tasks().note_joined(view, subordinate, 1, {});
  }

  /// Returns a manager with workers of one core, which take tasks of kind 0 at 1 Gf.
  static std::vector<OrgNode> flat(std::uint32_t workers) {
    std::vector<OrgNode> nodes{{.position = 0, .holder = agent(0)}};
    for (std::uint32_t worker = 1; worker <= workers; worker++)
      nodes.push_back({.position = worker, .holder = agent(worker), .parent = 0, .skills = 1, .speed = kSpeed});
    return nodes;
  }
  static TaskName name(std::uint32_t task) { return {1, task}; }
  /// Returns the order of a task that takes such a worker so many seconds. A lower number is more urgent.
  static HierarchyDelegate order(std::uint32_t task, std::uint64_t seconds = 1, std::uint32_t cores = 1) {
    HierarchyDelegate order;
    order.name = name(task);
    order.urgency = 100 - task;
    order.task.flops = order.task.actual_flops = seconds * kSpeed;
    if (cores > 1) order.task.details.emplace().cores = cores;
    return order;
  }

  void wait_until(Duration since_start) { view.now = Time(since_start); }
  const Subordinate& subordinate(std::uint32_t number) const { return team.subordinates().at(agent(number)); }
  void enqueue(HierarchyDelegate order) { team.tasks().enqueue(share(std::move(order))); }
  /// Enqueues the tasks 0 to `count` - 1.
  void enqueue_first(std::uint32_t count) {
    for (std::uint32_t task = 0; task < count; task++) enqueue(order(task));
  }
  /// Returns the orders that have left.
  Receivers dispatch() {
    Outbox out;
    own = team.dispatch(view, {}, out);
    return orders_in(out);
  }
  /// Delivers a result, and returns whether it decides the task.
  bool finish(std::uint32_t task, std::uint32_t worker, Outbox& out, bool is_completed = true) {
    HierarchyResult result;
    result.name = name(task);
    result.completed = is_completed;
    result.worker = agent(worker);
    result.elapsed = std::chrono::seconds(1);
    return team.tasks().settle(view, agent(worker), result, out);
  }
  bool finish(std::uint32_t task, std::uint32_t worker) {
    Outbox out;
    return finish(task, worker, out);
  }

  static Receivers orders_in(const Outbox& out) {
    Receivers all;
    for (const Effect& effect : out.effects())
      if (const auto* send = std::get_if<Send>(&effect))
        if (const auto* order = send->body->as<HierarchyDelegate>()) all[order->name.task] = index(send->to.only());
    return all;
  }
  /// Returns the tasks that the messages of this kind list.
  template <class Kind>
  static Receivers listed_in(const Outbox& out) {
    Receivers all;
    for (const Effect& effect : out.effects())
      if (const auto* send = std::get_if<Send>(&effect); send && send->body->as<Kind>())
        for (const TaskName listed : send->body->as<Kind>()->names) all[listed.task] = index(send->to.only());
    return all;
  }

  static constexpr std::uint32_t kMembers = 8;
  static constexpr std::uint64_t kSpeed = 1'000'000'000;

  Roster roster;
  AgentRange members;
  KeyRing keys{SignatureScheme::modelled, 1, kMembers};
  Random random{Stream(1, "manager")};
  Crypto crypto;
  View view;
  Team team;
  /// The tasks that the last dispatch() has left to the manager.
  std::vector<OrderPtr> own;
};

}  // namespace conclave
