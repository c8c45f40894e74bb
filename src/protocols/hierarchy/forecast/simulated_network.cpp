#include "protocols/hierarchy/forecast/simulated_network.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "protocols/hierarchy/bulk.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

void SimulatedNetwork::add_member(AgentId agent, const Machine& machine, Duration input_time, Duration message_time) {
  CONCLAVE_ASSERT(actions_.empty());  // actions refer to the hosts
  auto host = static_cast<std::uint32_t>(hosts_.size());
  if (machine.number != 0) host = shared_hosts_.try_emplace(machine.number, host).first->second;
  if (host == hosts_.size()) hosts_.push_back({network_.link_of(machine, assumed_)});
  members_.push_back({agent, machine, host, input_time, message_time});
}

void SimulatedNetwork::at(Time time, Action action) {
  // The sizes of a corrupted job can give any time.
  actions_.emplace(std::max(time, now_), std::move(action));
}

void SimulatedNetwork::run() {
  while (!actions_.empty()) {
    const auto next = actions_.extract(actions_.begin());
    now_ = next.key();
    if (now_ >= kFarFuture) return;
    next.mapped()();
  }
}

void SimulatedNetwork::send(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action handle) {
  carry(from, to, bytes, [this, to, bytes, handle = std::move(handle)]() mutable {
    at(occupy(to, members_[to].input_time + time_of_message(to, bytes)), std::move(handle));
  });
}

void SimulatedNetwork::send_bundled(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action handle) {
  carry(from, to, bytes, [this, to, bytes, handle = std::move(handle)]() mutable {
    at(occupy(to, time_of_message(to, bytes)) + members_[to].input_time, std::move(handle));
  });
}

void SimulatedNetwork::carry(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action arrive) {
  constexpr std::uint64_t kEnvelopeBytes = 200;  // an order or a result without data, with the network's header
  const Member &sender = members_[from], &receiver = members_[to];
  if (sender.host == receiver.host) return arrive();

  const Duration latency = network_.latency(sender.agent, receiver.agent);
  if (bytes > kBulkBytes) {
    const Bandwidth limit = network_.core_limit(sender.machine, receiver.machine, latency);
    return at(now_ + latency, [this, from, to, bytes, limit, arrive = std::move(arrive)]() mutable {
      begin_transfer(from, to, bytes, limit, std::move(arrive));
    });
  }

  Host& source = hosts_[sender.host];
  source.upload_free = std::max(source.upload_free, now_) + transfer_time(bytes + kEnvelopeBytes, source.link.upload);
  at(source.upload_free + latency, [this, to, bytes, arrive = std::move(arrive)]() mutable {
    Host& target = hosts_[members_[to].host];
    const Duration reception = transfer_time(bytes + kEnvelopeBytes, target.link.download);
    target.download_free = std::max(target.download_free + reception, now_);
    at(target.download_free, std::move(arrive));
  });
}

void SimulatedNetwork::begin_transfer(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Bandwidth limit,
                                      Action arrive) {
  bytes = std::min(bytes, kResultBytesMax);
  const std::uint32_t transfer = ++last_transfer_;
  transfers_.emplace(transfer, Transfer{std::move(arrive)});

  Host &source = hosts_[members_[from].host], &target = hosts_[members_[to].host];
  source.uploads.add(transfer, now_ - Time(), transfer_time(bytes, source.link.upload));
  target.downloads.add(transfer, now_ - Time(), transfer_time(bytes, target.link.download));
  watch(source.uploads);
  watch(target.downloads);

  if (limit.bits_per_second == 0) return at(now_, [this, transfer] { end_part(transfer); });
  SharedLink& core = cores_[{members_[from].machine.site, members_[to].machine.site}];
  core.add(transfer, now_ - Time(), transfer_time(bytes, limit));
  watch(core);
}

/// A further transfer postpones the link's next end, and the action for the earlier time then does nothing.
void SimulatedNetwork::watch(SharedLink& link) {
  if (link.next() == Duration::max()) return;
  at(std::max(now_, Time() + link.next()), [this, &link] {
    if (link.next() > now_ - Time()) return;
    end_part(link.pop());
    watch(link);
  });
}

void SimulatedNetwork::end_part(std::uint32_t transfer) {
  if (--transfers_.at(transfer).open_parts > 0) return;
  transfers_.extract(transfer).mapped().arrive();
}

Duration SimulatedNetwork::time_of_message(std::uint32_t member, std::uint64_t bytes) const {
  return members_[member].message_time + time_for_bytes(handling_per_mb_, bytes);
}

Time SimulatedNetwork::occupy(std::uint32_t member, Duration time) {
  Member& receiver = members_[member];
  receiver.processor_free = std::max(receiver.processor_free, now_) + time;
  return receiver.processor_free;
}

}  // namespace conclave
