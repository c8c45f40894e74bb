// The note `causal_headers`. A unicast to a silent receiver stays in the header of every message that follows it. No
// agent may drop the entry: the receiver may only be cut off, and would then deliver a later message first. So headers
// grow up to one entry for each pair of a sender and a silent receiver, and the run says so.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/groups/group_stack.hpp"
#include "core/results/layer_warning_source.hpp"
#include "core/roster.hpp"
#include "core/text/wording.hpp"
#include "protocols/delivery/causal/causal_messages.hpp"
#include "protocols/delivery/causal/causal_options.hpp"

namespace conclave {
namespace {

/// A header that exceeds its planned size by fewer entries costs about one packet more.
constexpr std::size_t kExcessHeaderEntriesLeast = 100;

/// Measures how long entries stay in the headers of a sender, from a few headers per second.
class HeaderEntryAges {
 public:
  void note_header(AgentId sender, Time now, const CausalCounts& entries) {
    if (entries.size() < kExcessHeaderEntriesLeast) {
      samples_.erase(sender);
      return;
    }

    Sample& sample = samples_[sender];
    if (now < sample.next_at) return;

    Sample later{now + kSamplePeriod, {}};
    std::vector<Time> times;
    later.listed_since.reserve(entries.size());
    for (const CausalCount& entry : entries) later.listed_since.emplace_back(entry.stream(), now);
    if (!std::ranges::is_sorted(later.listed_since)) std::ranges::sort(later.listed_since);

    // A stream that the previous sample listed too keeps its time.
    auto known = sample.listed_since.begin();
    for (auto& [stream, since] : later.listed_since) {
      while (known != sample.listed_since.end() && known->first < stream) ++known;
      if (known != sample.listed_since.end() && known->first == stream) since = known->second;
      times.push_back(since);
    }
    sample = std::move(later);

    const auto youngest = times.begin() + (kExcessHeaderEntriesLeast - 1);
    std::ranges::nth_element(times, youngest);
    longest_stay_ = std::max(longest_stay_, now - *youngest);
  }

  /// The longest time for which one sender has listed the same kExcessHeaderEntriesLeast streams.
  Duration longest_stay() const { return longest_stay_; }

 private:
  static constexpr Duration kSamplePeriod = std::chrono::milliseconds(250);

  struct Sample {
    Time next_at{};
    std::vector<std::pair<CausalStream, Time>> listed_since;  ///< in the order of the streams
  };

  std::map<AgentId, Sample> samples_;
  Duration longest_stay_{};
};

class CausalHeaderGrowth final : public LayerWarningSource {
 public:
  void on_layer(const Group&, const LayerCatalog::Chosen& layer) override {
    is_causal_ = is_causal_ || has_causal_algorithm(*find_component(LayerKind::kName, layer.name));
  }

  EventKinds interests() const override { return is_causal_ ? EventKinds{EventKind::sent} : EventKinds(); }

  void observe(const Event& event) override {
    for (const Record* part = event.record.get(); part; part = part->enclosed()) {
      const auto* envelope = part->as<CausalCompactEnvelope>();
      if (!envelope) continue;

      ages_.note_header(event.agent, event.time, envelope->overdue);
      if (envelope->overdue.size() <= longest_.size()) continue;
      longest_ = envelope->overdue;
      sender_ = event.agent;
    }
  }

  Advisories advisories(const RunFacts& facts) const override {
    if (longest_.empty() || !facts.roster.truthful(sender_) || !is_excessive(facts)) return {};

    std::map<AgentId, std::size_t> entries;
    for (const CausalCount& count : longest_)
      if (index(count.to) < facts.roster.size()) entries[count.to]++;
    if (entries.empty()) return {};

    const auto most = std::ranges::max_element(entries, {}, [](const auto& entry) { return entry.second; });
    const std::string receiver = facts.roster.name(most->first);
    const std::uint64_t bytes = longest_.size() * kEntryBytes;

    Advisories found;
    found.notes.push_back(
        {"causal_headers",
         fmt::format("causal headers grew to {}, which loads the links and slows the simulation: they name {} overdue "
                     "messages to {}, such as {}. Causal order needs each entry until its receiver answers, so headers "
                     "keep growing while a receiver is down or cut off; `fifo` has no such cost",
                     rounded_bytes(bytes), longest_.size(), counted(entries.size(), "receiver"), receiver),
         {{"bytes", bytes}, {"count", longest_.size()}, {"receivers", entries.size()}, {"agent", receiver}}});
    return found;
  }

 private:
  static constexpr std::uint64_t kEntryBytes = 20;

  static bool has_causal_algorithm(const ComponentInfo& layer) {
    return std::ranges::count(layer.params->params(), ParamType<CausalAlgorithm>::name(), &ParamTable::Param::type) > 0;
  }

  /// `algorithm: hybrid` fills its headers on purpose, and overshoots when they merge. Its entries are overdue only if
  /// they stay for `patience`.
  bool is_excessive(const RunFacts& facts) const {
    const Group& group = facts.roster.group_of(sender_);
    for (const ComponentInfo* layer : stack_layers(facts.estimate, group)) {
      const Value* options = facts.estimate.options(group.name, layer->name);
      if (option_in<CausalAlgorithm>(options, "algorithm") != CausalAlgorithm::hybrid) continue;

      const std::size_t planned =
          option_in<std::uint32_t>(options, "dependencies")
              .value_or(hybrid_dependencies(
                  {.roster = facts.roster, .group = group, .self = sender_, .estimate = facts.estimate}));
      return longest_.size() >= planned + kExcessHeaderEntriesLeast &&
             ages_.longest_stay() >= option_in<Duration>(options, "patience").value_or(CausalOptions().patience);
    }
    return longest_.size() >= kExcessHeaderEntriesLeast;
  }

  bool is_causal_ = false;
  HeaderEntryAges ages_;
  CausalCounts longest_;
  AgentId sender_ = kNobody;  ///< the sender of the header in `longest_`
};

const bool registered = add_warning_source<CausalHeaderGrowth>("causal_headers", "delivery");

}  // namespace
}  // namespace conclave
