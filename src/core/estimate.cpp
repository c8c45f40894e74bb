#include "core/estimate.hpp"

#include <algorithm>
#include <utility>

#include "core/clock_tolerance.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/estimates/tcp.hpp"
#include "core/offers.hpp"
#include "core/options/recording.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kBytesPerMb = 1'000'000;

Duration time_on_link(Bandwidth bandwidth, std::uint64_t bytes) {
  if (bandwidth.bits_per_second == 0) return {};
  __extension__ using Wide = unsigned __int128;
  const Wide ns = (Wide{bytes} * 8'000'000'000 + bandwidth.bits_per_second - 1) / bandwidth.bits_per_second;
  return ns < static_cast<Wide>(kLongestDuration.count()) ? Duration(static_cast<std::int64_t>(ns)) : kLongestDuration;
}

Bandwidth rate_of_time_per_mb(Duration per_mb) {
  if (per_mb <= Duration::zero()) return {0};
  return {std::max<std::uint64_t>(kBytesPerMb * 8'000'000'000 / static_cast<std::uint64_t>(per_mb.count()), 1)};
}

Duration window_delay(const PathEstimate& path, std::uint64_t bytes) {
  if (path.initial_window == 0) return {};
  const Duration per_segment = time_on_link(path.bandwidth, with_segment_headers(kSegmentBytes));
  // The doubling windows reach the limit of the socket buffers before they have carried twice that limit.
  const std::uint64_t in_slow_start = path.window_bytes > 0 ? std::min(bytes, 2 * path.window_bytes) : bytes;
  return slow_start_delay(in_slow_start, path.initial_window, repeated(path.worst + per_segment, 2), per_segment);
}

/// The time until the last window leaves the busiest TCP connection, if each sender sends `out` messages and each
/// receiver gets `in`.
Duration connection_time(const PathEstimate& path, std::uint64_t bytes, std::uint64_t out, std::uint64_t in) {
  const auto per_peer = [](std::uint64_t count, std::uint64_t peers) {
    return count > 0 ? (count - 1) / std::max<std::uint64_t>(peers, 1) + 1 : 1;
  };
  const std::uint64_t messages = std::max(per_peer(out, path.receivers.count), per_peer(in, path.senders.count));
  const Duration all = repeated(time_on_link(path.connection, bytes), messages);
  return std::max(all - time_on_link(path.connection, path.window_bytes), Duration::zero());
}

/// The time until the last message is processed, when each sender sends `out` copies and each receiver gets `in`.
/// Links and the receiver's processor work in parallel, so only the slowest of them counts for all messages but one.
Duration exchange_time(const PathEstimate& path, MessageEstimate sent, std::uint64_t out, std::uint64_t in) {
  const std::uint64_t bytes =
      path.initial_window > 0 ? with_segment_headers(sent.bytes) : sent.bytes + path.header_bytes;
  const Duration sending = path.senders.handling + (sent.signatures > 0 ? path.senders.sign : Duration::zero());
  const Duration processing = path.receivers.handling_of(sent.bytes) + repeated(path.receivers.verify, sent.signatures);

  const Duration crossing = time_on_link(path.bandwidth, bytes);
  const Duration downlink = path.receivers.transmission(bytes);
  // A slow link behind the access links queues a sender's copies too; a slow receiver does not delay the sender.
  const Duration uplink = crossing > downlink ? crossing : path.senders.transmission(bytes);
  const Bandwidth download = path.receivers.download;
  const Duration receiving = download.bits_per_second == 0 ? downlink : time_on_link(download, bytes);

  const auto all_but_one = [](Duration each, std::uint64_t count) { return repeated(each, count > 0 ? count - 1 : 0); };
  const Duration queueing = std::max({all_but_one(uplink, out) + all_but_one(std::max(receiving, processing), in),
                                      all_but_one(time_on_link(path.shared.broadcast, bytes), out),
                                      all_but_one(time_on_link(path.shared.fan_in, bytes), in)});

  const Duration transfer = std::max(crossing + queueing, connection_time(path, sent.bytes, out, in));
  const Duration unlimited = std::min(sending + path.worst + transfer + processing, kLongestDuration);
  return std::min(unlimited + window_delay(path, sent.bytes) + path.hold, kLongestDuration);
}

PathEstimate::SharedRates while_all_send(PathEstimate::SharedRates rates) {
  rates.broadcast = narrower(rates.broadcast, rates.each_sender);
  rates.fan_in = narrower(rates.fan_in, rates.each_receiver);
  return rates;
}

void limit_access(AgentsEstimate& agents, Bandwidth upload, Bandwidth download) {
  if (agents.download.bits_per_second > 0) agents.download = narrower(agents.download, download);
  agents.bandwidth = narrower(agents.bandwidth, narrower(upload, download));
}

}  // namespace

Duration repeated(Duration duration, std::uint64_t count) {
  if (duration <= Duration::zero()) return {};
  const auto most = static_cast<std::uint64_t>(kLongestDuration / duration);
  return count > most ? kLongestDuration : duration * static_cast<std::int64_t>(count);
}

Duration time_for_bytes(Duration per_mb, std::uint64_t bytes) {
  if (per_mb <= Duration::zero()) return {};
  __extension__ using Wide = unsigned __int128;
  const Wide ns = (static_cast<Wide>(per_mb.count()) * bytes + kBytesPerMb - 1) / kBytesPerMb;
  return ns < static_cast<Wide>(kLongestDuration.count()) ? Duration(static_cast<std::int64_t>(ns)) : kLongestDuration;
}

Bandwidth narrower(Bandwidth a, Bandwidth b) {
  return a.bits_per_second == 0 || (b.bits_per_second > 0 && b < a) ? b : a;
}

Duration AgentsEstimate::transmission(std::uint64_t bytes) const {
  return time_on_link(bandwidth, bytes);
}

Duration AgentsEstimate::handling_of(std::uint64_t bytes) const {
  return std::min(handling + time_for_bytes(handling_per_mb, bytes), kLongestDuration);
}

Bandwidth AgentsEstimate::handling_rate() const {
  return rate_of_time_per_mb(handling_per_mb);
}

Duration PathEstimate::message(MessageEstimate sent) const {
  return exchange_time(*this, sent, 1, 1);
}

Duration PathEstimate::round_trip(MessageEstimate request, MessageEstimate reply) const {
  return std::min(message(request) + reversed().message(reply), kLongestDuration);
}

Duration PathEstimate::broadcast(MessageEstimate sent, std::optional<std::uint64_t> copies) const {
  return exchange_time(*this, sent, copies.value_or(receivers.count), 1);
}

Duration PathEstimate::fan_in(MessageEstimate sent, std::optional<std::uint64_t> messages) const {
  return exchange_time(*this, sent, 1, messages.value_or(senders.count));
}

Duration PathEstimate::all_to_all(MessageEstimate sent) const {
  PathEstimate path = *this;
  path.shared = while_all_send(shared);
  return exchange_time(path, sent, receivers.count, senders.count);
}

Duration PathEstimate::repair() const {
  return initial_window > 0 ? std::min(repeated(worst, 2) + kRetransmissionMarginMin, kLongestDuration) : Duration();
}

PathEstimate PathEstimate::reversed() const {
  PathEstimate back = *this;
  std::swap(back.senders, back.receivers);
  std::swap(back.shared, back.shared_back);
  return back;
}

PathEstimate PathEstimate::all_at_once() const {
  PathEstimate path = *this;
  path.shared = while_all_send(shared);
  path.shared_back = while_all_send(shared_back);
  path.bandwidth = narrower(bandwidth, shared.each_sender);
  limit_access(path.senders, shared.each_sender, shared_back.each_receiver);
  limit_access(path.receivers, shared_back.each_sender, shared.each_receiver);
  return path;
}

Bandwidth PathEstimate::pair_bandwidth() const {
  const Bandwidth carried = narrower(bandwidth, connection);
  if (receivers.handling_per_mb == Duration::zero()) return carried;
  return rate_of_time_per_mb(time_on_link(carried, kBytesPerMb) + receivers.handling_per_mb);
}

Duration PathEstimate::sending(std::uint64_t bytes) const {
  return time_on_link(narrower(senders.bandwidth, shared.broadcast), bytes);
}

Duration PathEstimate::receiving(std::uint64_t bytes) const {
  return time_on_link(narrower(receivers.bandwidth, shared.fan_in), bytes);
}

AgentsEstimate NetworkEstimate::of(AgentRange agents) const {
  return {.count = agents.count};
}

PathEstimate NetworkEstimate::between(AgentRange senders, AgentRange receivers) const {
  return {.senders = of(senders), .receivers = of(receivers)};
}

const Value* NetworkEstimate::options(std::string_view /*group*/, std::string_view /*component*/) const {
  return nullptr;
}

Duration NetworkEstimate::latency(AgentId /*from*/, AgentId /*to*/) const {
  return Duration::zero();
}

OfferSchedule NetworkEstimate::offers(AgentId /*id*/) const {
  return {};
}

const OfferedLoad* NetworkEstimate::load(AgentId /*id*/) const {
  return nullptr;
}

ClockBounds NetworkEstimate::clock_bounds(AgentId /*id*/) const {
  return {};
}

std::vector<const Group*> NetworkEstimate::groups_naming(const Roster& roster, const Group& /*group*/) const {
  std::vector<const Group*> all;
  for (const Group& each : roster.groups()) all.push_back(&each);
  return all;
}

std::optional<BulkEstimate> NetworkEstimate::bulk(const Group& /*group*/) const {
  return std::nullopt;
}

std::span<const RecordedTokens> OfferedLoad::tokens(std::uint32_t /*rank*/) const {
  return {};
}

const NetworkEstimate& ideal_network() {
  static const NetworkEstimate ideal;
  return ideal;
}

}  // namespace conclave
