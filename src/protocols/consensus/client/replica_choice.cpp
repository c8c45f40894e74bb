#include "protocols/consensus/client/replica_choice.hpp"

#include <algorithm>
#include <utility>

#include "core/backoff.hpp"
#include "core/estimate.hpp"

namespace conclave {

ReplicaChoice::ReplicaChoice(std::vector<Duration> distances, std::uint64_t first_turn, Duration retry)
    : distances_(std::move(distances)), retry_(retry), turn_(first_turn), avoided_(distances_.size()) {}

std::vector<std::uint32_t> ReplicaChoice::usable() const {
  std::vector<std::uint32_t> ranks;
  for (std::uint32_t rank = 0; rank < distances_.size(); rank++)
    if (!avoided_[rank]) ranks.push_back(rank);
  return ranks;
}

Duration ReplicaChoice::distance(std::uint32_t rank) const {
  return members_ && members_->weight(rank) == 0 ? Duration::max() : distances_[rank];
}

void ReplicaChoice::prefer_members(const Stake& members) {
  if (std::exchange(members_, &members) != &members) nearest_.clear();
}

std::uint32_t ReplicaChoice::next() {
  if (nearest_.empty()) {
    nearest_ = usable();
    const Duration least = distance(std::ranges::min(nearest_, {}, [&](std::uint32_t r) { return distance(r); }));
    std::erase_if(nearest_, [&](std::uint32_t rank) { return distance(rank) > least; });
  }
  return nearest_[turn_++ % nearest_.size()];
}

std::uint32_t ReplicaChoice::least_loaded(const std::vector<std::uint32_t>& open) {
  std::uint32_t best = next();
  for (std::size_t i = 0; i < nearest_.size(); i++)
    if (const std::uint32_t rank = nearest_[(turn_ + i) % nearest_.size()]; open[rank] < open[best]) best = rank;
  return best;
}

std::vector<std::uint32_t> ReplicaChoice::several(std::uint64_t count) {
  std::vector<std::uint32_t> ranks = usable();
  std::rotate(ranks.begin(), ranks.begin() + static_cast<std::ptrdiff_t>(turn_++ % ranks.size()), ranks.end());
  std::ranges::stable_sort(ranks, {}, [&](std::uint32_t rank) { return distance(rank); });
  ranks.resize(std::min<std::uint64_t>(count, ranks.size()));
  std::ranges::sort(ranks);
  return ranks;
}

void ReplicaChoice::avoid(std::uint32_t rank, Time now) {
  constexpr std::uint64_t kFirstWaitInRetries = 8;
  if (avoided_[rank] || avoided_.size() == 1) return;

  if (avoided_count_ + 1 == avoided_.size()) {  // the fault is probably not with single replicas
    avoided_.assign(avoided_.size(), false);
    avoided_count_ = 0;
    timeouts_.clear();
  }

  avoided_[rank] = true;
  avoided_count_++;
  Timeouts& timeouts = timeouts_[rank];
  timeouts.avoided_until = now + backed_off(repeated(retry_, kFirstWaitInRetries), timeouts.count++);
  nearest_.clear();
}

void ReplicaChoice::heard(std::uint32_t rank, Time now) {
  if (!avoided_[rank] || now < timeouts_[rank].avoided_until) return;
  avoided_[rank] = false;
  avoided_count_--;
  nearest_.clear();
}

void ReplicaChoice::heard_from_all(Time now) {
  if (avoided_count_ == 0) return;
  for (const auto& [rank, timeouts] : timeouts_) heard(rank, now);
}

}  // namespace conclave
