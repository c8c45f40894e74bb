#include "protocols/consensus/reconnection_watch.hpp"

#include <algorithm>

#include "core/clock.hpp"

namespace conclave {

void ReconnectionWatch::await_next(const View& view, Outbox& out) {
  height_.reset();
  const auto next = std::ranges::upper_bound(times_, true_time(view));
  if (next == times_.end()) return;

  awaited_ = *next;
  out.set_timer(timer_, awaited_ - true_time(view));
}

bool ReconnectionWatch::on_timer(const View& view, std::uint64_t height, bool is_idle, Outbox& out) {
  // A fast clock lets the timer expire early.
  if (true_time(view) < awaited_) {
    out.set_timer(timer_, std::max(awaited_ - true_time(view), kRest));
    return false;
  }

  const bool has_advanced = std::exchange(height_, height) != height;
  if (has_advanced || !is_idle) {
    out.set_timer(timer_, kRest);
    return false;
  }

  await_next(view, out);
  return true;
}

}  // namespace conclave
