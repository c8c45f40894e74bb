#include "protocols/auction/selling/announcements.hpp"

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/missed.hpp"

namespace conclave {

namespace {

/// By how much the chosen bid is ahead, and of whom.
std::string reason_of(const Roster& roster, const AuctionTerms& terms, const Session& session, std::size_t at,
                      const Evaluated& chosen, bool by_score) {
  const Evaluated* next = nullptr;
  std::size_t others = 0;
  for (const Evaluated& each : session.evaluated) {
    if (each.offer.task != chosen.offer.task || session.states[at].tried.contains(each.bidder)) continue;
    others++;
    if (!next || (by_score ? each.score > next->score : each.offer.price < next->offer.price)) next = &each;
  }
  const std::string price = money(terms, chosen.offer.price);
  if (!next) return fmt::format("the only bid that can be considered, for {}", price);
  if (by_score)
    return fmt::format("a score of {:.4f} for {} before {:.4f} of {}, the best of {}", units(chosen.score), price,
                       units(next->score), roster.name(next->bidder), counted(others, "other"));
  return fmt::format("{} before {} of {}, the best of {}", price, money(terms, next->offer.price),
                     roster.name(next->bidder), counted(others, "other"));
}

CapabilityAssessed assessed_event(std::uint64_t auction, AgentId bidder, const Assessment& assessment) {
  CapabilityAssessed event;
  event.auction = auction;
  event.bidder = bidder;
  event.contracts = assessment.contracts;
  event.quality_calibration = assessment.quality_calibration;
  event.performance_calibration = assessment.performance_calibration;
  event.reliability = assessment.reliability;
  event.failure = assessment.failure;
  event.risk = assessment.risk;
  if (assessment.own_reliability) event.on_trial = true;
  return event;
}

}  // namespace

void announce_taken(std::uint64_t auction, AgentId bidder, Outbox& out) {
  BidTaken event;
  event.auction = auction;
  event.bidder = bidder;
  out.emit(std::move(event));
}

void announce_refused(std::uint64_t auction, AgentId bidder, std::string reason, Outbox& out) {
  BidRefused event;
  event.auction = auction;
  event.bidder = bidder;
  event.reason = std::move(reason);
  out.emit(std::move(event));
}

void announce(std::uint64_t auction, AgentId bidder, const Assessment& assessment, Outbox& out) {
  out.emit(assessed_event(auction, bidder, assessment));
}

void announce(std::uint64_t auction, AgentId bidder, const std::string& task_name, const Assessment& assessment,
              Outbox& out) {
  CapabilityAssessed event = assessed_event(auction, bidder, assessment);
  event.task_name = task_name;
  out.emit(std::move(event));
}

void announce(std::uint64_t auction, const Evaluated& bid, Outbox& out) {
  Evaluated copy = bid;
  announce_moving_measures(auction, copy, out);
}

void announce_moving_measures(std::uint64_t auction, Evaluated& bid, Outbox& out) {
  BidScored event;
  event.auction = auction;
  event.task = bid.offer.task;
  event.bidder = bid.bidder;
  event.infeasible = bid.infeasible;
  event.price = bid.offer.price;
  event.measured = std::move(bid.measured);
  event.parts = std::move(bid.parts);
  event.risk = bid.risk;
  event.score = bid.score;
  event.tie = bid.tie;
  event.missed = bid.missed;
  event.promised_quality = bid.offer.quality;
  event.promised_performance = bid.offer.performance;
  out.emit(std::move(event));
}

namespace {

template <class Prices>
void announce_prices(std::uint64_t auction, const PriceRounds& rounds, Outbox& out) {
  Prices event;
  event.auction = auction;
  event.rounds = rounds.round() - 1;
  event.prices = rounds.prices();
  event.holders = rounds.holders();
  out.emit(std::move(event));
}

}  // namespace

void announce(std::uint64_t auction, const PriceRounds& rounds, Outbox& out) {
  rounds.agreed() ? announce_prices<PricesAgreed>(auction, rounds, out)
                  : announce_prices<PricesCutOff>(auction, rounds, out);
}

void announce(const Roster& roster, const AuctionTerms& terms, const Session& session, std::size_t at,
              const AuctionContract& contract, bool by_score, Outbox& out) {
  const Evaluated& chosen = session.evaluation(contract.bidder, session.tasks[at].number);
  TaskAwarded event;
  event.auction = session.number;
  event.task = session.tasks[at].number;
  event.attempt = session.states[at].attempts;
  event.bidder = contract.bidder;
  event.payment = contract.payment;
  event.score = chosen.score;
  event.reason = reason_of(roster, terms, session, at, chosen, by_score);
  out.emit(std::move(event));
}

void announce_end(const Session& session, std::size_t at, AgentId bidder, std::string reason, Outbox& out) {
  out.emit(TaskClosed{.auction = session.number,
                      .task = session.tasks[at].number,
                      .done = bidder != kNobody,
                      .bidder = bidder,
                      .reason = std::move(reason),
                      .setback = session.states[at].setback,
                      .withdrawn = session.states[at].withdrawn});
}

}  // namespace conclave
