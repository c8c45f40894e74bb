// Work that team leaders pass to each other. A leader with idle workers asks its peers in turn. One that has tasks
// waiting that those workers can do gives the less urgent half of its queue away, or fewer to a slower team, and
// reclaims tasks from its own workers if that is not enough. It stays answerable for them: their results come back
// through it, so that nobody above need know. What was borrowed may be lent on, and its result finds the way back, last
// loan first.
//
// A peer that had nothing is not asked again until it says that tasks wait there (lifelines: Saraswat et al. 2011). So
// idle leaders send nothing, however many they are.
//
// A loan whose message was lost, or whose result was, is lent again after a while; whoever has it knows it.
//
// With deadlines, an overdue loan is taken back, and its borrower gets no further loans for a while.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class Exchange {
 public:
  Exchange() = default;
  explicit Exchange(bool direct_data) : direct_data_(direct_data) {}

  /// Peers, ascending. What had been lent to others than these is returned: it has to be done otherwise.
  std::vector<OrderPtr> reset(std::vector<AgentId> peers);
  /// Its own node and those of its team.
  void set_team(const std::vector<OrgNode>& nodes);
  /// The share of the waiting tasks of a kind that the asking team would finish as soon as this team the rest.
  double share_for(const HierarchySteal& steal, std::uint32_t kind) const;
  bool has(AgentId peer) const;
  bool has_peers() const { return !peers_.empty(); }

  /// True if the asking team's idle workers are at least half as fast as this team's.
  bool is_fast_enough(const HierarchySteal& steal) const { return 2 * steal.idle_speed >= core_speed_; }

  /// True if there is a peer to ask, and no answer is outstanding.
  bool may_seek() const { return !waiting_ && !promising_.empty(); }
  /// Asks the next such peer, unless the promised loans are enough for the idle cores.
  void seek(Epoch epoch, std::uint32_t skills, std::uint32_t idle, std::uint64_t idle_speed, Outbox& out);
  /// Asks the next peer for one task or more, if there is one that has not refused since the last call of busy().
  void seek(Epoch epoch, std::uint32_t skills, Outbox& out);
  /// The peer that was asked has nothing either, so it asks the next one.
  void refused(Epoch epoch, std::uint32_t skills, Outbox& out);
  void note_answer(AgentId peer, const HierarchyNothing& answer);
  /// A peer says that tasks wait there.
  void note_spare(AgentId peer) { promising_.insert(peer); }
  /// A promised task has arrived.
  void note_loan() { promised_ -= promised_ > 0 ? 1 : 0; }
  /// This leader had nothing for the peer. If `others_wait`, it would not help to tell the peer of those at once.
  void note_refused(AgentId peer, bool others_wait) { (others_wait ? unsuited_ : refused_).insert(peer); }
  /// Tasks wait here: it tells the peers that it had nothing for.
  void announce_spare(Epoch epoch, Outbox& out);
  /// At each heartbeat. It gives up lost answers and loans, and tells peers of the tasks that wait here.
  void on_beat(bool tasks_wait, Epoch epoch, Outbox& out);

  /// Requires a task that it has not lent to this peer.
  void lend(const View& view, AgentId peer, const OrderPtr& order, Epoch epoch, Outbox& out);
  /// At each heartbeat: lends again what was lent so long ago, or failed to get there.
  void repeat(const View& view, Duration after, Epoch epoch, Outbox& out);
  /// Whether the peer may have loans. Also notes the speed of its idle workers, for which it asks.
  bool admit(AgentId peer, const HierarchySteal& steal, Time now);
  struct LoanDeadlines {
    Duration beat;        ///< the time since the last call
    Time excluded_until;  ///< of a peer with an overdue loan
    /// The time that the task may take at workers of this speed.
    std::function<Duration(const HierarchyDelegate&, std::uint64_t)> allowed;
    std::function<bool(const HierarchyDelegate&)> could_start_here;
  };
  /// At each heartbeat: ends all loans to the peers that have an overdue one, and returns them by peer.
  std::map<AgentId, std::vector<OrderPtr>> take_overdue(const LoanDeadlines& deadlines);
  /// A transfer of a loan has ended.
  void arrived(std::uint64_t transfer, bool completed);
  /// A peer says how a task that it had been lent has ended. False if it had not been lent it.
  bool settle(AgentId peer, TaskName name);
  /// The order of a task that this peer was lent; null if there is none.
  OrderPtr loan_to(AgentId peer, TaskName name) const;
  /// The task is recalled: it is not lent again, and its result is owed to nobody. Returns its borrowers.
  std::vector<AgentId> forget(TaskName name);
  /// Passes a request for waiting tasks on to their borrowers.
  void forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out) const;
  /// Whoever has a borrowed task answers for it from now on.
  void forget_loans() { lent_.clear(), borrowed_.clear(); }
  /// Transfers have ended with the host.
  void restart();
  /// False if it has that loan already.
  bool borrow(AgentId peer, TaskName name);
  /// Whom the result of a task is owed to, if it is borrowed; forgets that.
  std::optional<AgentId> creditor(TaskName name);
  /// The same without forgetting it; kNobody if the task is not borrowed.
  AgentId last_creditor(TaskName name) const;
  /// The task went back untried, so the peer may lend it again at once.
  void forget_return(AgentId peer, TaskName name) { returned_.erase({peer, name}); }
  /// True if the result has just left for that peer, so that a loan which comes now has crossed it.
  bool just_returned(AgentId peer, TaskName name) const { return returned_.contains({peer, name}); }
  /// A task has ended, so other workers may be idle now.
  void busy();
  bool lent(TaskName name) const;
  std::vector<TaskName> all_lent() const;
  bool has_loans() const { return !lent_.empty() || !borrowed_.empty(); }

 private:
  struct Loan {
    AgentId peer;
    OrderPtr order;
    Time at;                           ///< when it was last sent
    std::uint64_t transfer = 0;        ///< by which it is on its way; 0 if it went as a message, or is there
    bool failed = false;               ///< that transfer has
    bool delivered = false;            ///< the peer has the data, so a retransmission goes without them
    std::uint64_t answers_before = 0;  ///< of its borrower, when it was lent
    Duration unexcused{};              ///< the time that counts towards its deadline
  };
  struct Borrower {
    std::uint64_t speed = 0;    ///< the lowest that it has stated for its idle workers
    std::uint64_t answers = 0;  ///< loans that it has settled
    Time excluded_until{};
  };
  void send(const View& view, Loan& loan, Epoch epoch, Outbox& out);

  std::uint64_t input_bytes(const JobTask& task) const;

  bool direct_data_ = false;
  std::vector<AgentId> peers_;
  std::vector<std::uint64_t> speeds_;  ///< see HierarchySteal
  std::uint64_t core_speed_ = 0;       ///< the mean of its team
  std::map<std::pair<TaskName, AgentId>, Loan> lent_;
  std::map<AgentId, Borrower> borrowers_;
  std::map<TaskName, std::vector<AgentId>> borrowed_;  ///< creditors, in the order of their loans; no list is empty
  std::map<std::pair<AgentId, TaskName>, std::uint64_t> returned_;  ///< by creditor and task: `beats_` at that time
  std::uint64_t beats_ = 0;                                         ///< calls of repeat()
  std::uint64_t transfers_ = 0;

  std::set<AgentId> promising_;           ///< peers that may have tasks for it
  std::set<AgentId> mismatched_;          ///< peers whose waiting tasks did not suit its idle workers
  AgentId asked_ = kNobody;               ///< last
  std::size_t next_ = 0;                  ///< in `peers_`: the one that busy() makes promising
  bool waiting_ = false;                  ///< for an answer
  bool was_busy_ = false;                 ///< since the last seek() that names no idle cores
  std::uint32_t promised_ = 0;            ///< loans that have not arrived
  std::uint32_t silent_beats_ = 0;        ///< since it last asked
  std::set<AgentId> refused_, unsuited_;  ///< see note_refused()
  AgentId reminded_ = kNobody;            ///< the last of `unsuited_` that was told again
};

}  // namespace conclave
