#include "simulator/run/results/usage/tcp_summary.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>

#include "core/units.hpp"

namespace conclave {

namespace {

struct TcpWait {
  Duration mean;
  std::string_view what;
  RunCause::Kind kind;
};

std::array<TcpWait, 4> waits_of(const TcpMetrics& tcp) {
  return {{{tcp.mean(tcp.window_wait_us), "for the congestion window", RunCause::circumstance},
           {tcp.mean(tcp.buffer_wait_us), "for full socket buffers", RunCause::circumstance},
           {tcp.mean(tcp.repair_wait_us), "for the retransmission of lost segments", RunCause::resource},
           {tcp.mean(tcp.core_wait_us), "at shared core links", RunCause::resource}}};
}

std::string tcp_count(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", rounded_count(count), noun, count == 1 ? "" : "s");
}

}  // namespace

std::string tcp_text(const Metrics& metrics) {
  const TcpMetrics& tcp = *metrics.tcp;
  std::string text = fmt::format("{}, {} lost, {}", tcp_count(tcp.segments, "segment"),
                                 rounded_count(tcp.lost_segments), tcp_count(tcp.timeouts, "timeout"));
  if (tcp.broken > 0) text += fmt::format(" · {} broken", tcp_count(tcp.broken, "connection"));
  if (tcp.reset > 0) text += fmt::format(" · {} reset", tcp_count(tcp.reset, "connection"));
  for (const TcpWait& wait : waits_of(tcp))
    if (wait.mean > Duration::zero()) text += fmt::format(" · mean wait {} {}", rounded(wait.mean), wait.what);
  return text;
}

void add_tcp_causes(const Metrics& metrics, RunCauses& causes) {
  constexpr std::int64_t kNotablePart = 4;  // A wait is notable from the mean latency divided by this number.
  if (!metrics.tcp) return;
  const TcpMetrics& tcp = *metrics.tcp;

  if (tcp.queued > 0) {
    std::string cause = fmt::format("{} still in the send buffer of a TCP connection at the end",
                                    tcp_count(tcp.queued, "message") + (tcp.queued == 1 ? " was" : " were"));
    if (tcp.stalled > 0)
      cause += fmt::format("; {} waited for a retransmission timeout", tcp_count(tcp.stalled, "connection"));
    causes.push_back({std::move(cause), RunCause::circumstance});
  }
  if (tcp.broken > 0)
    causes.push_back(
        {fmt::format("{} broke after `network.user_timeout` without progress", tcp_count(tcp.broken, "TCP connection")),
         RunCause::circumstance});

  for (const TcpWait& wait : waits_of(tcp)) {
    if (wait.mean == Duration::zero() || wait.mean < metrics.latency.mean() / kNotablePart) continue;
    causes.push_back({fmt::format("messages waited {} on average {}", rounded(wait.mean), wait.what), wait.kind});
  }
}

}  // namespace conclave
