// A bidder's private abilities and costs. It emits them at the start, so observers see them and other agents do not.
// The optimum with which a run is compared can then include bidders that never received a call for bids.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/random.hpp"
#include "core/record.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// Returns the position of the column with exactly the task's name, or else of the first whose name differs only in
/// letter case.
std::optional<std::size_t> cost_column(const std::vector<std::string>& columns, std::string_view task);

/// Gives the result of cost_column() in logarithmic time. An empty index searches linearly.
class CostColumnIndex {
 public:
  CostColumnIndex() = default;
  explicit CostColumnIndex(const std::vector<std::string>& columns);
  std::optional<std::size_t> find(const std::vector<std::string>& columns, std::string_view task) const;

 private:
  /// Each column's position after a hash of its name that ignores letter case, in ascending order.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> entries_;
};

/// One agent's costs of tasks, if the scenario lists them instead of having them sampled.
struct KnownCosts {
  std::vector<std::string> tasks;  ///< the tasks' names; empty if tasks are matched by number
  /// The cost of each task, in the order of `tasks`, or nothing for a task that the agent cannot do.
  std::vector<std::optional<Millionths>> costs;
  CostColumnIndex task_index{};  ///< The optional index of `tasks` is no part of the record.
  static void fields(auto& self, auto& field) {
    field("tasks", self.tasks);
    field("costs", self.costs);
  }
  bool any() const { return !costs.empty(); }
  /// Looks a cost up by name if both the list and the task have names. Otherwise it uses the task's number, which
  /// counts from 1 and wraps around the list. Requires any().
  std::optional<Millionths> of(const std::string& name, std::uint64_t number) const;
};

/// One agent's qualities at tasks, if the scenario lists them.
struct KnownQualities {
  std::vector<std::string> tasks;  ///< The tasks' names, or none if tasks are matched by number.
  /// The quality at each task, in the order of `tasks`, or nothing for a task that the agent cannot do.
  std::vector<std::optional<Millionths>> qualities;
  CostColumnIndex task_index{};  ///< The optional index of `tasks` is no part of the record.
  static void fields(auto& self, auto& field) {
    field("tasks", self.tasks);
    field("qualities", self.qualities);
  }
};

struct BidderResources {
  std::uint32_t cores = 1;
  /// The bidder's memory, which is unlimited if absent.
  std::optional<std::uint64_t> memory_bytes;
  static void fields(auto& self, auto& field) {
    field("cores", self.cores);
    field("memory_bytes", self.memory_bytes);
  }
  bool suffice_for(const TaskNeeds& needs) const {
    return needs.cores <= cores && needs.memory_bytes <= memory_bytes.value_or(needs.memory_bytes);
  }
};

/// The price that a bidder pays for the core time of its tasks.
struct TimeCost {
  /// The price of its whole host for one hour.
  Millionths price = 0;
  /// The operations per second of all cores of that host together.
  std::uint64_t performance = 1;
  static void fields(auto& self, auto& field) {
    field("price", self.price);
    field("performance", self.performance);
  }
  /// The cost of this many operations, rounded to the nearest millionth.
  Millionths of(std::uint64_t operations) const;
};

struct BidderAbility : RecordOf<BidderAbility> {
  static constexpr std::string_view kName = "bidder_ability";
  /// The minimum of the cost that is sampled for each task.
  Millionths cost_least = 0;
  /// The maximum of the cost that is sampled for each task.
  Millionths cost_most = 0;
  KnownCosts known;  ///< listed costs, which replace the sampling
  std::optional<Place> place;
  /// The cost per unit of distance to a task. It applies if both the bidder and the task have a place.
  Millionths way_cost = 0;
  Millionths quality = 0;
  Millionths performance = 0;
  /// A bidder emits its ability again, with these, when it first hears of a task that needs cores or memory.
  std::optional<BidderResources> resources{};
  /// Listed qualities, which replace `quality`. They are looked up like listed costs.
  std::optional<KnownQualities> by_task{};
  /// It is added to the listed or sampled cost.
  std::optional<TimeCost> time_cost{};
  static void fields(auto& self, auto& field) {
    field("cost_least", self.cost_least);
    field("cost_most", self.cost_most);
    field("known", self.known);
    field("place", self.place);
    field("way_cost", self.way_cost);
    optional_part(field, "by_task", self.by_task);
    field("quality", self.quality);
    field("performance", self.performance);
    optional_part(field, "resources", self.resources);
    optional_part(field, "time_cost", self.time_cost);
  }
  /// Returns the quality that the bidder delivers at a task, or nothing if its listed qualities exclude the task.
  std::optional<Millionths> quality_at(const AuctionTask& task) const;
  /// Returns the bidder's cost for a task, or nothing if it cannot do the task or the task has model calls.
  /// `auctioneer_key` is the auctioneer's Roster::random_key().
  std::optional<Millionths> cost(const Stream& draws, std::uint64_t auctioneer_key, const AuctionTask& task) const;
};

/// The random stream for a bidder's costs and quality. `bidder_key` is its Roster::random_key().
Stream bidder_draws(std::uint64_t seed, std::uint64_t bidder_key);

/// The quality at which a task is done, and the resulting cost.
struct DoneSo {
  Millionths cost = 0;
  Millionths quality = 0;
};
/// The cost and quality that maximise the joint surplus of bidder and buyer. If scores are quasi-linear and worth grows
/// with the square root of quality, the bidder chooses its quality, and `cost` is per unit of quality (Che 1993; see
/// strategy.hpp).
DoneSo best_done(const AuctionTerms& terms, Millionths cost, Millionths quality);

}  // namespace conclave
