// The copies of messages that the network has dropped, and the faults that have stopped or slowed agents.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "simulator/run/waits/path_segment.hpp"

namespace conclave {

/// Counts copies of messages that did not arrive, and keeps their reason if all have the same.
class StoppedCopies {
 public:
  void add(const Circumstance& reason, std::uint32_t copies = 1) {
    if (copies == 0) return;
    reason_ = count_ == 0 || reason == reason_ ? reason : Circumstance();
    count_ += copies;
  }
  void add(const StoppedCopies& other) { add(other.reason_, other.count_); }

  /// Returns the one fault that has stopped all of so many copies, if there is one.
  Circumstance reason_for_all(std::uint32_t sent) const {
    return sent > 0 && count_ >= sent ? reason_ : Circumstance();
  }

 private:
  std::uint32_t count_ = 0;
  Circumstance reason_;
};

/// The copies that one step has sent in vain, and the kinds of their messages.
struct StoppedAttempt {
  StoppedCopies copies{};
  std::vector<const RecordType*> kinds{};
};

class LossLog {
 public:
  /// Takes a `dropped` event, or an emitted FaultInjected.
  void observe(const Event& event);

  /// Says whether an agent was stopped at a time.
  using StopAt = std::function<Circumstance(AgentId agent, Time time)>;

  /// Returns the dropped copies of the sender's messages from `first` to before `after`. The reason `down` means that
  /// its agent was down, or that the sender's host was off.
  StoppedAttempt stopped_copies(AgentId sender, std::uint64_t first, std::uint64_t after, const StopAt& stop_at) const;
  /// Returns the entry of the fault that last did this to the agent up to that time, or kNoFaultEntry.
  std::uint32_t fault_behind(Circumstance::What what, AgentId agent, Time time) const;
  /// The time at which a message was first dropped, or a fault first reported; kNever if there was neither.
  Time first_fault() const { return first_fault_; }

 private:
  struct StoppedMessage {
    std::uint64_t number = 0;
    Time time{};                 ///< When its first copy was dropped.
    AgentId receiver = kNobody;  ///< It is kNobody if several copies were dropped.
    const RecordType* type = nullptr;
    StoppedCopies copies{};
  };

  void add_stopped_copy(const Event& drop, const Circumstance& reason);
  void note_state(Circumstance::What what, const Event& event, std::uint32_t fault);

  Time first_fault_ = kNever;
  std::vector<std::vector<StoppedMessage>> stopped_;  ///< The index is the sender. Each list has ascending numbers.
  /// The times at which another fault than before has put an agent into a state.
  std::map<std::pair<AgentId, Circumstance::What>, std::vector<std::pair<Time, std::uint32_t>>> states_;
};

}  // namespace conclave
