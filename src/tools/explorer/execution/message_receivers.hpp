// Records who receives the messages of an execution, so that a search can aim its deviations at messages that exist.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/event.hpp"
#include "tools/explorer/deviation.hpp"

namespace conclave {

/// A search singles out this many first messages of an injection point on each link.
inline constexpr std::size_t kFirstMessagesPerLink = 3;

/// One of the first messages of an injection point.
struct EarlyMessage {
  std::uint64_t nth = 0;   ///< its ordinal among the messages of the point, as a fault's `nth` counts it
  Time at{};               ///< when it was sent
  AgentSet receivers = 0;  ///< never empty, and without the sender
  bool operator==(const EarlyMessage&) const = default;
};

class MessageReceivers {
 public:
  /// Takes an event `sent`, and the position of its injection point. A point has one sender.
  void note_sent(const Event& event, std::size_t point);
  /// Takes an event `delivered` or `dropped`. Only those name the receivers of a broadcast.
  void note_copy(const Event& event);

  /// For each of the `points`, the messages that are among its first kFirstMessagesPerLink to some receiver, in the
  /// order of sending.
  std::vector<std::vector<EarlyMessage>> early_messages(std::size_t points) const;

 private:
  struct Sent {
    std::optional<std::size_t> point;  ///< empty until the event `sent` has come
    Time at{};
    AgentSet receivers = 0;
  };

  /// Creates the entry if there is none, because events of one instant are ordered by agent and not by cause.
  Sent& entry_of(AgentId sender, std::uint64_t number);

  std::vector<std::vector<Sent>> by_sender_;  ///< The second index is the sender's number for the message.
};

}  // namespace conclave
