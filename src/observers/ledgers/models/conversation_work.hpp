// The source of `model_requests` and `conversations` in the work ledger.
//
// Once a Python agent has served a request, every request of its group counts as work.
#pragma once

#include <cstdint>
#include <functional>

#include "core/containers/packed_table.hpp"
#include "observers/ledgers/models/call_tracker.hpp"
#include "observers/ledgers/models/task_log.hpp"
#include "observers/ledgers/models/unfunded_tasks.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {

class ConversationWork final : public Observer {
 public:
  struct Row {
    std::uint64_t caller;
    std::uint64_t number;
    std::uint64_t event;  ///< The number of the caller's event in which it began.
    Time offered;
    Time began;
    Time started;  ///< It is kNever if no call got a reply.
    Time ended;
    Duration served;  ///< The time in tools, and in the calls that got a reply.
    std::uint64_t completed;
  };

  explicit ConversationWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override { return is_tracked_record(kind); }
  void observe(const Event& event) override;

  /// The tasks that are no jobs, polls or auctioned tasks, and the requests that should have become such tasks.
  const WorkAccount& requests() const { return request_account_; }
  /// All conversations, whoever has them.
  const WorkAccount& conversations() const { return conversation_account_; }
  const FaultTimeline& timeline() const { return faults_; }
  const CallTracker& tracker() const { return *tracker_; }
  const TaskLog& tasks() const { return tasks_; }
  std::uint64_t ended() const { return ended_.size(); }
  /// Visits the conversations that have ended, and then the others.
  void each_row(const std::function<void(const Row&)>& visit) const;

 private:
  Row row_of(const TrackedConversation& conversation) const;
  static WorkUnit unit_of(const Row& row);
  void list_requests(Time end, const WorkAccount::Visit& visit) const;

  const RunFacts facts_;
  FaultTimeline faults_;
  WorkView<CallTracker> tracker_;
  OfferLog offers_;
  TaskLog tasks_;
  UnfundedTasks unfunded_{facts_.roster};
  std::size_t declared_ = 0;  ///< The number of serving groups whose periods the account knows.
  PackedTable<Row> ended_;
  WorkAccount request_account_, conversation_account_;
};

}  // namespace conclave
