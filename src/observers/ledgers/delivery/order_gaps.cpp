// Reports the members that have missed a part of their group's total order. A state machine there differs from the
// others, although no message was out of order.

#include <fmt/format.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/reporting.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/order_replay.hpp"

namespace conclave {
namespace {

class OrderGaps final : public WarningSource {
 public:
  bool reads_record(const RecordType& kind) const override { return is_kind_among<GapSkipped>(kind); }

  void observe(const Event& event) override {
    const auto* gap = event.record->as<GapSkipped>();
    if (gap && gap->reason == kBeyondHistory) beyond_history_.insert(event.agent);
  }

  Advisories advisories(const RunFacts& facts) const override {
    Advisories found;
    for (const Group& group : facts.roster.groups())
      if (const ComponentInfo* layer = layer_with(facts.estimate, group, StackRole::total_order))
        report(group, *layer, facts, found);
    return found;
  }

 private:
  void report(const Group& group, const ComponentInfo& layer, const RunFacts& facts, Advisories& found) const {
    // A user's layer may well transfer the state.
    if (!layer.built_in) return;

    const bool replays = replays_total_order(facts.estimate, group);
    std::vector<AgentId> members;
    for (const AgentId id : group.agents) {
      const bool has_gap = replays ? beyond_history_.contains(id)
                                   : facts.faults && facts.faults->timeline().lost_state(id, {}, StateOwner::protocol);
      if (has_gap && facts.roster.truthful(id)) members.push_back(id);
    }
    if (members.empty()) return;

    std::string subject = facts.roster.name(members.front());
    if (members.size() > 1) subject += " and " + counted(members.size() - 1, "other");
    const std::string text =
        replays
            ? fmt::format("{} missed a part of the total order that no member still had; raise `history`", subject)
            : fmt::format("{} restarted without state, and `{}` does not repeat the earlier part of the total order",
                          subject, layer.name);

    // No built-in protocol computes its state from the order alone.
    const bool is_harmless = find_component(ProtocolKind::kName, group.protocol)->built_in;
    std::vector<Advisory>& findings = is_harmless ? found.notes : found.warnings;
    findings.push_back({"order_gap", text, {{"group", group.name}, {"members", std::uint64_t{members.size()}}}});
  }

  std::set<AgentId> beyond_history_;
};

const bool registered = add_warning_source<OrderGaps>("order_gaps", "delivery");

}  // namespace
}  // namespace conclave
