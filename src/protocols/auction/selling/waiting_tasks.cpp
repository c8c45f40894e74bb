#include "protocols/auction/selling/waiting_tasks.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

void WaitingTasks::add(Rank rank, std::set<AgentId> unsuitable, std::uint64_t last_auction) {
  if (!in_use()) {  // the auctions that are open form the first turn
    results_ = {};
    in_turn_ = true;
    last_auction_ = last_auction;
  }

  remove(rank.task);
  ranks_.emplace(rank.task, rank);
  tasks_.emplace(rank, std::move(unsuitable));
}

void WaitingTasks::remove(std::uint64_t task) {
  if (const auto entry = ranks_.extract(task)) tasks_.erase(entry.mapped());
}

bool WaitingTasks::turn_is_over(const std::set<std::uint64_t>& reserving) const {
  return reserving.empty() || *reserving.begin() > last_auction_;
}

std::vector<std::uint64_t> WaitingTasks::begin_turn(std::uint64_t first) {
  const std::size_t calls =
      std::max<std::size_t>(1, results_.with_spare == results_.calls ? 2 * results_.calls : results_.awards);
  std::vector<std::uint64_t> others = promising(calls);
  std::erase(others, first);
  if (others.size() == calls) others.pop_back();

  results_ = {};
  in_turn_ = true;
  return others;
}

void WaitingTasks::note(const CallResult& result) {
  if (!in_use()) return;

  results_.calls++;
  results_.awards += result.awarded;
  results_.with_spare += result.spare;
  results_.freed |= result.awarded;
  if (result.awarded) return;

  results_.idle.insert(result.idle.begin(), result.idle.end());
  results_.outdated |= result.outdated;
  if (result.outdated) return;
  results_.all_busy |= result.idle.empty();
  results_.only_own = result.only_own;
}

WaitingTasks::Next WaitingTasks::next() {
  in_turn_ = false;
  if (tasks_.empty()) return {};
  if (const std::vector<std::uint64_t> first = promising(1); !first.empty()) return {first.front(), Delay::none};
  return {tasks_.begin()->first.task, results_.only_own ? Delay::poll : Delay::backoff};
}

std::vector<std::uint64_t> WaitingTasks::promising(std::size_t count) const {
  const bool any = results_.freed || (results_.outdated && !results_.all_busy && results_.idle.empty());

  std::vector<std::uint64_t> found;
  if (!any && results_.idle.empty()) return found;
  for (auto entry = tasks_.begin(); entry != tasks_.end() && found.size() < count; ++entry)
    if (any || !std::ranges::includes(entry->second, results_.idle)) found.push_back(entry->first.task);
  return found;
}

}  // namespace conclave
