// The tasks of a run, whatever protocol has them: when each began and ended, and what its calls have cost.
//
// ResultWanted begins a task, and ResultAccepted, TaskCompleted or ResultAbandoned ends it. A conversation that serves
// a request without such a task is one by itself.
//
// Calls are assigned to tasks from these events, because new events or fields would change the fingerprints of existing
// runs. A conversation that serves another agent's task names it in the field `part_of`, which is not encoded. So a
// trace lacks that field, and shows a conversation's job only through the account that pays for it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/containers/packed_table.hpp"
#include "observers/ledgers/models/call_tracker.hpp"
#include "observers/ledgers/offer_log.hpp"

namespace conclave {

class TaskLog {
 public:
  struct Row {
    std::uint64_t owner;
    std::uint64_t request;  ///< The request of the owner's workload, or 0 if it serves none.
    std::uint64_t part;     ///< The task's key if it serves no request, and otherwise 0.
    Time offered;
    std::uint64_t caller;  ///< The caller of its first conversation, or kNobody without one.
    std::uint64_t event;   ///< The number of the caller's event in which that conversation began.
    Time began;            ///< The time of that event.
    Time started;          ///< When its first call that got a reply was sent, or kNever if none did.
    Time ended;
    std::uint64_t ender;      ///< The agent whose event ended it.
    std::uint64_t end_event;  ///< The number of that event.
    std::uint64_t completed;
    std::uint64_t marked;  ///< The events for tasks mark it. Otherwise its conversation ends it.
    Money cost;
  };
  /// Further reasons are counted under the empty one.
  static constexpr std::size_t kReasonsMax = 8;

  /// Borrows the log and the roster.
  TaskLog(const RunFacts& facts, const OfferLog& offers);

  void on_requested(const Event& event);
  /// Takes every emitted event, with what the tracker made of it.
  void observe(const Event& event, const CallChange& change);

  /// The tasks in the order of their beginning.
  const PackedTable<Row>& rows() const { return rows_; }
  /// The key in rows() of the task to which a tracked conversation adds; nothing if there is none.
  std::optional<std::uint64_t> task_of(const TrackedConversation& conversation) const;
  /// False for the owners of jobs, polls and auctioned tasks, which have their own kinds of work.
  bool in_ledger(AgentId owner) const { return owners_[index(owner)].in_ledger; }
  /// True if its protocol declares that it serves `model_requests`.
  bool is_client(AgentId owner) const { return owners_[index(owner)].is_client; }
  /// The groups whose requests are tasks in the ledger: the clients, and those in which an agent has served one.
  const std::vector<const Group*>& serving_groups() const { return serving_; }
  const ServedRequests& served() const { return served_; }
  /// How many tasks in the ledger were abandoned for each reason that is no failure of a conversation.
  const std::map<std::string, std::uint64_t>& own_reasons() const { return own_reasons_; }
  /// The conversations that belong to no task.
  std::uint64_t unattributed() const { return unattributed_; }
  /// The conversations of other agents to which a task in the ledger has been passed, and that began after its end.
  std::uint64_t late() const { return late_; }

 private:
  static constexpr std::uint64_t kNoTask = ~std::uint64_t{0};
  struct Owner {
    std::uint32_t rank = 0;
    bool in_ledger = false;
    bool is_client = false;
    bool serving = false;       ///< Its group is in `serving_`.
    std::uint64_t latest = 0;   ///< The number of its latest request.
    std::uint64_t indexed = 0;  ///< The last request that `unserved_` has considered.
  };

  /// The request whose task has this key; 0 if there is none.
  std::uint64_t request_with(AgentId owner, TaskKey task);
  /// Begins a task, or opens it again. Returns kNoTask for a request that a client's twin has served.
  std::uint64_t begin(const Event& event, TaskKey task, std::uint64_t request);
  std::uint64_t task_for(const Event& event, const ConversationBegan& began);
  void on_began(const Event& event, const TrackedConversation& conversation);
  /// Returns false if the agent has no such task, or has ended it.
  bool end(const Event& event, TaskKey task, bool completed);
  void on_abandoned(const Event& event, const ResultAbandoned& abandoned);

  const Roster& roster_;
  const OfferLog& offers_;
  std::vector<Owner> owners_;
  PackedTable<Row> rows_;
  /// The row by owner and task, and under kNobody the latest of any owner. A client's are here only while they are
  /// open, and only under its own name, because no other agent calls for them.
  FlatMap<2, std::uint64_t> tasks_;
  /// The request of each owner and task, if a later request came before that task.
  FlatMap<2, std::uint64_t> unserved_;
  std::vector<std::uint64_t> task_of_slot_;
  ServedRequests served_;
  std::vector<const Group*> serving_;
  std::map<std::string, std::uint64_t> own_reasons_;
  std::uint64_t unattributed_ = 0;
  std::uint64_t late_ = 0;
};

}  // namespace conclave
