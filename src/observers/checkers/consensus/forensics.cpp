// Forensics: if agreement is violated because more than t of 3t + 1 replicas are Byzantine, the messages that honest
// replicas have received convict at least t + 1 of them and no honest one, with evidence that convinces a third party.
// With 2t + 1 or more Byzantine replicas nothing is guaranteed. Misbehaviour that cannot be proven is reported as
// unproven. A replica that has lost its state counts as Byzantine here, because it can contradict itself. In a group
// with stake, all these numbers are weights. If members change, they are those of the disputed slot.
//
// The checker knows no protocol. Each protocol defines how its messages are read (words/consensus/forensics.hpp).

#include "words/consensus/forensics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/quorum.hpp"
#include "core/stake.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class Forensics final : public Checker {
 public:
  Forensics(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        keys_(facts.signatures, facts.seed, facts.roster.size()),
        court_(keys_, facts.roster, facts.estimate),
        changes_(facts) {
    for (const Group& group : roster_.groups()) {
      std::unique_ptr<Investigation> case_of_group = investigation(group.protocol, court_, group.agents);
      if (case_of_group) case_.emplace(Case{&group, innocent_in(group), std::move(case_of_group)});
    }
  }

  EventKinds interests() const override {
    return {EventKind::emitted, EventKind::sent, EventKind::delivered, EventKind::dropped};
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Decided, FaultInjected>(kind) || changes_.reads_record(kind);
  }

  void observe(const Event& event) override {
    changes_.observe(event);
    if (!case_ || !case_->replicas().contains(event.agent)) return;

    Case& group = *case_;
    if (event.kind == EventKind::sent) {
      if (event.peer == kNobody || group.replicas().contains(event.peer))
        group.under_way.emplace(std::pair(event.agent, event.message),
                                UnderWay{RecordPtr(event.record, &event.record->innermost()), event.peer != kNobody});
    } else if (event.kind == EventKind::emitted) {
      const auto* decided = event.record->as<Decided>();
      if (decided && roster_.truthful(event.agent)) group.decide(*decided, event);

      if (recovers_from_disk(event)) group.recovered.insert(event.agent);
      if (FaultTimeline::loses_state(event)) lost_state_.insert(event.agent);
      const auto* fault = event.record->as<FaultInjected>();
      if (fault && benign_fault(fault->behaviour) == BenignFault::stop && roster_.truthful(event.agent))
        group.stopped.push_back(event.agent);
    } else {
      receive(event, group);
    }
  }

  Verdict conclude(const RunEnd&) override {
    if (!case_) return {true, "nothing was judged: of no protocol here is it known what proves a lie", 0};
    const std::uint64_t decisions = case_->decisions;
    if (case_->dispute) {
      Verdict broken = judge(*case_);
      broken.judged = decisions;
      return with_cases(std::move(broken), {.held = 1});
    }

    if (decisions == 0) return {true, "nothing was judged: no honest replica has decided anything", decisions};
    return {.detail = fmt::format("{}, so there is nobody to convict",
                                  counted(decisions, "decision agrees", "decisions agree")),
            .judged = decisions,
            .holds_without_cases = true,
            .cases = CaseCounts()};
  }

 private:
  struct Decision {
    Digest digest;
    EventPlace at;
    VoteSet deciders{};
  };
  struct Dispute {
    std::uint64_t slot;
    EventPlace first, second;
  };
  struct UnderWay {
    RecordPtr message;
    bool to_one;
  };
  struct Case {
    const Group* group;
    std::uint32_t truthful;
    std::unique_ptr<Investigation> investigation;
    /// The key is the sender and the message's number.
    std::map<std::pair<AgentId, std::uint64_t>, UnderWay> under_way{};
    std::map<std::uint64_t, Decision> open{};  ///< The slots that not all honest replicas have decided.
    std::uint64_t settled = 0;                 ///< All honest replicas have decided the same values up to this slot.
    std::uint64_t decisions = 0;
    std::optional<Dispute> dispute{};  ///< The first slot that was decided with two values.
    std::vector<AgentId> stopped{};    ///< The truthful replicas that have crashed permanently.
    std::set<AgentId> recovered{};  ///< The replicas that have restarted from disk, and so may repeat their decisions.

    AgentRange replicas() const { return group->agents; }
    void decide(const Decided& decided, const Event& event) {
      const bool may_repeat = recovered.contains(event.agent);
      decisions += !may_repeat;
      if (decided.sequence <= settled) return;  // A replica decides the slot again after a restart.

      Decision& first = open.try_emplace(decided.sequence, Decision{decided.digest, event}).first->second;
      decisions += first.deciders.add(replicas().rank(event.agent), replicas().count) && may_repeat;
      if (first.digest != decided.digest && !dispute) dispute = Dispute{decided.sequence, first.at, event};

      while (!dispute && !open.empty() && open.begin()->first == settled + 1 && is_final(open.begin()->second)) {
        investigation->settle(++settled, open.begin()->second.digest);
        open.erase(open.begin());
      }
    }
    bool is_final(const Decision& decision) const {
      if (decision.deciders.count() + stopped.size() < truthful) return false;
      const auto excused = std::count_if(stopped.begin(), stopped.end(),
                                         [&](AgentId id) { return !decision.deciders.contains(replicas().rank(id)); });
      return decision.deciders.count() + excused >= truthful;
    }
  };

  bool innocent(AgentId replica) const { return roster_.truthful(replica) && !lost_state_.contains(replica); }

  std::uint32_t innocent_in(const Group& group) const {
    std::uint32_t count = 0;
    for (const AgentId replica : group.agents) count += innocent(replica);
    return count;
  }

  /// A message is evidence once one honest replica has received it, so later copies add nothing.
  void receive(const Event& event, Case& group) {
    if (!roster_.truthful(event.agent)) return;
    const auto sent = group.under_way.find({event.peer, event.message});
    if (sent == group.under_way.end()) return;

    const bool arrived = event.kind == EventKind::delivered;
    if (arrived) group.investigation->read(sent->second.message);
    if (arrived || sent->second.to_one) group.under_way.erase(sent);
  }

  Verdict judge(Case& group) {
    const Dispute& dispute = *group.dispute;
    const auto& plan = group.group->plan;
    const Stake stake = plan ? plan->stake(changes_->stage_for(*group.group, dispute.slot).stage) : Stake(*group.group);
    const auto weight = [&](AgentId replica) { return stake.weight(group.replicas().rank(replica)); };
    const std::uint64_t t = stake.most_faulty();
    std::uint64_t liars = 0, convicted = 0;
    for (const AgentId replica : group.replicas()) liars += innocent(replica) ? 0 : weight(replica);

    Verdict verdict{true, fmt::format("slot {} of {} was decided twice; ", dispute.slot, group.group->name)};
    verdict.subject = {{}, {{"slot", dispute.slot}}, {dispute.first, dispute.second}};

    std::string guilty;
    for (const Accused& accusation : group.investigation->accusations()) {
      if (!court_.proves(accusation)) continue;
      verdict.subject.agents.push_back(accusation.accused);
      if (group.replicas().contains(accusation.accused)) convicted += weight(accusation.accused);
      guilty += (guilty.empty() ? "" : ", ") + roster_.name(accusation.accused);
      if (innocent(accusation.accused))
        return {false,
                verdict.detail + roster_.name(accusation.accused) + " is convicted, and is honest",
                {},
                verdict.subject};
    }

    verdict.detail += guilty.empty() ? "nobody is proven guilty" : "proven guilty: " + guilty;
    if (stake.weighted() && !guilty.empty())
      verdict.detail += ", with a stake of " + stake_text(convicted, stake.total());
    const std::string unproven = group.investigation->unproven(dispute.slot);
    if (!unproven.empty()) verdict.detail += "; " + unproven;

    if (liars <= t || liars > 2 * t) {
      verdict.detail += stake.weighted()
                            ? "; nothing is promised with a Byzantine stake of " + stake_text(liars, stake.total())
                            : fmt::format("; nothing is promised where {} of {} lie", liars, stake.total());
    } else if (convicted <= t && unproven.empty()) {
      verdict.holds = false;
      verdict.detail += stake.weighted()
                            ? fmt::format("; a stake of at least {} of the Byzantine {} was expected", t + 1, liars)
                            : fmt::format("; at least {} of {} liars were expected", t + 1, liars);
    }
    return verdict;
  }

  const Roster& roster_;
  const KeyRing keys_;
  Court court_;
  WorkView<MemberChanges> changes_;
  std::set<AgentId> lost_state_;
  std::optional<Case> case_;
};

const bool registered = CheckerCatalog::add<Forensics>(
    {.name = "forensics",
     .family = "consensus",
     .summary = "after a violation of agreement, the messages of honest replicas "
                "convict only Byzantine ones, and enough of them",
     .about = "A case is a slot with conflicting decisions. The check also holds if there are decisions and all agree.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
