// A member's knowledge of the current root and epoch. It sends nothing and sets no timer.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "words/hierarchy/epoch.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

/// Guarantees that known() never decreases, which fences off a root or a manager that has been replaced. Only an
/// elector can lead, and only a member that leads can begin a revision.
class Leadership {
 public:
  Leadership(AgentRange electors, AgentId first_root) : electors_(electors), root_(first_root) {
    CONCLAVE_ASSERT(electors.contains(first_root));
  }

  AgentRange electors() const { return electors_; }
  /// The electors as the receivers of a multicast.
  std::vector<AgentId> elector_list() const {
    std::vector<AgentId> list(electors_.count);
    std::copy(electors_.begin(), electors_.end(), list.begin());
    return list;
  }
  bool is_elector(AgentId member) const { return electors_.contains(member); }
  /// The only elector that may lead in the term of this epoch.
  AgentId owner_of(Epoch epoch) const { return electors_[epoch.term % electors_.count]; }

  /// The highest epoch that this member has obeyed, begun, or heard of from a root.
  Epoch known() const { return known_; }
  /// True from this member's election until it resigns. It can lead before it has an organisation.
  bool leads() const { return leads_; }
  /// The root that an elector follows, or kNobody while it knows none. Other members do not track the root.
  AgentId root() const { return root_; }
  Epoch root_epoch() const { return root_epoch_; }
  /// The send time of the root's latest heartbeat that this elector may confirm. Confirmations renew the root's lease.
  Time confirmable_heartbeat() const { return confirmable_heartbeat_; }
  /// The event for a message that this member refuses because it was sent in an outdated epoch.
  StaleRefused refusal(AgentId sender, Epoch sent, std::string_view message) const {
    return {.sender = sender, .sent = sent, .known = known_, .message = std::string(message)};
  }

  /// This member has won the election for `epoch`, or is the first root.
  void take_over(AgentId self, Epoch epoch) {
    CONCLAVE_ASSERT(is_elector(self) && epoch >= known_);
    leads_ = true;
    root_ = self;
    known_ = root_epoch_ = epoch;
  }
  /// Begins the next revision of this root's term, and returns its epoch.
  Epoch begin_revision() {
    CONCLAVE_ASSERT(leads_);
    known_.revision++;
    return known_;
  }
  /// Leaves root() unchanged, because the successor may not be known yet.
  void resign() { leads_ = false; }

  /// Another elector leads in `epoch`. The caller must step down if it leads, and then call learn_term().
  void follow(AgentId root, Epoch epoch) {
    CONCLAVE_ASSERT(is_elector(root) && epoch >= root_epoch_);
    root_ = root;
    root_epoch_ = epoch;
    confirmable_heartbeat_ = {};
  }
  /// Records a heartbeat of root(). It is not `confirmable` while a candidate may rely on this elector's grant.
  void note_root_heartbeat(Epoch epoch, Time sent, bool confirmable) {
    CONCLAVE_ASSERT(epoch >= root_epoch_);
    root_epoch_ = epoch;
    if (confirmable) confirmable_heartbeat_ = std::max(confirmable_heartbeat_, sent);
  }
  void forget_root() {
    CONCLAVE_ASSERT(!leads_);
    root_ = kNobody;
  }

  /// Refuses all earlier terms from now on, but no revision of this term.
  void learn_term(Epoch epoch) { known_ = std::max(known_, Epoch{epoch.term, 0}); }
  /// This member takes the place that a charter gives it. The caller must have refused a stale charter, and resigned.
  void obey(Epoch epoch) {
    CONCLAVE_ASSERT(!leads_ && epoch >= known_);
    known_ = epoch;
  }

 private:
  AgentRange electors_;
  Epoch known_;
  bool leads_ = false;
  AgentId root_;
  Epoch root_epoch_;
  Time confirmable_heartbeat_;
};

}  // namespace conclave
