// The stages of auctioned tasks: their calls, their awards, and the events of the last winner.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "observers/ledgers/work_stages.hpp"

namespace conclave {

class SaleStageLog {
 public:
  static bool reads_record(const RecordType& type);
  void observe(const Event& event);

  bool empty() const { return sales_.empty(); }
  /// Returns the task that the auctioneer has last closed as done, if that was at this time.
  std::optional<std::uint64_t> closed_at(AgentId auctioneer, Time time) const;
  /// Appends the stages of the task that was closed by this time, the latest first.
  void list(AgentId auctioneer, std::uint64_t task, Time closed, std::vector<UnitStage>& stages) const;

 private:
  struct Mark {
    enum class Kind : std::uint8_t { opened, awarded, held, begun, left, closed };
    EventPlace event;
    Kind kind;
    AgentId bidder = kNobody;  ///< The winner of an award, or the bidder that has done a closed task.
  };

  const std::string_view after_call_ = waits_after("auction", "auction_opened");
  const std::string_view after_award_ = waits_after("auction", "task_awarded");
  const std::string_view after_start_ = waits_after("auction", "task_held");
  std::map<std::pair<AgentId, std::uint64_t>, std::vector<Mark>> sales_;  ///< The key is the auctioneer and the task.
  std::map<AgentId, std::pair<Time, std::uint64_t>> last_done_;
};

}  // namespace conclave
