#include "protocols/hierarchy/labour.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

bool Labour::take(const View& view, AgentId manager, const OrderPtr& order, Outbox& out) {
  const auto same = [&](const Item& item) { return item.order->name == order->name; };
  if (order->oldest > oldest_) done_.erase(done_.begin(), done_.lower_bound({oldest_ = order->oldest, 0}));
  if (done_.contains(order->name) || std::any_of(queue_.begin(), queue_.end(), same)) return false;
  queue_.push_back({manager, order});
  if (queue_.size() == 1) begin(view, out);
  return true;
}

void Labour::begin(const View& view, Outbox& out) {
  const HierarchyDelegate& order = *queue_.front().order;
  began_ = view.now;
  out.emit(TaskStarted{.epoch = order.epoch,
                       .job = order.name.job,
                       .task = order.name.task,
                       .manager = queue_.front().manager,
                       .task_name = order.task.name});
  if (order.kind != OrderKind::by_role)
    out.emit(FallbackExecuted{.job = order.name.job,
                              .task = order.name.task,
                              .fallback = order.kind == OrderKind::by_manager ? "manager" : "generalist"});
  left_ = flops_of(order);
  compute(out);
}

void Labour::compute(Outbox& out) {
  constexpr std::uint64_t kPiecesMost = 16;  // of a task, each of which takes a second or more
  const std::uint64_t whole = flops_of(*queue_.front().order), second = truth_.machine.speed;
  const std::uint64_t piece = second == 0 ? left_ : std::min(left_, std::max(second, whole / kPiecesMost + 1));
  left_ -= piece;
  out.compute({.id = ++computations_}, piece);
}

std::uint64_t Labour::flops_of(const HierarchyDelegate& order) const {
  const std::uint64_t flops = order.task.actual_flops;
  const std::uint32_t kind = order.task.kind;
  if (kind == kNoSkill) return flops;
  const std::uint64_t has = kind + 1 < truth_.abilities.size() ? truth_.abilities[kind + 1] : 0;
  const std::uint64_t needs = kind < needs_.size() ? needs_[kind] : kAbilityMost;
  if (has >= needs) return flops;
  if (has * kSlowdownMax <= needs) return flops * kSlowdownMax;
  return flops / has * needs + flops % has * needs / has;
}

ResultPtr Labour::finish(const View& view, const WorkFinished& work, Outbox& out) {
  if (queue_.empty() || work.key.id != computations_) return nullptr;
  if (work.completed && left_ > 0) return compute(out), nullptr;
  const OrderPtr order = queue_.front().order;
  queue_.pop_front();
  HierarchyResult result;
  result.epoch = order->epoch;
  result.name = order->name;
  result.completed = work.completed;
  result.worker = view.self;
  result.value = work.completed ? true_value(order->name) : 0;
  result.elapsed = view.now - began_;
  result.flops = work.completed ? flops_of(*order) : 0;
  result.output = payload(work.completed ? order->task.bytes : 0);
  out.emit(TaskFinished{
      .job = order->name.job, .task = order->name.task, .elapsed = result.elapsed, .task_name = order->task.name});
  const ResultPtr shared = work.completed ? view.crypto.sign(std::move(result)) : share(std::move(result));
  if (work.completed) done_[order->name] = shared;
  if (!queue_.empty()) begin(view, out);
  return shared;
}

ResultPtr Labour::drop(const View& view, TaskName name, Outbox& out) {
  const auto item = std::find_if(queue_.begin(), queue_.end(), [&](const Item& i) { return i.order->name == name; });
  if (item == queue_.end()) return nullptr;
  const bool under_way = item == queue_.begin();
  const OrderPtr order = item->order;
  queue_.erase(item);
  if (!under_way) return nullptr;
  computations_++;  // so that its end is not heard
  if (!queue_.empty()) begin(view, out);
  HierarchyResult effort;
  effort.epoch = order->epoch;
  effort.name = name;
  effort.called_off = true;
  effort.worker = view.self;
  effort.flops = flops_of(*order);
  return view.crypto.sign(std::move(effort));
}

std::vector<OrderPtr> Labour::shed(std::size_t kept) {
  std::vector<OrderPtr> orders;
  for (const Item& item : std::exchange(queue_, {})) {
    const bool stays = queue_.size() < kept || item.order->kind == OrderKind::by_manager;
    stays ? queue_.push_back(item) : orders.push_back(item.order);
  }
  return orders;
}

void Labour::renew(AgentId manager, Epoch epoch) {
  for (Item& item : queue_) {
    HierarchyDelegate order = *item.order;
    order.epoch = epoch;
    item = {manager, share(std::move(order))};
  }
}

ResultPtr Labour::done(TaskName name) const {
  const auto known = done_.find(name);
  return known == done_.end() ? nullptr : known->second;
}

std::vector<TaskName> Labour::held() const {
  std::vector<TaskName> names;
  for (const Item& item : queue_) names.push_back(item.order->name);
  std::sort(names.begin(), names.end());
  return names;
}

void Labour::restart(const View& view, Outbox& out) {
  if (!queue_.empty()) begin(view, out);
}

}  // namespace conclave
