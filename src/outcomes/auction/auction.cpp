// What a run reports of its auctions: task, requirements, weights, bids with their scores by criterion, the winner and
// why, payment, risk, what became of the task; and for the whole run welfare, the gap to the optimum, payments, time to
// allocation, and contracts that were executed but believed failed.
//
// Definitions. The surplus of a task done by a bidder is what it is worth less what it truly costs; worth is that of
// the scoring rule where that is quasi-linear, else the reserve. The welfare of an auction is the surplus of who did
// its tasks; one left undone brings nothing. The optimum is the most that one task each could have brought for the
// bidders who were asked and meet the task's requirements, whether the call or their bids were lost on the way or they
// had no room to bid; what nobody
// does at a gain is best left undone, so it is never below zero. It is exact, by a minimum-cost flow
// (words/auction/best_assignment.hpp), for a single task and for lots of up to kOptimumBids bids; beyond that it is not
// given. The shortfall is their difference, the gap its share of the optimum, which an optimum of zero has only if
// nothing is lost. The buyer keeps what the tasks that were done are worth to it less what it paid for them. A phantom
// is a task that a bidder has executed and the auctioneer reports failed, or done by another.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/packed_table.hpp"
#include "core/percentile.hpp"
#include "core/result_detail.hpp"
#include "core/streamed_outcome.hpp"
#include "core/units.hpp"
#include "core/wording.hpp"
#include "core/work_control.hpp"
#include "observe/computation_borrower.hpp"
#include "outcomes/auction/auction_ledger.hpp"
#include "outcomes/auction/auction_waste.hpp"
#include "outcomes/values.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/best_assignment.hpp"
#include "words/auction/events.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/rules.hpp"

namespace conclave {
namespace {

/// Auctions, and bids of one, that are written out at most; the totals cover all.
constexpr std::size_t kAuctionsListed = 1000;
constexpr std::size_t kBidsListed = 50;
constexpr std::size_t kOptimumBids = 20'000;

using Name = std::pair<AgentId, std::uint64_t>;

class AuctionOutcome final : public StreamedOutcome, public ComputationReader, public ComputationBorrower {
 public:
  AuctionOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        seed_(facts.seed),
        ledger_(facts),
        executions_(TaskExecutions::Of::contracts, facts.roster, ledger_.faults()),
        waste_(facts.roster, ledger_.faults(), executions_) {}

  EventKinds interests() const override { return AuctionLedger::kInterests; }
  std::vector<const WorkAccount*> work_accounts() const override { return {&ledger_.account()}; }
  std::vector<std::string> causes(const RunEnd& end) const override { return ledger_.causes(end); }

  void observe(const Event& event) override {
    ledger_.observe(event);
    executions_.observe(event);
    if (event.kind != EventKind::emitted) return;
    waste_.observe(event);
    const auto record = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(event.record); };
    dispatch<AuctionOpened, BidPlaced, BidTaken, CapabilityAssessed, BidScored, TaskAwarded>(
        *event.record, Overload{
                           [&](const AuctionOpened&) { on_opened(event); },
                           [&](const BidPlaced& bid) { note_ability(event.agent, bid); },
                           [&](const BidTaken& taken) {
                             if (Auction* auction = find(event, taken.auction)) auction->bids++;
                           },
                           [&](const CapabilityAssessed& assessed) {
                             if (Auction* auction = find(event, assessed.auction); auction && auction->listed)
                               auction->assessed.emplace(assessed.bidder, record(assessed));
                           },
                           [&](const BidScored& scored) { on_scored(event, scored); },
                           [&](const TaskAwarded& awarded) { on_awarded(event, awarded); },
                       });
    dispatch<BidderAbility, PricesCutOff, TaskPutOff, TaskHeld, TaskBegun, TaskLeft, ContractEnded, BidderPaid,
             TaskClosed>(
        *event.record, Overload{
                           [&](const BidderAbility& ability) { bidders_[event.agent] = record(ability); },
                           [&](const PricesCutOff&) { cut_off_++; },
                           [&](const TaskPutOff& later) { on_put_off(event, later); },
                           [&](const TaskHeld& held) {
                             work_[{held.auctioneer, held.task}].push_back(
                                 {.bidder = event.agent, .from = event.time, .begun = {}, .to = {}, .executed = false});
                           },
                           [&](const TaskBegun& begun) {
                             for (Work& work : work_[{begun.auctioneer, begun.task}])
                               if (work.bidder == event.agent && !work.to) work.begun = event.time;
                           },
                           [&](const TaskLeft& left) { on_left(event, left); },
                           [&](const ContractEnded& ended) { ends_[ended.end]++; },
                           [&](const BidderPaid& paid) {
                             paid_ += paid.amount;
                             received_[paid.bidder] += paid.amount;
                             if (End* end = find_task(event, paid.auction, paid.task)) end->paid = paid.amount;
                           },
                           [&](const TaskClosed& closed) { on_closed(event, closed); },
                       });
  }

