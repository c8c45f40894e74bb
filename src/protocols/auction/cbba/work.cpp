#include "protocols/auction/cbba/work.hpp"

#include <algorithm>

#include "words/auction/events.hpp"

namespace conclave {

void BundleWork::add(const Item& item, Outbox& out) {
  items_.push_back(item);
  out.emit(TaskHeld{.task = item.task});
}

void BundleWork::drop(std::uint64_t task, std::string_view reason, Outbox& out) {
  const auto item = std::ranges::find(items_, task, &Item::task);
  if (item == items_.begin() && std::exchange(under_way_, false)) out.cancel_timer({.name = kArrival, .id = left_++});
  items_.erase(item);
  out.emit(TaskLeft{.task = task, .reason = std::string(reason)});
}

void BundleWork::proceed(Outbox& out) {
  while (!under_way_ && !items_.empty()) {
    under_way_ = true;
    if (const std::optional<Duration> travel = items_.front().travel)
      out.set_timer({.name = kArrival, .id = left_}, *travel);
    else
      work(out);
  }
}

void BundleWork::on_arrival(Outbox& out) {
  if (under_way_) work(out);
  proceed(out);
}

void BundleWork::on_finished(const WorkFinished& work, Outbox& out) {
  if (!under_way_ || work.key.id != left_) return;
  end_first(work.completed, out);
  proceed(out);
}

void BundleWork::begin_again(Outbox& out) {
  under_way_ = false;
  proceed(out);
}

void BundleWork::work(Outbox& out) {
  const Item& item = items_.front();
  if (item.operations == 0) return end_first(true, out);
  out.emit(TaskBegun{.task = item.task});
  out.compute({.id = left_}, item.operations);
}

void BundleWork::end_first(bool executed, Outbox& out) {
  const std::uint64_t task = items_.front().task;
  items_.pop_front();
  under_way_ = false;
  left_++;
  ended_.push_back({task, executed});
  out.emit(TaskLeft{.task = task, .executed = executed, .reason = executed ? "done" : "the computation failed"});
}

}  // namespace conclave
