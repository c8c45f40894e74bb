#include "protocols/auction/cbba/work.hpp"

#include <algorithm>
#include <string>

#include "words/auction/events.hpp"
#include "words/execution_note.hpp"

namespace conclave {

void BundleWork::mark(const View& view, std::uint64_t task, bool done, Outbox& out) const {
  if (moves(view)) mark_task(view, "task " + std::to_string(task), to_point(source_.place(task)), done, out);
}

void BundleWork::add(const Item& item, Outbox& out) {
  items_.push_back(item);
  out.emit(TaskHeld{.task = item.task});
}

void BundleWork::drop(const View& view, std::uint64_t task, std::string_view reason, Outbox& out) {
  const auto item = std::ranges::find(items_, task, &Item::task);
  if (item == items_.begin() && std::exchange(under_way_, false)) {
    if (std::exchange(computing_, false)) out.cancel_work({.id = left_});
    out.cancel_timer({.name = CbbaTimer::kArrival, .id = left_++});
    if (moves(view)) request_move(view, {.to = position_of(view)}, out);
  }

  off_plan_ = true;
  items_.erase(item);
  out.emit(TaskLeft{.task = task, .reason = std::string(reason)});
}

void BundleWork::proceed(const View& view, Outbox& out) {
  while (!under_way_ && !items_.empty()) {
    under_way_ = true;
    travel_left_ = Duration::max();
    if (const std::optional<Duration> travel = items_.front().travel)
      out.set_timer({.name = CbbaTimer::kArrival, .id = left_}, moves(view) ? set_out(view, *travel, out) : *travel);
    else
      work(view, out);
  }
}

Duration BundleWork::set_out(const View& view, Duration planned, Outbox& out) const {
  const Point2 here = position_of(view), home = to_point(source_.home());
  const Point2 goal = to_point(source_.place(items_.front().task));
  const auto fits = [&](Duration needed) { return !off_plan_ || needed <= planned + kRounding; };
  const double speed = view.body->speed;

  if (source_.travel() == Travel::shuttle && fits(travel_time(here, home, speed) + travel_time(home, goal, speed))) {
    request_move(view, {.to = home}, out);
    request_move(view, {.to = goal, .appended = true}, out);
    return planned;
  }

  request_move(view, {.to = goal}, out);
  const Duration needed = travel_time(here, goal, speed);
  return fits(needed) ? planned : needed;
}

void BundleWork::on_arrival(const View& view, Outbox& out) {
  if (under_way_ && view.clock && moves(view)) {  // a fast clock ends the wait before the journey
    off_plan_ = true;
    const Duration left = set_out(view, {}, out);
    if (left > kRounding && left < std::exchange(travel_left_, left))
      return out.set_timer({.name = CbbaTimer::kArrival, .id = left_}, left);
  }

  if (under_way_) work(view, out);
  proceed(view, out);
}

void BundleWork::on_finished(const View& view, const WorkFinished& work, Outbox& out) {
  if (!under_way_ || work.key.id != left_) return;
  end_first(view, work.completed, out);
  proceed(view, out);
}

void BundleWork::begin_again(const View& view, Outbox& out) {
  off_plan_ = true;
  under_way_ = computing_ = false;
  proceed(view, out);
}

void BundleWork::work(const View& view, Outbox& out) {
  const Item& item = items_.front();
  if (item.operations == 0) return end_first(view, true, out);

  const RecordPtr begun = share(TaskBegun{.task = item.task});
  out.put(Emit{begun});
  annotate_execution({.started = begun}, out);
  computing_ = true;
  out.compute({.id = left_}, item.operations);
}

void BundleWork::end_first(const View& view, bool executed, Outbox& out) {
  const std::uint64_t task = items_.front().task;
  items_.pop_front();
  under_way_ = computing_ = false;
  left_++;

  mark(view, task, executed, out);
  if (moves(view) && source_.travel() == Travel::shuttle) request_move(view, {.to = to_point(source_.home())}, out);
  ended_.push_back({task, executed});
  out.emit(TaskLeft{.task = task, .executed = executed, .reason = executed ? "done" : "the computation failed"});
}

}  // namespace conclave
