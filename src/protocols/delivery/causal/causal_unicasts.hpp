// What `causal` with `algorithm: acknowledged` knows about unicasts that may not have been delivered yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <span>

#include "core/time.hpp"
#include "protocols/delivery/causal/causal_counts.hpp"

namespace conclave {

/// Unicasts of any agent that precede this agent's next message and were not acknowledged in time.
class OverdueUnicasts {
 public:
  bool empty() const { return counts_.empty(); }
  std::size_t size() const { return counts_.size(); }
  CausalCounts all() const { return counts_; }
  CausalCounts sent_by(AgentId sender) const;

  /// Has no effect if the count is known to be delivered.
  void add(const CausalCount& count);
  /// The stream has been delivered up to this count.
  void retire(const CausalCount& count);
  bool retired(const CausalCount& count) const;
  /// Like add() and retire() for each count. Counts in the order of their streams, as in headers, take only one pass.
  void add_all(std::span<const CausalCount> counts);
  void retire_all(std::span<const CausalCount> counts);
  /// Removes the messages of lives that are over. Nobody waits for them, because headers name the new life.
  void forget_former_lives(const CausalKnowledge& knowledge);

 private:
  CausalCounts counts_;
  /// The highest number that is known to be delivered, for each pair of receiver and sender, in the order of streams.
  CausalCounts retired_;
  /// Where the last search of `retired_` ended. It affects only the speed of the next one.
  mutable std::size_t retired_hint_ = 0;
};

/// This agent's own unicasts. Each is open until it is confirmed or becomes overdue. Serial numbers count the sends.
class UnconfirmedUnicasts {
 public:
  explicit UnconfirmedUnicasts(AgentId self) : self_(self) {}
  /// Numbers and serial numbers continue from the epoch.
  void begin(std::uint64_t epoch) { epoch_ = serial_ = epoch; }

  AgentId self() const { return self_; }
  std::uint64_t serial() const { return serial_; }
  /// Begins a send, whose copies are then added one by one.
  void next_serial() { serial_++; }
  /// Returns the number of the copy in its stream. A copy to a silent receiver is overdue at once.
  std::uint64_t add(AgentId to, Time now, OverdueUnicasts& overdue);
  /// The number of the last copy to this receiver.
  std::uint64_t last(AgentId to) const;

  void confirm(AgentId to, std::uint64_t number, OverdueUnicasts& overdue);
  /// Makes all open copies to this receiver overdue.
  void expire(AgentId to, OverdueUnicasts& overdue);
  /// Calls expire() for each receiver of an open copy that was sent at this time or earlier.
  void expire_until(Time sent, OverdueUnicasts& overdue);

  /// The last open number of each receiver that has one.
  const std::map<AgentId, std::uint64_t>& open() const { return open_; }
  /// No copy up to this serial number is open.
  std::uint64_t closed_through() const { return copies_.empty() ? serial_ : copies_.front().serial - 1; }
  /// When the oldest open copy was sent; kNever if there is none.
  Time oldest() const { return copies_.empty() ? kNever : copies_.front().sent; }

 private:
  struct Receiver {
    std::uint64_t last = 0;
    std::uint64_t closed = 0;   ///< no copy up to this number is open
    std::uint64_t overdue = 0;  ///< the last overdue number; 0 once it is confirmed
    bool silent = false;        ///< the receiver has confirmed nothing since a copy became overdue
  };
  struct Copy {
    std::uint64_t serial;
    const Receiver* receiver;
    AgentId to;
    std::uint64_t number;
    Time sent;
  };

  void close(AgentId to, Receiver& receiver, std::uint64_t number);

  AgentId self_;
  std::uint64_t epoch_ = 0;
  std::uint64_t serial_ = 0;
  std::map<AgentId, Receiver> receivers_;
  std::map<AgentId, std::uint64_t> open_;
  std::deque<Copy> copies_;  ///< the copies in the order of their sending, from the oldest open one on
};

}  // namespace conclave
