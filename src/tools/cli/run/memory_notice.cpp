#include "tools/cli/run/memory_notice.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <string>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/run/trials/memory_estimate.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kNotedMemoryBytes = 1'000'000'000;

std::string traffic_description(const TrafficSoFar& traffic) {
  if (traffic.messages == 0) return "it has sent no message";

  std::string description =
      fmt::format("it has sent {}, and the commonest kind is `{}` with {}", counted(traffic.messages, "message"),
                  traffic.commonest_kind, traffic.of_commonest_kind);
  if (traffic.tcp_connections > 0) description += "; it holds " + counted(traffic.tcp_connections, "TCP connection");
  return description;
}

}  // namespace

void MemoryNotice::measure(Time now) {
  if (is_printed_) return;
  const std::uint64_t used = resident_memory();
  if (used <= kNotedMemoryBytes) return;

  is_printed_ = true;
  const std::string notice =
      fmt::format("conclave: note: this run uses {} of memory after {} of simulated time\n      = {}\n",
                  rounded_bytes(used), rounded(now - kStartOfRun), traffic_description(run_.traffic_so_far()));
  line_.clear();
  // A closed standard error must not end the run, so the result is ignored.
  static_cast<void>(std::fputs(notice.c_str(), stderr));
}

}  // namespace conclave
