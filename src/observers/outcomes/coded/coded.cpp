// The results of coded dissemination: reach over time, uploads, useless fragments and repairs.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/outcomes/coded/reach.hpp"
#include "observers/outcomes/values.hpp"
#include "words/coded/messages.hpp"

namespace conclave {
namespace {

constexpr std::size_t kCodedListedMax = 1000;

/// Bytes include the network's header and the envelopes of outer layers.
struct FragmentTraffic {
  std::uint64_t messages = 0;
  std::uint64_t fragments = 0;
  std::uint64_t bytes = 0;

  OrderedJson value() const { return {{"messages", messages}, {"fragments", fragments}, {"bytes", bytes}}; }
};

class CodedOutcome final : public Outcome {
 public:
  CodedOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), estimate_(facts.estimate), reach_(facts.roster), uploads_(facts.roster.size()) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::sent}; }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<CodedDiscarded, CodedDelivered, CodedRejected, CodedDispersed, CodedLimitReached>(kind);
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::sent) return on_sent(event);

    reach_.observe(event);
    dispatch_to(
        *event.record, [&](const CodedDiscarded& discarded) { useless_[discarded.reason] += discarded.fragments; },
        [&](const CodedDelivered& delivered) {
          deliveries_++;
          repaired_ += delivered.repaired;
        },
        [&](const CodedRejected&) { rejections_++; },
        [&](const CodedDispersed&) { byzantine_ += roster_.is_attacker(event.agent); },
        [&](const CodedLimitReached& reached) { limits_[reached.limit]++; });
  }

  OrderedJson value(const RunEnd&) const override {
    if (!in_use()) return nullptr;

    OrderedJson out{{"broadcasts", reach_.broadcasts().size()},
                    {"complete", complete()},
                    {"byzantine_broadcasts", byzantine_},
                    {"deliveries", deliveries_},
                    {"rejections", rejections_}};
    for (const auto& [name, measure] : kMeasures)
      for (std::size_t mark = 0; mark < kReachMarks.size(); mark++)
        out[time_key(name, mark)] = DurationSummary(reach_.times(measure, mark)).value();

    const std::vector<AgentId> all = members();
    out["upload_bytes"] = {
        {"mean", mean_upload(all)}, {"max", uploads_[index(busiest(all))]}, {"max_member", roster_.name(busiest(all))}};

    out["dispersal"] = dispersal_.value();
    out["relay"] = relay_.value();
    out["repair"] = repair_.value();
    out["repair"]["requests"] = requests_.messages;
    out["repair"]["request_bytes"] = requests_.bytes;
    out["repair"]["deliveries"] = repaired_;

    out["useless_fragments"] = useless_;
    out["limits_reached"] = limits_;

    add_list(out, "by_member", all, [&](AgentId id) {
      return OrderedJson{{"member", roster_.name(id)}, {"upload_bytes", uploads_[index(id)]}};
    });
    add_list(out, "by_broadcast", reach_.broadcasts(),
             [&](const BroadcastReach& each) { return broadcast_value(each); });
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd&) const override {
    SummaryFigures figures;
    if (!in_use()) return figures;

    if (reach_.broadcasts().empty() && byzantine_ == 0) {
      figures.add_key("no broadcast was coded: none went to the whole group and had the size of `coded.threshold`");
      return figures;
    }

    figures.add_key(fmt::format("{} of {} reached all members", complete(),
                                counted(reach_.broadcasts().size(), "coded broadcast")));
    if (byzantine_ > 0) figures.add_key(fmt::format("{} more by Byzantine origins", byzantine_));
    if (rejections_ > 0) figures.add_key(counted(rejections_, "rejection"));

    const std::vector<AgentId> all = members();
    const bool staked = std::ranges::any_of(all, [&](AgentId id) { return roster_.group_of(id).stake != nullptr; });
    for (std::size_t measure = 0; measure < (staked ? 2u : 1u) && !reach_.broadcasts().empty(); measure++) {
      figures.new_line();
      figures.add_key(times_text(kMeasures[measure]));
    }

    figures.new_line();
    figures.add_key(fmt::format("upload per member: {} mean, {} by {}", rounded_bytes(mean_upload(all)),
                                rounded_bytes(uploads_[index(busiest(all))]), roster_.name(busiest(all))));

    std::uint64_t useless = 0;
    for (const auto& [reason, count] : useless_) useless += count;
    figures.new_line();
    figures.add(fmt::format("{} of {} fragments were useless{}", useless,
                            dispersal_.fragments + relay_.fragments + repair_.fragments,
                            invalid() > 0 ? fmt::format(" ({} invalid)", invalid()) : ""));
    if (requests_.messages == 0)
      figures.add("0 repair requests");
    else
      figures.add_key(fmt::format("{} completed {} with {}", counted(requests_.messages, "repair request"),
                                  counted(repaired_, "delivery", "deliveries"), rounded_bytes(repair_.bytes)));

    figures.new_line();
    if (!limits_.empty()) figures.add_key(limits_text());
    return figures;
  }

  RunCauses find_causes(const RunEnd&, const CauseOptions&) const override {
    RunCauses found;
    const auto short_of_quorum = std::ranges::count(
        reach_.broadcasts(), false, [](const BroadcastReach& each) { return each.stake[kQuorumMark].has_value(); });
    if (short_of_quorum > 0)
      found.push_back({fmt::format("{} coded broadcasts reached no quorum of their group", short_of_quorum),
                       RunCause::symptom,
                       {"needed", "repair"}});

    if (!limits_.empty()) found.push_back({limits_text()});
    return found;
  }

 private:
  struct Measure {
    std::string_view name;
    TimesToReach BroadcastReach::*times;
  };
  static constexpr Measure kMeasures[] = {{"members", &BroadcastReach::members}, {"stake", &BroadcastReach::stake}};

  static std::string time_key(std::string_view measure, std::size_t mark) {
    return fmt::format("time_to_{}_{}_ns", kReachMarks[mark], measure);
  }

  void on_sent(const Event& event) {
    const std::uint64_t copies = std::uint64_t{event.copy} + 1;
    for (const Record* part = event.record.get(); part; part = part->enclosed()) {
      const CodedFragments* carried = fragments_in(*part);
      if (!carried && !part->as<CodedRequest>()) continue;
      FragmentTraffic& traffic = !carried                     ? requests_
                                 : part->as<CodedDispersal>() ? dispersal_
                                 : part->as<CodedRelay>()     ? relay_
                                                              : repair_;

      traffic.messages += copies;
      traffic.fragments += carried ? copies * carried->fragments.size() : 0;
      traffic.bytes += copies * event.amount;
      uploads_[index(event.agent)] += copies * event.amount;
      return;
    }
  }

  bool has_layer(const Group& group) const {
    return std::ranges::any_of(stack_layers(estimate_, group),
                               [](const ComponentInfo* layer) { return layer->family == "coded"; });
  }

  /// The agents of all groups that have the layer, or all agents if the estimate does not know the stacks.
  std::vector<AgentId> members() const {
    std::vector<AgentId> all;
    for (const Group& group : roster_.groups())
      if (has_layer(group)) all.insert(all.end(), group.agents.begin(), group.agents.end());

    const AgentRange everybody{AgentId{}, roster_.size()};
    if (all.empty()) all.assign(everybody.begin(), everybody.end());
    return all;
  }

  bool in_use() const {
    const auto is_coded = [this](const Group& group) { return has_layer(group); };
    return !reach_.broadcasts().empty() || byzantine_ > 0 || std::ranges::any_of(roster_.groups(), is_coded);
  }

  std::uint64_t mean_upload(const std::vector<AgentId>& all) const {
    return (dispersal_.bytes + relay_.bytes + repair_.bytes + requests_.bytes) / all.size();
  }

  AgentId busiest(const std::vector<AgentId>& all) const {
    return std::ranges::max(all, {}, [&](AgentId id) { return uploads_[index(id)]; });
  }

  std::uint64_t complete() const {
    return static_cast<std::uint64_t>(std::ranges::count(reach_.broadcasts(), true, &BroadcastReach::complete));
  }
  std::uint64_t invalid() const { return useless_.at(std::string(CodedDiscarded::kInvalid)); }

  /// A share that some broadcasts missed is marked with the number of those that reached it.
  std::string times_text(const Measure& measure) const {
    std::vector<std::string> parts;
    for (std::size_t mark = 0; mark < kReachMarks.size(); mark++) {
      std::vector<Duration> times = reach_.times(measure.times, mark);
      parts.push_back(
          fmt::format("{}%: {}", kReachMarks[mark], times.empty() ? "never" : rounded(percentile(times, 50))));
      if (!times.empty() && times.size() < reach_.broadcasts().size())
        parts.back() += fmt::format(" ({})", times.size());
    }

    return fmt::format("median time to {} {} (faulty ones included)", measure.name, join_text(parts, ", "));
  }

  std::string limits_text() const {
    std::vector<std::string> parts;
    parts.reserve(limits_.size());
    for (const auto& [limit, count] : limits_) parts.push_back(fmt::format("`{}` {}", limit, counted(count, "time")));
    return fmt::format("members that lacked fragments reached limits: {}", join_text(parts, ", "));
  }

  template <class Entries, class ToValue>
  void add_list(OrderedJson& out, const std::string& key, const Entries& entries, const ToValue& to_value) const {
    OrderedJson listed = OrderedJson::array();
    const std::size_t count = std::min(entries.size(), result_detail().entries_most(key, kCodedListedMax));
    for (std::size_t i = 0; i < count; i++) listed.push_back(to_value(entries[i]));
    put_list(out, key, std::move(listed), entries.size());
  }

  OrderedJson broadcast_value(const BroadcastReach& broadcast) const {
    const CodedDispersed& facts = broadcast.facts();
    OrderedJson out{{"origin", roster_.name(facts.id.origin)},
                    {"kind", facts.kind},
                    {"dispersed_ns", nanoseconds(broadcast.at)},
                    {"payload_bytes", facts.payload_bytes},
                    {"slices", facts.slices},
                    {"reached", broadcast.reached.voters().count()}};

    for (const auto& [name, measure] : kMeasures)
      for (std::size_t mark = 0; mark < kReachMarks.size(); mark++) {
        const std::optional<Duration>& time = (broadcast.*measure)[mark];
        out[time_key(name, mark)] = time ? OrderedJson(time->count()) : OrderedJson();
      }
    return out;
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  CodedReach reach_;
  std::vector<std::uint64_t> uploads_;  ///< bytes, by agent
  FragmentTraffic dispersal_, relay_, repair_, requests_;
  std::uint64_t byzantine_ = 0;   ///< broadcasts
  std::uint64_t deliveries_ = 0;  ///< This count and the next two cover all members and all origins.
  std::uint64_t repaired_ = 0;
  std::uint64_t rejections_ = 0;
  std::map<std::string, std::uint64_t> useless_{{std::string(CodedDiscarded::kSurplus), 0},
                                                {std::string(CodedDiscarded::kInvalid), 0},
                                                {std::string(CodedDiscarded::kStale), 0}};
  std::map<std::string, std::uint64_t> limits_;  ///< events, by the name of the limit
};

const bool registered = OutcomeCatalog::add<CodedOutcome>(
    {.name = "coded",
     .family = "coded",
     .summary = "coded broadcasts: time to reach members and stake, uploads, useless fragments and repairs",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
