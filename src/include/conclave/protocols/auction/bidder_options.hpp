// The options of a bidder, and what they cannot mean.
#pragma once

#include <optional>
#include <utility>

#include "core/options/price_rate.hpp"
#include "protocols/auction/bidding/strategy.hpp"
#include "protocols/auction/own_data.hpp"
#include "protocols/models/caller/caller_options.hpp"
#include "words/auction/bidding_strategy.hpp"

namespace conclave {

template <>
struct Choices<Strategy> {
  static constexpr std::pair<Strategy, std::string_view> kNames[] = {{Strategy::truthful, "truthful"},
                                                                     {Strategy::equilibrium, "equilibrium"}};
};

/// A strategy of the StrategyCatalog. It converts from and to the enumeration, in which all others are `truthful`.
struct StrategyChoice {
  StrategyChoice(Strategy strategy = Strategy::truthful)
      : chosen{strategy == Strategy::equilibrium ? "equilibrium" : "truthful"} {}
  operator Strategy() const { return chosen.name == "equilibrium" ? Strategy::equilibrium : Strategy::truthful; }

  NameIn<StrategyCatalog> chosen;
};
template <>
struct ParamType<StrategyChoice> {
  static std::string name() { return std::string(StrategyKind::kName); }
  static std::string schema() { return std::string(kChoiceSchema); }
  static std::optional<StrategyChoice> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const StrategyChoice& choice) { return write_choice(choice.chosen.name, choice.chosen.options); }
};

/// What one bidder can do, and how it bids.
struct BidderTraits {
  std::uint32_t capacity = 1;
  Factor cost_least = Factor::of(10);
  Factor cost_most = Factor::of(50);
  Factor quality_least = Factor::of(0.7);
  Factor quality_most = Factor::of(0.95);
  std::optional<ComputeSpeed> speed;  ///< if it is not given, the engine fills in this and the next
  std::optional<std::uint32_t> cores;
  Factor way_cost = Factor::of(1);
  Factor slack = Factor::of(1.5);
  Duration margin = std::chrono::milliseconds(100);
  Duration thinking{};
  Duration patience = std::chrono::seconds(1);
  StrategyChoice strategy;
  std::optional<Place> place;
  std::optional<ByteCount> memory{};

  std::uint32_t at_once() const { return cores.value_or(1); }
};

/// Where one member of the group differs from the others.
struct BidderMember {
  std::optional<std::uint32_t> capacity;
  std::optional<Factor> cost;
  std::optional<Factor> cost_least;
  std::optional<Factor> cost_most;
  std::optional<Factor> quality;
  std::optional<ComputeSpeed> speed;
  std::optional<Coordinate> x, y;
  static const ParamTable& params();
};

struct BidderOptions : BidderTraits {
  TableOf<BidderMember> members;
  CostTable costs;
  std::optional<CallerOptions> caller{};
  std::optional<QualityTable> qualities{};
  std::optional<PriceRate> time_cost{};  ///< derived from the group's `host_price` (bidding/time_cost.hpp)

  static const ParamTable& params();
  /// What one option alone cannot tell.
  static void check(const BidderOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  /// Those of the group's agent number `rank`, from 0.
  BidderTraits traits_of(std::size_t rank) const;
};

/// Notes a `speed` that differs from that of the bidder's host.
void note_promised_speeds(const BidderOptions& options, const Deployment& deployment, Derivation& derivation);

}  // namespace conclave
