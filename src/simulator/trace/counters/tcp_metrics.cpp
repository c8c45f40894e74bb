#include "simulator/trace/counters/tcp_metrics.hpp"

#include <nlohmann/json.hpp>

namespace conclave {

void TcpMetrics::merge(const TcpMetrics& other) {
  messages += other.messages;
  segments += other.segments;
  lost_segments += other.lost_segments;
  timeouts += other.timeouts;
  broken += other.broken;
  reset += other.reset;
  queued += other.queued;
  stalled += other.stalled;
  window_wait_us += other.window_wait_us;
  buffer_wait_us += other.buffer_wait_us;
  repair_wait_us += other.repair_wait_us;
  core_wait_us += other.core_wait_us;
}

nlohmann::ordered_json TcpMetrics::value() const {
  const auto wait = [this](std::uint64_t sum_us) {
    return messages > 0 ? nlohmann::ordered_json(mean(sum_us).count()) : nlohmann::ordered_json();
  };
  return {{"messages", messages},
          {"segments", segments},
          {"lost_segments", lost_segments},
          {"timeouts", timeouts},
          {"broken_connections", broken},
          {"reset_connections", reset},
          {"queued_messages", queued},
          {"stalled_connections", stalled},
          {"waited_ns",
           {{"for_window", wait(window_wait_us)},
            {"for_buffers", wait(buffer_wait_us)},
            {"for_repair", wait(repair_wait_us)},
            {"at_core_links", wait(core_wait_us)}}}};
}

}  // namespace conclave
