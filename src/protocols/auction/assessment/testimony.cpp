#include "protocols/auction/assessment/testimony.hpp"

#include <algorithm>

#include "core/containers/prefetch.hpp"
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

void Testimony::remember(AgentId bidder, const BidPtr& bid) {
  remembered_of(bidder).put(bid);
}

Testimony::RecentBids& Testimony::remembered_of(AgentId bidder) {
  return remembered_[index(bidder) / kPageBidders][index(bidder) % kPageBidders];
}

void Testimony::prefetch_for_bid(int level, AgentId bidder) const {
  const auto page = remembered_.find(index(bidder) / kPageBidders);
  if (page == remembered_.end()) return;

  const RecentBids& recent = page->second[index(bidder) % kPageBidders];
  if (level == 0) {
    prefetch_bytes(&recent, sizeof recent);
  } else {
    prefetch_record(recent.oldest());
  }
}

void Testimony::compare_late(AgentId bidder, const BidPtr& bid, Crypto& crypto, Outbox& out) {
  if (accused_.contains(bidder)) return;
  const BidPtr* first = remembered_of(bidder).find(*bid);
  if (!first) return remember(bidder, bid);
  if ((*first)->pledge().content == bid->pledge().content || !crypto.verify(*bid, bidder)) return;

  // The first bid may have been late too, and then nobody has verified it.
  if (!crypto.verify(**first, bidder)) return remember(bidder, bid);
  judge(bidder, *first, bid, out);
}

BidPtr* Testimony::RecentBids::find(const Bid& bid) {
  const auto found = std::ranges::find_if(entries_, [&](const Entry& entry) {
    return entry.auction == bid.auction && entry.round == bid.round && entry.bid;
  });
  return found == entries_.end() ? nullptr : &found->bid;
}

void Testimony::RecentBids::put(const BidPtr& bid) {
  if (BidPtr* known = find(*bid)) {
    *known = bid;
    return;
  }

  entries_[oldest_] = {bid->auction, bid->round, bid};
  oldest_ = (oldest_ + 1) % kBidsMax;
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
