// Measures for how long tasks wait because open bids, and not contracts, have reserved the bidders.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class ReservationWaits {
 public:
  explicit ReservationWaits(const RunFacts& facts);

  static bool reads_record(const RecordType& kind);
  /// Requires an emitted event.
  void observe(const Event& event);
  /// Does all that observe() does for a record that it does not read.
  void advance(Time now);
  /// Returns the note `reserved_bidders`, if those waits are a large share of the tasks' latency.
  std::vector<Advisory> notes() const;

 private:
  struct OpenTask {
    /// These three describe the task's latest call: its time, its deadline, and the contracts that were then running.
    Time called{};
    Time deadline{};
    std::uint64_t contracts = 0;
    std::uint64_t blocked_in_a_row = 0;
    bool waits = false;
  };

  void set_waiting(OpenTask& task, bool waits);
  void on_setback(Time now, OpenTask& task, const TaskSetback& setback);

  /// The key is the auctioneer and the task's number.
  std::map<std::pair<AgentId, std::uint64_t>, OpenTask> tasks_;
  /// The options that end a window early, and that some auctioneer has not set.
  bool waits_whole_window_ = false;
  Time now_;
  std::uint64_t waiting_ = 0;
  /// The number of running contracts.
  std::uint64_t contracts_ = 0;
  /// The number of busy bidders at the latest call without an award, if that call was blocked.
  std::uint64_t busy_ = 0;
  /// The times for which tasks were open and blocked, summed over the tasks.
  double open_s_ = 0;
  double blocked_s_ = 0;
  std::uint64_t blocked_calls_ = 0;
  /// The number of blocked calls that lasted until their deadline.
  std::uint64_t full_windows_ = 0;
  std::uint64_t most_in_a_row_ = 0;
};

}  // namespace conclave
