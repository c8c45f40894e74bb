// How far and how fast the messages of truthful origins spread among their live receivers.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "observers/ledgers/gossip/publication_work.hpp"

namespace conclave {

/// The coverages, in percent, whose times are reported.
inline constexpr std::array<std::uint32_t, 4> kCoverageMarks{50, 90, 99, 100};

struct MessageSpread {
  const CoverageLedger::Publications::value_type* entry = nullptr;
  Time offered{};
  TimeWindow spreading{};  ///< A receiver that lacks the message is live if it was up for all of this time.
  std::uint64_t live = 0;
  std::uint64_t reached = 0;
  std::uint32_t hops_most = 0;
  bool lost_with_origin = false;
  /// The times from the offer, by position in kCoverageMarks. A coverage that was never reached has none.
  std::array<std::optional<Duration>, kCoverageMarks.size()> time_to{};
  std::optional<Duration> last_receipt{};  ///< from the publication

  bool complete() const { return reached == live && !lost_with_origin; }
  double coverage() const { return live == 0 ? 1 : static_cast<double>(reached) / static_cast<double>(live); }
};

struct GossipSpread {
  /// Borrows the source's entries.
  GossipSpread(const PublicationWork& source, Time end);

  double coverage() const { return live == 0 ? 1 : static_cast<double>(latencies.size()) / static_cast<double>(live); }
  std::uint64_t complete() const;
  double hops_mean() const;
  /// The times of the messages that reached the coverage at this position of kCoverageMarks, in ascending order.
  std::vector<Duration> times_to(std::size_t mark) const;

  std::vector<MessageSpread> messages;  ///< in the order of publication
  std::vector<Duration> latencies;      ///< from the offer to each receipt by a live receiver, in ascending order
  std::vector<std::uint64_t> by_hops;   ///< those receipts by their number of hops, from 1
  std::uint64_t live = 0;               ///< receivers, summed over the messages; likewise the next two
  std::uint64_t down = 0;
  std::uint64_t caught_up = 0;
  AgentId first_missed = kNobody;

 private:
  void add(const CoverageLedger& ledger, const PublicationWork::Entry& entry, Time offered, Time end);
};

}  // namespace conclave
