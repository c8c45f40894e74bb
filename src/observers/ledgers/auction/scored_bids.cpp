#include "observers/ledgers/auction/scored_bids.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/roster.hpp"

namespace conclave {

std::span<const ScoredBids::Row> ScoredBids::rows() const {
  if (!table_) return {};
  const std::size_t end = auctioneers_ == Auctioneers::all ? table_->rows.size() : table_->truthful_rows;
  return std::span(table_->rows).first(end).subspan(std::min(first_, end));
}

BidScored ScoredBids::record(const Row& row) const {
  CONCLAVE_ASSERT(std::size_t{row.numbers_at} + row.measures + row.parts <= table_->numbers.size());
  const Millionths* measures = table_->numbers.data() + row.numbers_at;
  BidScored bid;
  bid.task = row.task;
  bid.bidder = row.bidder;
  if (!row.is_feasible()) bid.infeasible = table_->reasons[row.reason - 1];
  bid.price = row.price;
  bid.measured.assign(measures, measures + row.measures);
  bid.parts.assign(measures + row.measures, measures + row.measures + row.parts);
  bid.risk = row.risk;
  bid.score = row.score;
  bid.tie = row.tie;
  if (row.promised_quality != kNotPromised) bid.promised_quality = row.promised_quality;
  if (row.promised_performance != kNotPromised) bid.promised_performance = row.promised_performance;
  return bid;
}

void ScoredBidLog::observe(const Event& event) {
  if (const auto* scored = event.record->as<BidScored>()) return on_scored(event, *scored);
  if (const auto* opened = event.record->as<AuctionOpened>()) on_opened({event.agent, opened->auction}, opened->asked);
}

ScoredBids ScoredBidLog::follow(const Name& auction, Auctioneers auctioneers) const {
  CONCLAVE_ASSERT(recent_ && auction == recent_name_);
  ScoredBids bids;
  bids.table_ = recent_;
  bids.first_ = recent_->rows.size();
  bids.auctioneers_ = auctioneers;
  return bids;
}

void ScoredBidLog::on_opened(const Name& auction, std::uint32_t asked) {
  if (tables_.size() >= sweep_at_) {
    std::erase_if(tables_, [](const auto& entry) { return entry.second.expired(); });
    sweep_at_ = 2 * tables_.size();
  }

  std::weak_ptr<Table>& table = tables_[auction];
  recent_name_ = auction;
  recent_ = table.lock();
  if (!recent_) table = recent_ = std::make_shared<Table>();
  recent_->expected_rows = std::min(asked, roster_.size());
}

void ScoredBidLog::on_scored(const Event& event, const BidScored& bid) {
  if (event.agent != recent_name_.first || bid.auction != recent_name_.second) {
    recent_name_ = {event.agent, bid.auction};
    const auto found = tables_.find(recent_name_);
    recent_ = found == tables_.end() ? nullptr : found->second.lock();
  }
  if (!recent_) return;

  Table& table = *recent_;
  const std::size_t width = bid.measured.size() + bid.parts.size();
  CONCLAVE_ASSERT(table.numbers.size() + width <= UINT32_MAX);
  if (table.rows.empty()) {
    table.rows.reserve(table.expected_rows);
    table.numbers.reserve(table.expected_rows * width);
  }

  if (!bid.infeasible.empty()) table.reasons.push_back(bid.infeasible);
  table.rows.push_back({.task = bid.task,
                        .price = bid.price,
                        .risk = bid.risk,
                        .score = bid.score,
                        .tie = bid.tie,
                        .promised_quality = bid.promised_quality.value_or(ScoredBids::kNotPromised),
                        .promised_performance = bid.promised_performance.value_or(ScoredBids::kNotPromised),
                        .scored_in = event,
                        .bidder = bid.bidder,
                        .reason = static_cast<std::uint32_t>(bid.infeasible.empty() ? 0 : table.reasons.size()),
                        .numbers_at = static_cast<std::uint32_t>(table.numbers.size()),
                        .measures = static_cast<std::uint32_t>(bid.measured.size()),
                        .parts = static_cast<std::uint32_t>(bid.parts.size())});
  if (roster_.truthful(event.agent)) table.truthful_rows = table.rows.size();
  table.numbers.insert(table.numbers.end(), bid.measured.begin(), bid.measured.end());
  table.numbers.insert(table.numbers.end(), bid.parts.begin(), bid.parts.end());
}

}  // namespace conclave
