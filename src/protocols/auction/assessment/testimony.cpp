#include "protocols/auction/assessment/testimony.hpp"

#include "words/auction/bid_pledges.hpp"

namespace conclave {

std::shared_ptr<const BidShown> testimony_of(const BidPtr& bid) {
  BidShown shown;
  shown.bid = bid;
  return share(std::move(shown));
}

void Testimony::hear(AgentId bidder, const BidPtr& bid, Outbox& out) {
  compare_speeds(bidder, bid, out);
  heard_[bidder] = bid;
}

void Testimony::compare_speeds(AgentId bidder, const BidPtr& bid, Outbox& out) {
  const auto heard = heard_.find(bidder);
  if (heard == heard_.end() || !speed_in(heard->second) || !speed_in(bid)) return;
  if (speed_in(heard->second) == speed_in(bid)) return;
  judge(bidder, testimony_of(heard->second), testimony_of(bid), out);
}

void Testimony::compare(AgentId bidder, const BidPtr& first, const BidPtr& second, Outbox& out) {
  judge(bidder, first, second, out);
}

template <class Statement>
void Testimony::judge(AgentId bidder, const Statement& first, const Statement& second, Outbox& out) {
  if (accused_.contains(bidder)) return;
  const Pledge one = first->pledge(), other = second->pledge();
  if (!one.same_place(other) || one.content == other.content) return;
  accused_.insert(bidder);
  Accused accusation;
  accusation.accused = bidder;
  accusation.offence = Offence::equivocation;
  accusation.view = one.view;
  accusation.sequence = one.sequence;
  accusation.transferable = true;
  accusation.evidence = {first, second};
  out.emit(std::move(accusation));
}

}  // namespace conclave
