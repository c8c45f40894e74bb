// Sends a manager's orders with their input data. It owns the orders that have not left, the transfers that are under
// way with their shares of the manager's link, and the record of which subordinate has which result.
//
// A subordinate that has computed or received a result is not sent it again. Large data leave one after the other, as
// far as one subordinate's link fills the manager's: if they shared it, all would be late. An order also waits for an
// input that travels with another order, and for the order that it follows.
//
// Subordinates owns the assignments. The sender changes their `order`, `since`, `unsent`, `finished` and `transfer`.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "core/protocol.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/branch_assignments.hpp"
#include "protocols/hierarchy/team/detail/branch_routes.hpp"
#include "protocols/hierarchy/team/pending_orders.hpp"

namespace conclave {

/// Returns the bits per second that a transfer takes from its sender's link until its end is known. A short transfer is
/// in flight for most of that time, and the link must not stay idle meanwhile. One that can be merged takes nothing,
/// because it would otherwise leave in another step than those that it could join.
std::uint64_t link_share_of_transfer(std::uint64_t bytes, Bandwidth rate, Duration latency, Duration bundled_handling);

/// Invariants: no two transfers have the same number, and the busy part of the link is the sum of the shares of the
/// transfers that are under way.
class OrderSender {
 public:
  struct Rules {
    /// The time of a message to a subordinate.
    Duration latency{};
    /// The bandwidth of the manager's link.
    Bandwidth bandwidth{};
    /// True if workers fetch large inputs themselves.
    bool direct_data = false;
    /// The name in the WorkKeys of the transfers.
    std::uint32_t transfer_name = 0;
    /// See TeamRules.
    Duration bundled_handling{};
  };
  struct Subordinate {
    AgentId agent = kNobody;
    /// The bandwidth of its link in bits per second, or 0 if that is unknown.
    std::uint64_t link = 0;
    /// The assignments are borrowed. The pointer is null if the agent is no subordinate any more.
    BranchAssignments* assignments = nullptr;
  };

  explicit OrderSender(const Rules& rules) : rules_(rules), routes_(rules.latency, rules.bandwidth) {}
  /// Returns a sender without orders, transfers and results. Its transfers continue the numbers of this one's, because
  /// those may still end.
  OrderSender emptied() const;

  // Where data are, and when they can arrive.

  /// The bytes of the task's inputs that this subordinate lacks, or of all inputs for kNobody.
  std::uint64_t missing_bytes(const HierarchyDelegate& order, AgentId to) const { return lacking(order, to, false); }
  /// The part of missing_bytes() that travels with the order, because the worker does not fetch it itself.
  std::uint64_t bytes_with_order(const HierarchyDelegate& order, AgentId to) const {
    return lacking(order, to, rules_.direct_data);
  }
  /// The data that delay this order if `input` bytes are missing. Large data wait for all orders that have not left.
  BranchRoutes::Bytes traffic_of(const HierarchyDelegate& order, std::uint64_t input) const {
    return {input > kBulkBytes ? pending_.bytes() : 0, input, order.task.bytes};
  }
  const BranchRoutes& routes() const { return routes_; }
  /// The earliest start of the task in this subordinate's branch, as BranchRoutes counts it.
  Time arrival_time(Time now, const HierarchyDelegate& order, AgentId to) const {
    return now + routes_.delay(to, traffic_of(order, missing_bytes(order, to)));
  }
  /// Calls `visit(agent)` for each agent that has an input of the task, once for each such input.
  template <class Visit>
  void for_each_holder_of_input(const HierarchyDelegate& order, const Visit& visit) const {
    for (const std::uint32_t before : order.task.after)
      if (const auto result = results_.find({order.name.job, before}); result != results_.end())
        for (const AgentId holder : result->second.holders) visit(holder);
  }
  /// The subordinate that has last delivered the task's result, or kNobody.
  AgentId maker_of(TaskName name) const;

  // Sending.

  /// The order has been assigned to this subordinate, and leaves at a later send_pending().
  void add(AgentId to, const OrderPtr& order) { pending_.add(to, order, bytes_with_order(*order, to)); }
  /// Sends the orders that can leave now, in the order of their assignment. `find(agent)` returns a Subordinate.
  template <class Find>
  void send_pending(Time now, Epoch epoch, const Find& find, Outbox& out) {
    pending_.drain([&] { return link_has_room(); },
                   [&](AgentId to, TaskName name) { return try_to_send(now, epoch, find(to), name, out); });
  }
  /// Sends the order at once, with the inputs that the subordinate lacks.
  void send(Time now, Epoch epoch, const Subordinate& to, TaskAssignment& assignment, Outbox& out);
  /// Ends a transfer, and sends the orders that have waited for it. It ignores a transfer that is not under way.
  template <class Find>
  void on_transfer_end(Time now, Epoch epoch, const WorkFinished& end, const Find& find, Outbox& out) {
    const auto transfer = transfers_.find(end.key.id);
    if (transfer == transfers_.end()) return;
    end_transfer(now, end, find(transfer->second.to));
    send_pending(now, epoch, find, out);
  }

  // Changes that can let an order leave at the next send_pending().

  void note_result(AgentId from, const HierarchyResult& result);
  void note_assignment_ended(AgentId subordinate, TaskName name) { pending_.invalidate(subordinate, name); }
  void note_reorganisation(const MemberNetwork& network, const std::vector<OrgNode>& nodes);
  /// The manager's host has restarted, which has ended all transfers without a notice.
  void note_restart();

  void forget_job(std::uint64_t job);

 private:
  struct OrderTransfer {
    AgentId to;
    OrderPtr order;
    /// The transfer's share of the manager's link, in bits per second.
    std::uint64_t link_share = 0;
  };
  /// The subordinates that have one result, or will have it.
  struct ResultCopies {
    std::set<AgentId> holders;
    /// The subordinates to which a transfer is carrying it.
    std::set<AgentId> receivers;
    AgentId maker = kNobody;
  };

  std::uint64_t lacking(const HierarchyDelegate& order, AgentId to, bool without_large_inputs) const;
  bool is_input_in_transit(const HierarchyDelegate& order, AgentId to) const;
  bool link_has_room() const { return busy_bits_per_second_ < rules_.bandwidth.bits_per_second; }
  PendingOrders::Status try_to_send(Time now, Epoch epoch, const Subordinate& to, TaskName name, Outbox& out);
  void end_transfer(Time now, const WorkFinished& end, const Subordinate& to);

  Rules rules_;
  BranchRoutes routes_;
  PendingOrders pending_;
  std::uint64_t last_transfer_number_ = 0;
  std::uint64_t last_delivery_ = 0;  ///< See TaskAssignment::delivery.
  /// The transfers that are under way, by their numbers.
  std::map<std::uint64_t, OrderTransfer> transfers_;
  /// The part of the manager's link that these transfers take.
  std::uint64_t busy_bits_per_second_ = 0;
  std::map<TaskName, ResultCopies> results_;
};

}  // namespace conclave
