// The plain values by which the parts of a client describe an open request to each other.
#pragma once

#include <cstdint>
#include <optional>

#include "core/time.hpp"

namespace conclave {

struct RequestAttempt {
  std::uint32_t session = 0;
  /// The number that a reply must name.
  std::uint64_t number = 0;
  std::uint64_t bytes = 0;
  Time issued_at{};
  /// The time at which the latest copy was sent.
  Time sent_at{};
  std::uint64_t retries = 0;
  /// The view whose leader has received the first copy.
  std::uint64_t view = 0;
  /// The rank of the replica that the client has chosen for the latest copy, if it has chosen only one.
  std::optional<std::uint32_t> chosen{};

  void note_retry(Time now) {
    retries++;
    sent_at = now;
  }
};

/// The routing's knowledge about the latest copy of a request.
struct CopyPosition {
  /// Only a replica that no longer leads has received the request.
  bool at_former_leader = false;
  /// The chosen replica's queue moves, and has not reached the copy yet.
  bool in_moving_queue = false;
  /// The client's other requests are in the queues of several replicas.
  bool has_other_queues = false;
};

}  // namespace conclave
