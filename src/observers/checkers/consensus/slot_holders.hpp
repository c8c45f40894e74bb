// Which replicas may ever have had the value of a slot. One that took no part cannot keep a write alive.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/event.hpp"
#include "core/quorum.hpp"
#include "core/roster.hpp"
#include "observers/ledgers/agent_table.hpp"

namespace conclave {

class SlotHolders {
 public:
  enum class Holding : std::uint8_t { never, shown, unknown };

  /// Borrows the roster.
  explicit SlotHolders(const Roster& roster) : roster_(roster), replicas_(roster) {}

  void note_delivery(const Event& event) {
    sees_deliveries_ = true;
    if (event.peer != event.agent && roster_.group_of(event.agent).agents.contains(event.peer))
      replicas_[event.agent].last_heard = event.time;
  }

  /// The replica has decided the slot, or had it in its state or recovered log.
  void note_reached(AgentId replica, std::uint64_t slot) {
    std::uint64_t& reached = replicas_[replica].reached;
    reached = std::max(reached, slot);
  }

  /// `supporters` have proposed the value or voted for it. `issued` is the time of the request that the value holds.
  Holding of(AgentId replica, std::uint64_t slot, const VoteSet& supporters, Time issued) const {
    const Replica& known = replicas_[replica];
    if (known.reached >= slot || supporters.contains(roster_.group_of(replica).agents.rank(replica)))
      return Holding::shown;

    // With a second supporter, the protocol reports the votes of followers.
    if (supporters.count() > 1) return Holding::never;
    return sees_deliveries_ && known.last_heard < issued ? Holding::never : Holding::unknown;
  }

 private:
  struct Replica {
    std::uint64_t reached = 0;       ///< The highest slot that the replica has reached.
    std::optional<Time> last_heard;  ///< The latest delivery from another member of its group.
  };

  const Roster& roster_;
  AgentTable<Replica> replicas_;
  bool sees_deliveries_ = false;  ///< Most runs do not show deliveries to the checker.
};

}  // namespace conclave
