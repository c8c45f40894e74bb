#include "protocols/auction/assessment/history.hpp"

#include <algorithm>

namespace conclave {

namespace {

/// The part of a promise that was not kept.
Millionths shortfall(Millionths promised, Millionths delivered) {
  if (promised <= 0 || delivered >= promised) return 0;
  return scaled(promised - std::max<Millionths>(0, delivered), kOne, promised);
}

/// The contracts that others fulfil until a distrusted bidder is tried again. The wait grows faster for a bidder that
/// has never shown that it can deliver.
std::uint64_t probation_contracts(std::uint64_t breaches, bool has_fulfilled) {
  constexpr std::uint64_t kAfterTwoBreaches = 64, kDoublingsMost = 44;
  const std::uint64_t doublings_per_breach = has_fulfilled ? 2 : 6;
  return kAfterTwoBreaches << std::min(doublings_per_breach * (breaches - 2), kDoublingsMost);
}

}  // namespace

Assessment History::assess(AgentId bidder) const {
  const auto known = tracks_.find(bidder);
  const Track& track = known == tracks_.end() ? stranger_ : known->second;
  Assessment assessment = cached_assessment(track);
  // A single breach may be an accident. It is forgiven once every known bidder could have had a turn.
  const bool forgiven = track.breaches.count == 1 && fulfilled_ - track.breaches.fulfilled > tracks_.size();
  assessment.forfeits_innovation = track.breaches.count > 0 && !forgiven;
  assessment.distrusted = distrusts(track);
  if (assessment.distrusted) {
    assessment.reliability = 0;
    assessment.failure = assessment.risk = kOne;
  } else if (!recent_winners_.empty() && track.trials.is_on_trial(fulfilled_)) {
    raise_for_trial(assessment);
  }
  return assessment;
}

const Assessment& History::cached_assessment(const Track& track) const {
  if (!track.assessment || track.assessed_after != newcomer_contracts_) {
    track.assessment = assess(track);
    track.assessed_after = newcomer_contracts_;
  }
  return *track.assessment;
}

/// The standard comes from past contracts and not from the present bids, so that no bid changes another's score.
void History::raise_for_trial(Assessment& assessment) const {
  if (!best_recent_) {
    const auto of_winner = [this](AgentId winner) { return cached_assessment(tracks_.at(winner)); };
    const auto reliability = [&](AgentId winner) { return of_winner(winner).reliability; };
    best_recent_ = of_winner(*std::ranges::max_element(recent_winners_, {}, reliability));
  }

  const Assessment& best = *best_recent_;
  assessment.own_reliability = assessment.reliability;
  assessment.quality_calibration = std::max(assessment.quality_calibration, best.quality_calibration);
  assessment.performance_calibration = std::max(assessment.performance_calibration, best.performance_calibration);
  assessment.reliability = std::max(assessment.reliability, best.reliability);
  assessment.failure = std::min(assessment.failure, best.failure);
  assessment.risk = std::min(assessment.risk, best.risk);
}

void History::schedule_trials(const ContractEnded& contract, Track& track) {
  const bool is_fulfilled = contract.end == ContractEnd::fulfilled;
  const bool is_kept = is_fulfilled && contract.quality_delivered >= contract.quality_promised;

  // Bidders without a contract share one schedule, so that a cheat gains no trial by a new name.
  if (track.contracts == 0) {
    track.trials = stranger_.trials;
    if (is_kept) {
      stranger_.trials = {};
    } else {
      stranger_.trials.note_contract(false, fulfilled_);
    }
  }
  track.trials.note_contract(is_kept, fulfilled_);

  if (is_fulfilled) recent_winners_.push_back(contract.bidder);
  if (recent_winners_.size() > TrialSchedule::kContracts) recent_winners_.pop_front();
  best_recent_.reset();
}

/// The rate of accidents is measured, so that a lossy network does not discredit its honest bidders. A young market
/// counts as reliable until it shows otherwise, because a cheat that wins every task leaves nothing to measure. A
/// bidder's own contracts are left out, or a cheap one that breaks every other contract would set its own standard.
bool History::distrusts(const Track& track) const {
  const Breaches& breaches = track.breaches;
  constexpr Millionths kImplausible = kOne / 200;
  constexpr std::uint64_t kCountMost = 24;
  if (breaches.count < 2 || learning_.memory == 0) return false;
  const std::uint64_t count = std::min(breaches.count, kCountMost);
  if (fulfilled_ - breaches.fulfilled >= probation_contracts(count, breaches.has_fulfilled)) return false;

  // This is the smallest sample without an accident in which two breaches are implausible.
  constexpr std::uint64_t kSampleLeast = 15;
  const auto sample = static_cast<Millionths>(std::max(fulfilled_ - track.fulfilled + 2, kSampleLeast));
  Millionths probability = kOne;
  for (std::uint64_t i = 0; i < count; i++)
    probability = scaled(probability, static_cast<Millionths>(accidents_ - track.accidents + 1), sample);
  return probability < kImplausible;
}

Assessment History::assess(const Track& own) const {
  Track track = own;
  const Millionths unknown = own.unknown;
  track.reputation.add(newcomers_.reputation, unknown);
  track.quality.add(newcomers_.quality, unknown);
  track.performance.add(newcomers_.performance, unknown);
  track.losses.add(newcomers_.losses, unknown);
  return {.contracts = track.contracts,
          .quality_calibration = track.quality.ratio(learning_.prior),
          .performance_calibration = track.performance.ratio(learning_.prior),
          .reliability = track.reputation.lower(learning_.caution),
          .failure = kOne - track.reputation.mean(),
          .risk = track.losses.conditional_value_at_risk(learning_.risk_tail)};
}

void History::learn(const ContractEnded& contract, std::uint64_t latest_auction) {
  if (contract.end == ContractEnd::declined || contract.end == ContractEnd::called_off) return;
  Track& track = tracks_[contract.bidder];
  if (learning_.has_trials) schedule_trials(contract, track);
  if (Breaches& breaches = track.breaches; contract.end == ContractEnd::fulfilled) {
    fulfilled_++;
    track.fulfilled++;
    breaches = {.has_fulfilled = true};
  } else if (breaches.count == 0 || contract.auction > breaches.latest_auction) {
    const bool is_accident = breaches.count == 0 && breaches.has_fulfilled;
    accidents_ += is_accident;
    track.accidents += is_accident;
    breaches = {breaches.count + 1, latest_auction, fulfilled_, breaches.has_fulfilled};
  }
  record(contract, track);
  track.unknown = scaled(track.unknown, learning_.memory, kOne);
  track.assessment.reset();
  if (track.contracts++ >= kNewUntil) return;
  record(contract, newcomers_);
  newcomer_contracts_++;
}

void History::record(const ContractEnded& contract, Track& track) const {
  const bool delivered = contract.end == ContractEnd::fulfilled || contract.end == ContractEnd::below_specification;
  track.reputation.record(contract.end == ContractEnd::fulfilled, learning_.memory);
  if (!delivered) return track.losses.record(kOne, learning_.memory);
  track.quality.record(contract.quality_promised, contract.quality_delivered, learning_.memory);
  track.performance.record(contract.performance_promised, contract.performance_delivered, learning_.memory);

  // A rejected result must be done again, however small its shortfall is.
  const bool is_rejected = contract.end == ContractEnd::below_specification;
  track.losses.record(is_rejected ? kOne : shortfall(contract.quality_promised, contract.quality_delivered),
                      learning_.memory);
}

}  // namespace conclave
