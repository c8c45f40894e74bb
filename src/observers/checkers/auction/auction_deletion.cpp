// Independence of irrelevant bids: had any one losing bid not been there, the same bidders would have won. Rules whose
// scores hang on the bids received do not promise that and are not judged, unless `all` says so: then this checker
// shows the losing bid that picks the winner. What winners are paid may change as the mechanism says, and is not judged
// here.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction/suspects_first.hpp"
#include "observers/checkers/auction_replay.hpp"

namespace conclave {
namespace {

/// Losing bidders that are left out in turn, of one auction.
constexpr std::size_t kDeletionsMax = 64;
/// The best losers of each task that are left out before the even sample.
constexpr std::size_t kDeletedRunnersUp = 4;

class AuctionDeletion final : public Checker {
 public:
  struct Options {
    bool all = false;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("all", &Options::all, "also check scoring rules that do not guarantee this");
      return table;
    }
  };
  AuctionDeletion(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), all_(options.all), open_(facts, Auctioneers::truthful) {}

  bool reads_record(const RecordType& kind) const override { return open_.reads_record(kind); }

  void observe(const Event& event) override {
    const auto ended = open_.observe(event);
    if (!ended) return;
    judge(*ended, *open_.find(*ended));
    open_.forget(*ended);
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [name, auction] : open_.all()) judge(name, auction);
    if (violation_) return violation_.verdict(deletions_);
    if (deletions_ == 0) return no_case_.verdict("no losing bid whose absence could be judged");
    Verdict verdict{true, fmt::format("{} left out one by one, the winners stay", counted(deletions_, "losing bid")),
                    deletions_};
    if (deletions_ < losers_)
      verdict.detail += fmt::format("; a sample of the {}, with at most {} of each auction",
                                    counted(losers_, "losing bidder"), kDeletionsMax);
    return verdict;
  }

 private:
  using Winners = std::map<std::size_t, AgentId>;

  static Winners winners(const AuctionReplay& replay, const std::vector<ConsideredBid>& bids) {
    Winners all;
    for (const auto& [task, result] : replay.settle(replay.score(bids))) all[task] = result.first;
    return all;
  }

  /// A mechanism that minimises the sum of the prices may give tasks to the same winners in any order with that sum.
  static bool is_tie(const AuctionReplay& replay, const Winners& one, const Winners& other) {
    const auto summary = [&replay](const Winners& all) {
      std::pair<std::multiset<AgentId>, Millionths> won;
      for (const ConsideredBid& bid : replay.considered())
        if (const auto winner = all.find(replay.position(*bid)); winner != all.end() && winner->second == bid->bidder) {
          won.first.insert(bid->bidder);
          won.second += bid->price - replay.tasks()[winner->first].reserve;
        }
      return won;
    };
    return !replay.mechanism().by_score() && summary(one) == summary(other);
  }

  /// Returns positions in `losers`, which ascend. A rule that compares bids takes its ranges from the extremes of the
  /// criteria, so their holders come first, and then the best losers.
  static std::vector<std::size_t> suspects(const AuctionReplay& replay, const std::vector<AgentId>& losers) {
    if (losers.size() <= kDeletionsMax) return {};
    std::vector<std::size_t> found;
    const auto add = [&](AgentId bidder) {
      const auto loser = std::ranges::lower_bound(losers, bidder);
      if (loser != losers.end() && *loser == bidder) found.push_back(static_cast<std::size_t>(loser - losers.begin()));
    };

    std::map<std::uint64_t, std::vector<const BidScored*>> by_task;
    for (const ConsideredBid& bid : replay.considered()) by_task[bid->task].push_back(bid.get());
    for (const auto& [task, bids] : by_task)
      for (std::size_t column = 0; column < bids.front()->measured.size(); column++) {
        const auto measure = [column](const BidScored* bid) { return bid->measured[column]; };
        const auto [least, most] = std::ranges::minmax(bids, {}, measure);
        add(least->bidder);
        add(most->bidder);
      }

    const std::vector<ScoredBid> scored = replay.score(replay.considered());
    for (const ScoredBid& bid : replay.best_losers(scored, replay.settle(scored), kDeletedRunnersUp)) add(bid.bidder);
    return found;
  }

  void judge(const AuctionName& name, const OpenAuction& auction) {
    violation_.judging(name);
    const AuctionReplay replay(auction.for_replay());
    if (replay.considered().empty() || (!all_ && !replay.rule().independent() && replay.mechanism().by_score())) return;
    const Winners before = winners(replay, replay.considered());
    std::vector<AgentId> losers;
    for (const ConsideredBid& bid : replay.considered())
      if (std::none_of(before.begin(), before.end(), [&](const auto& won) { return won.second == bid->bidder; }))
        losers.push_back(bid->bidder);
    std::sort(losers.begin(), losers.end());
    losers.erase(std::unique(losers.begin(), losers.end()), losers.end());
    losers_ += losers.size();
    for (const std::size_t i : sample_suspects_first(suspects(replay, losers), losers.size(), kDeletionsMax)) {
      std::vector<ConsideredBid> left = replay.considered();
      std::erase_if(left, [&](const ConsideredBid& bid) { return bid->bidder == losers[i]; });
      deletions_++;
      if (const Winners after = winners(replay, left); after == before || is_tie(replay, after, before)) continue;
      violation_.note(fmt::format("auction {} of {}: {} lost, but had it not bid another bidder would have won",
                                  name.second, roster_.name(name.first), roster_.name(losers[i])),
                      {{losers[i], name.first}, {{"auction", name.second}}, auction.shown()});
    }
  }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  const bool all_;
  OpenAuctions open_;
  std::uint64_t deletions_ = 0;
  std::uint64_t losers_ = 0;  ///< of the judged auctions
  AuctionViolation violation_;
};

const bool registered = CheckerCatalog::add<AuctionDeletion>(
    {.name = "auction_deletion",
     .family = "auction",
     .summary = "no losing bid decides who wins",
     .about = "A case is an auction that is repeated without one losing bid. It samples up to 64 losing bidders of "
              "each auction, beginning with those that hold an extreme of a criterion, and the best ones.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
