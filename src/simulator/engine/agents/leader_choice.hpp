// Finds the leader of a group at a given time, for faults such as "crash whoever leads at 2 s".
//
// All agents of the group get the behaviour, behind a gate that bypasses it for all but the leader. The leader is that
// of the latest view in which an agent has sent a proposal, a new-view message or a heartbeat. Agents cannot decide
// this locally: where leaders rotate, two of them would often both believe that they lead.
//
// Only steps up to one lookahead before the given time count. No other agent can have heard of a later step, and all
// earlier ones have already been run, so the choice is the same in both executors and needs no lock.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "core/layer.hpp"
#include "core/leader_order.hpp"

namespace conclave {

class LeaderChoice final : public LayerGate {
 public:
  /// `order` is null unless it is known before the run. Requires that the executor runs no step at or after `at`
  /// until it has run all steps before `at - lookahead`.
  LeaderChoice(const Group& group, std::unique_ptr<const LeaderOrder> order, Time at, Duration lookahead);

  Time at() const { return at_; }
  /// Requires that the sender is in the group.
  void note_sent(const View& sender, const Meaning& meaning);
  bool bypasses(const View& view) const override;
  /// Returns kNobody if the group had no leader at that time. Call it after the run.
  AgentId leader() const { return choose(); }

  /// A layer that passes everything through, and calls note_sent() for each message from inside.
  std::unique_ptr<Layer> make_observer();

 private:
  /// A view and a slot; the slot comes first where the leader depends on it.
  using Progress = std::pair<std::uint64_t, std::uint64_t>;

  AgentId choose() const;

  const AgentRange group_;
  const std::unique_ptr<const LeaderOrder> order_;
  const bool by_slot_;
  const Time at_;
  const Time observed_until_;
  /// The latest progress of each rank. An agent writes only its own entry.
  std::vector<std::optional<Progress>> latest_;
  mutable std::once_flag chosen_;
  mutable AgentId leader_ = kNobody;
};

}  // namespace conclave
