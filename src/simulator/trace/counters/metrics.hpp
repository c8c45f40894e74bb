// Counters of a run. Each executor thread has its own; they are added up at the end.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string_view>
#include <vector>

#include "core/event.hpp"
#include "core/options/time_window.hpp"
#include "core/record.hpp"
#include "core/statistics/duration_histogram.hpp"
#include "core/time.hpp"
#include "simulator/trace/counters/tcp_metrics.hpp"
#include "simulator/trace/counters/usage.hpp"

namespace conclave {

/// How many, by kind of message. There are few kinds, and what is counted is mostly of the kind before.
class KindCounts {
 public:
  void add(const RecordType& kind, std::uint64_t count) {
    if (last_ == counts_.size() || counts_[last_].kind != &kind) last_ = find(kind);
    counts_[last_].count += count;
  }
  void merge(const KindCounts& other) {
    for (const Count& each : other.counts_) add(*each.kind, each.count);
  }
  std::map<std::string_view, std::uint64_t> by_name() const {
    std::map<std::string_view, std::uint64_t> named;
    for (const Count& each : counts_) named[each.kind->name] += each.count;
    return named;
  }

 private:
  struct Count {
    const RecordType* kind;
    std::uint64_t count;
  };
  [[gnu::noinline]] std::size_t find(const RecordType& kind) {
    const auto found =
        std::find_if(counts_.begin(), counts_.end(), [&](const Count& each) { return each.kind == &kind; });
    if (found != counts_.end()) return static_cast<std::size_t>(found - counts_.begin());
    counts_.push_back({&kind, 0});
    return counts_.size() - 1;
  }

  std::vector<Count> counts_;
  std::size_t last_ = 0;
};

class UsageHistory;

struct Metrics {
  std::uint64_t messages_sent = 0;  ///< copies: a broadcast to n counts n
  std::uint64_t messages_delivered = 0;
  std::uint64_t messages_duplicated = 0;  ///< further copies that link rules have made
  std::array<std::uint64_t, kDropReasons> messages_dropped{};
  std::uint64_t bytes_sent = 0;  ///< of all copies, headers included
  std::uint64_t timers_fired = 0;
  std::uint64_t protocol_timers_fired = 0;  ///< The part of `timers_fired` that no layer and no fault has set.
  std::uint64_t requests = 0;
  std::uint64_t computations = 0;  ///< The number of computations that were completed.
  std::uint64_t transfers = 0;     ///< The number of transfers that were completed.
  std::uint64_t transfers_begun = 0;
  std::uint64_t messages_to_self = 0;  ///< those of `messages_sent` that an agent addressed to itself
  /// The number of delivered messages that found their receiver crashed.
  std::uint64_t messages_to_crashed = 0;
  KindCounts sent_by_kind;
  KindCounts enclosed_by_kind;  ///< The messages that were sent inside envelopes or bundles, by their innermost kind.
  /// The time of the last event that causes no step, which is a drop or a change of a host's state.
  Time last_passive_event{};
  DurationHistogram latency;  ///< from leaving the sender's protocol to being taken up by the receiver's
  /// Only with `network.transport: tcp`.
  std::optional<TcpMetrics> tcp;

  // Known when the run is over.
  /// The part of `messages_dropped` that has no event, because the run ended before these copies would have arrived.
  std::uint64_t messages_dropped_unsent = 0;
  Duration waited_to_leave{};       ///< a copy, for its sender's access link and for core links
  Duration waited_at_core_links{};  ///< a copy, for core links alone
  Duration waited_to_come_in{};     ///< a message, for its receiver's
  Duration waited_to_be_handled{};  ///< any input, until its agent was free
  std::vector<HostUse> hosts;       ///< as busiest() gives them
  std::vector<TrunkUse> links;      ///< the same, of links between access links
  std::vector<HostEnergy> energy;   ///< of the hosts that have wattages
  TimeWindow period{};              ///< that `hosts`, `links` and `energy` refer to
  bool period_estimated = false;    ///< traffic that went on after its end was told apart by an estimate
  /// Gives the five members above for any period (trace/counters/usage_history.hpp).
  std::shared_ptr<const UsageHistory> usage;

  void count_kinds(const Record& sent, std::uint64_t copies) {
    sent_by_kind.add(*sent.type, copies);
    if (sent.type->enclosed || sent.type->forwarded) count_enclosed(sent, copies);
  }
  void count_enclosed(const Record& envelope, std::uint64_t copies);
  /// Counts copies that their sender lost from its queue, and whose `dropped` events lie beyond the end of the run.
  void drop_unsent(std::uint64_t copies);

  std::uint64_t dropped() const;
  void merge(const Metrics& other);
  /// The object `metrics` of the results (core/results/common_result_keys.cpp names its fields).
  nlohmann::ordered_json value() const;
};

}  // namespace conclave
