// Rows for GossipSub and SWIM. Each case is the CPU time and the peak memory of a whole `conclave run`, so it includes
// loading, the overlay, checkers, outcomes and the run folder.

#include <fmt/format.h>

#include <limits>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

namespace {

/// The title of the row in scale.cpp. It measures the event loop alone.
constexpr const char* kPlainGossip = "100 000 agents gossiping to random receivers";

Measurement gossipsub(std::uint32_t peers) {
  return messages_of_run("gossipsub",
                         {fmt::format("agents.peer.count={}", peers), fmt::format("platform.star.hosts={}", peers)});
}

}  // namespace

std::vector<Row> gossip_rows() {
  Target per_message = times_the_time(2, 5);
  per_message.unit = "× per message";
  return {{.title = "gossip/gossipsub: 100 000 peers, ten messages",
           .counts = "messages",
           .cases = {{"conclave", [] { return gossipsub(100'000); }},
                     {"10 000 peers", [] { return gossipsub(10'000); }},
                     {"plain gossip, 100 000 agents", [] { return measure_apart(kPlainGossip, "conclave"); }}},
           .targets = {within_mebibytes(4096), per_message, grows_at_most(1, 15, "× the time", &Measurement::seconds),
                       grows_at_most(1, 15, "× the memory", &Measurement::peak_mib)},
           .repeats = 3,
           .alike = std::numeric_limits<double>::infinity()},
          {.title = "gossip/swim: 5000 members",
           .counts = "messages",
           .cases = {{"conclave", [] { return messages_of_run("swim_5000"); }}},
           .targets = {within_mebibytes(2048)},
           .repeats = 1}};
}

}  // namespace conclave::bench
