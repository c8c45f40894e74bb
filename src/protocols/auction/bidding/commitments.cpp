#include "protocols/auction/bidding/commitments.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void Commitments::promise(std::uint64_t number, Duration work, Duration spare) {
  // The work of all other promises, divided among the cores and rounded down, must fit into the spare time.
  const Duration others = std::min(spare, Duration::max() / (2 * std::int64_t{cores_}) - Duration(1)) * cores_;
  const Duration most = others + Duration(cores_ - 1) + work;

  CONCLAVE_ASSERT(!contains(number));
  if (recent_count_ == recent_.size()) indexed(recent_.front().number);
  recent_[recent_count_++] = {number, work, most};
  waiting_ += work;
}

std::uint32_t Commitments::position(std::uint64_t number) const {
  std::uint32_t at = 0;
  while (at < recent_count_ && recent_[at].number != number) at++;
  return at;
}

Commitments::Promise& Commitments::indexed(std::uint64_t number) {
  if (const std::uint32_t at = position(number); at < recent_count_) {
    all_[number] = {.work = recent_[at].work, .most = recent_[at].most, .since = std::nullopt};
    most_.insert(recent_[at].most);
    recent_[at] = recent_[--recent_count_];
  }
  return all_.at(number);
}

void Commitments::settle(Promise& promise) {
  if (promise.most) most_.erase(most_.find(*promise.most));
  promise.most.reset();
}

void Commitments::run(std::uint64_t number, Time now) {
  Promise& promise = indexed(number);
  CONCLAVE_ASSERT(!promise.since);  // each promise leaves the waiting work once
  promise.since = now;
  waiting_ -= promise.work;
  running_.insert(number);
}

void Commitments::end(std::uint64_t number) {
  if (const std::uint32_t at = position(number); at < recent_count_) {
    waiting_ -= recent_[at].work;
    recent_[at] = recent_[--recent_count_];
    return;
  }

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
  if (has_free_core()) return true;

  Duration most = most_.empty() ? Duration::max() : *most_.begin();
  for (std::uint32_t at = 0; at < recent_count_; at++) most = std::min(most, recent_[at].most);
  return all_work(now) + work <= most;
}

}  // namespace conclave
