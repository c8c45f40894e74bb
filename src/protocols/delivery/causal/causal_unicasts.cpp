#include "protocols/delivery/causal/causal_unicasts.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace conclave {

namespace {

[[gnu::always_inline]] inline bool stream_precedes(const CausalCount& one, const CausalCount& other) {
  if (one.to != other.to) return one.to < other.to;
  return one.receivers != other.receivers ? one.receivers < other.receivers : one.from < other.from;
}

CausalCount as_unicast(const CausalCount& count) {
  return {count.to, 1, count.from, count.count};
}

/// Moves `at` to the position that the stream of `count` has or would have, and returns whether it is there. This is
/// fastest if that position is shortly after `at`.
bool search_stream(const CausalCounts& counts, std::size_t& at, const CausalCount& count) {
  std::size_t low = at > 0 && stream_precedes(counts[at - 1], count) ? at : 0, high = low;
  for (std::size_t step = 1; high < counts.size() && stream_precedes(counts[high], count); step *= 2) {
    low = high + 1;
    high = std::min(high + step, counts.size());
  }

  const auto is_before = [&](const CausalCount& each) { return stream_precedes(each, count); };
  at = static_cast<std::size_t>(std::partition_point(counts.data() + low, counts.data() + high, is_before) -
                                counts.data());
  return at < counts.size() && !stream_precedes(count, counts[at]);
}

/// Works like search_stream(), but needs no search if the stream is the next one, as it mostly is in a header.
[[gnu::always_inline]] inline bool seek_stream(const CausalCounts& counts, std::size_t& at, const CausalCount& count) {
  if (at + 1 >= counts.size()) return search_stream(counts, at, count);
  const CausalCount& next = counts[at + 1];
  if (next.from == count.from && next.to == count.to && next.receivers == count.receivers) {
    at++;
    return true;
  }

  const bool is_in_same_gap = at > 0 && stream_precedes(count, counts[at]) && stream_precedes(counts[at - 1], count);
  return !is_in_same_gap && search_stream(counts, at, count);
}

/// Raises `counts` to at least `others`, which a Byzantine sender may have put in any order.
void raise_counts(CausalCounts& counts, const CausalCounts& others) {
  CausalCounts absent;
  const auto insert_absent = [&] {
    const auto middle = counts.insert(counts.end(), absent.begin(), absent.end());
    std::inplace_merge(counts.begin(), middle, counts.end(),
                       [](const CausalCount& one, const CausalCount& other) { return stream_precedes(one, other); });
    absent.clear();
  };

  std::size_t at = 0;
  for (const CausalCount& other : others) {
    if (!absent.empty() && !stream_precedes(absent.back(), other)) insert_absent();
    if (seek_stream(counts, at, other)) {
      counts[at].count = std::max(counts[at].count, other.count);
    } else {
      absent.push_back(other);
    }
  }
  insert_absent();
}

}  // namespace

CausalCounts OverdueUnicasts::sent_by(AgentId sender) const {
  CausalCounts counts;
  std::ranges::copy_if(counts_, std::back_inserter(counts),
                       [sender](const CausalCount& count) { return count.from == sender; });
  return counts;
}

void OverdueUnicasts::add(const CausalCount& count) {
  add_all({&count, 1});
}

void OverdueUnicasts::retire(const CausalCount& count) {
  retire_all({&count, 1});
}

bool OverdueUnicasts::retired(const CausalCount& count) const {
  return seek_stream(retired_, retired_hint_, as_unicast(count)) && count.count <= retired_[retired_hint_].count;
}

void OverdueUnicasts::add_all(std::span<const CausalCount> counts) {
  CausalCounts news;
  std::size_t at = 0;
  for (const CausalCount& count : counts) {
    const bool is_known = seek_stream(counts_, at, count) && count.count <= counts_[at].count;
    if (!is_known && !retired(count)) news.push_back(count);
  }
  raise_counts(counts_, news);
}

void OverdueUnicasts::retire_all(std::span<const CausalCount> counts) {
  CausalCounts unicasts(counts.size());
  std::ranges::transform(counts, unicasts.begin(), as_unicast);
  raise_counts(retired_, unicasts);

  std::vector<std::size_t> ended;
  std::size_t at = 0;
  for (const CausalCount& count : counts)
    if (seek_stream(counts_, at, count) && retired(counts_[at])) ended.push_back(at);
  if (ended.empty()) return;

  std::ranges::sort(ended);
  ended.push_back(counts_.size());
  CausalCount* kept_end = counts_.data() + ended.front();
  for (std::size_t i = 1; i < ended.size(); i++)
    if (ended[i - 1] < ended[i])
      kept_end = std::copy(counts_.data() + ended[i - 1] + 1, counts_.data() + ended[i], kept_end);
  counts_.resize(static_cast<std::size_t>(kept_end - counts_.data()));
}

void OverdueUnicasts::forget_former_lives(const CausalKnowledge& knowledge) {
  std::erase_if(counts_, [&](const CausalCount& count) { return count.count <= knowledge.life(count.from); });
}

std::uint64_t UnconfirmedUnicasts::add(AgentId to, Time now, OverdueUnicasts& overdue) {
  Receiver& receiver = receivers_[to];
  receiver.last = std::max(receiver.last, epoch_) + 1;
  if (receiver.silent) {
    expire(to, overdue);
  } else {
    open_[to] = receiver.last;
    copies_.push_back({serial_, &receiver, to, receiver.last, now});
  }
  return receiver.last;
}

std::uint64_t UnconfirmedUnicasts::last(AgentId to) const {
  const auto receiver = receivers_.find(to);
  return receiver == receivers_.end() ? 0 : receiver->second.last;
}

void UnconfirmedUnicasts::confirm(AgentId to, std::uint64_t number, OverdueUnicasts& overdue) {
  const auto known = receivers_.find(to);
  if (known == receivers_.end() || number <= epoch_ || number > known->second.last) return;

  Receiver& receiver = known->second;
  receiver.silent = false;
  if (receiver.overdue > 0) overdue.retire({to, 1, self_, number});
  if (receiver.overdue <= number) receiver.overdue = 0;
  close(to, receiver, number);
}

void UnconfirmedUnicasts::expire(AgentId to, OverdueUnicasts& overdue) {
  Receiver& receiver = receivers_[to];
  if (receiver.closed >= receiver.last) return;
  receiver.silent = true;
  receiver.overdue = receiver.last;
  overdue.add({to, 1, self_, receiver.last});
  close(to, receiver, receiver.last);
}

void UnconfirmedUnicasts::expire_until(Time sent, OverdueUnicasts& overdue) {
  while (!copies_.empty() && copies_.front().sent <= sent) expire(copies_.front().to, overdue);
}

void UnconfirmedUnicasts::close(AgentId to, Receiver& receiver, std::uint64_t number) {
  receiver.closed = std::max(receiver.closed, number);
  if (receiver.closed == receiver.last) open_.erase(to);
  while (!copies_.empty() && copies_.front().number <= copies_.front().receiver->closed) copies_.pop_front();
}

}  // namespace conclave
