// Honesty is the best policy, where the mechanism claims it: given all other bids, a bidder that asks for its true cost
// earns no less than with any other price. A utility only changes where a price crosses something: another bid, the
// reserve, the price at which its score meets another's, its own payment. So prices just below, at and just above each
// of these are probed and nothing between; a coarse grid would walk past the one that pays. For mechanisms that do not
// claim it, `all` shows the lie that pays.
//
// Each further award of a task is probed too, among the bids that were left for it.
//
// In a large lot each probe solves an assignment problem. There the prices are bisected: if two prices give the bidder
// the same task and payment, those between them are not tried. That loses nothing for a mechanism whose allocation is
// monotone in the price and whose payment is constant or monotone for each task. The verdict says so, and `exhaustive`
// tries all prices.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction/open_auctions.hpp"
#include "observers/checkers/auction/suspects_first.hpp"
#include "observers/checkers/auction_replay.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {
namespace {

/// Bids that are probed in one auction, and rivals of each that make its breakpoints, the best first.
constexpr std::size_t kProbedMax = 32;
constexpr std::size_t kRivalsMax = 16;
/// The best losing bids of each task that are probed before the even sample.
constexpr std::size_t kProbedLosers = 4;
/// A lot with more bids than this is probed by bisection.
constexpr std::size_t kExhaustiveBidsMax = 200;

class AuctionDominance final : public Checker {
 public:
  struct Options {
    bool all = false;
    bool exhaustive = false;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("all", &Options::all, "also check mechanisms that do not claim to be truthful")
              .add("exhaustive", &Options::exhaustive,
                   "in lots with more than 200 bids, also try the prices between two that give the same result");
      return table;
    }
  };
  AuctionDominance(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), no_case_(facts), options_(options), open_(facts, Auctioneers::truthful) {}

