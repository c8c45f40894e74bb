#include "protocols/hierarchy/team/detail/order_sender.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

std::uint64_t link_share_of_transfer(std::uint64_t bytes, Bandwidth rate, Duration latency, Duration bundled_handling) {
  if (is_mergeable(bytes, rate, bundled_handling)) return 0;
  const double sending = seconds(transfer_time(bytes, rate));
  const double share = latency > Duration() ? sending / (sending + seconds(latency)) : 1;
  return static_cast<std::uint64_t>(static_cast<double>(rate.bits_per_second) * share) + 1;
}

OrderSender OrderSender::emptied() const {
  OrderSender empty(rules_);
  empty.last_transfer_number_ = last_transfer_number_;
  return empty;
}

std::uint64_t OrderSender::lacking(const HierarchyDelegate& order, AgentId to, bool without_large_inputs) const {
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < order.task.after.size() && i < order.task.takes.size(); i++) {
    if (travels_directly(order.task.takes[i], without_large_inputs)) continue;
    const auto result = to == kNobody ? results_.end() : results_.find({order.name.job, order.task.after[i]});
    if (result == results_.end() || !result->second.holders.contains(to)) bytes += order.task.takes[i];
  }
  return bytes;
}

AgentId OrderSender::maker_of(TaskName name) const {
  const auto result = results_.find(name);
  return result == results_.end() ? kNobody : result->second.maker;
}

/// True if an input of the task is on its way to that subordinate with another order.
bool OrderSender::is_input_in_transit(const HierarchyDelegate& order, AgentId to) const {
  return std::ranges::any_of(order.task.after, [&](std::uint32_t before) {
    const auto result = results_.find({order.name.job, before});
    return result != results_.end() && result->second.receivers.contains(to);
  });
}

PendingOrders::Status OrderSender::try_to_send(Time now, Epoch epoch, const Subordinate& to, TaskName name,
                                               Outbox& out) {
  using Status = PendingOrders::Status;
  if (!to.assignments) return Status::gone;
  const auto assignment = to.assignments->find(name);
  if (assignment == to.assignments->end() || !assignment->second.unsent) return Status::gone;

  const HierarchyDelegate& order = *assignment->second.order;
  if (is_input_in_transit(order, to.agent)) return Status::waits_for_input;
  const auto before = to.assignments->find(order.follows());
  if (before != to.assignments->end() && !before->second.is_delivered()) return Status::waits_for_input;
  if (!link_has_room() && bytes_with_order(order, to.agent) > kBulkBytes) return Status::waits_for_link;
  send(now, epoch, to, assignment->second, out);
  return Status::gone;
}

void OrderSender::send(Time now, Epoch epoch, const Subordinate& to, TaskAssignment& assignment, Outbox& out) {
  const std::uint64_t bytes = bytes_with_order(*assignment.order, to.agent);
  std::vector<Filler> input = payload(bytes);
  if (assignment.order->epoch != epoch || assignment.order->input != input) {
    HierarchyDelegate copy = *assignment.order;
    copy.epoch = epoch;
    copy.input = std::move(input);
    assignment.order = share(std::move(copy));
  }

  const OrderPtr& order = assignment.order;
  assignment.since = now;
  assignment.delivery = ++last_delivery_;
  assignment.unsent = assignment.finished = false;
  pending_.invalidate(to.agent, order->name);

  const WorkKey key{.name = rules_.transfer_name, .id = last_transfer_number_ + 1};
  const bool is_transfer = send_data(to.agent, order, bytes, key, out);
  for (const std::uint32_t before : order->task.after) {
    ResultCopies& result = results_[{order->name.job, before}];
    if (result.holders.contains(to.agent)) continue;
    std::set<AgentId>& destinations = is_transfer ? result.receivers : result.holders;
    destinations.insert(to.agent);
    pending_.invalidate(to.agent, {order->name.job, before});
  }

  if (!is_transfer) return;
  assignment.transfer = ++last_transfer_number_;
  const std::uint64_t whole = rules_.bandwidth.bits_per_second;
  const Bandwidth rate{to.link == 0 ? whole : std::min(to.link, whole)};
  const std::uint64_t link_share = link_share_of_transfer(bytes, rate, rules_.latency, rules_.bundled_handling);
  const bool is_new = transfers_.emplace(assignment.transfer, OrderTransfer{to.agent, order, link_share}).second;
  CONCLAVE_ASSERT(is_new);
  busy_bits_per_second_ += link_share;
}

void OrderSender::end_transfer(Time now, const WorkFinished& end, const Subordinate& to) {
  const OrderTransfer transfer = std::move(transfers_.extract(end.key.id).mapped());
  const TaskName name = transfer.order->name;
  busy_bits_per_second_ -= transfer.link_share;
  CONCLAVE_ASSERT(!transfers_.empty() || busy_bits_per_second_ == 0);

  pending_.invalidate(transfer.to, name);
  for (const std::uint32_t before : transfer.order->task.after) {
    const auto result = results_.find({name.job, before});
    if (result == results_.end() || result->second.receivers.erase(transfer.to) == 0) continue;
    if (end.completed) result->second.holders.insert(transfer.to);
    pending_.invalidate(transfer.to, result->first);
  }

  if (!to.assignments) return;
  const auto assignment = to.assignments->find(name);
  if (assignment == to.assignments->end() || assignment->second.transfer != end.key.id) return;
  assignment->second.transfer = 0;
  assignment->second.since = now;
  assignment->second.delivery = ++last_delivery_;
}

void OrderSender::note_result(AgentId from, const HierarchyResult& result) {
  if (result.completed) {
    ResultCopies& copies = results_[result.name];
    copies.maker = from;
    copies.holders.insert(from);
  }
  pending_.invalidate(from, result.name);
}

void OrderSender::note_reorganisation(const MemberNetwork& network, const std::vector<OrgNode>& nodes) {
  routes_.reset(network, nodes);
  pending_.invalidate_all();
}

void OrderSender::note_restart() {
  transfers_.clear();
  busy_bits_per_second_ = 0;
  pending_.invalidate_all();
  for (auto& [name, result] : results_) result.receivers.clear();
}

void OrderSender::forget_job(std::uint64_t job) {
  results_.erase(results_.lower_bound({job, 0}), results_.lower_bound({job + 1, 0}));
}

}  // namespace conclave
