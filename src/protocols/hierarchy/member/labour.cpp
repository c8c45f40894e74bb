#include "protocols/hierarchy/member/labour.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "core/hosting/parallel_note.hpp"
#include "protocols/hierarchy/job_calls.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/team/workforce.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "words/auction/messages.hpp"
#include "words/execution_note.hpp"
#include "words/hierarchy/estimate_note.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

bool Labour::take(const View& view, AgentId manager, const OrderPtr& order, Outbox& out) {
  const auto same = [&](const Item& item) { return item.order->name == order->name; };
  if (order->oldest > oldest_) {
    oldest_ = order->oldest;
    done_.erase(done_.begin(), done_.lower_bound({oldest_, 0}));
    received_.erase(received_.begin(), received_.lower_bound({oldest_, 0}));
  }
  if (done_.contains(order->name) || std::any_of(queue_.begin(), queue_.end(), same)) return false;
  self_ = view.self;
  const auto goes_first = [&](const Item& item) { return item.details().priority >= details_of(order->task).priority; };
  queue_.insert(std::ranges::partition_point(queue_, goes_first), {manager, order, ++arrivals_});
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

std::vector<OrderPtr> Labour::orders() const {
  std::vector<OrderPtr> all;
  for (const Item& item : queue_) all.push_back(item.order);
  return all;
}

bool Labour::ready(const Item& item) const {
  if (item.computation != 0 || !missing_inputs(*item.order).empty()) return false;
  const TaskName before = item.order->follows();
  const auto waits = [&](const Item& other) { return other.order->name == before && other.computation == 0; };
  return before.task == kNoTask || std::ranges::none_of(queue_, waits);
}

bool Labour::has_room(const TaskDetails& details) const {
  const std::optional<std::uint64_t>& memory = truth_.machine.memory;
  return details.cores <= cores_ - running_ && (!memory || details.memory <= *memory - memory_used_);
}

void Labour::vacate(const TaskDetails& details) {
  CONCLAVE_ASSERT(details.cores <= running_ && details.memory <= memory_used_);
  running_ -= details.cores, memory_used_ -= details.memory;
}

void Labour::switch_among(std::vector<RoleSection> roles) {
  roles_ = std::make_shared<WorkerRoles>(std::move(roles), truth_);
}

void Labour::take_roles(const OrgNode& place) {
  if (roles_) roles_->take_place(place);
}

/// False if the task must wait until the running tasks of another role have ended.
bool Labour::take_role_for(const Item& item, Outbox& out) {
  if (!roles_ || !roles_->lacks_role_for(*item.order)) return true;
  std::uint32_t busy = 0;
  for (const Item& other : queue_)
    if (other.computation != 0) busy |= role_bit(*other.order);
  return roles_->change_for(*item.order, busy, out);
}

void Labour::fill_cores(const View& view, Outbox& out) {
  for (auto item = queue_.begin(); item != queue_.end() && running_ < cores_; ++item) {
    if (!ready(*item)) continue;
    if (!has_room(item->details()) || !take_role_for(*item, out)) return;
    begin(view, *item, out);
  }
}

void Labour::annotate(const Item& item, bool withdrawn, Outbox& out) const {
  annotate_execution({.started = item.started,
                      .cores = item.details().cores,
                      .computes = !sells_ && !item.details().calls,
                      .withdrawn = withdrawn},
                     out);
}

void Labour::begin(const View& view, Item& item, Outbox& out) {
  // A worker runs a task only once at a time, and never beyond its cores or its memory.
  CONCLAVE_ASSERT(item.computation == 0 && running_ <= cores_ && has_room(item.details()));
  const HierarchyDelegate& order = *item.order;
  item.began = view.now;
  item.truly_began = true_time(view);
  running_ += item.details().cores, memory_used_ += item.details().memory;
  if (item.left > 0) {
    out.emit(TaskResumed{.job = order.name.job, .task = order.name.task});
    return compute(item, out);
  }
  const bool is_memory_bound = item.details().cores <= cores_ - running_ && !has_room(item.details());
  item.started = share(TaskStarted{.epoch = order.epoch,
                                   .job = order.name.job,
                                   .task = order.name.task,
                                   .manager = item.manager,
                                   .task_name = order.task.name,
                                   .is_memory_bound = is_memory_bound});
  out.put(Emit{item.started});
  if (item.details().calls) annotate(item, false, out);
  if (order.kind != OrderKind::by_role)
    out.emit(FallbackExecuted{.job = order.name.job,
                              .task = order.name.task,
                              .fallback = order.kind == OrderKind::by_manager ? "manager" : "generalist"});
  if (item.details().calls)
    return caller_->begin(view, item.computation = ++computations_,
                          conversation_of(order, model_, *caller_, view.roster), out);
  item.left = flops_of(order);
  compute(item, out);
}

/// Starts the rest of the task, or its next time slice.
void Labour::compute(Item& item, Outbox& out) {
  const TaskDetails& details = item.details();
  const std::uint64_t second = truth_.machine.speed * details.cores;
  const double slice = seconds(std::max(details.time_slice, kTimeSliceMin)) * static_cast<double>(second);
  std::uint64_t piece = item.left;
  if (details.time_slice > Duration() && second > 0)
    piece = std::min(item.left, static_cast<std::uint64_t>(std::clamp(slice, 1.0, 1e19)));
  item.left -= piece;
  item.computation = ++computations_;
  annotate(item, false, out);
  if (details.cores > 1 && second > 0) {
    const RecordPtr execution = share(ExecutionNote{.started = item.started, .cores = details.cores});
    out.emit(WorkControl{.action = WorkControl::Action::annotate,
                         .note = share(ParallelNote{.threads = details.cores, .note = execution})});
  }
  if (sells_)
    out.emit(WorkWanted{.input_bytes = bytes_taken(item.order->task),
                        .result_bytes = item.order->task.bytes,
                        .cores = details.cores,
                        .memory_bytes = details.memory,
                        .priority = details.priority,
                        .skill = item.order->task.skill});
  out.compute({.id = item.computation}, piece);
}

/// Whether a task of a higher priority waits. If its cores had been free, it would have begun.
bool Labour::must_yield(const Item& item) const {
  if (item.details().time_slice <= Duration()) return false;
  for (auto other = queue_.begin(); other->details().priority > item.details().priority; ++other)
    if (ready(*other)) return true;
  return false;
}

void Labour::preempt(const View& view, Item& item, Outbox& out) {
  item.computation = 0;
  item.ran += view.now - item.began;
  item.truly_ran += true_time(view) - item.truly_began;
  vacate(item.details());
  out.emit(TaskPreempted{.job = item.order->name.job, .task = item.order->name.task});
  fill_cores(view, out);
}

std::uint64_t Labour::flops_of(const HierarchyDelegate& order) const {
  const std::uint64_t flops = order.task.actual_flops;
  if (const std::optional<Duration> time = details_of(order.task).time_on(self_); time && truth_.machine.speed > 0) {
    const double ratio = static_cast<double>(flops) / static_cast<double>(std::max<std::uint64_t>(1, order.task.flops));
    const double speed = static_cast<double>(truth_.machine.speed) * details_of(order.task).cores;
    return static_cast<std::uint64_t>(std::clamp(seconds(*time) * ratio * speed + 0.5, 1.0, 1e19));
  }
  return slowed_by_ability(flops, order.task.kind);
}

std::uint64_t Labour::slowed_by_ability(std::uint64_t flops, std::uint32_t kind) const {
  if (kind == kNoSkill) return flops;
  const std::uint64_t has = kind + 1 < truth_.abilities.size() ? truth_.abilities[kind + 1] : 0;
  const std::uint64_t needs = kind < needs_.size() ? needs_[kind] : kAbilityMost;
  if (has >= needs) return flops;
  __extension__ using Wide = unsigned __int128;
  const Wide slowed = has * kSlowdownMax <= needs ? Wide{flops} * kSlowdownMax : Wide{flops} * needs / has;
  return static_cast<std::uint64_t>(std::min(slowed, Wide{kTaskFlopsMax} * 10));
}

/// Returns 0 for a sold task and for a machine of unknown speed.
Duration Labour::expected_time(const HierarchyDelegate& order) const {
  const TaskDetails& details = details_of(order.task);
  if (details.calls) return details.calls->expected;
  if (truth_.machine.speed == 0) return {};
  if (const std::optional<Duration> time = details.time_on(self_)) return *time;
  return work_time(slowed_by_ability(order.task.flops, order.task.kind), truth_.machine.speed) /
         std::max(1u, details.cores);
}

std::vector<Labour::Outlook> Labour::outlook(Time now) const {
  const auto own_time_left = [&](const Item& item) {
    const Duration ran = item.ran + (item.computation != 0 ? now - item.began : Duration());
    const Duration expected = expected_time(*item.order);
    return expected == Duration() ? Duration() : std::chrono::abs(expected - ran);
  };
  const auto share_of_cores = [&](const Item& item) { return own_time_left(item) / cores_ * item.details().cores; };

  // A waiting task follows all running ones, and the waiting ones before it.
  Duration wait{};
  for (const Item& item : queue_)
    if (item.computation != 0) wait = std::min(wait + share_of_cores(item), kLongestDuration);

  std::vector<Outlook> all;
  for (const Item& item : queue_) {
    const bool is_running = item.computation != 0;
    all.push_back({item.order, item.started != nullptr, own_time_left(item) + (is_running ? Duration() : wait)});
    if (!is_running) wait = std::min(wait + share_of_cores(item), kLongestDuration);
  }
  return all;
}

void Labour::say_finished(const HierarchyDelegate& order, const HierarchyResult& result, Duration took,
                          Outbox& out) const {
  const auto [job, task] = order.name;
  out.emit(TaskFinished{.job = job, .task = task, .elapsed = took, .task_name = order.task.name});
  const TaskDetails& details = details_of(order.task);
  if (const AttemptEnd end = details.end_with(result.calls); result.completed && end != AttemptEnd::succeeded)
    out.emit(AttemptFailed{.job = job, .task = task, .attempt = details.attempt, .cause = std::string(text_of(end))});
  if (!result.completed || !details.varies) return;
  if (order.task.actual_flops < order.task.flops)
    out.emit(WorkControl{.action = WorkControl::Action::annotate, .note = share(OverestimateNote{.job = job})});
  if (order.task.actual_flops <= order.task.flops) return;
  const double share = 1 - static_cast<double>(order.task.flops) / static_cast<double>(order.task.actual_flops);
  const Duration excess(static_cast<std::int64_t>(static_cast<double>(took.count()) * share));
  out.emit(EstimateExceeded{.job = job, .task = task, .excess = excess});
}

ResultPtr Labour::finish(const View& view, const WorkFinished& work, Outbox& out) {
  const auto item = std::find_if(queue_.begin(), queue_.end(), [&](const Item& each) {
    return each.computation != 0 && each.computation == work.key.id;
  });
  if (item == queue_.end()) return nullptr;
  item->failed = item->failed || !work.completed;
  if (item->failed || item->left == 0) return conclude(view, item, std::nullopt, out);
  must_yield(*item) ? preempt(view, *item, out) : compute(*item, out);
  return nullptr;
}

ResultPtr Labour::finish(const View& view, const ConversationResult& conversation, Outbox& out) {
  const auto item = std::ranges::find(queue_, conversation.key, &Item::computation);
  if (item == queue_.end()) return nullptr;
  return conclude(view, item, result_of(*item->details().calls, conversation), out);
}

ResultPtr Labour::conclude(const View& view, const std::deque<Item>::iterator& item,
                           const std::optional<CallsResult>& calls, Outbox& out) {
  const bool completed = !item->failed;
  const OrderPtr order = item->order;
  HierarchyResult result;
  result.epoch = order->epoch;
  result.name = order->name;
  result.completed = completed;
  result.worker = view.self;
  result.value = completed ? true_value(order->name) : 0;
  result.elapsed = item->ran + (view.now - item->began);
  result.flops = completed ? flops_of(*order) : 0;
  // No job has a larger result, but a Byzantine manager can order one whose filler would exhaust the memory.
  const std::uint64_t bytes = std::min(order->task.bytes, kResultBytesMax);
  result.output = payload(completed && (!calls || calls->end == AttemptEnd::succeeded) ? bytes : 0);
  result.calls = calls;
  say_finished(*order, result, item->truly_ran + (true_time(view) - item->truly_began), out);
  vacate(item->details());
  queue_.erase(item);
  const ResultPtr shared = completed ? view.crypto.sign(std::move(result)) : share(std::move(result));
  if (completed) done_[order->name] = shared;
  fill_cores(view, out);
  return shared;
}

ResultPtr Labour::drop(const View& view, TaskName name, Outbox& out) {
  const std::vector<ResultPtr> efforts = drop(view, std::vector{name}, out);
  return efforts.empty() ? nullptr : efforts.front();
}

std::vector<ResultPtr> Labour::drop(const View& view, const std::vector<TaskName>& names, Outbox& out) {
  std::vector<ResultPtr> efforts;
  for (const TaskName name : names)
    if (ResultPtr effort = remove(view, name, out)) efforts.push_back(std::move(effort));
  fill_cores(view, out);  // even a waiting task may have held others up
  return efforts;
}

std::vector<OrderPtr> Labour::release(const View& view, const HierarchyReclaim& request, Outbox& out) {
  std::vector<OrderPtr> orders;
  for (auto item = queue_.end(); item != queue_.begin() && queue_.size() > 1 && orders.size() < request.most;) {
    if ((--item)->started || !std::ranges::binary_search(request.names, item->order->name)) continue;
    orders.push_back(item->order);
    item = queue_.erase(item);
  }
  fill_cores(view, out);
  return orders;
}

ResultPtr Labour::remove(const View& view, TaskName name, Outbox& out) {
  const auto item = std::find_if(queue_.begin(), queue_.end(), [&](const Item& i) { return i.order->name == name; });
  if (item == queue_.end()) return nullptr;
  const bool under_way = item->computation != 0;
  const OrderPtr order = item->order;
  if (under_way && item->details().calls) caller_->cancel(view, item->computation, out);
  if (under_way && !item->details().calls) out.cancel_work({.id = item->computation});
  if (item->started) {
    annotate(*item, true, out);
    out.emit(TaskStopped{.job = name.job, .task = name.task});
  }
  queue_.erase(item);
  if (!under_way) return nullptr;
  vacate(details_of(order->task));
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
    const bool stays =
        queue_.size() < kept || item.computation != 0 || item.left > 0 || item.order->kind == OrderKind::by_manager;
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

std::vector<TaskName> Labour::running() const {
  std::vector<TaskName> names;
  for (const Item& item : queue_)
    if (item.computation != 0) names.push_back(item.order->name);
  std::ranges::sort(names);
  return names;
}

bool Labour::runs_in_order_of_arrival() const {
  std::uint64_t last_running = 0;
  const Item* first_waiting = nullptr;
  for (const Item& item : queue_) {
    if (item.computation != 0) last_running = std::max(last_running, item.arrival);
    if (item.computation == 0 && (!first_waiting || item.arrival < first_waiting->arrival)) first_waiting = &item;
  }
  return !first_waiting ||
         (last_running < first_waiting->arrival && running_ + first_waiting->details().cores > cores_);
}

void Labour::restart(const View& view, Outbox& out) {
  for (Item& item : queue_) {
    if (item.details().calls) continue;
    if (item.computation != 0) vacate(item.details());
    item = {item.manager, item.order, item.arrival};
  }
  fill_cores(view, out);
}

std::vector<OrderPtr> Labour::abandon() {
  std::vector<OrderPtr> orders;
  for (const Item& item : std::exchange(queue_, {})) {
    const bool under_way = item.computation != 0;
    if (under_way && item.details().calls) {
      queue_.push_back(item);
      continue;
    }
    if (under_way) vacate(item.details());
    orders.push_back(item.order);
  }
  return orders;
}

}  // namespace conclave
