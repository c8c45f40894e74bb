// The copies of bundles that one member of a mempool has not answered, in the order in which they were sent.
//
// As for requests (retry_policy.hpp), a timeout cannot tell a queued copy from a lost one. So a copy counts as lost
// only if the member has answered a later one. While the member answers nothing, a single copy is repeated as a probe.
// An overload therefore causes hardly any retries, and an outage causes one in each period.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

class UnansweredCopies {
 public:
  struct Copy {
    std::uint64_t bundle = 0;
    Time sent_at{};
  };

  bool empty() const { return copies_.empty(); }
  /// Requires a copy, like all other queries.
  const Copy& oldest() const { return copies_.front(); }
  bool is_oldest_lost() const { return oldest().sent_at < latest_answered_; }
  /// The time at which the oldest copy was last sent, which is that of a probe if there was one.
  Time last_sent() const { return std::max(oldest().sent_at, probed_at_); }
  /// The probes since the member's last answer.
  std::uint64_t probes() const { return probes_; }
  /// The time that its last answer has taken. A slow answer shows a queue, in which the next copy will wait too.
  Duration latency() const { return latency_; }
  /// Returns the time at which the oldest copy must be repeated: `retry` after it was sent if it is lost, and otherwise
  /// when the member has been silent for `probe_wait`.
  Time due(Duration retry, Duration probe_wait) const {
    return is_oldest_lost() ? oldest().sent_at + retry : std::max(last_sent(), heard_at_) + probe_wait;
  }

  void add(std::uint64_t bundle, Time now) { copies_.push_back({bundle, now}); }
  void drop_oldest() {
    CONCLAVE_ASSERT(!empty());
    copies_.pop_front();
  }
  /// The oldest copy has been sent again. A probe keeps its place, so that the next one is the same bundle.
  void note_repeated(Time now) {
    CONCLAVE_ASSERT(!empty());
    if (is_oldest_lost()) {
      add(oldest().bundle, now);
      drop_oldest();
    } else {
      probed_at_ = now;
      probes_++;
    }
  }
  /// A member cannot claim a copy from the future, which would make all later ones count as lost.
  void note_answer(Time copy_sent_at, Time now) {
    const Time sent_at = std::clamp(copy_sent_at, kStartOfRun, now);
    latest_answered_ = std::max(latest_answered_, sent_at);
    latency_ = now - sent_at;
    heard_at_ = now;
    probes_ = 0;
  }

 private:
  std::deque<Copy> copies_;
  Time latest_answered_{};  ///< The time at which the youngest of the answered copies was sent.
  Time heard_at_{};
  Time probed_at_{};
  Duration latency_{};
  std::uint64_t probes_ = 0;
};

}  // namespace conclave
