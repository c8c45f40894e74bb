// How late a member comes to its own heartbeats: a manager that has more to hear than it can is late again and again.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class Pulse {
 public:
  /// When the next beat should be.
  void expect(Time due) { due_ = due; }
  /// What a report says of itself and those below it.
  void note(AgentId report, Duration lag) { lags_[report] = lag; }
  /// Of the member, now that it beats, or of whoever is latest below it. Forgets reports that it has not got any more.
  template <class Has>
  Duration lag(Time now, Has&& has) {
    std::erase_if(lags_, [&](const auto& each) { return !has(each.first); });
    Duration most = std::max(Duration::zero(), now - due_);
    for (const auto& [report, theirs] : lags_) most = std::max(most, theirs);
    return most;
  }
  /// Whether the lag has been above this for several beats in a row; then the count begins anew.
  bool overloaded(Duration lag, Duration most) {
    constexpr std::uint32_t kBeats = 3;
    beats_late_ = lag > most ? beats_late_ + 1 : 0;
    return beats_late_ >= kBeats;
  }
  void relieved() { beats_late_ = 0; }

 private:
  Time due_;
  std::map<AgentId, Duration> lags_;  ///< by report: what its last beat said
  std::uint32_t beats_late_ = 0;
};

}  // namespace conclave
