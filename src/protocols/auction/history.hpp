// What an auctioneer knows from experience, of each bidder and of past work. Later auctions learn from it.
//
// Who is new is taken to be like those who were new before: how everybody's first contracts ended is remembered as if
// of one bidder, and stands in for what a bidder has not shown yet. So newcomers have their chance where newcomers have
// kept their promises, and who comes back under one new name after the other has none.
#pragma once

#include <map>
#include <optional>

#include "protocols/auction/innovation.hpp"
#include "protocols/auction/predictor.hpp"
#include "protocols/auction/reliability.hpp"
#include "protocols/auction/risk.hpp"
#include "words/auction/events.hpp"

namespace conclave {

/// How an auctioneer learns.
struct Learning {
  PredictorPrior prior;
  Millionths memory = 950'000;     ///< share of its weight that an outcome keeps with each later one
  Millionths caution = kOne;       ///< standard deviations below the mean that reliability is taken at
  Millionths risk_tail = 800'000;  ///< alpha: risk is the mean loss of the worst 1 - alpha
};

struct Assessment {
  std::uint64_t contracts = 0;
  Millionths quality_calibration = 0;
  Millionths performance_calibration = 0;
  Millionths reliability = 0;
  Millionths failure = 0;
  Millionths risk = 0;
};

/// Contracts for which a bidder counts as new.
inline constexpr std::uint64_t kNewUntil = 3;

class History {
 public:
  explicit History(const Learning& learning) : learning_(learning) {}

  Assessment assess(AgentId bidder) const;
  /// Learns how a contract ended. Who declines has promised nothing yet, and who is called off has broken nothing.
  void learn(const ContractEnded& contract);
  const InnovationArchive& archive() const { return archive_; }
  void archive(const InnovationArchive::Features& completed) { archive_.add(completed); }

 private:
  struct Track {
    std::uint64_t contracts = 0;
    BetaReputation reputation;
    Calibration quality;
    Calibration performance;
    LossHistory losses;
    Millionths unknown = kOne;                       ///< share of the newcomers' record that still replaces its own
    mutable std::optional<Assessment> assessment{};  ///< until its record or that of the newcomers changes
  };
  Assessment assess(const Track& own) const;
  void record(const ContractEnded& contract, Track& track) const;

  Learning learning_;
  std::map<AgentId, Track> tracks_;
  Track stranger_;   ///< of every bidder without a contract
  Track newcomers_;  ///< the first kNewUntil contracts of each bidder
  InnovationArchive archive_;
};

}  // namespace conclave
