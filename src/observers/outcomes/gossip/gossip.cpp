// The results of dissemination layers: coverage, its course over time, hops, duplicates and bytes.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/gossip/gossip_traffic.hpp"
#include "observers/outcomes/gossip/gossip_work.hpp"
#include "observers/outcomes/gossip/spread.hpp"
#include "observers/outcomes/optional_duration.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {
namespace {

constexpr std::size_t kMessagesListedMax = 1000;
constexpr std::int64_t kCoverageSteps = 100;

OrderedJson ratio_or_null(std::uint64_t part, std::uint64_t whole) {
  return whole > 0 ? OrderedJson(static_cast<double>(part) / static_cast<double>(whole)) : OrderedJson();
}

/// The copies sent per receipt, beyond the one that is needed.
OrderedJson redundancy_or_null(std::uint64_t copies, std::uint64_t receipts) {
  return ratio_or_null(copies - std::min(copies, receipts), receipts);
}

/// All statistics are null if there are no values.
OrderedJson duration_statistics(std::vector<Duration> values) {
  const DurationSummary summary(std::move(values));
  const OrderedJson all = summary.value();
  OrderedJson figures{{"count", all["count"]}, {"least", all["min"]}, {"mean", all["mean"]}, {"median", all["p50"]},
                      {"p95", all["p95"]},     {"p99", all["p99"]},   {"worst", all["max"]}};
  return with_histogram(std::move(figures), summary.histogram);
}

/// The share of all live receivers that has a message, at equal steps from its offer to the last receipt.
OrderedJson coverage_over_time(const GossipSpread& spread) {
  OrderedJson steps = OrderedJson::array();
  if (spread.latencies.empty()) return steps;

  const Duration last = spread.latencies.back(), step = last / kCoverageSteps + Duration(1);
  for (Duration after{}; after < last + step; after += step) {
    const auto reached = std::ranges::upper_bound(spread.latencies, after) - spread.latencies.begin();
    steps.push_back({{"after_ns", std::min(after, last).count()},
                     {"coverage", ratio_or_null(static_cast<std::uint64_t>(reached), spread.live)}});
  }
  return steps;
}

/// Rounds down, so that only complete coverage reads as 100%.
std::string coverage_text(double coverage) {
  return fmt::format("{:g}%", static_cast<double>(static_cast<std::int64_t>(coverage * 10'000)) / 100);
}

class GossipOutcome final : public Outcome, public EndDemand {
 public:
  GossipOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        source_(facts),
        work_(facts, *source_,
              [this](Time end) -> const GossipSpread& {
                return spread({end, false});
              }),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override {
    return CoverageLedger::kInterests | EventKinds{EventKind::sent, EventKind::requested};
  }
  std::vector<const WorkAccount*> work_accounts() const override { return {&work_.messages(), &work_.receipts()}; }

  /// A message that has stalled counts as failed, but a later round can still repair it.
  Time waits_until(Time, Time stop_at) const override {
    const GossipSpread& so_far = spread({stop_at, false});
    return so_far.complete() < so_far.messages.size() ? kNever : kStartOfRun;
  }

  void observe(const Event& event) override {
    source_.observe(event);
    if (event.kind == EventKind::requested) return;

    spread_.reset();
    observed_ = true;
    if (event.kind == EventKind::sent) return traffic_.observe(event);

    if (event.kind != EventKind::emitted) return;
    const Record& record = *event.record;
    receipts_ += record.as<GossipReceived>() != nullptr;
    duplicates_ += record.as<GossipDuplicate>() != nullptr;
    rejected_ += record.as<GossipRejected>() != nullptr;
    evicted_ += record.as<GossipEvicted>() != nullptr;
    if (const auto* reached = record.as<GossipLimitReached>()) limits_[reached->limit]++;
  }

  OrderedJson value(const RunEnd& end) const override {
    const GossipSpread& all = spread(end);
    if (is_idle(end)) return nullptr;

    OrderedJson out{{"messages", all.messages.size()},
                    {"complete", all.complete()},
                    {"coverage", ratio_or_null(all.latencies.size(), all.live)},
                    {"coverage_least", nullptr}};
    if (all.live > 0) out["coverage_least"] = std::ranges::min(all.messages, {}, &MessageSpread::coverage).coverage();
    out["receivers"] = {
        {"live", all.live}, {"reached", all.latencies.size()}, {"down", all.down}, {"caught_up", all.caught_up}};

    for (std::size_t mark = 0; mark < kCoverageMarks.size(); mark++)
      out[fmt::format("time_to_{}_ns", kCoverageMarks[mark])] = duration_statistics(all.times_to(mark));
    out["latency_ns"] = duration_statistics(all.latencies);
    out["hops"] = {{"mean", all.latencies.empty() ? OrderedJson() : OrderedJson(all.hops_mean())},
                   {"most", all.latencies.empty() ? OrderedJson() : OrderedJson(all.by_hops.size())},
                   {"receipts", all.by_hops}};

    add_traffic(out);
    out["coverage_over_time"] = coverage_over_time(all);

    OrderedJson listed = OrderedJson::array();
    const std::size_t most = result_detail().entries_most("by_message", kMessagesListedMax);
    for (std::size_t i = 0; i < std::min(all.messages.size(), most); i++)
      listed.push_back(message_value(all.messages[i]));
    put_list(out, "by_message", std::move(listed), all.messages.size());

    out["definitions"] = {{"latency_ns",
                           "of single receipts, from the offer of their message; "
                           "`work_timing.gossip_messages` runs to the last receipt"}};
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    const GossipSpread& all = spread(end);
    SummaryFigures figures;
    if (is_idle(end)) return figures;
    if (all.messages.empty()) {
      figures.add_key("no gossip message was published");
      return figures;
    }

    figures.add(
        fmt::format("{} of {} reached all live peers", all.complete(), counted(all.messages.size(), "gossip message")));
    figures.add_key("coverage " + coverage_text(all.coverage()));
    if (all.latencies.empty()) return figures;
    figures.add_key(fmt::format("hops {:.1f} mean, {} at most", all.hops_mean(), all.by_hops.size()));

    figures.new_line();
    const DurationSummary latency(all.latencies);
    figures.add_key(fmt::format("receipts after {} mean, {} p99", rounded(latency.mean), rounded(latency.p99)));
    figures.new_line();
    figures.add_key(times_text(all));
    add_wait(figures, end.at);

    figures.new_line();
    if (!limits_.empty()) figures.add_key(limits_text());

    figures.new_line();
    figures.add_key(fmt::format("{:.2f} duplicates per receipt",
                                static_cast<double>(duplicates_) / static_cast<double>(receipts_)));
    figures.add(fmt::format("payload {} · control {}", rounded_bytes(traffic_.payload.bytes),
                            rounded_bytes(traffic_.control.bytes)));
    return figures;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions& settings) const override {
    const GossipSpread& all = spread(end);
    RunCauses found;
    if (const std::uint64_t skipped = work_.lost_unpublished(end.at); skipped > 0)
      found.push_back(
          {fmt::format("{} origin was down", counted(skipped, "gossip message was not published, because its",
                                                     "gossip messages were not published, because their"))});
    if (const std::uint64_t lost = lost_with_origin(all); lost > 0)
      found.push_back({fmt::format("{} origin went down", counted(lost, "gossip message reached nobody before its",
                                                                  "gossip messages reached nobody before their"))});

    if (all.first_missed != kNobody)
      found.push_back(
          {fmt::format("{} of {} by live peers are missing, the first at {}", all.live - all.latencies.size(),
                       counted(all.live, "receipt"), roster_.name(all.first_missed)),
           RunCause::symptom, settings});

    if (evicted_ > 0)
      found.push_back({fmt::format("peers evicted {} from full buffers", counted(evicted_, "message")),
                       RunCause::reason,
                       {"buffer"}});
    if (rejected_ > 0) found.push_back({fmt::format("peers rejected {} malformed or forged transmissions", rejected_)});
    if (!limits_.empty()) found.push_back({limits_text()});
    return found;
  }

 private:
  const GossipSpread& spread(const RunEnd& end) const {
    if (!spread_) spread_.emplace(*source_, end.at);
    return *spread_;
  }

  bool is_idle(const RunEnd& end) const { return !observed_ && work_.lost_unpublished(end.at) == 0; }

  /// A line with the wait at the origins, if it is a visible part of the times.
  void add_wait(SummaryFigures& figures, Time end) const {
    const Duration longest = work_.messages().summary(WorkSpan::wait, end).max;
    if (longest < std::chrono::milliseconds(1)) return;
    figures.new_line();
    figures.add_key(fmt::format("these include up to {} before the publication", rounded(longest)));
  }

  static std::string times_text(const GossipSpread& all) {
    std::vector<std::string> parts;
    for (std::size_t mark = 0; mark < kCoverageMarks.size(); mark++) {
      std::vector<Duration> times = all.times_to(mark);
      parts.push_back(
          fmt::format("{}%: {}", kCoverageMarks[mark], times.empty() ? "never" : rounded(percentile(times, 50))));
      if (!times.empty() && times.size() < all.messages.size())
        parts.back() += fmt::format(" ({} of {})", times.size(), all.messages.size());
    }

    return fmt::format("median time to {} (live honest peers)", join_text(parts, ", "));
  }

  std::string limits_text() const {
    std::vector<std::string> parts;
    for (const auto& [limit, count] : limits_) parts.push_back(fmt::format("`{}` {}", limit, counted(count, "time")));
    return fmt::format("peers reached limits of the layer: {}", join_text(parts, ", "));
  }

  static std::uint64_t lost_with_origin(const GossipSpread& all) {
    return static_cast<std::uint64_t>(std::ranges::count(all.messages, true, &MessageSpread::lost_with_origin));
  }

  void add_traffic(OrderedJson& out) const {
    out["receipts"] = receipts_;
    out["duplicates"] = duplicates_;
    out["duplicates_per_receipt"] = ratio_or_null(duplicates_, receipts_);
    out["redundancy"] = redundancy_or_null(traffic_.payload.messages, receipts_);
    out["rejected"] = rejected_;
    out["evicted"] = evicted_;
    out["limits_reached"] = limits_;

    out["payload_copies"] = traffic_.payload.messages;
    out["payload_bytes"] = traffic_.payload.bytes;
    out["control_messages"] = traffic_.control.messages;
    out["control_bytes"] = traffic_.control.bytes;

    OrderedJson by_kind = OrderedJson::object();
    for (const auto& [kind, volume] : traffic_.control_by_kind)
      by_kind[std::string(kind)] = {{"messages", volume.messages}, {"bytes", volume.bytes}};
    out["control_by_kind"] = std::move(by_kind);
  }

  OrderedJson message_value(const MessageSpread& message) const {
    const auto& [id, publication] = *message.entry;
    const GossipVolume payload = traffic_.payload_of(id);
    OrderedJson out{{"origin", roster_.name(id.origin)},
                    {"kind", publication.kind},
                    {"published_ns", nanoseconds(publication.published->time)},
                    {"live", message.live},
                    {"reached", message.reached},
                    {"coverage", message.coverage()}};

    for (std::size_t mark = 0; mark < kCoverageMarks.size(); mark++)
      out[fmt::format("time_to_{}_ns", kCoverageMarks[mark])] = nanoseconds_or_null(message.time_to[mark]);
    out["last_receipt_ns"] = nanoseconds_or_null(message.last_receipt);

    out["hops_most"] = message.hops_most;
    out["duplicates"] = publication.duplicates;
    out["redundancy"] = redundancy_or_null(payload.messages, publication.receipts.size());
    out["payload_copies"] = payload.messages;
    out["payload_bytes"] = payload.bytes;
    return out;
  }

  const Roster& roster_;
  WorkView<PublicationWork> source_;
  GossipWork work_;
  GossipTraffic traffic_;
  std::uint64_t receipts_ = 0;  ///< This count and the next three cover all agents and all origins.
  std::uint64_t duplicates_ = 0;
  std::uint64_t rejected_ = 0;
  std::uint64_t evicted_ = 0;
  std::map<std::string, std::uint64_t> limits_;  ///< events, by the name of the limit
  bool observed_ = false;
  mutable std::optional<GossipSpread> spread_;  ///< computed on first use
  Subscription demand_;
};

const bool registered = OutcomeCatalog::add<GossipOutcome>(
    {.name = "gossip",
     .family = "gossip",
     .summary = "gossip: coverage over time, hops, duplicates, and payload and control bytes",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
