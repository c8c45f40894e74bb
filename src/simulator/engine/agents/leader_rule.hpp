// Who leads a group, as its messages show. The leader is that of the latest view in which an agent has sent a proposal,
// a new-view message or a heartbeat.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "core/layer.hpp"
#include "core/leader_order.hpp"

namespace conclave {

class LeaderRule {
 public:
  /// A view and a slot; the slot comes first where the leader depends on it.
  using Progress = std::pair<std::uint64_t, std::uint64_t>;

  /// `order` is null unless it is known before the run.
  LeaderRule(const Group& group, std::unique_ptr<const LeaderOrder> order);

  AgentRange group() const { return group_; }
  /// Returns nothing unless a message with this meaning shows a leader.
  std::optional<Progress> progress_of(const Meaning& meaning) const;
  /// `sender` is the agent of the lowest rank among those that have shown the furthest progress.
  AgentId leader(Progress furthest, AgentId sender) const;

 private:
  AgentRange group_;
  std::unique_ptr<const LeaderOrder> order_;
  bool by_slot_;
};

/// A layer that passes everything through, and calls `note_sent()` of its reader for each message from inside.
template <class Reader>
class LeaderObserver final : public Layer {
 public:
  /// Borrows the reader.
  explicit LeaderObserver(Reader& reader) : reader_(reader) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* send = std::get_if<Send>(&wanted)) reader_.note_sent(view.self, view.now, send->body->meaning());
    out.put(wanted);
  }

 private:
  Reader& reader_;
};

}  // namespace conclave
