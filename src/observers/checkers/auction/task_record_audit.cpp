#include "observers/checkers/auction/task_record_audit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/estimate.hpp"
#include "core/faults/fault_events.hpp"
#include "core/text/wording.hpp"
#include "words/auction/configured_market.hpp"

namespace conclave {

namespace {

/// `promised` is the bid's quality, if it is known. The promises of a distrusted bidder, whose failure is certain,
/// count for nothing.
bool follows_assessment(const BidScored& bid, const AuctionTerms& terms, const CapabilityAssessed& assessed,
                        std::optional<Millionths> promised) {
  for (std::size_t i = 0; i < std::min(terms.criteria.size(), bid.measured.size()); i++) {
    const Criterion& criterion = terms.criteria[i];
    std::optional<Millionths> expected;
    if (criterion.of == Measure::reliability) expected = assessed.reliability;
    if (criterion.of == Measure::quality && promised && assessed.failure < kOne)
      expected = scaled(*promised, assessed.quality_calibration, kOne);
    if (expected && bid.measured[i] != std::clamp(*expected, criterion.least, criterion.most)) return false;
  }
  return bid.risk == assessed.risk;
}

}  // namespace

TaskRecordAudit::TaskRecordAudit(const RunFacts& facts) : roster_(facts.roster) {
  for (const Group& group : roster_.groups())
    if (keeps_records_by_task(facts.estimate, group))
      for (const AgentId id : group.agents) auctioneers_[id];
}

bool TaskRecordAudit::reads_record(const RecordType& kind) const {
  return !auctioneers_.empty() && is_kind_among<AuctionOpened, BidPlaced, CapabilityAssessed, BidScored, ContractEnded,
                                                TaskClosed, FaultInjected>(kind);
}

std::optional<TaskRecordAudit::Finding> TaskRecordAudit::observe(const Event& event) {
  if (auctioneers_.empty()) return std::nullopt;
  const Record& record = *event.record;
  if (const auto* placed = record.as<BidPlaced>()) on_placed(event.agent, *placed);

  const auto known = auctioneers_.find(event.agent);
  if (known == auctioneers_.end()) return std::nullopt;
  Books& books = known->second;
  if (const auto* assessed = record.as<CapabilityAssessed>()) return on_assessed(books, *assessed);
  if (const auto* bid = record.as<BidScored>()) return on_scored(books, *bid);

  if (const auto* call = record.as<AuctionOpened>())
    for (const AuctionTask& task : call->tasks)
      books.tasks[task.number] = {std::static_pointer_cast<const AuctionOpened>(event.record), task.name};
  if (const auto* ended = record.as<ContractEnded>()) {
    const auto task = books.tasks.find(ended->task);
    const bool counts = ended->end != ContractEnd::declined && ended->end != ContractEnd::called_off;
    if (counts && task != books.tasks.end()) books.contracts[{ended->bidder, task->second.name}]++;
  }
  if (const auto* closed = record.as<TaskClosed>()) books.tasks.erase(closed->task);

  const FaultEffect effect = fault_effect(event);
  if (effect == FaultEffect::restarted_without_state || effect == FaultEffect::restarted_from_disk) books = {};
  return std::nullopt;
}

void TaskRecordAudit::on_placed(AgentId bidder, const BidPlaced& placed) {
  const auto known = auctioneers_.find(placed.auctioneer);
  if (known == auctioneers_.end()) return;
  const auto task = known->second.tasks.find(placed.task);
  if (task != known->second.tasks.end() && task->second.call->auction == placed.auction)
    task->second.promised_qualities.try_emplace(bidder, placed.quality);
}

std::optional<TaskRecordAudit::Finding> TaskRecordAudit::on_assessed(Books& books,
                                                                     const CapabilityAssessed& assessed) const {
  const auto finding = [&](const std::string& how) {
    return Finding{assessed.auction, assessed.bidder,
                   fmt::format("assessed {} {}", roster_.name(assessed.bidder), how)};
  };
  if (!assessed.task_name) return finding("for all tasks at once, despite `records: per_task`");

  const RecordKey key{assessed.bidder, *assessed.task_name};
  books.latest_assessments[key] = assessed;

  const std::uint64_t contracts = books.contracts[key];
  if (assessed.contracts == contracts) return std::nullopt;
  return finding(fmt::format("for `{}` by {}, but it has had {} for such tasks", key.second,
                             counted(assessed.contracts, "contract"), contracts));
}

std::optional<TaskRecordAudit::Finding> TaskRecordAudit::on_scored(const Books& books, const BidScored& bid) const {
  const auto known = books.tasks.find(bid.task);
  if (known == books.tasks.end()) return std::nullopt;
  const OpenTask& task = known->second;
  const auto assessed = books.latest_assessments.find({bid.bidder, task.name});
  const auto promise = task.promised_qualities.find(bid.bidder);
  const bool is_promise_known = promise != task.promised_qualities.end() && roster_.truthful(bid.bidder);
  const auto promised = is_promise_known ? std::optional(promise->second) : std::nullopt;

  const bool is_assessed = assessed != books.latest_assessments.end() && assessed->second.auction == bid.auction;
  if (is_assessed && follows_assessment(bid, task.call->terms, assessed->second, promised)) return std::nullopt;
  return Finding{bid.auction, bid.bidder,
                 fmt::format("did not score the bid of {} for task {} by its record for `{}`", roster_.name(bid.bidder),
                             bid.task, task.name)};
}

}  // namespace conclave
