// Finds the kind of message that filled an access link during a run's longest stall, which is the longest time in which
// work was open and none ended. Link times are estimated from the sizes of the messages and the links' limits. Small
// messages are sampled. Of the consecutive receivers of a broadcast that have equal links, it counts only at the first.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "core/estimate.hpp"
#include "simulator/engine/network/link_rate_reader.hpp"
#include "simulator/engine/network/multicast_log.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/trace/counters/send_sample.hpp"

namespace conclave {

/// The longest time in which work was open and none ended.
TimeWindow longest_stall(const WorkLedger& ledger);

class StallTraffic final : public Observer, public LinkRateReader {
 public:
  /// Watches only scenarios with faults, so that other runs need not build an event for each message.
  StallTraffic(const Scenario& scenario, const RunFacts& facts);

  EventKinds interests() const override { return links_.empty() ? EventKinds{} : EventKinds{EventKind::sent}; }
  std::uint64_t small_bytes() const override { return small_bytes_; }
  void set_links(const Topology& topology, const LinkFaults& faults) override;
  MulticastLog* multicast_log() override { return multicasts_.get(); }
  void observe(const Event& event) override;
  /// Call it once, after the run.
  std::optional<Advisory> note(const WorkLedger& ledger, const RunResult& result);

 private:
  /// The messages of one kind, as the time for which they occupy a link.
  struct Share {
    const RecordType* kind;
    AgentId sender;  ///< The sender of the first message.
    Duration busy;
  };
  /// A short period of one link.
  struct Span {
    Bandwidth bandwidth;  ///< The link's rate without any limit.
    TimeWindow window{kStartOfRun, kStartOfRun};
    Duration busy{};  ///< the sum of the shares
    std::vector<Share> shares{};
  };
  /// A span that one kind has filled for the most part.
  struct FilledSpan {
    std::size_t link;
    TimeWindow window;
    Share share;
  };

  void receive_multicast(const Event& sent, Time leaves);
  /// Returns when the transmission begins.
  Time transmit(std::size_t link, Time ready, const Event& sent, std::uint64_t copies);
  Duration crossing(std::size_t link, std::uint64_t bytes, Time begins) const;
  void close(std::size_t link);
  Advisory describe(TimeWindow stall, std::size_t link, const Share& share) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const LinkFaults* link_faults_ = nullptr;
  std::vector<Span> links_;  ///< the current span of each agent's uplink and then its downlink
  std::vector<FilledSpan> filled_;
  std::unique_ptr<MulticastLog> multicasts_;
  std::vector<AgentId>
      first_of_kind_;  ///< The agents whose downlink may differ from that of the agent before, in order.
  std::uint64_t small_bytes_ = UINT64_MAX;
};

}  // namespace conclave
