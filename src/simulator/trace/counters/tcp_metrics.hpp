// Counters of `network.transport: tcp`.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>

#include "core/time.hpp"

namespace conclave {

struct TcpMetrics {
  std::uint64_t messages = 0;  ///< copies that were written to connections
  std::uint64_t segments = 0;  ///< The segments of those copies, including retransmissions.
  std::uint64_t lost_segments = 0;
  std::uint64_t timeouts = 0;  ///< retransmission timeouts, without tail loss probes
  std::uint64_t broken = 0;    ///< connections that reached `user_timeout`
  std::uint64_t reset = 0;     ///< connections that an outage of a host ended with messages in them

  // These counts refer to the end of the run.
  std::uint64_t queued = 0;   ///< messages in send buffers
  std::uint64_t stalled = 0;  ///< connections that wait for a retransmission timeout

  // Sums over messages, in microseconds so that long stalls cannot overflow.
  std::uint64_t window_wait_us = 0;  ///< from the write until the last byte may go, for the congestion window
  std::uint64_t buffer_wait_us = 0;  ///< The same wait for the send buffer or the receiver's window.
  std::uint64_t repair_wait_us = 0;  ///< from then until all bytes up to the last have been sent without loss
  std::uint64_t core_wait_us = 0;    ///< in the queues of core links

  Duration mean(std::uint64_t sum_us) const {
    return std::chrono::microseconds(static_cast<std::int64_t>(messages == 0 ? 0 : sum_us / messages));
  }
  void merge(const TcpMetrics& other);
  nlohmann::ordered_json value() const;
};

}  // namespace conclave