  void annotated(Time at, const Record& note) override { executions_.annotated(at, note); }
  void computed(Time at, const Record& note, Duration core_time) override { executions_.computed(at, note, core_time); }
  void borrow_computations(const Outcome& totals) override {
    executions_.borrow_usage(dynamic_cast<const AuctionOutcome&>(totals).executions_);
  }

  bool empty() const override { return auctions_.empty(); }

  void write(const RunEnd& run_end, JsonSink& sink) const override {
    const Totals totals = count();
    OrderedJson out{{"auctions_total", auctions_total_},
                    {"tasks", totals.tasks},
                    {"done", totals.done},
                    {"failed", totals.failed},
                    {"open", totals.tasks - totals.done - totals.failed - totals.withdrawn},
                    {"awards", totals.awards},
                    {"phantoms", totals.phantoms},
                    {"executed_twice", totals.twice},
                    {"paid", units(paid_)},
                    {"cost", units(totals.cost)},
                    {"kept", units(totals.kept)},
                    {"welfare", units(totals.welfare)}};
    if (totals.optimum_known) add_benchmark(out, totals.welfare, totals.optimum);
    if (totals.optimum_of_bids) out["optimum_of_bids"] = true;
    out["withdrawn"] = totals.withdrawn;
    out["missed"] = totals.missed;
    out["cut_off"] = cut_off_;
    out["bids_late"] = ledger_.late_bids();
    out["waste"] = waste_.value(run_end.at);
    executions_.add_to(out, result_detail(), run_end.at);
    out["earned"] = earned(totals);
    OrderedJson& ends = out["contract_ends"] = OrderedJson::object();
    for (const auto& [end, count] : ends_) ends[std::string(name(end))] = count;
    out["time_to_award_median_ns"] = totals.time_to_award.count();
    sink.begin_object();
    begin_list(sink, std::move(out), "auctions", listed_.size(), auctions_total_);
    for (const Name& name : listed_) write_auction(name, auctions_.at(name), sink);
    sink.end();
    OrderedJson definitions = {
        {"tasks", "tasks that had a call for bids; work.auctioned_tasks also has those that were only offered"},
        {"failed", "tasks that their auctioneer gave up; work.auctioned_tasks also has those that it lost in a crash"},
        {"open", "tasks that their auctioneer never closed, even if it is down"},
        {"time_to_award_median_ns", "from a task's last call for bids to the first award after it"}};
    sink.member("definitions", std::move(definitions));
    sink.end();
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (auctions_.empty()) return {};
    const Totals totals = count();
    const WorkCount tasks = ledger_.account().count(end.at);
    SummaryFigures figures;
    figures.add(fmt::format("{} of {} done, {} failed", tasks.completed, counted(tasks.offered, "task"), tasks.failed));
    if (tasks.cancelled > 0) figures.add(fmt::format("{} withdrawn", tasks.cancelled));
    figures.add(fmt::format("{}, {}", counted(auctions_total_, "auction"), counted(totals.awards, "award")));
    std::string welfare = fmt::format("paid {:.6g}, welfare {:.6g}", static_cast<double>(paid_) / 1e6,
                                      static_cast<double>(totals.welfare) / 1e6);
    if (totals.optimum_known) {
      const std::optional<double> share = gap(totals.welfare, totals.optimum);
      welfare += share ? fmt::format(", {:.2f}% below the optimum", 100 * *share)
                       : fmt::format(", {:.6g} below the optimum, 0", static_cast<double>(-totals.welfare) / 1e6);
      if (totals.optimum_of_bids) welfare += " of the bids";
    }
    figures.add_key(welfare);
    if (totals.missed > 0) figures.add_key(counted(totals.missed, "feasible task") + " not done");
    if (totals.awards > 0) figures.add(fmt::format("awarded after {} median", rounded(totals.time_to_award)));
    if (ledger_.late_bids() > 0) figures.add_key(counted(ledger_.late_bids(), "late bid"));
    if (cut_off_ > 0) figures.add_key(counted(cut_off_, "auction") + " cut off before prices were agreed");
    if (totals.phantoms > 0) figures.add_key(counted(totals.phantoms, "contract") + " executed but reported as failed");
    waste_.add_figures(figures, end.at);
    return figures;
  }

