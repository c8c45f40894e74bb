// Work that team leaders pass to each other. A leader whose team has nothing to do asks its peers in turn; one that has
// tasks waiting that the other's team can do gives the less urgent half of them away, or fewer to a slower team. It
// stays answerable for them: their results come back through it, so that nobody above need know. What was borrowed may
// be lent on; a task that comes back to a leader that has lent it stays there, so its result finds the way back, last
// loan first.
//
// A loan whose message was lost, or whose result was, is lent again after a while; whoever has it knows it.
#pragma once

#include <map>
#include <optional>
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

  /// Asks the next peer, if there is one that has not been asked since the last time that there was work.
  void seek(Epoch epoch, std::uint32_t skills, Outbox& out);
  /// The peer asked has nothing either.
  void refused(Epoch epoch, std::uint32_t skills, Outbox& out);
  /// Requires a task that it has not lent.
  void lend(const View& view, AgentId peer, const OrderPtr& order, Epoch epoch, Outbox& out);
  /// At each heartbeat: lends again what was lent so long ago, or failed to get there.
  void repeat(const View& view, Duration after, Epoch epoch, Outbox& out);
  /// A transfer of a loan has ended.
  void arrived(std::uint64_t transfer, bool completed);
  /// A peer says how a task that it had been lent has ended. False if it had not been lent it.
  bool settle(AgentId peer, TaskName name);
  /// The task is recalled: it is not lent again.
  void forget(TaskName name) { lent_.erase(name); }
  /// Whoever has a borrowed task answers for it from now on.
  void forget_loans() { lent_.clear(), borrowed_.clear(); }
  /// Transfers have ended with the host.
  void restart();
  /// False if it has that loan already.
  bool borrow(AgentId peer, TaskName name);
  /// Whom the result of a task is owed to, if it is borrowed; forgets that.
  std::optional<AgentId> creditor(TaskName name);
  /// True if the result has just left for that peer, so that a loan which comes now has crossed it.
  bool just_returned(AgentId peer, TaskName name) const { return returned_.contains({peer, name}); }
  /// There has been work: peers may be asked again.
  void busy() { asked_ = 0, waiting_ = false; }
  bool lent(TaskName name) const { return lent_.contains(name); }
  std::vector<TaskName> all_lent() const;

 private:
  struct Loan {
    AgentId peer;
    OrderPtr order;
    Time at;                     ///< when it was last sent
    std::uint64_t transfer = 0;  ///< by which it is on its way; 0 if it went as a message, or is there
    bool failed = false;         ///< that transfer has
    bool delivered = false;      ///< the peer has the data, so a retransmission goes without them
  };
  void send(const View& view, Loan& loan, Epoch epoch, Outbox& out);

  std::uint64_t input_bytes(const JobTask& task) const;

  bool direct_data_ = false;
  std::vector<AgentId> peers_;
  std::vector<std::uint64_t> speeds_;  ///< see HierarchySteal
  std::map<TaskName, Loan> lent_;
  std::map<TaskName, std::vector<AgentId>> borrowed_;  ///< creditors, in the order of their loans; no list is empty
  std::map<std::pair<AgentId, TaskName>, std::uint64_t> returned_;  ///< by creditor and task: `beats_` at that time
  std::uint64_t beats_ = 0;                                         ///< calls of repeat()
  std::uint64_t transfers_ = 0;
  std::size_t next_ = 0;
  std::size_t asked_ = 0;
  bool waiting_ = false;
};

}  // namespace conclave
