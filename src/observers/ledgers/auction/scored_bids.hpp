// One row for each scored bid, which the checkers and the outcome share. A `BidScored` can therefore be freed while it
// is still in the cache. The rows of an auction last until all their readers have forgotten it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "observers/ledgers/work_recorder.hpp"
#include "words/auction/events.hpp"

namespace conclave {

/// The auctioneers whose events a reader takes. A truthful one can become Byzantine in the middle of an auction.
enum class Auctioneers : std::uint8_t { all, truthful };

/// The bids that were scored in one auction, in the order of their events.
class ScoredBids {
 public:
  static constexpr Millionths kNotPromised = INT64_MIN;

  struct Row {
    std::uint64_t task = 0;
    Millionths price = 0, risk = 0, score = 0;
    std::uint64_t tie = 0;
    /// Each is kNotPromised if the bid leaves it out.
    Millionths promised_quality = kNotPromised, promised_performance = kNotPromised;
    EventPlace scored_in;
    AgentId bidder = kNobody;
    std::uint32_t reason = 0;  ///< The position of an infeasible bid's reason, from 1.
    std::uint32_t numbers_at = 0, measures = 0, parts = 0;

    bool is_feasible() const { return reason == 0; }
  };

  std::span<const Row> rows() const;
  /// These two require one of rows(). The record lacks `auction` and `missed`.
  std::span<const Millionths> parts(const Row& row) const {
    return {table_->numbers.data() + row.numbers_at + row.measures, row.parts};
  }
  BidScored record(const Row& row) const;

 private:
  friend class ScoredBidLog;
  struct Table {
    std::size_t expected_rows = 0;
    std::vector<Row> rows;
    std::size_t truthful_rows = 0;  ///< These rows come first, and were scored before the auctioneer became Byzantine.
    std::vector<Millionths> numbers;  ///< Each row's measures are followed by its parts.
    std::vector<std::string> reasons;
  };

  std::shared_ptr<const Table> table_;
  std::size_t first_ = 0;  ///< Earlier rows belong to an earlier auction of the same name.
  Auctioneers auctioneers_ = Auctioneers::all;
};

class ScoredBidLog final : public Observer {
 public:
  using Name = std::pair<AgentId, std::uint64_t>;

  /// Borrows the roster.
  explicit ScoredBidLog(const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override { return is_kind_among<AuctionOpened, BidScored>(kind); }
  void observe(const Event& event) override;

  /// The bids that are scored from now on. Requires that the current event has opened the auction.
  ScoredBids follow(const Name& auction, Auctioneers auctioneers = Auctioneers::all) const;

 private:
  using Table = ScoredBids::Table;

  void on_opened(const Name& auction, std::uint32_t asked);
  void on_scored(const Event& event, const BidScored& bid);

  const Roster& roster_;
  std::map<Name, std::weak_ptr<Table>> tables_;
  std::size_t sweep_at_ = 0;  ///< At this size, the entries without a reader are removed from `tables_`.
  Name recent_name_{kNobody, 0};
  std::shared_ptr<Table> recent_;  ///< Null if that auction has no reader.
};

/// Holds the rows of each auction from its `AuctionOpened` until forget().
class ScoredBidReader {
 public:
  using Name = ScoredBidLog::Name;

  explicit ScoredBidReader(const RunFacts& facts) : log_(facts) {}

  bool reads_record(const RecordType& kind) const {
    return is_kind_among<AuctionOpened>(kind) || log_.reads_record(kind);
  }
  /// Requires an emitted event.
  void observe(const Event& event) {
    log_.observe(event);
    if (const auto* opened = event.record->as<AuctionOpened>())
      held_.try_emplace({event.agent, opened->auction}, log_->follow({event.agent, opened->auction}));
  }

  /// Returns no bids if the auction was never opened, or is forgotten.
  ScoredBids of(const Name& auction) const {
    const auto found = held_.find(auction);
    return found == held_.end() ? ScoredBids() : found->second;
  }
  void forget(const Name& auction) { held_.erase(auction); }

 private:
  WorkView<ScoredBidLog> log_;
  std::map<Name, ScoredBids> held_;
};

}  // namespace conclave
