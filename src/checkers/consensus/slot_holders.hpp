// Which replicas may ever have had the value of a slot. One that took no part cannot keep a write alive.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>

#include "core/event.hpp"
#include "core/quorum.hpp"
#include "core/roster.hpp"
#include "observe/agent_table.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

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

  void note_emitted(const Event& event) {
    std::uint64_t& reached = replicas_[event.agent].reached;
    const auto add = [&](const auto& record) {
      const AgentRange group = roster_.group_of(event.agent).agents;
      supporters_[{group.first, record.sequence, record.digest}].add(group.rank(event.agent), group.count);
    };
    dispatch<Voted, Proposed, Decided, Executed, Checkpointed, LogRecovered>(
        *event.record,
        Overload{[&](const Voted& voted) { add(voted); }, [&](const Proposed& proposed) { add(proposed); },
                 [&](const auto& state) { reached = std::max(reached, state.sequence); }});
  }

  /// `issued` is the time of the request that the value holds.
  Holding of(AgentId replica, std::uint64_t slot, const Digest& value, Time issued) const {
    const Replica& known = replicas_[replica];
    const AgentRange group = roster_.group_of(replica).agents;
    const auto votes = supporters_.find({group.first, slot, value});
    const bool supported = votes != supporters_.end();
    if (known.reached >= slot || (supported && votes->second.contains(group.rank(replica)))) return Holding::shown;
    // With a second supporter, the protocol reports the votes of followers.
    if (supported && votes->second.count() > 1) return Holding::never;
    return sees_deliveries_ && known.last_heard < issued ? Holding::never : Holding::unknown;
  }

 private:
  struct Replica {
    std::uint64_t reached = 0;       ///< the highest slot that it has decided or had in its state or recovered log
    std::optional<Time> last_heard;  ///< from another member of its group
  };

  const Roster& roster_;
  AgentTable<Replica> replicas_;
  /// The proposers and voters, by the first replica of the group, the slot and the value.
  std::map<std::tuple<AgentId, std::uint64_t, Digest>, VoteSet> supporters_;
  bool sees_deliveries_ = false;  ///< some drivers show only emitted events
};

}  // namespace conclave
