// The money of a market. Buyers gain the worth of each done task and lose their payments. Bidders gain the payments and
// lose the true cost of each finished execution. The welfare is the sum of these, and has no account of its own.
//
// Its benchmark gives each offered task to its best eligible bidder, and each bidder at most one task of a lot. Lots
// are solved apart, so for several it is an upper bound that ignores the bidders' capacity.
//
// A bidder can get several tasks of a lot if `due`, `earliest` or `busy_wait` can divide the lot, or if there are
// several lots with more tasks than bidders. A lot counts with its actual welfare if that is higher, as when a retry
// gives a bidder a second task.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/auction/auction_map.hpp"
#include "observers/ledgers/auction/task_work.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/best_assignment.hpp"
#include "words/auction/events.hpp"
#include "words/auction/rules.hpp"
#include "words/auction/task_plan.hpp"

namespace conclave {

class MarketWelfare {
 public:
  struct Balance {
    Millionths worth = 0, paid = 0, cost = 0;
    Millionths optimum = 0;
    bool optimum_of_bids = false;  ///< True if a task has model calls, whose cost is known only from bids.
    std::uint64_t lots = 0;
    /// The number of bidders that would have gained from each failed task.
    std::map<AuctionTaskWork::Key, std::uint64_t> missed{};

    Millionths welfare() const { return worth - cost; }
    /// Returns the missed share of the optimum, or nothing for a loss beside an optimum of zero.
    std::optional<double> gap() const;
  };

  /// Borrows `work`, which must see each event first, and what `facts` refers to.
  MarketWelfare(const RunFacts& facts, const AuctionTaskWork& work);

  /// This includes the kinds of `work`, because they outdate the cached results.
  bool reads_record(const RecordType& kind) const;
  /// Requires an emitted event.
  void observe(const Event& event);
  /// Takes the place of observe() for these events.
  void on_placed(AgentId bidder, const BidPlaced& bid);
  /// Returns the longest `planned_delay` of all plans.
  Duration planned_delay() const;

  /// Returns the balance of all offered tasks.
  const Balance& total(Time end) const;
  using States = std::map<std::pair<AgentId, std::uint64_t>, WorkState>;
  /// Adds tasks that are sold as one lot. Requires that each is in `offered` or had a call.
  void add_lot(AgentId auctioneer, const std::vector<std::uint64_t>& numbers, Balance& balance,
               const States& offered = {}) const;
  /// The profit of each bidder that has worked or was paid.
  const std::map<AgentId, Millionths>& earned() const { return earned_; }

 private:
  using Key = AuctionTaskWork::Key;

  struct Ability {
    Millionths cost = 0, quality = 0, performance = 0;
    bool operator==(const Ability&) const = default;
  };
  struct Bidder {
    BidderAbility declared{};
    Stream draws{};
    double slack = 1;  ///< The bidder promises its computing time multiplied by this, plus `margin`.
    Duration margin{};
  };
  struct Task {
    Millionths worth = 0, paid = 0, cost = 0;
    /// The plan of its auctioneer's group, or one that is made from its latest call.
    std::shared_ptr<const TaskPlan> plan{};
    std::uint64_t auctioneer_key = 0;   ///< The costs that bidders declare depend on this random key.
    std::map<AgentId, Ability> bids{};  ///< Only the bids that do not follow from the bidder's declaration are kept.
    std::shared_ptr<const AuctionTask> open{};  ///< The plan's description, from a call until the task is closed.
    std::optional<Millionths> delivered{};      ///< The quality of the accepted result.
  };
  /// The eligible bidders of a task.
  struct Gains {
    Millionths best = 0;
    std::uint64_t gainers = 0;  ///< They are counted only for a failed task.
  };

  /// The bidders of a group, for a search that ends once the others cannot be cheaper.
  struct PriceOrder {
    /// They are sorted by their price of an operation, which is 0 without a TimeCost.
    std::vector<std::pair<double, AgentId>> bidders{};
    /// No bidder has a lower cost, apart from its TimeCost. It is empty if costs are listed or negative.
    std::optional<Millionths> base_least = kMillionthsMax;

    /// Returns a lower bound on the cost of a task for the bidders with at least this price. Requires `base_least`.
    Millionths cost_least(double price, const AuctionTask& task) const;
  };

  void forget_results();
  const PriceOrder& price_order(AgentRange group) const;
  /// Appends a pairing for each eligible bidder, unless `pairings` is null. `at` is the task's position in its lot.
  Gains gains(const Key& key, const Task& account, bool has_failed, std::uint32_t at,
              std::vector<Pairing>* pairings) const;
  void on_opened(const Event& event);
  void declare(AgentId bidder, const BidderAbility& declared);
  /// Returns null if the bidder has declared no ability.
  const Bidder* find_bidder(AgentId bidder) const;
  std::shared_ptr<const TaskPlan> plan_of(const Key& key) const;
  /// A sale may have taken another row of the auctioneer's `tasks` than that of its turn. Returns a plan that has only
  /// the row with the called task's name, or the group's plan if there is no such row.
  std::shared_ptr<const TaskPlan> plan_for_row(AgentId auctioneer, const AuctionTask& called,
                                               const std::shared_ptr<const TaskPlan>& of_group);
  /// Returns the terms of the task's auctions, which are those of its plan unless it has its own `criteria`.
  const AuctionTerms& terms_of(const Key& key, const TaskPlan& plan) const;
  /// Returns nothing if the bidder cannot do the task.
  std::optional<Ability> ability(const AuctionTerms& terms, const AuctionTask& task, const Task& account,
                                 AgentId bidder) const;
  bool is_eligible(const TaskPlan& plan, const AuctionTerms& terms, const AuctionTask& task, AgentId bidder,
                   const Ability& own) const;
  /// The task's value by a quasi-linear rule that gives quality or performance a worth, and otherwise its reserve.
  static Millionths worth(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                          const Ability& own);

  const RunFacts facts_;
  const AuctionTaskWork& work_;
  std::map<AgentId, std::shared_ptr<const TaskPlan>> plans_;  ///< The key is the first agent of a group.
  /// The result of task_terms() for each group that has any, by the first agent of the group.
  std::map<AgentId, std::vector<AuctionTerms>> task_terms_;
  /// The plans of single rows, by the first agent of the group and the row's name.
  std::map<std::pair<AgentId, std::string>, std::shared_ptr<const TaskPlan>> row_plans_;
  std::vector<Bidder> bidders_;
  AgentTable<std::uint32_t> positions_{facts_.roster};  ///< The position of each bidder in `bidders_`, from 1.
  AuctionMap<Task> tasks_;                              ///< The tasks that have had a call.
  std::map<AgentId, Millionths> earned_;
  mutable std::optional<std::pair<Time, Balance>> total_;  ///< It is cached until the next event.
  /// These are cached too, by task and by whether it has failed.
  mutable std::map<std::pair<Key, bool>, Gains> gains_;
  /// These are cached until the next declaration, by the first agent and the size of the group.
  mutable std::map<std::pair<AgentId, std::uint32_t>, PriceOrder> price_orders_;
};

}  // namespace conclave
