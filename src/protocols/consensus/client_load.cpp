#include "protocols/consensus/client_load.hpp"

#include <algorithm>
#include <limits>

#include "protocols/consensus/client_messages.hpp"

namespace conclave {

namespace {

/// The sessions that one agent of the group has with these replicas; 0 if it is not their client.
std::uint32_t sessions_per_agent(const Deployment& deployment, const Group& group, const Group& replicas) {
  if (group.name == replicas.name) return 1;
  const Value* options = deployment.estimate.options(group.name, "consensus_client");
  const Value* used = options ? options->find("replicas") : nullptr;
  if (!used || used->text != replicas.name) return 0;
  const Value* outstanding = options->find("outstanding");
  Diagnostics already_checked;
  return outstanding ? ParamType<std::uint32_t>::read(*outstanding, already_checked).value_or(1) : 1;
}

/// Rounds down to two significant digits, so that a derived size is readable.
std::uint64_t two_digits_down(std::uint64_t number) {
  std::uint64_t unit = 1;
  while (number / unit >= 100) unit *= 10;
  return number / unit * unit;
}

}  // namespace

MessageEstimate ClientLoad::batch(std::uint64_t requests_max, const std::optional<ByteCount>& bytes_max) const {
  const std::uint64_t fitting = bytes_max ? std::max<std::uint64_t>(bytes_max->bytes / request_bytes, 1) : 1;
  const std::uint64_t requests = std::min(requests_max, sessions);
  return {.bytes = std::min(requests, fitting) * request_bytes, .signatures = 1 + requests};
}

ClientLoad client_load(const Deployment& deployment, const Group& replicas) {
  ClientLoad load{.request_bytes = kRequestOverheadBytes, .sessions = 0};
  for (const Group& group : deployment.roster.groups()) {
    const std::uint64_t each = sessions_per_agent(deployment, group, replicas);
    if (each == 0) continue;
    const PathEstimate path = deployment.estimate.between(group.agents, replicas.agents);
    const std::uint64_t sessions = std::min(each * group.agents.count, path.senders.requests);
    if (sessions == 0) continue;
    const MessageEstimate request{.bytes = path.senders.payload_bytes + kRequestOverheadBytes, .signatures = 1};
    load.request_bytes = std::max(load.request_bytes, request.bytes);
    load.sessions += sessions;
    load.request_broadcast = std::max(load.request_broadcast, path.broadcast(request));
    load.burst = std::min(load.burst + without_latency(path).fan_in(request, sessions), kLongestDuration);
  }
  load.sessions = std::max<std::uint64_t>(load.sessions, 1);
  return load;
}

PathEstimate without_latency(PathEstimate path) {
  path.worst = path.typical = Duration::zero();
  return path;
}

std::uint64_t bytes_within(Bandwidth bandwidth, Duration time) {
  constexpr std::uint64_t kUnlimited = std::numeric_limits<std::uint64_t>::max();
  if (bandwidth.bits_per_second == 0) return kUnlimited;
  __extension__ using Wide = unsigned __int128;
  const Wide bytes = Wide{bandwidth.bits_per_second} * static_cast<std::uint64_t>(time.count()) / 8'000'000'000;
  return bytes < kUnlimited ? static_cast<std::uint64_t>(bytes) : kUnlimited;
}

void derive_batch_bytes(std::optional<ByteCount>& batch_bytes, const PathEstimate& peers, Duration time) {
  constexpr std::uint64_t kLargest = 1'000'000'000'000;
  if (batch_bytes || peers.bandwidth.bits_per_second == 0) return;
  const std::uint64_t copies = std::max<std::uint32_t>(peers.receivers.count, 2) - 1;
  const std::uint64_t bytes = bytes_within(peers.bandwidth, time) / copies;
  batch_bytes = ByteCount{two_digits_down(std::clamp<std::uint64_t>(bytes, 1, kLargest))};
}

Duration with_derived_batch(Duration time, const ClientLoad& load, const std::optional<ByteCount>& batch_bytes) {
  return batch_bytes || load.sessions == 1 ? time : repeated(time / 3, 4);
}

void derive_timeout_max(Duration& timeout_max, Duration timeout, Derivation& derivation) {
  derivation.at_least("timeout_max", timeout_max, repeated(timeout, 4),
                      derivation.given("timeout") ? timeout : Duration::zero(), "it would shorten `timeout`");
}

}  // namespace conclave