 private:
  struct End {
    std::vector<std::shared_ptr<const TaskAwarded>> awards;
    Time first_award;
    Millionths paid = 0;
    std::shared_ptr<const TaskClosed> closed;
    Time closed_at;
    std::shared_ptr<const TaskPutOff> put_off;  ///< to a later auction, which counts for it
    Time next_call = kNever;                    ///< when that auction was opened
    bool recalled = false;                      ///< an earlier auction had the task

    bool withdrawn() const { return closed && closed->withdrawn; }
  };
  struct Auction {
    Time opened_at;
    std::shared_ptr<const AuctionOpened> opened;
    std::uint64_t bids = 0;
    std::uint64_t scores = 0;
    std::vector<std::shared_ptr<const BidScored>>
        scored;  ///< once it is over, the first kBidsListed and those that won
    std::map<AgentId, std::shared_ptr<const CapabilityAssessed>> assessed;  ///< likewise
    std::map<std::uint64_t, End> tasks;
    std::set<std::pair<std::uint64_t, AgentId>> excluded;  ///< tasks and honest bidders that miss a requirement
    bool listed = true;                                    ///< or else it keeps no bids
  };
  /// A time for which a bidder held a task.
  struct Work {
    AgentId bidder{};
    Time from;
    std::optional<Time> begun;  ///< to compute: others may have been before it
    std::optional<Time> to;     ///< nothing if it holds it at the end of the run, or its host went off
    bool executed = false;
  };
  /// What a task would cost a bidder, and how it would do it.
  struct Ability {
    Millionths cost = 0, quality = 0, performance = 0;
  };
  using Abilities = std::map<std::uint64_t, PackedTable<Ability>>;  ///< by task and bidder
  struct Totals {
    std::uint64_t tasks = 0, done = 0, failed = 0, awards = 0, phantoms = 0, twice = 0;
    std::uint64_t withdrawn = 0;           ///< by their sellers; they have no part in the optimum
    std::uint64_t missed = 0;              ///< not done, although somebody could have done it at a gain
    std::map<AgentId, Millionths> earned;  ///< by bidder, what it was paid less what its work cost it
    Millionths welfare = 0, optimum = 0;
    Millionths cost = 0;  ///< true one, of the tasks that were done
    Millionths kept = 0;  ///< by the buyers: what those are worth to them less what they paid
    bool optimum_known = true;
    bool optimum_of_bids = false;  ///< a task has calls, whose cost is known only for the bidders that have bid
    std::vector<Duration> times_to_award;
    Duration time_to_award{};  ///< their median
  };

  void note_ability(AgentId bidder, const BidPlaced& said) {
    const Ability ability{said.cost, said.quality, said.performance};
    *abilities_[{said.auctioneer, said.auction}][said.task].insert(index(bidder), ability).first = ability;
  }

  void on_opened(const Event& event) {
    const auto opened = std::static_pointer_cast<const AuctionOpened>(event.record);
    const Name name{event.agent, opened->auction};
    const auto [entry, fresh] = auctions_.try_emplace(name);
    Auction& auction = entry->second;
    auction.opened_at = event.time;
    auction.opened = opened;
    for (const AuctionTask& task : opened->tasks) {
      End*& latest = latest_[{event.agent, task.number}];
      if (latest) latest->next_call = event.time;
      auction.tasks[task.number].recalled = latest != nullptr;
      latest = &auction.tasks[task.number];
    }
    if (!fresh) return;
    auctions_total_++;
    listed_.insert(name);
    if (listed_.size() > result_detail().entries_most("auctions", kAuctionsListed))
      unlist(listed_.extract(std::prev(listed_.end())).value());
  }

  void unlist(const Name& name) {
    Auction& auction = auctions_.at(name);
    auction.listed = false;
    auction.scored = decltype(auction.scored)();
    auction.assessed.clear();
    shrink_if_over(name, auction);
  }

  /// May erase the auction.
  void shrink_if_over(const Name& name, Auction& auction) {
    if (!std::ranges::all_of(auction.tasks, [](const auto& task) { return task.second.closed || task.second.put_off; }))
      return;
    if (!auction.listed && is_settled(name, auction)) {
      add_auction(name, auction, settled_);
      for (const auto& [number, end] : auction.tasks) {
        latest_.erase({name.first, number});
        executed_.erase({name.first, number});
        work_.erase({name.first, number});
      }
      abilities_.erase(name);
      auctions_.erase(name);
    } else if (const auto known = abilities_.find(name); known != abilities_.end()) {
      for (auto& [task, abilities] : known->second) abilities.pack();
    }
  }

