#include "protocols/hierarchy/member/labour.hpp"

#include <algorithm>
#include <utility>

#include "core/clock.hpp"

namespace conclave {

bool Labour::take(const View& view, AgentId manager, const OrderPtr& order, Outbox& out) {
  const auto same = [&](const Item& item) { return item.order->name == order->name; };
  if (order->oldest > oldest_) {
    oldest_ = order->oldest;
    done_.erase(done_.begin(), done_.lower_bound({oldest_, 0}));
    received_.erase(received_.begin(), received_.lower_bound({oldest_, 0}));
  }
  if (done_.contains(order->name) || std::any_of(queue_.begin(), queue_.end(), same)) return false;
  queue_.push_back({manager, order});
  fill_cores(view, out);
  return true;
}

std::vector<std::uint32_t> Labour::missing_inputs(const HierarchyDelegate& order) const {
  std::vector<std::uint32_t> missing;
  for (std::uint32_t i = 0; direct_data_ && i < order.task.after.size() && i < order.task.takes.size(); i++) {
    const TaskName input{order.name.job, order.task.after[i]};
    if (order.task.takes[i] > kBulkBytes && !done_.contains(input) && !received_.contains(input)) missing.push_back(i);
  }
  return missing;
}

void Labour::receive(const View& view, TaskName result, Outbox& out) {
  if (received_.insert(result).second) fill_cores(view, out);
}

std::vector<OrderPtr> Labour::queued() const {
  std::vector<OrderPtr> orders;
  for (const Item& item : queue_)
    if (item.computation == 0) orders.push_back(item.order);
  return orders;
}

void Labour::fill_cores(const View& view, Outbox& out) {
  for (auto item = queue_.begin(); item != queue_.end() && running_ < cores_; ++item)
    if (item->computation == 0 && missing_inputs(*item->order).empty()) begin(view, *item, out);
}

void Labour::begin(const View& view, Item& item, Outbox& out) {
  const HierarchyDelegate& order = *item.order;
  item.began = view.now;
  item.truly_began = true_time(view);
  running_++;
  out.emit(TaskStarted{.epoch = order.epoch,
                       .job = order.name.job,
                       .task = order.name.task,
                       .manager = item.manager,
                       .task_name = order.task.name});
  if (order.kind != OrderKind::by_role)
    out.emit(FallbackExecuted{.job = order.name.job,
                              .task = order.name.task,
                              .fallback = order.kind == OrderKind::by_manager ? "manager" : "generalist"});
  item.left = flops_of(order);
  compute(item, out);
}

void Labour::compute(Item& item, Outbox& out) {
  constexpr std::uint64_t kPiecesMost = 16;  // of a task, each of which takes a second or more
  const std::uint64_t whole = flops_of(*item.order), second = truth_.machine.speed;
  const std::uint64_t piece = second == 0 ? item.left : std::min(item.left, std::max(second, whole / kPiecesMost + 1));
  item.left -= piece;
  item.computation = ++computations_;
  out.compute({.id = item.computation}, piece);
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
  const auto item =
      std::find_if(queue_.begin(), queue_.end(), [&](const Item& each) { return each.computation == work.key.id; });
  if (item == queue_.end()) return nullptr;
  if (work.completed && item->left > 0) return compute(*item, out), nullptr;
  const OrderPtr order = item->order;
  const Time began = item->began;
  const Duration took = true_time(view) - item->truly_began;
  queue_.erase(item);
  running_--;
  HierarchyResult result;
  result.epoch = order->epoch;
  result.name = order->name;
  result.completed = work.completed;
  result.worker = view.self;
  result.value = work.completed ? true_value(order->name) : 0;
  result.elapsed = view.now - began;
  result.flops = work.completed ? flops_of(*order) : 0;
  result.output = payload(work.completed ? order->task.bytes : 0);
  out.emit(
      TaskFinished{.job = order->name.job, .task = order->name.task, .elapsed = took, .task_name = order->task.name});
  const ResultPtr shared = work.completed ? view.crypto.sign(std::move(result)) : share(std::move(result));
  if (work.completed) done_[order->name] = shared;
  fill_cores(view, out);
  return shared;
}

ResultPtr Labour::drop(const View& view, TaskName name, Outbox& out) {
  const auto item = std::find_if(queue_.begin(), queue_.end(), [&](const Item& i) { return i.order->name == name; });
  if (item == queue_.end()) return nullptr;
  const bool under_way = item->computation != 0;
  const OrderPtr order = item->order;
  queue_.erase(item);
  if (!under_way) return nullptr;
  computations_++;  // so that its end is not heard
  running_--;
  fill_cores(view, out);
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
    const bool stays = queue_.size() < kept || item.computation != 0 || item.order->kind == OrderKind::by_manager;
    stays ? queue_.push_back(item) : orders.push_back(item.order);
  }
  return orders;
}

void Labour::renew(AgentId manager, Epoch epoch) {
  for (Item& item : queue_) {
    HierarchyDelegate order = *item.order;
    order.epoch = epoch;
    item.manager = manager;
    item.order = share(std::move(order));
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
  for (Item& item : queue_) item.computation = 0;
  running_ = 0;
  fill_cores(view, out);
}

}  // namespace conclave
