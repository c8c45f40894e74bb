// The order in which bids came does not matter: the published rule, asked again with the same bids forwards, backwards
// and from the middle, gives the first award of every task, with its payment.

#include <fmt/format.h>

#include <algorithm>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction_replay.hpp"

namespace conclave {
namespace {

class AuctionPermutation final : public Checker {
 public:
  AuctionPermutation(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), open_(facts, Auctioneers::truthful) {}

  bool reads_record(const RecordType& kind) const override { return open_.reads_record(kind); }

  void observe(const Event& event) override {
    const auto ended = open_.observe(event);
    if (!ended) return;
    judge(*ended, *open_.find(*ended));
    open_.forget(*ended);
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [name, auction] : open_.all()) judge(name, auction);
    if (violation_) return violation_.verdict(judged_);
    if (judged_ == 0) return no_case_.verdict("no award to judge");
    return {true, fmt::format("{}, the same in three orders of their bids", counted(judged_, "first award")), judged_};
  }

 private:
  void judge(const AuctionName& name, const OpenAuction& auction) {
    if (auction.bids().rows().empty()) return;
    violation_.judging(name);
    const AuctionReplay replay(auction.for_replay());
    std::vector<ConsideredBid> bids = replay.considered();
    const auto middle = bids.begin() + static_cast<std::ptrdiff_t>(bids.size() / 2);
    compare(name, auction, replay, bids, "forwards");
    std::reverse(bids.begin(), bids.end());
    compare(name, auction, replay, bids, "backwards");
    std::rotate(bids.begin(), middle, bids.end());
    compare(name, auction, replay, bids, "from the middle");
  }

  void compare(const AuctionName& name, const OpenAuction& auction, const AuctionReplay& replay,
               const std::vector<ConsideredBid>& bids, std::string_view order) {
    const AuctionReplay::Result result = replay.settle(replay.score(bids));
    for (std::size_t at = 0; at < replay.tasks().size(); at++) {
      const auto awards = auction.awarded.find(replay.tasks()[at].number);
      if (awards == auction.awarded.end() || awards->second.front().award->attempt != 1) continue;
      const TaskAwarded& award = *awards->second.front().award;
      judged_ += order == "forwards";
      const auto again = result.find(at);
      if (again != result.end() && again->second == std::pair(award.bidder, award.payment)) continue;
      violation_.note(
          fmt::format("auction {} of {}: task {} went to {} for {}; with the bids {} it goes to {}", name.second,
                      roster_.name(name.first), award.task, roster_.name(award.bidder), award.payment, order,
                      again == result.end()
                          ? "nobody"
                          : fmt::format("{} for {}", roster_.name(again->second.first), again->second.second)),
          {{name.first, award.bidder},
           {{"auction", name.second}, {"task", award.task}},
           auction.shown_by(award.task, {award.bidder, again == result.end() ? kNobody : again->second.first})});
    }
  }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  OpenAuctions open_;
  std::uint64_t judged_ = 0;
  AuctionViolation violation_;
};

const bool registered = CheckerCatalog::add<AuctionPermutation>(
    {.name = "auction_permutation",
     .family = "auction",
     .summary = "the order of arrival decides nothing",
     .about = "A case is the first award of a task.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
