// Tells a queue from a stall. A unit that waits while older ones are being completed is only queued, so its bound can
// count from the last of those completions. The oldest open unit has no such excuse, so a halt still misses the bound.
// So does a starved unit, because the completions of later offers do not count.
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

/// Ends the text of a verdict, if a unit has met its bound only in that way.
inline constexpr std::string_view kQueuedWorkText = "; the wait for older work does not count";

class OlderWork {
 public:
  /// Lists the units at the first query, because most runs need none.
  OlderWork(WorkAccount::Source units, Time end) : units_(std::move(units)), end_(end) {}

  /// The last completion of an older unit; kStartOfRun if there is none. Of units that were offered together, those
  /// that ended earlier count as older. `ended` is kNever for an open unit.
  Time served_until(Time offered, Time ended);
  /// Returns the deadline after the older work, for a unit that has missed its plain deadline `due`, or will. It
  /// applies work_deadline() from the end of that work on. Other units keep `due`.
  Time deadline(const WorkUnit& unit, Time due, Duration within, const FaultTimeline& faults,
                AgentId partner = kNobody);
  /// True if deadline() has moved a deadline that had passed.
  bool has_excused() const { return has_excused_; }

 private:
  using OfferAndEnd = std::pair<Time, Time>;

  WorkAccount::Source units_;
  Time end_;
  /// The completed units that ended after all older ones, in ascending order.
  std::optional<std::vector<OfferAndEnd>> completions_;
  bool has_excused_ = false;
};

}  // namespace conclave
