// A member's place in the organisation, and its record of the contact with its manager.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/root/organisation.hpp"

namespace conclave {

class MemberPlace {
 public:
  /// One list for each subordinate: its node, followed by the nodes of its descendants.
  using Branches = std::vector<std::vector<OrgNode>>;
  struct BranchHead {
    AgentId report;
    std::uint32_t levels;  ///< The depth of its branch, which is 1 for a worker.
  };

  bool placed() const { return !nodes_.empty(); }
  /// The epoch in which the member last took a place.
  Epoch epoch() const { return epoch_; }
  /// Returns kNobody at the root and without a place.
  AgentId manager() const { return manager_; }
  /// The member's own node, followed by the nodes of its descendants.
  const std::vector<OrgNode>& nodes() const { return nodes_; }
  const Branches& branches() const { return branches_; }
  /// The head of each of branches(), in the same order.
  const std::vector<BranchHead>& heads() const { return heads_; }
  /// True once all subordinates have joined, or `join_within` has expired.
  bool ready() const { return ready_; }
  /// True in a new term until the subordinates have reported the tasks that they hold from earlier terms.
  bool new_term() const { return new_term_; }
  /// True if the member has lost its place, or may have lost one in a restart.
  bool homeless() const { return homeless_; }
  /// True if the organisation consists of teams whose leaders exchange tasks.
  bool in_teams() const { return in_teams_; }

  /// Takes a new place, and returns the branches of the previous one.
  Branches take(AgentId manager, Epoch epoch, std::vector<OrgNode> nodes) {
    new_term_ = epoch.term != epoch_.term || (new_term_ && manager == kNobody);
    epoch_ = epoch;
    manager_ = manager;
    nodes_ = std::move(nodes);
    ready_ = homeless_ = false;

    Branches before = std::exchange(branches_, conclave::branches(nodes_));
    heads_.clear();
    for (const std::vector<OrgNode>& branch : branches_) {
      std::vector<std::uint32_t> depth(branch.size(), 1);
      for (std::size_t i = 1; i < branch.size(); i++) depth[i] = depth[branch[i].parent] + 1;
      heads_.push_back({branch[0].holder, std::ranges::max(depth)});
    }
    return before;
  }
  void set_in_teams(bool in_teams) { in_teams_ = in_teams; }
  void become_ready() {
    ready_ = true;
    new_term_ = false;
  }
  /// Clears ready(), so that the member reports its readiness again.
  void revoke_ready() { ready_ = false; }
  void forget_manager() { manager_ = kNobody; }
  void leave() {
    nodes_.clear();
    branches_.clear();
    heads_.clear();
    homeless_ = true;
    manager_ = kNobody;
  }

 private:
  Epoch epoch_;
  AgentId manager_ = kNobody;
  bool ready_ = false;
  bool new_term_ = false;
  bool homeless_ = false;
  bool in_teams_ = false;
  std::vector<OrgNode> nodes_;
  Branches branches_;
  std::vector<BranchHead> heads_;
};

/// Decides whether a manager that releases this member can have had a reason to suspect it.
class ManagerContact {
 public:
  /// When the member last received a message from any of its managers.
  Time heard() const { return heard_; }
  /// The member's claim that the manager which last released it raised a false alarm. Names kNobody if there is no
  /// claim.
  const HierarchyFalseAlarm& false_alarm() const { return false_alarm_; }

  void on_new_manager(Time now) {
    contact_ = managed_since_ = now;
    refused_ = kNobody;
  }
  /// A member without a place cannot answer an invalid charter. If the sender then reports it as silent, that alarm is
  /// false.
  void on_invalid_charter(Time now, AgentId sender) {
    refused_ = sender;
    on_heartbeat(now, sender);
  }
  /// Keeps the claim of a false alarm up to date after an invalid charter.
  void on_heartbeat(Time now, AgentId sender) {
    if (sender != refused_) return;
    false_alarm_.manager = sender;
    false_alarm_.heard = heard_ = now;
  }
  void on_message(Time now, Duration heartbeat) {
    if (now - contact_ > heartbeat * 5 / 2) interrupted_ = now;
    contact_ = heard_ = now;
  }
  /// After an interruption there is no claim, because a partition or an outage explains the suspicion.
  void on_release(Time now, AgentId manager, Duration timeout, Duration join_within) {
    const bool interrupted = interrupted_ && now - *interrupted_ <= timeout + join_within;
    const bool too_new = now - managed_since_ < timeout;  // any suspicion arose before the contact began
    false_alarm_.manager = interrupted || too_new ? kNobody : manager;
    false_alarm_.heard = heard_;
  }

 private:
  Time heard_;
  /// When the present silence began: at the last message of a manager, or at the last change of manager.
  Time contact_;
  /// When the member got its current manager.
  Time managed_since_;
  /// When a silence of the manager of more than 2.5 heartbeats last ended.
  std::optional<Time> interrupted_;
  HierarchyFalseAlarm false_alarm_;
  /// The last sender of an invalid charter. It is kNobody once the member has a new manager.
  AgentId refused_ = kNobody;
};

}  // namespace conclave
