// A manager's record of one task that it has assigned to one subordinate. A speculative copy has a record of its own.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

struct TaskAssignment {
  OrderPtr order;
  /// The time from which deadlines count. It advances when the order is sent, when its transfer ends, when the manager
  /// restarts, and when the subordinate's branch changes.
  Time since;
  /// The estimated work of the subordinate's ended assignments when this one began. All its other work can delay this
  /// task.
  Duration ended_work_at_start{};
  /// The bytes of the manager's ended assignments when this one began. All other assigned bytes can share a link with
  /// this task.
  std::uint64_t ended_bytes_at_start = 0;
  /// The worker that is expected to execute the task. A subordinate that is a manager may choose another.
  AgentId worker = kNobody;
  /// The expected execution time on `worker`, without waiting.
  Duration takes{};
  /// The time at which the task is expected to end.
  Time due;
  /// The number of the transfer that carries the order now, or 0 if there is none.
  std::uint64_t transfer = 0;
  /// True while the manager still has to send the order.
  bool unsent = true;
  /// True if the subordinate has announced that the result is on its way.
  bool finished = false;
  /// True if another copy of the task has been completed.
  bool redundant = false;
  /// The number of the worker's cores that the task reserves.
  std::uint32_t slots = 1;
  /// The time that retransmissions have added to `since`. It still counts towards the task's being overdue.
  Duration resent_for{};
  /// The manager for whose idle workers the task was reclaimed: this one or a peer. It is kNobody if neither has asked.
  AgentId claimant = kNobody;
  /// True if the organisation has changed since the task was assigned.
  bool plan_outdated = false;
  /// Numbers the manager's orders as they reach their subordinates. It is 0 for a task that was there without an order.
  std::uint64_t delivery = 0;

  /// True if the order has left and is in no transfer. The subordinate then has it, unless a message was lost.
  bool is_delivered() const { return !unsent && transfer == 0; }
  std::uint64_t memory() const { return details_of(order->task).memory; }
  /// The estimated execution time that remains. A task that is late is assumed to need 1/8 of its time.
  Duration left(Time now) const { return std::clamp(due - now, takes / 8, takes); }
};

/// The assignments of one subordinate.
using TaskAssignments = std::map<TaskName, TaskAssignment>;

}  // namespace conclave
