// Who leads a group. The first of these rules that names an agent applies:
//
//   1. The leader is that of the latest view in which an agent has sent a proposal, a new-view message or a heartbeat.
//   2. It is the one that an event has named for the latest view (core/groups/leader_events.hpp).
//   3. It is the fixed coordinator of a component in the group's stack.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "core/layer.hpp"
#include "core/leader_order.hpp"

namespace conclave {

/// A message or an event that shows a leader.
struct LeaderSign {
  bool is_message = false;
  /// A view and a slot. The slot comes first where the leader depends on it.
  std::pair<std::uint64_t, std::uint64_t> progress;
  AgentId agent = kNobody;  ///< The sender of the message, or the leader that the event names.

  /// True if this sign replaces the other one. The lowest rank wins a tie.
  bool outranks(const std::optional<LeaderSign>& other) const;
};

class LeaderRule {
 public:
  /// `order` is null unless it is known before the run. `coordinator` is kNobody if the stack has none.
  LeaderRule(const Group& group, std::unique_ptr<const LeaderOrder> order, AgentId coordinator);

  AgentRange group() const { return group_; }
  /// Returns nothing unless this effect of a member shows a leader.
  std::optional<LeaderSign> sign_in(AgentId member, const Effect& effect) const;
  /// `best` is the sign that outranks all others, if there is one. Returns kNobody if the group has no leader.
  AgentId leader(const std::optional<LeaderSign>& best) const;

 private:
  AgentRange group_;
  std::unique_ptr<const LeaderOrder> order_;
  AgentId coordinator_;
  bool by_slot_;
};

/// A layer that passes everything through, and calls `note_effect()` of its reader for each effect from inside.
template <class Reader>
class LeaderObserver final : public Layer {
 public:
  /// Borrows the reader.
  explicit LeaderObserver(Reader& reader) : reader_(reader) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    reader_.note_effect(view.self, view.now, wanted);
    out.put(wanted);
  }

 private:
  Reader& reader_;
};

}  // namespace conclave