  /// True if no bid, execution or payment can still come that would change the auction's share of the totals.
  bool is_settled(const Name& name, const Auction& auction) const {
    const auto known = abilities_.find(name);
    if (known == abilities_.end() || bidders_of(known->second).size() < auction.opened->asked) return false;
    return std::ranges::all_of(auction.tasks, [&](const auto& task) {
      const End& end = task.second;
      if (end.recalled || end.next_call != kNever || !end.closed || end.awards.size() != 1) return false;
      const TaskAwarded& award = *end.awards.front();
      const auto executed = executed_.find({name.first, task.first});
      return end.closed->done && end.paid == award.payment && executed != executed_.end() &&
             executed->second.contains(award.bidder);
    });
  }

  /// In ascending order.
  static std::vector<AgentId> bidders_of(const Abilities& bids) {
    std::vector<AgentId> all;
    for (const auto& [task, abilities] : bids)
      abilities.each([&](std::uint64_t id, const Ability&) { all.push_back(agent(static_cast<std::uint32_t>(id))); });
    if (bids.size() > 1) std::ranges::sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

  void on_put_off(const Event& event, const TaskPutOff& later) {
    End* end = find_task(event, later.auction, later.task);
    if (!end) return;
    end->put_off = std::static_pointer_cast<const TaskPutOff>(event.record);
    shrink_if_over({event.agent, later.auction}, *find(event, later.auction));
  }

  void on_scored(const Event& event, const BidScored& bid) {
    Auction* auction = find(event, bid.auction);
    if (!auction) return;
    auction->scores++;
    if (auction->listed) auction->scored.push_back(std::static_pointer_cast<const BidScored>(event.record));
    // The price is the bidder's choice, and its reliability the auctioneer's estimate.
    if (roster_.truthful(bid.bidder) && (bid.missed == BidLimit::within || bid.missed == BidLimit::ability))
      auction->excluded.emplace(bid.task, bid.bidder);
  }

  void on_left(const Event& event, const TaskLeft& left) {
    const Name task{left.auctioneer, left.task};
    if (left.executed) executed_[task].insert(event.agent);
    for (Work& work : work_[task])
      if (work.bidder == event.agent && !work.to) work.to = event.time, work.executed = left.executed;
  }

  void on_awarded(const Event& event, const TaskAwarded& awarded) {
    End* end = find_task(event, awarded.auction, awarded.task);
    if (!end) return;
    if (end->awards.empty()) end->first_award = event.time;
    end->awards.push_back(std::static_pointer_cast<const TaskAwarded>(event.record));
  }

  void on_closed(const Event& event, const TaskClosed& closed) {
    End* end = find_task(event, closed.auction, closed.task);
    if (!end) return;
    end->closed = std::static_pointer_cast<const TaskClosed>(event.record);
    end->closed_at = event.time;
    Auction& auction = *find(event, closed.auction);
    if (std::all_of(auction.tasks.begin(), auction.tasks.end(), [](const auto& task) { return task.second.closed; }))
      forget_unlisted(auction);
    shrink_if_over({event.agent, closed.auction}, auction);
  }

  /// Keeps the bids that will be written out: the first kBidsListed and those that won.
  void forget_unlisted(Auction& auction) const {
    const std::size_t most = result_detail().entries_most("bids", kBidsListed);
    std::vector<std::shared_ptr<const BidScored>> kept;
    std::map<AgentId, std::shared_ptr<const CapabilityAssessed>> assessed;
    for (const auto& bid : auction.scored) {
      const auto& awards = auction.tasks.at(bid->task).awards;
      const bool won =
          std::any_of(awards.begin(), awards.end(), [&](const auto& award) { return award->bidder == bid->bidder; });
      if (!won && kept.size() >= most) continue;
      kept.push_back(bid);
      if (const auto known = auction.assessed.find(bid->bidder); known != auction.assessed.end())
        assessed.insert(*known);
    }
    auction.scored = std::move(kept);
    auction.assessed = std::move(assessed);
  }

  Auction* find(const Event& event, std::uint64_t auction) {
    const auto found = auctions_.find({event.agent, auction});
    return found == auctions_.end() ? nullptr : &found->second;
  }
  End* find_task(const Event& event, std::uint64_t auction, std::uint64_t task) {
    Auction* found = find(event, auction);
    if (!found) return nullptr;
    const auto end = found->tasks.find(task);
    return end == found->tasks.end() ? nullptr : &end->second;
  }

  // Welfare and optimum.

  /// What the task is worth when it is done so, less what it costs.
  static Millionths surplus(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                            const Ability& bidder) {
    if (!rule.quasi_linear()) return task.reserve - bidder.cost;
    CriteriaMatrix measured(1, static_cast<Eigen::Index>(terms.criteria.size()));
    for (std::size_t i = 0; i < terms.criteria.size(); i++) {
      const Criterion& criterion = terms.criteria[i];
      const auto column = static_cast<Eigen::Index>(i);
      measured(0, column) = criterion.least;
      if (criterion.of == Measure::cost) measured(0, column) = bidder.cost;
      if (criterion.of == Measure::quality) measured(0, column) = bidder.quality;
      if (criterion.of == Measure::performance) measured(0, column) = bidder.performance;
    }
    return checked_scores(terms, rule, measured).total(0);
  }

  std::optional<Ability> ability(const Name& auction, std::uint64_t task, AgentId bidder) const {
    const auto known = abilities_.find(auction);
    if (known == abilities_.end()) return std::nullopt;
    const auto found = known->second.find(task);
    return found == known->second.end() ? std::nullopt : found->second.get(index(bidder));
  }

  /// Welfare, true cost and what the buyer kept of one auction.
  struct Result {
    Millionths welfare = 0, cost = 0, kept = 0;
  };
  Result result(const Name& name, const Auction& auction) const {
    const auto rule = make_by_name<ScoringCatalog>(auction.opened->terms.scoring);
    Result result;
    for (const AuctionTask& task : auction.opened->tasks) {
      const End& end = auction.tasks.at(task.number);
      if (!end.closed || !end.closed->done) continue;
      const std::optional<Ability> bidder = ability(name, task.number, end.closed->bidder);
      if (!bidder) continue;
      const Millionths gain = surplus(auction.opened->terms, *rule, task, *bidder);
      result.welfare += gain;
      result.cost += bidder->cost;
      result.kept += gain + bidder->cost - end.paid;
    }
    return result;
  }

  /// False if the task's own requirements rule the bidder out. One that has done the task counts in any case.
  static bool is_eligible(const Auction& auction, const AuctionTask& task, AgentId bidder, const Ability& ability) {
    const auto& closed = auction.tasks.at(task.number).closed;
    if (closed && closed->done && closed->bidder == bidder) return true;
    const bool too_slow =
        ability.performance > 0 &&
        static_cast<double>(task.operations) > seconds(task.within) * static_cast<double>(ability.performance);
    return ability.quality >= task.quality_least && !too_slow && !auction.excluded.contains({task.number, bidder});
  }

  /// By bidder and position of the task, what it could have brought.
  std::vector<Pairing> possible(const Name& name, const Auction& auction) const {
    std::vector<Pairing> pairings;
    const std::vector<AuctionTask>& tasks = auction.opened->tasks;
    const auto rule = make_by_name<ScoringCatalog>(auction.opened->terms.scoring);
    const auto add = [&](AgentId bidder, std::size_t at, const Ability& ability) {
      if (tasks.size() > 1 && auction.tasks.at(tasks[at].number).put_off) return;  // it counts in a later auction
      if (auction.tasks.at(tasks[at].number).withdrawn()) return;
      if (!is_eligible(auction, tasks[at], bidder, ability)) return;
      pairings.push_back({.left = index(bidder),
                          .right = static_cast<std::uint32_t>(at),
                          .gain = surplus(auction.opened->terms, *rule, tasks[at], ability)});
    };
    std::vector<AgentId> heard;
    if (const auto known = abilities_.find(name); known != abilities_.end()) {
      heard = bidders_of(known->second);
      for (const auto& [task, abilities] : known->second) {
        if (task < tasks.front().number || task > tasks.back().number) continue;
        const std::size_t at = task - tasks.front().number;
        abilities.each(
            [&](std::uint64_t id, const Ability& ability) { add(agent(static_cast<std::uint32_t>(id)), at, ability); });
      }
    }
    for (const AskedBidders& asked : auction.opened->bidders)
      for (const AgentId bidder : AgentRange{asked.first, asked.count})
        if (const auto secret = std::ranges::binary_search(heard, bidder) ? bidders_.end() : bidders_.find(bidder);
            secret != bidders_.end())
          for (std::size_t at = 0; at < tasks.size(); at++)
            if (const auto ability = unsaid(name, auction, tasks[at], bidder, *secret->second))
              add(bidder, at, *ability);
    return pairings;
  }

  /// Of a bidder who has not heard the call; nothing if it cannot do the task.
  std::optional<Ability> unsaid(const Name& name, const Auction& auction, const AuctionTask& task, AgentId bidder,
                                const BidderAbility& secret) const {
    const std::optional<Millionths> cost =
        secret.cost(bidder_draws(seed_, roster_.random_key(bidder)), roster_.random_key(name.first), task);
    if (!cost) return std::nullopt;
    const DoneSo done = best_done(auction.opened->terms, *cost, secret.quality);
    return Ability{done.cost, done.quality, secret.performance};
  }

  /// Nothing when the auction is too large to say.
  std::optional<Millionths> optimum(const Name& name, const Auction& auction) const {
    const std::vector<Pairing> pairings = possible(name, auction);
    if (auction.opened->tasks.size() == 1) {
      Millionths most = 0;
      for (const Pairing& pairing : pairings) most = std::max(most, pairing.gain);
      return most;
    }
    return pairings.size() > kOptimumBids ? std::nullopt : std::optional(best_assignment(pairings).gain);
  }

  /// Nothing for a loss beside an optimum of zero, of which it is no share.
  static std::optional<double> gap(Millionths welfare, Millionths optimum) {
    if (optimum == 0) return welfare < 0 ? std::nullopt : std::optional(0.0);
    return static_cast<double>(optimum - welfare) / static_cast<double>(optimum);
  }

  static void add_benchmark(OrderedJson& out, Millionths welfare, Millionths optimum) {
    out["optimum"] = units(optimum);
    out["shortfall"] = units(optimum - welfare);
    if (const std::optional<double> share = gap(welfare, optimum)) out["gap"] = *share;
  }

  /// Tasks that nobody has done although somebody would have gained by it, and how many would have.
  std::map<std::uint64_t, std::uint64_t> missed(const Name& name, const Auction& auction) const {
    const std::vector<AuctionTask>& tasks = auction.opened->tasks;
    std::map<std::uint64_t, std::uint64_t> missed;
    if (std::none_of(auction.tasks.begin(), auction.tasks.end(), undone)) return missed;
    for (const Pairing& pairing : possible(name, auction))
      if (const auto task = auction.tasks.find(tasks[pairing.right].number); pairing.gain > 0 && undone(*task))
        missed[task->first]++;
    return missed;
  }
  static bool undone(const std::pair<const std::uint64_t, End>& task) {
    return task.second.closed && !task.second.closed->done;
  }

  Totals count() const {
    Totals totals = settled_;
    for (const auto& [bidder, amount] : received_) totals.earned[bidder] += amount;
    for (const auto& [name, auction] : auctions_) add_auction(name, auction, totals);
    if (!totals.times_to_award.empty()) totals.time_to_award = percentile(totals.times_to_award, 50);
    return totals;
  }

  void add_auction(const Name& name, const Auction& auction, Totals& totals) const {
    for (const auto& [number, end] : auction.tasks) totals.awards += end.awards.size();
    if (auction.tasks.size() == 1 && auction.tasks.begin()->second.put_off) return;  // a later auction has it
    const Result reached = result(name, auction);
    totals.welfare += reached.welfare;
    totals.cost += reached.cost;
    totals.kept += reached.kept;
    const std::optional<Millionths> best = optimum(name, auction);
    totals.optimum += best.value_or(0);
    totals.optimum_known = totals.optimum_known && best;
    for (const AuctionTask& task : auction.opened->tasks) totals.optimum_of_bids |= task.calls.has_value();
    totals.missed += missed(name, auction).size();
    for (const auto& [number, end] : auction.tasks) {
      if (end.put_off) continue;
      totals.tasks++;
      if (end.closed) (end.closed->done ? totals.done : end.withdrawn() ? totals.withdrawn : totals.failed)++;
      if (!end.awards.empty()) totals.times_to_award.push_back(end.first_award - auction.opened_at);
      count_executions(name, number, end, totals);
    }
  }

  /// What a task cost somebody who has executed it, perhaps after an earlier call.
  Millionths true_cost(const Name& name, std::uint64_t task, AgentId bidder) const {
    if (const std::optional<Ability> own = ability(name, task, bidder)) return own->cost;
    const auto secret = bidders_.find(bidder);
    const Auction& auction = auctions_.at(name);
    for (const AuctionTask& each : auction.opened->tasks)
      if (each.number == task && secret != bidders_.end())
        if (const auto own = unsaid(name, auction, each, bidder, *secret->second)) return own->cost;
    return 0;
  }

  void count_executions(const Name& auction, std::uint64_t task, const End& end, Totals& totals) const {
    const auto executed = executed_.find({auction.first, task});
    if (executed == executed_.end()) return;
    for (const AgentId bidder : executed->second) totals.earned[bidder] -= true_cost(auction, task, bidder);
    totals.twice += executed->second.size() > 1;
    if (end.closed && !end.withdrawn())
      for (const AgentId bidder : executed->second)
        totals.phantoms += !end.closed->done || end.closed->bidder != bidder;
  }

  // Writing.

  /// Of all bidders who worked or were paid.
  OrderedJson earned(const Totals& totals) const {
    OrderedJson out = OrderedJson::object();
    auto& members = out.get_ref<OrderedJson::object_t&>();  // an insertion by key would search all earlier ones
    for (const auto& [bidder, amount] : totals.earned) members.emplace_back(roster_.name(bidder), units(amount));
    return out;
  }

  void write_auction(const Name& name, const Auction& auction, JsonSink& sink) const {
    const AuctionTerms& terms = auction.opened->terms;
    OrderedJson weights = OrderedJson::object(), tasks = OrderedJson::array();
    for (const Criterion& criterion : terms.criteria)
      weights[std::string(conclave::name(criterion))] = units(criterion.weight);
    const std::map<std::uint64_t, std::uint64_t> able = missed(name, auction);
    for (const AuctionTask& task : auction.opened->tasks) {
      tasks.push_back(value_of_task(name, auction, task));
      if (const auto missed = able.find(task.number); missed != able.end()) tasks.back()["able"] = missed->second;
    }
    const Result reached = result(name, auction);
    OrderedJson out{{"auction_id", name.second},
                    {"auctioneer", roster_.name(name.first)},
                    {"mechanism", plain_name(terms.mechanism)},
                    {"scoring", plain_name(terms.scoring)},
                    {"opened_at_ns", nanoseconds(auction.opened_at)},
                    {"deadline_ns", nanoseconds(auction.opened->deadline)},
                    {"asked", auction.opened->asked},
                    {"weights", std::move(weights)},
                    {"bids_taken", auction.bids},
                    {"bids_late", ledger_.late_bids(name.first, name.second)},
                    {"cost", units(reached.cost)},
                    {"kept", units(reached.kept)},
                    {"welfare", units(reached.welfare)}};
    if (const std::optional<Millionths> best = optimum(name, auction)) add_benchmark(out, reached.welfare, *best);
    out["tasks"] = std::move(tasks);
    sink.begin_object();
    begin_list(sink, std::move(out), "bids", auction.scored.size(), auction.scores);
    for (const auto& bid : auction.scored) write_bid(auction, *bid, sink);
    sink.end();
    sink.end();
  }

  /// Who held the task from when to when, after this auction and before the next one for it.
  OrderedJson value_of_work(const Name& task, const Auction& auction, const End& end) const {
    OrderedJson list = OrderedJson::array();
    const auto work = work_.find(task);
    if (work == work_.end()) return list;
    for (const Work& each : work->second) {
      if (each.from < auction.opened_at || each.from >= end.next_call) continue;
      OrderedJson& held =
          list.emplace_back(OrderedJson{{"bidder", roster_.name(each.bidder)}, {"from_ns", nanoseconds(each.from)}});
      if (each.begun) held["begun_ns"] = nanoseconds(*each.begun);
      if (each.to) held["to_ns"] = nanoseconds(*each.to);
      held["executed"] = each.executed;
    }
    return list;
  }

  OrderedJson value_of_task(const Name& name, const Auction& auction, const AuctionTask& task) const {
    const End& end = auction.tasks.at(task.number);
    OrderedJson out{{"task", task.number},
                    {"name", task.name},
                    {"requirements",
                     {{"operations", task.operations},
                      {"input_bytes", task.input_bytes},
                      {"result_bytes", task.result_bytes},
                      {"reserve", units(task.reserve)},
                      {"quality_least", units(task.quality_least)},
                      {"within_ns", task.within.count()}}},
                    {"awards", end.awards.size()}};
    if (!end.awards.empty()) {
      const TaskAwarded& last = *end.awards.back();
      out["winner"] = roster_.name(last.bidder);
      out["score"] = units(last.score);
      out["payment"] = units(last.payment);
      out["reason"] = last.reason;
      for (const auto& bid : auction.scored)
        if (bid->task == task.number && bid->bidder == last.bidder)
          out["risk"] = units(bid->risk), out["risk_factors"] = risk_factors(auction, *bid);
    }
    out["work"] = value_of_work({name.first, task.number}, auction, end);
    out["status"] = end.put_off ? "put off" : !end.closed ? "open" : end.closed->done ? "done" : "failed";
    if (end.withdrawn()) out["status"] = "withdrawn";
    if (end.put_off) out["why"] = why(name, *end.put_off);
    if (!end.closed) return out;
    out["paid"] = units(end.paid);
    out["closed_at_ns"] = nanoseconds(end.closed_at);
    if (!end.closed->reason.empty()) out["why"] = why(name, *end.closed);
    return out;
  }

  /// At its deadline an auctioneer cannot tell a late bid from a missing one.
  std::string why(const Name& auction, const auto& said) const {
    const std::uint64_t late = ledger_.late_bids(auction.first, auction.second);
    if (late == 0 || said.setback.silent == 0) return said.reason;
    return fmt::format("{}{} ({} bids arrived after `bid_window`)", said.reason,
                       said.setback.too_expensive == 0 ? " in time" : "", late);
  }

  /// What speaks against the winner, by experience: its chance of failing, and how far it stays behind its promises.
  static OrderedJson risk_factors(const Auction& auction, const BidScored& bid) {
    const auto known = auction.assessed.find(bid.bidder);
    if (known == auction.assessed.end()) return OrderedJson::object();
    const CapabilityAssessed& assessment = *known->second;
    return {{"failure", units(assessment.failure)},
            {"quality_shortfall", units(kOne - assessment.quality_calibration)},
            {"performance_shortfall", units(kOne - assessment.performance_calibration)}};
  }

  void write_bid(const Auction& auction, const BidScored& bid, JsonSink& sink) const {
    sink.begin_object();
    sink.member("task", bid.task);
    sink.member("bidder", roster_.name(bid.bidder));
    sink.member("price", units(bid.price));
    if (const auto known = auction.assessed.find(bid.bidder); known != auction.assessed.end()) {
      const CapabilityAssessed& assessment = *known->second;
      sink.key("assessment");
      sink.begin_object();
      sink.member("contracts", assessment.contracts);
      sink.member("quality_calibration", units(assessment.quality_calibration));
      sink.member("performance_calibration", units(assessment.performance_calibration));
      sink.member("reliability", units(assessment.reliability));
      sink.member("failure", units(assessment.failure));
      sink.member("risk", units(assessment.risk));
      sink.end();
    }
    if (bid.infeasible.empty()) {
      write_by_criterion("measured", auction.opened->terms, bid.measured, sink);
      write_by_criterion("scores", auction.opened->terms, bid.parts, sink);
      sink.member("risk", units(bid.risk));
      sink.member("score", units(bid.score));
    } else {
      sink.member("infeasible", bid.infeasible);
    }
    sink.end();
  }

  /// Of criteria with one name, the last counts.
  static void write_by_criterion(std::string_view key, const AuctionTerms& terms, const std::vector<Millionths>& values,
                                 JsonSink& sink) {
    sink.key(key);
    sink.begin_object();
    const auto criteria = std::span(terms.criteria).first(std::min(terms.criteria.size(), values.size()));
    for (std::size_t i = 0; i < criteria.size(); i++) {
      const auto same_name = [&](const Criterion& other) {
        return conclave::name(other) == conclave::name(criteria[i]);
      };
      if (std::ranges::any_of(criteria.first(i), same_name)) continue;
      std::size_t last = criteria.size() - 1;
      while (!same_name(criteria[last])) last--;
      sink.member(conclave::name(criteria[i]), units(values[last]));
    }
    sink.end();
  }

  const Roster& roster_;
  const std::uint64_t seed_;
  AuctionLedger ledger_;
  TaskExecutions executions_;
  AuctionWaste waste_;
  std::map<Name, Auction> auctions_;  ///< except those in `settled_`
  std::set<Name> listed_;
  std::uint64_t auctions_total_ = 0;
  Totals settled_;
  std::map<Name, End*> latest_;  ///< by auctioneer and task: its entry in its latest auction
  std::map<AgentId, std::shared_ptr<const BidderAbility>> bidders_;
  std::map<Name, Abilities> abilities_;  ///< by auction
  std::map<AgentId, Millionths> received_;
  std::map<Name, std::set<AgentId>> executed_;  ///< by auctioneer and task
  std::map<Name, std::vector<Work>> work_;      ///< likewise
  std::map<ContractEnd, std::uint64_t> ends_;
  Millionths paid_ = 0;
  std::uint64_t cut_off_ = 0;  ///< auctions in rounds that the deadline ended
};

const bool registered =
    OutcomeCatalog::add<AuctionOutcome>({.name = "auction",
                                         .family = "auction",
                                         .summary = "bids, scores, winners and why, payments, welfare and its optimum",
                                         .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
