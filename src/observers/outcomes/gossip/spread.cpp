#include "observers/outcomes/gossip/spread.hpp"

#include <algorithm>

#include "core/statistics/percentile.hpp"

namespace conclave {
namespace {

/// A receiver that lacks a message counts as missed if it was up until this time: twice as long as the message was
/// spreading. If nobody received it, that is the end of the run.
Time spread_horizon(const CoverageLedger& ledger, const CoverageLedger::Publication& publication, Time end) {
  const Time published = publication.published->time;
  for (auto receipt = publication.receipts.rbegin(); receipt != publication.receipts.rend(); ++receipt)
    if (!ledger.timeline().was_down(receipt->agent, {published, receipt->time}))
      return receipt->time + (receipt->time - published) + Duration(1);
  return std::max(end, published) + Duration(1);
}

}  // namespace

GossipSpread::GossipSpread(const PublicationWork& source, Time end) {
  const auto published = [&](const PublicationWork::Entry& entry, Time offered) {
    add(source.receipts(), entry, offered, end);
  };
  source.each(end, published, [](const WorkUnit&) {});
  std::ranges::sort(latencies);
}

void GossipSpread::add(const CoverageLedger& ledger, const PublicationWork::Entry& entry, Time offered, Time end) {
  const Time published = entry.second.published->time;
  const TimeWindow spreading{published, spread_horizon(ledger, entry.second, end)};
  const CoverageLedger::Coverage found = ledger.coverage(entry, spreading, kNever);
  MessageSpread message{.entry = &entry,
                        .offered = offered,
                        .spreading = spreading,
                        .live = found.live(),
                        .reached = found.reached.size(),
                        .lost_with_origin = ledger.lost_with_origin(entry, spreading)};

  const auto longest_path = static_cast<std::uint32_t>(entry.second.receipts.size());
  for (const CoverageLedger::Receipt& receipt : found.reached) {
    const std::uint32_t hops = std::clamp(receipt.hops, 1u, longest_path);  // a relay can falsify the count
    if (hops > by_hops.size()) by_hops.resize(hops);
    by_hops[hops - 1]++;
    message.hops_most = std::max(message.hops_most, hops);
    latencies.push_back(receipt.time - offered);
    message.last_receipt = receipt.time - published;
  }

  for (std::size_t mark = 0; mark < kCoverageMarks.size() && message.live > 0; mark++)
    if (const std::size_t position = nearest_rank(message.live, kCoverageMarks[mark]); position < message.reached)
      message.time_to[mark] = found.reached[position].time - offered;

  if (first_missed == kNobody && !found.missed.empty()) first_missed = found.missed.front();
  live += message.live;
  down += found.down;
  caught_up += found.caught_up;
  messages.push_back(message);
}

std::uint64_t GossipSpread::complete() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(messages, &MessageSpread::complete));
}

double GossipSpread::hops_mean() const {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < by_hops.size(); i++) sum += (i + 1) * by_hops[i];
  return latencies.empty() ? 0 : static_cast<double>(sum) / static_cast<double>(latencies.size());
}

std::vector<Duration> GossipSpread::times_to(std::size_t mark) const {
  std::vector<Duration> times;
  for (const MessageSpread& message : messages)
    if (message.time_to[mark]) times.push_back(*message.time_to[mark]);
  std::ranges::sort(times);
  return times;
}

}  // namespace conclave
