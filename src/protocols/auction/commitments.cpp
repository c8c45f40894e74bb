#include "protocols/auction/commitments.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void Commitments::promise(std::uint64_t number, Duration work, Duration spare) {
  // All others together, rounded down by core, take no longer than its spare.
  const Duration others = std::min(spare, Duration::max() / (2 * std::int64_t{cores_}) - Duration(1)) * cores_;
  const Duration most = others + Duration(cores_ - 1) + work;
  all_[number] = {.work = work, .most = most, .since = std::nullopt};
  waiting_ += work;
  most_.insert(most);
}

void Commitments::settle(Promise& promise) {
  if (promise.most) most_.erase(most_.find(*promise.most));
  promise.most.reset();
}

void Commitments::run(std::uint64_t number, Time now) {
  Promise& promise = all_.at(number);
  CONCLAVE_ASSERT(!promise.since);  // each promise leaves the waiting work once
  promise.since = now;
  waiting_ -= promise.work;
  running_.insert(number);
}

void Commitments::end(std::uint64_t number) {
  const auto ended = all_.find(number);
  if (ended == all_.end()) return;
  settle(ended->second);
  if (running_.erase(number) == 0) waiting_ -= ended->second.work;
  all_.erase(ended);
}

Duration Commitments::all_work(Time now) const {
  Duration sum = waiting_;
  for (const std::uint64_t number : running_) {
    const Promise& promise = all_.at(number);
    sum += std::max(Duration::zero(), promise.work - (now - *promise.since));
  }
  return sum;
}

bool Commitments::bears(Time now, Duration work) const {
  return most_.empty() || has_free_core() || all_work(now) + work <= *most_.begin();
}

}  // namespace conclave
