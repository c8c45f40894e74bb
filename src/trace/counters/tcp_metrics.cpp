#include "trace/counters/tcp_metrics.hpp"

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
  return {{"messages", messages},
          {"segments", segments},
          {"lost_segments", lost_segments},
          {"timeouts", timeouts},
          {"broken_connections", broken},
          {"reset_connections", reset},
          {"queued_messages", queued},
          {"stalled_connections", stalled},
          {"waited_ns",
           {{"for_window", mean(window_wait_us).count()},
            {"for_buffers", mean(buffer_wait_us).count()},
            {"for_repair", mean(repair_wait_us).count()},
            {"at_core_links", mean(core_wait_us).count()}}}};
}

}  // namespace conclave
