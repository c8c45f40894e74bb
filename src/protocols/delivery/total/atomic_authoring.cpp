// How an author in `atomic_broadcast` sends its bundles. The rule is Nagle's (RFC 896): a bundle leaves when no other
// is under way, or when it is full. A full bundle waits in this layer while the send buffer is occupied, because the
// replica's messages could not overtake it there.

#include <algorithm>
#include <utility>

#include "core/quorum.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/delivery/total/atomic_broadcast.hpp"
#include "words/consensus/events.hpp"

namespace conclave::atomic {
namespace {

/// Full bundles of this number occupy a link for at least 3 election timeouts, which is longer than their ordering.
constexpr std::size_t kBundlesUnderWayMax = 64;

}  // namespace

/// Returns a size so large that the leader needs 10% of its time to order the bundles of authors with saturated links.
std::uint64_t AtomicBroadcast::full_bundle_bytes(const Options& options, const Deployment& deployment) {
  const AgentRange members = deployment.group.agents;
  const std::uint32_t others = std::max(members.count - 1, 1u);
  const PathEstimate local = without_latency(deployment.estimate.between(members, members));
  const Duration ordering =
      local.broadcast({.bytes = kEntryBytes}, others) + local.fan_in({.bytes = kEntryReplyBytes}, others);
  const Duration sending = std::clamp(repeated(ordering, std::uint64_t{10} * members.count),
                                      options.election_timeout / 20, options.election_timeout / 3);
  const Bandwidth rate = narrower(local.all_at_once().senders.bandwidth, local.receivers.handling_rate());
  return std::max<std::uint64_t>(bytes_within(rate, sending) / others, 1);
}

void AtomicBroadcast::write(OrderIntake::Submission message) {
  const std::uint64_t bytes = sizes_.size_of(*message.body);
  written_.push_back({std::move(message), bytes});
  written_bytes_ += bytes;
}

bool AtomicBroadcast::has_full_bundle() const {
  return written_bytes_ >= full_bytes_ && asked_.size() < kBundlesUnderWayMax;
}

/// The time until the send buffers towards a majority hold no more than one round trip of data. That much keeps the
/// link and the congestion windows in use.
Duration AtomicBroadcast::send_buffer_wait(const View& view) {
  Duration backlog = view.backlog();
  if (view.has_connections() && view.peers.count > 1) {
    backlogs_.clear();
    for (const AgentId id : view.peers)
      if (id != view.self) backlogs_.push_back(view.backlog_to(id));
    const auto last_of_majority = backlogs_.begin() + (crash_quorum(view.peers.count) - 2);
    std::nth_element(backlogs_.begin(), last_of_majority, backlogs_.end());
    backlog = *last_of_majority;
  }
  return std::max(backlog - round_trip_, Duration::zero());
}

/// Broadcasts the next bundle. Its size is limited so that heartbeats behind it still arrive in time.
void AtomicBroadcast::submit(const View& view, Outbox& out) {
  Bundle bundle;
  bundle.author = view.self;
  bundle.number = ++number_;

  const std::uint64_t limit = batch_bytes_ / std::max(view.peers.count - 1, 1u);
  std::uint64_t bytes = 0;
  for (; !written_.empty() && bytes < full_bytes_; written_.pop_front()) {
    if (bytes + written_.front().bytes > limit && !bundle.messages.empty()) break;
    bytes += written_.front().bytes;

    OrderIntake::Submission& message = written_.front().message;
    if (message.own_copy) own_copies_.keep({bundle.number, bundle.messages.size()}, std::move(message.own_copy));
    bundle.messages.push_back({std::move(message.to), std::move(message.body)});
  }
  written_bytes_ -= bytes;

  const BundlePtr shared = share(std::move(bundle));
  log_.store(shared);
  receipts_.sent(shared);
  out.broadcast(view.peers, shared);

  asked_.push_back(view.crypto.sign(ClientRequest{.client = view.self, .number = number_}));
  out.emit(RequestIssued{.request = number_, .digest = asked_.back()->digest()});
  request_due_ = true;
  // The leader's messages can wait behind a long backlog, and a second loss of state must find the barrier ordered.
  if (rejoining_ && number_ == rejoining_->first_number) out.broadcast(view.peers, open_requests());
  if (asked_.size() == 1) out.set_timer_after_send(timer(kRetry), options_.retry);
}

/// Requires a bundle under way.
RecordPtr AtomicBroadcast::open_requests() const {
  if (asked_.size() == 1) return asked_.front();
  return share(OrderRequests{.requests = {asked_.begin(), asked_.end()}});
}

bool AtomicBroadcast::is_under_way(std::uint64_t number) const {
  return !asked_.empty() && asked_.front()->number <= number && number <= number_;
}

/// A bundle under way has been ordered. Earlier ones that are still under way lie in a gap that this member skipped.
void AtomicBroadcast::complete(std::uint64_t number, const Digest& result, Outbox& out) {
  for (; asked_.front()->number < number; asked_.pop_front()) receipts_.abandon(asked_.front()->number);
  asked_.pop_front();
  retries_ = 0;
  if (asked_.empty()) {
    out.cancel_timer(timer(kRetry));
  } else {
    out.set_timer_after_send(timer(kRetry), options_.retry);
  }
  out.emit(RequestCompleted{.request = number, .result = result});
}

}  // namespace conclave::atomic
