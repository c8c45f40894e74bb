// The note `causal_headers`. A unicast to a silent receiver stays in the header of every message that follows it. No
// agent may drop the entry: the receiver may only be cut off, and would then deliver a later message first. So headers
// grow up to one entry for each pair of a sender and a silent receiver, and the run says so.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/checker.hpp"
#include "core/groups/group_stack.hpp"
#include "core/results/layer_warning_source.hpp"
#include "core/roster.hpp"
#include "core/text/wording.hpp"
#include "protocols/delivery/causal/causal_messages.hpp"
#include "protocols/delivery/causal/causal_options.hpp"

namespace conclave {
namespace {

class CausalHeaderGrowth final : public LayerWarningSource {
 public:
  void on_layer(const Group&, const LayerCatalog::Chosen& layer) override {
    is_causal_ = is_causal_ || has_causal_algorithm(*find_component(LayerKind::kName, layer.name));
  }

  EventKinds interests() const override { return is_causal_ ? EventKinds{EventKind::sent} : EventKinds(); }

  void observe(const Event& event) override {
    for (const Record* part = event.record.get(); part; part = part->enclosed()) {
      const auto* envelope = part->as<CausalCompactEnvelope>();
      if (!envelope || envelope->overdue.size() <= longest_.size()) continue;
      longest_ = envelope->overdue;
      sender_ = event.agent;
    }
  }

  Advisories advisories(const RunFacts& facts) const override {
    if (longest_.empty() || !facts.roster.truthful(sender_) || longest_.size() < planned_entries(facts) + kExcessLeast)
      return {};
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
  /// A header that exceeds its planned size by fewer entries costs about one packet more.
  static constexpr std::size_t kExcessLeast = 100;

  static bool has_causal_algorithm(const ComponentInfo& layer) {
    return std::ranges::count(layer.params->params(), ParamType<CausalAlgorithm>::name(), &ParamTable::Param::type) > 0;
  }

  /// `algorithm: hybrid` fills its headers on purpose.
  std::size_t planned_entries(const RunFacts& facts) const {
    const Group& group = facts.roster.group_of(sender_);
    for (const ComponentInfo* layer : stack_layers(facts.estimate, group)) {
      const Value* options = facts.estimate.options(group.name, layer->name);
      if (option_in<CausalAlgorithm>(options, "algorithm") != CausalAlgorithm::hybrid) continue;
      return option_in<std::uint32_t>(options, "dependencies")
          .value_or(hybrid_dependencies(
              {.roster = facts.roster, .group = group, .self = sender_, .estimate = facts.estimate}));
    }
    return 0;
  }

  bool is_causal_ = false;
  CausalCounts longest_;
  AgentId sender_ = kNobody;  ///< of `longest_`
};

const bool registered = add_warning_source<CausalHeaderGrowth>("causal_headers", "delivery");

}  // namespace
}  // namespace conclave
