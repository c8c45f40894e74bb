// Finds the event with which each auction ends.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "observers/checkers/auction_book.hpp"
#include "words/auction/missed.hpp"

namespace conclave {

class AuctionEnds {
 public:
  static bool reads_record(const RecordType& kind) {
    return is_kind_among<AuctionOpened, TaskClosed, TaskPutOff>(kind);
  }

  /// Returns the auction whose last task this event has closed or put off. Requires an emitted event.
  std::optional<AuctionName> observe(const Event& event) {
    if (const auto* opened = event.record->as<AuctionOpened>())
      calls_.try_emplace({event.agent, opened->auction}, std::static_pointer_cast<const AuctionOpened>(event.record));
    if (const auto* closed = event.record->as<TaskClosed>())
      return end_task({event.agent, closed->auction}, closed->task);
    if (const auto* later = event.record->as<TaskPutOff>()) return end_task({event.agent, later->auction}, later->task);
    return std::nullopt;
  }

  /// The auction cannot end again until it is opened again.
  void forget(const AuctionName& name) { calls_.erase(name); }

 private:
  std::optional<AuctionName> end_task(const AuctionName& name, std::uint64_t task) {
    const auto call = calls_.find(name);
    if (call == calls_.end()) return std::nullopt;
    const std::vector<AuctionTask>& tasks = call->second->tasks;
    if (std::ranges::find(tasks, task, &AuctionTask::number) == tasks.end()) return std::nullopt;

    std::set<std::uint64_t>& ended = ended_tasks_[name];
    ended.insert(task);
    if (ended.size() < tasks.size()) return std::nullopt;
    ended_tasks_.erase(name);
    return name;
  }

  std::map<AuctionName, std::shared_ptr<const AuctionOpened>> calls_;
  std::map<AuctionName, std::set<std::uint64_t>> ended_tasks_;  ///< Only auctions that have not ended have an entry.
};

}  // namespace conclave
