// Reports bidders whose quality is outside the range of an auction's criterion, so that their bids are not considered.
// It reads the run, because qualities can be sampled, and because a layer can sell tasks that no option lists.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/reporting.hpp"
#include "core/text/wording.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/events.hpp"

namespace conclave {

namespace {

/// The tasks for which an auctioneer has called for bids, as far as they select columns of `qualities`.
class CalledColumns {
 public:
  void add(const AuctionTask& task) {
    if (task.calls) return;  // A model gives the quality of such a task.
    names_.insert(task.name);
    last_number_ = std::max(last_number_, task.number);
  }
  void merge(const CalledColumns& other) {
    names_.insert(other.names_.begin(), other.names_.end());
    last_number_ = std::max(last_number_, other.last_number_);
  }
  /// The bidder's qualities at these tasks.
  std::vector<Millionths> qualities(const BidderAbility& ability) const;

 private:
  std::set<std::string, std::less<>> names_;
  std::uint64_t last_number_ = 0;
};

std::vector<Millionths> CalledColumns::qualities(const BidderAbility& ability) const {
  if (names_.empty()) return {};
  if (!ability.by_task) return {ability.quality};

  const KnownQualities& table = *ability.by_task;
  std::vector<Millionths> found;
  const auto take = [&](std::size_t column) {
    if (const std::optional<Millionths>& quality = table.qualities[column]) found.push_back(*quality);
  };

  if (table.tasks.empty() || names_.contains(kUnnamedTask)) {
    const std::uint64_t columns = std::max(table.qualities.size(), ability.known.tasks.size());
    AuctionTask unnamed;
    unnamed.name = kUnnamedTask;
    for (unnamed.number = 1; unnamed.number <= std::min(columns, last_number_); unnamed.number++)
      if (const std::optional<Millionths> quality = ability.quality_at(unnamed)) found.push_back(*quality);
  }

  for (const std::string& name : names_)
    if (const std::optional<std::size_t> column = table.task_index.find(table.tasks, name)) take(*column);
  return found;
}

class QualityBounds final : public WarningSource {
 public:
  bool reads_record(const RecordType& kind) const override { return is_kind_among<BidderAbility, AuctionOpened>(kind); }
  void observe(const Event& event) override;
  Advisories advisories(const RunFacts& facts) const override;

 private:
  struct Market {
    RecordPtr first_call;
    CalledColumns tasks{};
  };
  struct Excluded {
    std::uint64_t bidders = 0;
    AgentId farthest = kNobody;  ///< This bidder's `quality` is the farthest from the range.
    Millionths quality = 0;
  };

  Excluded excluded(const Market& market, const Criterion& criterion, bool above) const;

  std::map<AgentId, RecordPtr> abilities_;
  std::map<AgentId, Market> by_auctioneer_;
};

void QualityBounds::observe(const Event& event) {
  if (event.record->as<BidderAbility>()) abilities_.try_emplace(event.agent, event.record);
  const auto* call = event.record->as<AuctionOpened>();
  if (!call) return;

  // With `criteria` of their own, only some tasks may have a criterion `quality`.
  if (std::ranges::count(call->terms.criteria, Measure::quality, &Criterion::of) == 0) return;

  Market& market = by_auctioneer_[event.agent];
  if (!market.first_call) market.first_call = event.record;
  for (const AuctionTask& task : call->tasks) market.tasks.add(task);
}

QualityBounds::Excluded QualityBounds::excluded(const Market& market, const Criterion& criterion, bool above) const {
  const AuctionOpened& call = *market.first_call->as<AuctionOpened>();
  const auto is_beyond = [above](Millionths value, Millionths limit) { return above ? value > limit : value < limit; };
  const Millionths bound = above ? criterion.most : criterion.least;

  Excluded found{.quality = bound};
  for (const AskedBidders& asked : call.bidders)
    for (const AgentId bidder : AgentRange{asked.first, asked.count}) {
      const auto known = abilities_.find(bidder);
      if (known == abilities_.end()) continue;

      Millionths extreme = bound;
      for (const Millionths quality : market.tasks.qualities(*known->second->as<BidderAbility>()))
        if (is_beyond(quality, extreme)) extreme = quality;
      // Under some rules a bidder chooses a quality within the range.
      if (extreme == bound || !is_beyond(best_done(call.terms, kOne, extreme).quality, bound)) continue;

      found.bidders++;
      if (is_beyond(extreme, found.quality)) found = {found.bidders, bidder, extreme};
    }
  return found;
}

/// A bound on the worse side can be a deliberate minimum, so it only gets a note.
Advisories QualityBounds::advisories(const RunFacts& facts) const {
  std::map<std::string, Market> by_group;
  for (const auto& [auctioneer, market] : by_auctioneer_) {
    const std::string& group = facts.roster.group_of(auctioneer).name;
    by_group.try_emplace(group, Market{market.first_call}).first->second.tasks.merge(market.tasks);
  }

  const auto exactly = [](Millionths value) { return fmt::format("{}", units(value)); };
  Advisories found;
  for (const auto& [group, market] : by_group)
    for (const Criterion& criterion : market.first_call->as<AuctionOpened>()->terms.criteria)
      for (const bool above : {true, false}) {
        const Excluded outside = criterion.of == Measure::quality ? excluded(market, criterion, above) : Excluded();
        if (outside.bidders == 0) continue;

        const std::string range = has_scale(criterion) ? fmt::format("ranges from {} to {}", exactly(criterion.least),
                                                                     exactly(criterion.most))
                                                       : fmt::format("begins at {}", exactly(criterion.least));
        std::vector<Advisory>& list = above == (criterion.better == Better::higher) ? found.warnings : found.notes;
        list.emplace_back(
            "quality_out_of_range",
            fmt::format("`{}` rejects bids of {}: {} has a quality of {}, but the criterion `quality` "
                        "{}; {} in `criteria`, or scale the qualities",
                        group, counted(outside.bidders, "bidder"), facts.roster.name(outside.farthest),
                        exactly(outside.quality), range, above ? "raise its `most`" : "lower its `least`"),
            NamedValues{{"group", group}, {"bidders", outside.bidders}});
      }
  return found;
}

const bool kQualityBoundsAdded = add_warning_source<QualityBounds>("quality_bounds", "auction");

}  // namespace

}  // namespace conclave
