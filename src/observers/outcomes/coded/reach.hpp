// How fast the coded broadcasts of honest origins reach shares of their group's members and of its stake. The origin
// counts as reached from the start, and members that are down stay in the total.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "core/event.hpp"
#include "core/stake.hpp"
#include "words/coded/events.hpp"

namespace conclave {

/// The shares, in percent, whose times are reported.
inline constexpr std::array<std::uint32_t, 4> kReachMarks{50, 67, 90, 100};
/// The position of the mark that stands for a quorum: more than two thirds, which can be less than 67%.
inline constexpr std::size_t kQuorumMark = 1;

/// The times by position in kReachMarks. A share that was never reached has none.
using TimesToReach = std::array<std::optional<Duration>, kReachMarks.size()>;

struct BroadcastReach {
  RecordPtr dispersed;  ///< a CodedDispersed
  Time at;
  WeightedVotes reached{};
  bool complete = false;
  TimesToReach members{};
  TimesToReach stake{};

  const CodedDispersed& facts() const { return *dispersed->as<CodedDispersed>(); }
};

class CodedReach {
 public:
  /// Borrows the roster.
  explicit CodedReach(const Roster& roster) : roster_(roster) {}

  /// Requires an emitted event.
  void observe(const Event& event);

  /// The broadcasts are in the order of their dispersal.
  const std::deque<BroadcastReach>& broadcasts() const { return broadcasts_; }
  /// The times of the broadcasts that reached the share at this position of kReachMarks.
  std::vector<Duration> times(TimesToReach BroadcastReach::*measure, std::size_t mark) const;

 private:
  void reach(BroadcastReach& broadcast, AgentId member, Time at);

  const Roster& roster_;
  std::deque<BroadcastReach> broadcasts_;
  std::map<Digest, BroadcastReach*> spreading_;  ///< The key is the broadcast's root.
  /// Deliveries of the current instant whose dispersal has not been observed yet. That is possible if messages take no
  /// time.
  std::multimap<Digest, AgentId> early_;
  Time early_at_{};
};

}  // namespace conclave
