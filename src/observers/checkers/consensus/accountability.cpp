// Accountability: honest replicas accuse only the guilty, and what they call transferable evidence convinces a third
// party that has nothing but the public keys. How many of the guilty were caught, the recall, is reported; who is
// silent or slow leaves no evidence, so a recall below one is no failure, unless the scenario asks for more.
//
// A replica that crashes, pauses or is slow must not be accused. One that has restarted without its state may be: it
// can contradict what it has signed before.

#include <fmt/format.h>

#include <map>
#include <set>
#include <string>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/stake.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/served_work.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {
namespace {

class Accountability final : public Checker {
 public:
  struct Options {
    std::uint32_t least = 0;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("least", &Options::least, "minimum number of Byzantine agents that must be accused");
      return table;
    }
  };

  Accountability(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        least_(options.least),
        keys_(facts.signatures, facts.seed, facts.roster.size()),
        court_(keys_, facts.roster, facts.estimate) {
    for (const Group& group : roster_.groups())
      if (served_by(group) == kAuctionedWork || sells_work(facts.estimate, group)) auctioneers_.insert(group.name);
  }

  void observe(const Event& event) override {
    if (event.record->as<FaultInjected>() && FaultTimeline::loses_state(event)) lost_state_.insert(event.agent);
    const auto* accused = event.record->as<Accused>();
    if (!accused || !roster_.truthful(event.agent) || violation_) return;
    accusations_++;
    const std::string_view offence = kOffenceNames[static_cast<std::size_t>(accused->offence)];
    if (roster_.truthful(accused->accused) && !lost_state_.contains(accused->accused))
      return fail(event, *accused,
                  fmt::format("accused {}, which is honest, of {}", roster_.name(accused->accused), offence));
    caught_.insert(accused->accused);
    if (!accused->transferable) return;
    proven_++;
    if (!court_.proves(*accused))
      fail(event, *accused,
           fmt::format("accused {} of {} with evidence that proves nothing to others", roster_.name(accused->accused),
                       offence));
  }

  Verdict conclude(const RunEnd&) override {
    std::uint32_t judged = 0, faulty = 0;  // silence is right where there is nobody to accuse
    for (std::uint32_t i = 0; i < roster_.size(); i++) {
      judged += roster_.truthful(agent(i)) && may_accuse(agent(i));
      faulty += roster_.is_attacker(agent(i)) || caught_.contains(agent(i));
    }
    if (violation_) return violation_.verdict(judged);
    std::string detail = fmt::format("{} of {} caught in {}, {} of them proven to others", caught_.size(),
                                     counted(faulty, "faulty agent"), counted(accusations_, "accusation"), proven_);
    detail += stake_caught();
    if (caught_.size() < least_) return {false, detail + fmt::format("; at least {} were expected", least_), judged};
    detail = "no honest agent was accused" + (accusations_ > 0 ? "; " + detail : "");

    // Silence cannot be wrong, so it is no evidence that the run has tested anything.
    return with_cases({.detail = std::move(detail), .judged = judged, .holds_without_cases = judged > 0},
                      {.held = accusations_});
  }

 private:
  /// Empty if no group has fixed stake.
  std::string stake_caught() const {
    std::string text;
    for (const Group& group : roster_.groups()) {
      if (!group.stake || group.plan) continue;
      std::uint64_t weight = 0;
      for (const AgentId id : caught_)
        if (group.agents.contains(id)) weight += group.stake->weight(group.agents.rank(id));
      text += fmt::format("; stake caught in `{}`: {}", group.name, stake_text(weight, group.stake->total()));
    }
    return text;
  }

  bool may_accuse(AgentId id) const {
    if (auctioneers_.contains(roster_.group_of(id).name)) return true;

    const ComponentInfo* protocol = find_component(ProtocolKind::kName, roster_.group_of(id).protocol);
    return accusations_ > 0 || !protocol || protocol->family == "consensus" || protocol->family == "any";
  }

  void fail(const Event& event, const Accused& accused, const std::string& what) {
    violation_.note(roster_, event, what,
                    {{accused.accused}, {{"view", accused.view}, {"slot", accused.sequence}}, {}});
  }

  const Roster& roster_;
  const std::uint32_t least_;
  const KeyRing keys_;
  Court court_;
  std::set<std::string> auctioneers_;  ///< These groups accuse a bidder that signs two bids.
  std::set<AgentId> caught_;
  std::set<AgentId> lost_state_;
  std::uint64_t accusations_ = 0;
  std::uint64_t proven_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Accountability>(
    {.name = "accountability",
     .family = "consensus",
     .summary = "only Byzantine agents are accused, and transferable evidence verifies",
     .about = "A case is an accusation by an honest replica or auctioneer. The check also holds without one.",
     .traits = {.checker = {.property = PropertyKind::safety, .search_options = "least: 0"},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::run}}});

}  // namespace
}  // namespace conclave
