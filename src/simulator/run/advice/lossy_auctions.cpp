#include "simulator/run/advice/lossy_auctions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/causes/broken_assumptions.hpp"

namespace conclave {

std::optional<Advisory> lossy_auction_note(const RunEvidence& evidence, const NetworkEstimate& estimate) {
  constexpr std::uint64_t kLostOneInMost = 20;
  constexpr int kSlowdownLeast = 4;

  const Metrics& metrics = evidence.run.result.metrics;
  const std::uint64_t lost = metrics.messages_dropped[static_cast<std::size_t>(DropReason::loss)];
  const auto& entries = evidence.ledger.entries();
  const auto auctioned = std::ranges::find(entries, kAuctionedWork, &WorkLedger::Entry::name);
  if (lost * kLostOneInMost < metrics.messages_sent || auctioned == entries.end()) return std::nullopt;
  if (evidence.measurements.work.size() > 1 || auctioned->count.completed == 0) return std::nullopt;

  const auto retransmits = [&](const Group& group) {
    return layer_with(estimate, group, StackRole::reliability) != nullptr;
  };
  if (std::ranges::any_of(evidence.run.scenario.roster.groups(), retransmits)) return std::nullopt;

  const DurationSummary latency = auctioned->account->latency(evidence.ledger.end());
  if (latency.mean < kSlowdownLeast * latency.min) return std::nullopt;
  return Advisory(
      "lossy_auction",
      fmt::format("tasks took {} on average and {} at best, while the network lost {} of {}; {}", rounded(latency.mean),
                  rounded(latency.min), lost, counted(metrics.messages_sent, "message"), reliable_layer_remedy()),
      {{"lost", lost}, {"mean_ns", latency.mean}, {"fastest_ns", latency.min}});
}

}  // namespace conclave
