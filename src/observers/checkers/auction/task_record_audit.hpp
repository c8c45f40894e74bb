// Checks that an auctioneer with `records: per_task` scores each bid by its bidder's record for the name of that task:
//
//   - An assessment names a task, and counts the bidder's contracts for the tasks of that name.
//   - A bid has the risk and the reliability of that assessment.
//   - The expected quality of a truthful bidder's bid is the promised one times the assessment's calibration.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/checker.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class TaskRecordAudit {
 public:
  struct Finding {
    std::uint64_t auction = 0;
    AgentId bidder = kNobody;
    std::string text;
  };

  /// Borrows the roster.
  explicit TaskRecordAudit(const RunFacts& facts);

  /// It reads nothing unless an auctioneer has that option.
  bool reads_record(const RecordType& kind) const;
  /// Requires an emitted event of a truthful agent. A finding is about that agent.
  std::optional<Finding> observe(const Event& event);

 private:
  using RecordKey = std::pair<AgentId, std::string>;  ///< The bidder and the name of a task.
  struct OpenTask {
    std::shared_ptr<const AuctionOpened> call;
    std::string name;
    std::map<AgentId, Millionths> promised_qualities{};  ///< The key is the bidder.
  };
  struct Books {
    std::map<std::uint64_t, OpenTask> tasks;
    std::map<RecordKey, std::uint64_t> contracts;
    std::map<RecordKey, CapabilityAssessed> latest_assessments;
  };

  void on_placed(AgentId bidder, const BidPlaced& placed);
  std::optional<Finding> on_assessed(Books& books, const CapabilityAssessed& assessed) const;
  std::optional<Finding> on_scored(const Books& books, const BidScored& bid) const;

  const Roster& roster_;
  std::map<AgentId, Books> auctioneers_;  ///< Only those with records by task have an entry.
};

}  // namespace conclave
