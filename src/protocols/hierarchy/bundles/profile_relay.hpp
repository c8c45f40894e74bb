// Keeps the profiles of a large group from flooding its electors, whose leases would expire behind them.
//
// 1. The ranks form blocks. A member's first profile, and its first after each place, goes to the last member of its
//    block. That collector sends the block's profiles to the electors as one bundle.
// 2. Any further attempt, and the answer to a roll call, goes to the electors directly, but only in the member's turn.
//    The turns are four inputs apart, so profiles take the quarter of the root's time that bundles and heartbeats
//    leave, whatever has failed.
//
// A collector can therefore only delay its block until the next attempt. Electors send their own profiles at once.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/bundles/bundle_messages.hpp"

namespace conclave {

class ProfileRelay {
 public:
  struct Rules {
    AgentRange members;
    /// The electors are the first members.
    std::uint32_t electors = 1;
    /// The number of members in a block, or 0 if all profiles go to the electors at once.
    std::uint32_t block = 0;
    Duration handling{};
    /// The longest one-way latency between members.
    Duration latency{};
  };

  /// The timers get keys of the layer that each call names.
  explicit ProfileRelay(const Rules& rules) : rules_(rules) {}

  // The author.

  /// True if this member's profiles must go to declare().
  bool relays_for(AgentId member) const { return rules_.block > 0 && !is_elector(member); }
  void declare(const View& view, RecordPtr profile, bool answers_roll_call, std::uint32_t layer, Outbox& out);
  void on_turn(Outbox& out);
  /// The member has a place, so a pending attempt is dropped.
  void note_placed();

  // The collector.

  /// Ignores an envelope unless `from` is its author and belongs to this member's block.
  void collect(const View& view, AgentId from, const RecordPtr& envelope, std::uint32_t layer, Outbox& out);
  /// Sends the collected envelopes to the other electors, and returns them, because the collector may be one too.
  std::vector<RecordPtr> end_collection(Outbox& out);

  // The elector.

  /// True at an elector for a profile that its author has signed, and that is newer than the author's last one.
  bool accepts(const View& view, const HierarchyRelayed& envelope);

  /// The host has restarted, which has lost the timers and all that waited for them.
  void restart();

 private:
  bool is_elector(AgentId member) const { return rules_.members.rank(member) < rules_.electors; }
  AgentId collector_of(AgentId member) const;
  void send_to_electors(RecordPtr message, Outbox& out) const;

  Rules rules_;
  /// True if a profile has gone to the collector since the member last took a place.
  bool has_tried_collector_ = false;
  /// The profile that waits for the member's turn. The timer kProfileTurn runs while there is one.
  RecordPtr pending_;
  /// The latest envelope of each author. The timer kCollection runs while there are any.
  std::map<AgentId, RecordPtr> collected_;
  /// For each author, the time of the last profile that this elector has accepted.
  std::map<AgentId, Time> accepted_;
};

}  // namespace conclave
