// What a bidder can do, and what that costs it. It is the bidder's own secret: told at the start to the observers of
// the run, and to nobody else, so that a benchmark can count those who never heard of an auction.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/random.hpp"
#include "core/record.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// The position of a task's column: the one of exactly that name, or else the first that differs only in letter case.
std::optional<std::size_t> cost_column(const std::vector<std::string>& columns, std::string_view task);

/// What tasks cost one agent, where its scenario says so instead of having it drawn.
struct KnownCosts {
  std::vector<std::string> tasks;                ///< their names; none if only their numbers count
  std::vector<std::optional<Millionths>> costs;  ///< in the same order; nothing for what it cannot do
  static void fields(auto& self, auto& field) {
    field("tasks", self.tasks);
    field("costs", self.costs);
  }
  bool any() const { return !costs.empty(); }
  /// By the task's name if there are names and it has one of its own, else by its number, from 1, in turn. Requires
  /// any().
  std::optional<Millionths> of(const std::string& name, std::uint64_t number) const;
};

struct BidderResources {
  std::uint32_t cores = 1;
  std::optional<std::uint64_t> memory_bytes;  ///< unlimited if absent
  static void fields(auto& self, auto& field) {
    field("cores", self.cores);
    field("memory_bytes", self.memory_bytes);
  }
  bool suffice_for(const TaskNeeds& needs) const {
    return needs.cores <= cores && needs.memory_bytes <= memory_bytes.value_or(needs.memory_bytes);
  }
};

struct BidderAbility : RecordOf<BidderAbility> {
  static constexpr std::string_view kName = "bidder_ability";
  Millionths cost_least = 0;  ///< its cost is drawn for each task, from here
  Millionths cost_most = 0;   ///< to here
  KnownCosts known;           ///< unless it is known
  std::optional<Place> place;
  Millionths way_cost = 0;  ///< of a unit of the way to a task, where both have a place
  Millionths quality = 0;
  Millionths performance = 0;
  /// A bidder emits its ability again, with these, when it first hears of a task that needs cores or memory.
  std::optional<BidderResources> resources{};
  static void fields(auto& self, auto& field) {
    field("cost_least", self.cost_least);
    field("cost_most", self.cost_most);
    field("known", self.known);
    field("place", self.place);
    field("way_cost", self.way_cost);
    field("quality", self.quality);
    field("performance", self.performance);
    optional_part(field, "resources", self.resources);
  }
  /// What a task of that auctioneer costs it; nothing if it cannot do it, or if the task has calls. The key is its
  /// Roster::random_key().
  std::optional<Millionths> cost(const Stream& draws, std::uint64_t auctioneer_key, const AuctionTask& task) const;
  /// Ignores `random_streams: by_name`.
  std::optional<Millionths> cost(const Stream& draws, AgentId auctioneer, const AuctionTask& task) const {
    return cost(draws, index(auctioneer), task);
  }
};

/// What a bidder draws its costs and its quality from. The key is its Roster::random_key().
Stream bidder_draws(std::uint64_t seed, std::uint64_t bidder_key);
/// Ignores `random_streams: by_name`.
inline Stream bidder_draws(std::uint64_t seed, AgentId bidder) {
  return bidder_draws(seed, index(bidder));
}

/// How well a task is done, and what that costs.
struct DoneSo {
  Millionths cost = 0;
  Millionths quality = 0;
};
/// The best that a bidder can do for itself and its buyer together. Where scores are in money and worth grows with the
/// root of quality, it chooses its quality, and `cost` is that of a unit of it (Che 1993, see strategy.hpp).
DoneSo best_done(const AuctionTerms& terms, Millionths cost, Millionths quality);

}  // namespace conclave
