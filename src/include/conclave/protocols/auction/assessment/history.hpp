// What an auctioneer knows from experience, of each bidder and of past work. Later auctions learn from it.
//
// Who is new is taken to be like those who were new before: how everybody's first contracts ended is remembered as if
// of one bidder, and stands in for what a bidder has not shown yet. So newcomers have their chance where newcomers have
// kept their promises, and who comes back under one new name after the other has none.
//
// Those estimates move slowly, so a low price would outweigh them for ever. A bidder is therefore *distrusted* once it
// has broken more contracts in a row than the accidents of other bidders explain, and nothing that it promises counts.
// The cause may pass, so it is tried again after a time that grows with each further failure.
//
// Any other bidder without a recent contract gets a *trial* (trial_schedule.hpp).
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "protocols/auction/assessment/innovation.hpp"
#include "protocols/auction/assessment/predictor.hpp"
#include "protocols/auction/assessment/reliability.hpp"
#include "protocols/auction/assessment/risk.hpp"
#include "protocols/auction/assessment/trial_schedule.hpp"
#include "words/auction/events.hpp"

namespace conclave {

/// How an auctioneer learns.
struct Learning {
  PredictorPrior prior;
  Millionths memory = 950'000;     ///< share of its weight that an outcome keeps with each later one
  Millionths caution = kOne;       ///< standard deviations below the mean that reliability is taken at
  Millionths risk_tail = 800'000;  ///< alpha: risk is the mean loss of the worst 1 - alpha
  bool has_trials = false;
};

struct Assessment {
  std::uint64_t contracts = 0;
  Millionths quality_calibration = 0;
  Millionths performance_calibration = 0;
  Millionths reliability = 0;
  Millionths failure = 0;
  Millionths risk = 0;
  bool forfeits_innovation = false;  ///< because its last contract was broken
  bool distrusted = false;
  /// Present during a trial, when the estimates above are no worse than those of the best recent winner.
  std::optional<Millionths> own_reliability{};
};

/// Contracts for which a bidder counts as new.
inline constexpr std::uint64_t kNewUntil = 3;

class History {
 public:
  explicit History(const Learning& learning) : learning_(learning) {}

  Assessment assess(AgentId bidder) const;
  /// Learns how a contract ended. Who declines has promised nothing yet, and who is called off has broken nothing.
  /// `latest_auction` is the last one that has been opened. One accident can break the contracts of all up to it.
  void learn(const ContractEnded& contract, std::uint64_t latest_auction = 0);
  const InnovationArchive& archive() const { return archive_; }
  void archive(const InnovationArchive::Features& completed) { archive_.add(completed); }

 private:
  /// The contracts that a bidder has broken since it last fulfilled one.
  struct Breaches {
    std::uint64_t count = 0;           ///< concurrent contracts count once
    std::uint64_t latest_auction = 0;  ///< at the last one that counted
    std::uint64_t fulfilled = 0;       ///< by all bidders at that time
    bool has_fulfilled = false;
  };
  struct Track {
    Breaches breaches;
    std::uint64_t contracts = 0;
    std::uint64_t fulfilled = 0;  ///< its part of `fulfilled_`
    std::uint64_t accidents = 0;  ///< its part of `accidents_`
    BetaReputation reputation;
    Calibration quality;
    Calibration performance;
    LossHistory losses;
    TrialSchedule trials;
    Millionths unknown = kOne;                       ///< share of the newcomers' record that still replaces its own
    mutable std::optional<Assessment> assessment{};  ///< until its record or that of the newcomers changes
    mutable std::uint64_t assessed_after = 0;  ///< The value of `newcomer_contracts_` when `assessment` was computed.
  };
  Assessment assess(const Track& own) const;
  const Assessment& cached_assessment(const Track& track) const;
  void raise_for_trial(Assessment& assessment) const;
  void schedule_trials(const ContractEnded& contract, Track& track);
  bool distrusts(const Track& track) const;
  void record(const ContractEnded& contract, Track& track) const;

  Learning learning_;
  std::map<AgentId, Track> tracks_;
  Track stranger_;                        ///< of every bidder without a contract
  Track newcomers_;                       ///< the first kNewUntil contracts of each bidder
  std::uint64_t newcomer_contracts_ = 0;  ///< The number of contracts in `newcomers_`.
  std::deque<AgentId> recent_winners_;    ///< The bidders of the latest fulfilled contracts, if there are trials.
  mutable std::optional<Assessment> best_recent_;  ///< That of the most reliable of them, until the next contract.
  InnovationArchive archive_;
  std::uint64_t fulfilled_ = 0;  ///< contracts of all bidders
  std::uint64_t accidents_ = 0;  ///< breaches that directly followed a fulfilled contract of their bidder
};

}  // namespace conclave
