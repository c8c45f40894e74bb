// The calls that the parts of a member make to the member. They are synchronous, and each can re-enter the part that
// makes it: a result can cause a reorganisation, which assigns tasks. A unit test implements them to run a part alone.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/member/detail/accusation.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class TaskFlowCallbacks {
 public:
  /// Reports an offence, and removes the accused if that is up to this member.
  virtual void accuse(const View& view, const MemberAccusation& accusation, Outbox& out) = 0;

  // The following calls are made only at the root.

  /// Records the result of a task, which can end its job and make other tasks ready.
  virtual void settle_at_root(const View& view, const HierarchyResult& result, Outbox& out) = 0;
  /// Records how much work a recalled task would have been for its worker.
  virtual void note_effort_at_root(const View& view, const HierarchyResult& effort, Outbox& out) = 0;
  /// The kinds of tasks, as bits, that the root executes itself because no worker holds their role.
  virtual std::uint32_t kinds_left_to_root() const = 0;

 protected:
  ~TaskFlowCallbacks() = default;
};

class ReorganiserCallbacks {
 public:
  /// Takes the root's place in `nodes` for the known epoch, and sends charters to the branches that have changed.
  virtual void take_root_place(const View& view, std::vector<OrgNode> nodes, bool in_teams, Outbox& out) = 0;

 protected:
  ~ReorganiserCallbacks() = default;
};

class ElectorCallbacks : public ReorganiserCallbacks {
 public:
  /// Reports an offence, and removes the accused.
  virtual void accuse(const View& view, const MemberAccusation& accusation, Outbox& out) = 0;
  /// The member has been elected, so it has no manager any more.
  virtual void forget_manager() = 0;
  /// Gives up the place, and registers with the electors for a new one.
  virtual void leave_place(const View& view, std::string reason, Outbox& out) = 0;
  /// The root has changed, so the failure detector must watch other members.
  virtual void neighbours_changed(const View& view, Outbox& out) = 0;
  /// Asks for an immediate heartbeat.
  virtual void probe(const View& view, AgentId agent, Outbox& out) = 0;
  /// Treats a watched member as failed.
  virtual void suspect(const View& view, AgentId agent, Outbox& out) = 0;

 protected:
  ~ElectorCallbacks() = default;
};

}  // namespace conclave