  bool reads_record(const RecordType& kind) const override {
    return open_.reads_record(kind) || is_kind_among<BidPlaced>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* placed = event.record->as<BidPlaced>())
      costs_[{placed->auctioneer, placed->auction, placed->task, event.agent}] = placed->cost;
    const auto ended = open_.observe(event);
    if (!ended) return;
    judge(*ended, *open_.find(*ended));
    open_.forget(*ended);
    erase_auction(costs_, {ended->first, ended->second, 0, agent(0)});
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [name, auction] : open_.all()) judge(name, auction);
    if (violation_) return violation_.verdict(probes_);
    if (probes_ == 0) return no_case_.verdict("no bid to probe under a mechanism that claims that honesty is best");
    std::string detail = fmt::format("{} for {}, none earns more than the true cost", counted(probes_, "other price"),
                                     counted(probed_, "bid"));
    if (unsampled_ > 0)
      detail += fmt::format("; a sample of the {}, with at most {} of each auction",
                            counted(probed_ + unsampled_, "bid"), kProbedMax);
    if (skipped_ > 0)
      detail += fmt::format("; {} more lie between equal results and were not tried (`exhaustive`)", skipped_);
    return {true, std::move(detail), probes_};
  }

 private:
  /// The position of the task that a bidder gets, and its payment.
  using Won = std::optional<std::pair<std::size_t, Millionths>>;

  /// An auction with the bids as they were, at its first awards or at a further one.
  struct Original {
    const AuctionName& name;
    const OpenAuction& auction;
    const AuctionReplay& replay;
    std::set<AgentId> out{};            ///< The bidders that can no longer get the award.
    std::vector<ConsideredBid> bids{};  ///< The bids that can get it.
    std::vector<ScoredBid> scored{};    ///< Their scores, ascending by task.
    AuctionReplay::Result result{};

    /// Scores the bids for one task or more. Those that are out still count for rules that compare bids.
    template <class PriceOf>
    std::vector<ScoredBid> score(const std::vector<ConsideredBid>& of_tasks, const PriceOf& price_of) const {
      std::vector<ScoredBid> all = replay.score(of_tasks, price_of);
      std::erase_if(all, [this](const ScoredBid& bid) { return out.contains(bid.bidder); });
      return all;
    }
    std::vector<ScoredBid> score(const std::vector<ConsideredBid>& of_tasks) const {
      return score(of_tasks, [](const BidScored& bid) { return bid.price; });
    }
  };
  /// One bid of it, whose price is varied.
  struct Probe {
    const Original& original;
    const BidScored& bid;
    Millionths cost = 0;
    std::vector<ConsideredBid> of_task{};
    Millionths honest = 0;  ///< what the true cost earns
    std::vector<Millionths> prices{};
  };

  void judge(const AuctionName& name, const OpenAuction& auction) {
    violation_.judging(name);
    const AuctionReplay replay(auction.for_replay());
    if (!replay.mechanism().truthful() && !options_.all) return;
    judge_award({name, auction, replay}, replay.considered());

    for (const auto& [task, awards] : auction.awarded)
      for (std::size_t attempt = 1; attempt < awards.size(); attempt++)
        judge_award({name, auction, replay, earlier_winners(auction, awards[attempt])}, bids_for(replay, task));
  }

  /// Returns the bidders with an earlier award in the auction, except the winner of this one.
  static std::set<AgentId> earlier_winners(const OpenAuction& auction, const AuctionBook::Award& further) {
    std::set<AgentId> winners;
    for (const auto& [task, awards] : auction.awarded)
      for (const auto& [said, award] : awards)
        if (task == further.award->task ? award->attempt < further.award->attempt : said.time <= further.said.time)
          winners.insert(award->bidder);
    winners.erase(further.award->bidder);
    return winners;
  }

  static std::vector<ConsideredBid> bids_for(const AuctionReplay& replay, std::uint64_t task) {
    std::vector<ConsideredBid> bids;
    for (const ConsideredBid& bid : replay.considered())
      if (bid->task == task) bids.push_back(bid);
    return bids;
  }

  /// `of_tasks` has all considered bids for the tasks that are awarded.
  void judge_award(Original original, const std::vector<ConsideredBid>& of_tasks) {
    for (const ConsideredBid& bid : of_tasks)
      if (!original.out.contains(bid->bidder)) original.bids.push_back(bid);
    original.scored = original.score(of_tasks);
    original.result = original.replay.settle(original.scored);

    const AuctionName& name = original.name;
    const std::vector<ConsideredBid>& bids = original.bids;
    const std::set<std::size_t> sample = sample_suspects_first(suspects(original), bids.size(), kProbedMax);
    unsampled_ += bids.size() - sample.size();
    for (const std::size_t i : sample) {
      if (violation_.is_final()) return;
      const auto cost = costs_.find({name.first, name.second, bids[i]->task, bids[i]->bidder});
      if (cost == costs_.end()) continue;
      probed_++;
      probe({original, *bids[i], cost->second});
    }
  }

  /// Returns the positions of the winning bids and then of the best losing ones, which alone are likely to gain.
  static std::vector<std::size_t> suspects(const Original& original) {
    const AuctionReplay& replay = original.replay;
    const std::vector<ConsideredBid>& bids = original.bids;
    if (bids.size() <= kProbedMax) return {};

    std::map<std::pair<std::size_t, AgentId>, std::size_t> positions;
    for (std::size_t i = 0; i < bids.size(); i++) positions[{replay.position(*bids[i]), bids[i]->bidder}] = i;

    std::vector<std::size_t> found;
    for (const auto& [task, won] : original.result) found.push_back(positions.at({task, won.first}));
    for (const ScoredBid& bid : replay.best_losers(original.scored, original.result, kProbedLosers))
      found.push_back(positions.at({bid.task, bid.bidder}));
    return found;
  }

  static Won won_by(AgentId bidder, const AuctionReplay::Result& result) {
    for (const auto& [task, won] : result)
      if (won.first == bidder) return std::pair(task, won.second);
    return std::nullopt;
  }

  /// What the bidder gets when it asks for `price` for this task, all else as it was.
  static Won result_at(const Probe& probe, Millionths price) {
    const Original& original = probe.original;
    if (price == probe.bid.price) return won_by(probe.bid.bidder, original.result);
    const std::size_t task = original.replay.position(probe.bid);
    const std::vector<ScoredBid> changed =
        original.score(probe.of_task, [&](const BidScored& bid) { return &bid == &probe.bid ? price : bid.price; });
    std::vector<ScoredBid> bids = original.scored;
    const auto first = std::partition_point(bids.begin(), bids.end(), [&](const auto& bid) { return bid.task < task; });
    const auto last = std::partition_point(first, bids.end(), [&](const auto& bid) { return bid.task == task; });
    bids.insert(bids.erase(first, last), changed.begin(), changed.end());
    return won_by(probe.bid.bidder, original.replay.settle(std::move(bids)));
  }

  Millionths utility(const Probe& probe, const Won& won) const {
    if (!won) return 0;
    const AuctionName& name = probe.original.name;
    const std::uint64_t task = probe.original.replay.tasks()[won->first].number;
    const auto cost = costs_.find({name.first, name.second, task, probe.bid.bidder});
    return won->second - (cost == costs_.end() ? 0 : cost->second);
  }

  /// Ascending, from 0 to the reserve.
  static std::vector<Millionths> breakpoints(const Probe& probe) {
    const AuctionReplay& replay = probe.original.replay;
    const BidScored& probed = probe.bid;
    std::vector<ScoredBid> scored = probe.original.score(probe.of_task);
    std::sort(scored.begin(), scored.end(), replay.mechanism().by_score() ? better_score : better_price);
    const Millionths reserve = replay.tasks()[replay.position(probed)].reserve;
    std::set<Millionths> points{probe.cost, reserve};
    std::size_t rivals = 0;
    for (const ScoredBid& rival : scored) {
      if (rival.bidder == probed.bidder) continue;
      points.insert(rival.price);
      points.insert(probed.price + probed.score - rival.score);  // there the scores meet, if they are in money
      if (++rivals == kRivalsMax) break;
    }
    if (const Won won = won_by(probed.bidder, probe.original.result)) points.insert(won->second);
    std::set<Millionths> around;
    for (const Millionths point : points)
      for (const Millionths step : {-1, 0, 1})
        if (point + step >= 0 && point + step <= reserve) around.insert(point + step);
    return {around.begin(), around.end()};
  }

  void probe(Probe probe) {
    const AuctionReplay& replay = probe.original.replay;
    probe.of_task = bids_for(replay, probe.bid.task);
    probe.honest = utility(probe, result_at(probe, probe.cost));
    probe.prices = breakpoints(probe);
    const std::size_t last = probe.prices.size() - 1;
    if (options_.exhaustive || replay.tasks().size() == 1 || replay.considered().size() <= kExhaustiveBidsMax) {
      for (const Millionths price : probe.prices) try_price(probe, price);
    } else {
      const Won lowest = try_price(probe, probe.prices[0]);
      bisect(probe, {0, lowest}, {last, try_price(probe, probe.prices[last])});
    }
  }

  /// Probes between two positions in `probe.prices`, which are given with their results.
  void bisect(const Probe& probe, const std::pair<std::size_t, Won>& low, const std::pair<std::size_t, Won>& high) {
    if (high.first - low.first < 2 || violation_.is_final()) return;
    if (low.second == high.second) {
      skipped_ += high.first - low.first - 1;
      return;
    }
    const std::size_t at = (low.first + high.first) / 2;
    const std::pair middle(at, try_price(probe, probe.prices[at]));
    bisect(probe, low, middle);
    bisect(probe, middle, high);
  }

  Won try_price(const Probe& probe, Millionths price) {
    probes_++;
    const Won won = result_at(probe, price);
    const Millionths earned = utility(probe, won);
    if (earned <= probe.honest) return won;
    const AuctionName& name = probe.original.name;
    const BidScored& probed = probe.bid;
    violation_.note(
        fmt::format("auction {} of {}: {}, whose cost for task {} is {}, earns {} by asking for that and {} by "
                    "asking for {}",
                    name.second, roster_.name(name.first), roster_.name(probed.bidder), probed.task, units(probe.cost),
                    units(probe.honest), units(earned), units(price)),
        {{probed.bidder, name.first},
         {{"auction", name.second}, {"task", probed.task}},
         probe.original.auction.shown_by(probed.task, {probed.bidder})});
    return won;
  }

  const Roster& roster_;
  const NoAuctionCase no_case_;
  const Options options_;
  OpenAuctions open_;
  std::map<std::tuple<AgentId, std::uint64_t, std::uint64_t, AgentId>, Millionths> costs_;
  std::uint64_t probed_ = 0;
  std::uint64_t unsampled_ = 0;
  std::uint64_t probes_ = 0;
  std::uint64_t skipped_ = 0;
  AuctionViolation violation_;
};

const bool registered = CheckerCatalog::add<AuctionDominance>(
    {.name = "auction_dominance",
     .family = "auction",
     .summary = "truthfulness: no other price earns a bidder more than its true cost",
     .about = "A case is another price that is tried for a bid. It probes up to 32 bids of each auction against their "
              "16 best rivals, beginning with the winners and the best losers, and again at each further award. "
              "Without `exhaustive`, it assumes that "
              "allocation and payment in a large lot are "
              "monotone in the price.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
