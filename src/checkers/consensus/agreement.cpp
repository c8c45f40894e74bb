// Agreement: no two honest replicas of a group decide different values for one slot, and none decides twice otherwise.

#include <fmt/core.h>

#include <map>
#include <set>
#include <utility>

#include "checkers/consensus/safety_scope.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/quorum.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class Agreement final : public Checker {
 public:
  Agreement(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  void observe(const Event& event) override {
    if (!violation_ && scope_.covers(event.agent)) judge(event);
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(decisions_);
    if (decisions_ == 0) return {true, "nothing was judged: no honest replica has decided anything", decisions_};
    return {true, fmt::format("{} decisions on {} slots, none in conflict", decisions_, first_.size()), decisions_};
  }

 private:
  struct Decision {
    std::uint64_t slot;
    Digest digest;
    EventPlace at;
    VoteSet deciders{};
  };

  void judge(const Event& event) {
    if (recovers_from_disk(event)) recovered_.insert(event.agent);
    const auto* decided = event.record->as<Decided>();
    if (!decided) return;
    const Decision decision{decided->sequence, decided->digest, event};
    const AgentRange group = roster_.group_of(decision.at.agent).agents;
    Decision& first = first_.try_emplace({group.first, decision.slot}, decision).first->second;
    decisions_ += first.deciders.add(group.rank(event.agent), group.count) || !recovered_.contains(event.agent);
    if (first.digest == decision.digest) return;
    violation_.note(fmt::format("slot {}: {} decided {} at {:.6f} s, but {} decided {} at {:.6f} s", decision.slot,
                                roster_.name(decision.at.agent), decision.digest.text(), seconds(decision.at.time),
                                roster_.name(first.at.agent), first.digest.text(), seconds(first.at.time)),
                    {{decision.at.agent, first.at.agent}, {{"slot", decision.slot}}, {first.at, decision.at}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  std::map<std::pair<AgentId, std::uint64_t>, Decision> first_;  ///< by group and slot
  std::set<AgentId> recovered_;                                  ///< from disk: they may repeat their decisions
  std::uint64_t decisions_ = 0;
  Violation violation_;
};

const bool registered =
    CheckerCatalog::add<Agreement>({.name = "agreement",
                                    .family = "consensus",
                                    .summary = "no two honest replicas decide different values for one slot",
                                    .traits = {.checker = {.property = PropertyKind::safety}}});

}  // namespace
}  // namespace conclave
