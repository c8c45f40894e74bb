#include "protocols/consensus/announcements.hpp"

namespace conclave {

bool SourceChoice::follows(const View& view, AgentId peer, std::uint64_t position, const RetransmitPacing& pacing) {
  if (position != position_) *this = {};
  position_ = position;
  if (view.now < waits_until_) return false;

  if (asked_.contains(peer)) {
    if (!repeats_from_) repeats_from_ = view.now + pacing.period() / 2;
    if (view.now < *repeats_from_) return false;
    asked_.clear();
  }

  asked_.insert(peer);
  repeats_from_.reset();
  waits_until_ = view.now + pacing.period() / 2;
  return true;
}

void RequestRelay::hear(const View& view, const Message& message, const Service& service,
                        const RetransmitPacing& pacing, Outbox& out) {
  if (const auto* notice = message.body->as<RequestNotice>()) {
    if (!service.lacks({notice->client, notice->number})) return;

    // More sessions than the clients can open have been invented by a Byzantine peer.
    if (sources_.size() > pacing.sessions_max() + view.peers.count) sources_.clear();
    if (sources_[ClientSession::of(notice->client, notice->number)].follows(view, message.from, notice->number, pacing))
      out.send(message.from, share(RequestFetch{.client = notice->client, .number = notice->number}));
  } else if (const auto* fetch = message.body->as<RequestFetch>()) {
    const ClientRequestPtr request = service.find(RequestName{fetch->client, fetch->number});
    if (!request || answers_.withholds(view, message.from, 0, pacing)) return;
    out.send(message.from, request);
    answers_.note(view, message.from, 0, request->bytes(), pacing);
  }
}

}  // namespace conclave
