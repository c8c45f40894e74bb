// Agreement: no two honest replicas of a group decide different values for one slot, and none decides twice otherwise.

#include <fmt/format.h>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/options/default_promise.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/checkers/consensus/slot_history.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/number_set.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class Agreement final : public Checker {
 public:
  Agreement(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster), history_(facts), replicas_(facts.roster) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, FaultInjected>(kind) || history_.reads_record(kind);
  }

  void observe(const Event& event) override {
    history_.observe(event);
    if (!violation_ && scope_.covers(event.agent)) judge(event);
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(decisions_);
    if (decisions_ == 0) return {true, "nothing was judged: no honest replica has decided anything", decisions_};
    return with_cases(
        {true, fmt::format("{} on {}, none in conflict", counted(decisions_, "decision"), counted(slots_, "slot")),
         decisions_},
        {.held = decisions_ - slots_});
  }

 private:
  struct Replica {
    NumberSet decided;
    bool recovered = false;  ///< from disk: it may repeat its decisions
  };

  void judge(const Event& event) {
    Replica& replica = replicas_[event.agent];
    const auto* decided = event.record->as<Decided>();
    if (!decided) return void(replica.recovered = replica.recovered || recovers_from_disk(event));
    const std::uint64_t slot = decided->sequence;
    const SlotHistory::Claim& decision = history_->latest();
    slots_ += decision.is_first_decision;
    decisions_ += replica.decided.insert(slot) || !replica.recovered;
    if (decision.slot->value == decision.value) return;
    const EventPlace other = decision.slot->decided_at.place();
    violation_.note(fmt::format("slot {}: {} decided {} at {:.6f} s, but {} decided {} at {:.6f} s", slot,
                                roster_.name(event.agent), decision.value.text(), seconds(event.time),
                                roster_.name(other.agent), decision.slot->value.text(), seconds(other.time)),
                    {{event.agent, other.agent}, {{"slot", slot}}, {other, event}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  WorkView<SlotHistory> history_;
  AgentTable<Replica> replicas_;  ///< by agent
  std::uint64_t slots_ = 0;
  std::uint64_t decisions_ = 0;
  Violation violation_;
};

bool is_deciding_protocol(const ComponentInfo& protocol) {
  const Traits& traits = protocol.traits;
  return traits.replica.quorum != QuorumRule::undeclared ||
         (protocol.family == "consensus" && !traits.client && !traits.instance.addresses_groups);
}

const bool registered =
    declare_default_promise({"agreement", is_deciding_protocol}) &&
    CheckerCatalog::add<Agreement>({.name = "agreement",
                                    .family = "consensus",
                                    .summary = "no two honest replicas decide different values for one slot",
                                    .about = "A case is a decision for a slot that has been decided before.",
                                    .traits = {.checker = {.property = PropertyKind::safety},
                                               .idle_when_silent = true,
                                               .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
