// Records which agent received which publication and when, for the coverage checker and the outcome.
//
// The receivers of a publication are the members of its audience, except its origin and attackers. A receiver counts as
// live if it stayed up from the publication until its receipt, or until a horizon if it has not received it by then.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/overlay.hpp"
#include "observe/fault_timeline.hpp"
#include "words/gossip/events.hpp"

namespace conclave {

class CoverageLedger {
 public:
  struct Receipt {
    AgentId agent;
    std::uint32_t hops;
    Time time;
  };
  struct Publication {
    std::optional<EventPlace> published;  ///< nothing for a forgery
    AgentRange audience;
    std::string kind;
    std::vector<Receipt> receipts;  ///< in the order of time; an agent that lost its state can occur again
    std::uint64_t duplicates = 0;
    Time last_duplicate = kStartOfRun;
  };
  struct Coverage {
    std::vector<Receipt> reached;  ///< the first receipts of live receivers, in the order of time
    std::vector<AgentId> missed;   ///< the other live receivers, in ascending order
    std::uint32_t down = 0;        ///< receivers that are not live
    std::uint32_t caught_up = 0;   ///< The number of agents in `down` that received the message nevertheless.
    std::vector<AgentId> missed_while_down{};  ///< the others of `down`, in ascending order

    std::size_t live() const { return reached.size() + missed.size(); }
  };
  using Publications = std::map<GossipId, Publication>;

  static constexpr EventKinds kInterests = FaultTimeline::kInterests;

  /// Reads the run's fault timeline. Borrows what `facts` refers to.
  explicit CoverageLedger(const RunFacts& facts) : roster_(facts.roster), timeline_(facts) {}
  /// With a separate fault timeline. Borrows the roster.
  explicit CoverageLedger(const Roster& roster) : roster_(roster), timeline_(roster) {}

  /// Requires an event of kInterests.
  void observe(const Event& event);

  const FaultTimeline& timeline() const { return timeline_; }
  const Publications& publications() const { return publications_; }
  /// The publications whose origins were no attackers at that time, in the order of time.
  std::vector<const Publications::value_type*> truthful_publications() const;
  /// Receipts after `deadline` do not count. A receiver without one is live if it was up during all of `live_during`,
  /// and one with a receipt if it was up from the start of that window.
  Coverage coverage(const Publications::value_type& entry, TimeWindow live_during, Time deadline) const;
  /// True if its origin was down within the window, and no truthful agent received it before the window ended.
  bool lost_with_origin(const Publications::value_type& entry, TimeWindow during) const;

 private:
  const Roster& roster_;
  FaultTimeline timeline_;
  Publications publications_;
};

/// Calls visit(id) for each agent to which a publication by `origin` is addressed, in ascending order.
template <class Visit>
void each_gossip_addressee(const Roster& roster, AgentId origin, AgentRange audience, Visit&& visit) {
  const Overlay* overlay = overlay_of(roster, origin);
  const std::vector<AgentRange> own{roster.group_of(origin).agents};
  for (const AgentRange group : overlay ? overlay->groups() : own)
    for (const AgentId id : group)
      if (id != origin && audience.contains(id)) visit(id);
}

/// Like each_gossip_addressee(), but skips the attackers.
template <class Visit>
void each_gossip_receiver(const Roster& roster, AgentId origin, AgentRange audience, Visit&& visit) {
  each_gossip_addressee(roster, origin, audience, [&](AgentId id) {
    if (!roster.is_attacker(id)) visit(id);
  });
}

}  // namespace conclave
