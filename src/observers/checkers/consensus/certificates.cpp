// Certificates: what an honest replica takes for the vote of a quorum is one. A certificate names at least a quorum of
// voters of the group, and every honest one of them has cast that very vote. And an honest replica casts one vote for
// each phase, view and slot, unless it has lost its state since the first. A restart from disk is no excuse.
// In a group with stake, a quorum is a weight. If members change, it is one of the stage that applies to the slot.
// Without a `change_delay` a later stage can commit a slot, so the stage of the certifying replica counts.

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <string>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/quorum.hpp"
#include "core/stake.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/checkers/consensus/vote_history.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/group_table.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

enum class QuorumKind { byzantine, majority };
template <>
struct Choices<QuorumKind> {
  static constexpr std::pair<QuorumKind, std::string_view> kNames[] = {{QuorumKind::byzantine, "byzantine"},
                                                                       {QuorumKind::majority, "majority"}};
};

namespace {

class Certificates final : public Checker {
 public:
  struct Options {
    std::optional<QuorumKind> quorum;
    std::optional<std::uint32_t> f;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("quorum", &Options::quorum,
                   "`byzantine`: any two quorums share an honest replica. `majority`: any two share a replica. By "
                   "default `majority` for protocols that tolerate only crashes, otherwise `byzantine`")
              .add("f", &Options::f,
                   "number of Byzantine replicas that the group tolerates; by default the `f` of its protocol, or else "
                   "the maximum");
      return table;
    }
  };

  Certificates(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), options_(options), changes_(facts), history_(facts) {
    for (const Group& group : roster_.groups())
      if (const auto f = configured_option<std::uint32_t>(facts.estimate, group, "f"))
        configured_f_[group.agents.first] = *f;
  }

  static void check(const Options& options, const RunFacts& facts, const Value& written, Diagnostics& diagnostics) {
    const Value* key = written.find("f");
    for (const Group& group : facts.roster.groups())
      if (options.f && group.stake)
        diagnostics.error(key ? key->at : written.at,
                          fmt::format("`f` counts replicas, but the group `{}` has `stake`", group.name),
                          "remove `f`: a quorum is more than two thirds of the stake");
      else if (options.f && group.plan)
        diagnostics.error(key ? key->at : written.at,
                          fmt::format("`f` is fixed, but the group `{}` has `members` or `changes`", group.name),
                          "remove `f`: each configuration has its own quorum");
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<Voted, Certified, Checkpointed, FaultInjected>(kind) || changes_.reads_record(kind) ||
           history_.reads_record(kind);
  }

  void observe(const Event& event) override {
    changes_.observe(event);
    history_.observe(event);
    if (!scope_.covers(event.agent) || violation_) return;
    if (const auto* voted = event.record->as<Voted>()) {
      on_voted(event, *voted);
    } else if (const auto* certified = event.record->as<Certified>()) {
      on_certified(event, *certified);
    } else if (const auto* checkpointed = event.record->as<Checkpointed>()) {
      checkpoints_[event.agent] = std::max(checkpoints_[event.agent], checkpointed->sequence);
    } else if (event.record->as<FaultInjected>() && recovers_from_disk(event)) {
      recovered_.insert(event.agent);
    }
  }

  Verdict conclude(const RunEnd&) override {
    // Judged at the end: where messages take no time, a certificate can stand before a vote in the same instant.
    if (!violation_) judge_named_voters();
    if (violation_) return violation_.verdict(certificates_ + votes_);
    if (certificates_ + votes_ == 0)
      return {true, "nothing was judged: no honest replica has voted", certificates_ + votes_};

    // A replica without a quorum votes too, so votes alone satisfy this check, but are no evidence for the run.
    return with_cases(
        {.detail =
             fmt::format("{}, {} of honest replicas", counted(certificates_, "certificate"), counted(votes_, "vote")),
         .judged = certificates_ + votes_,
         .holds_without_cases = certificates_ == 0},
        {.held = certificates_ == 0 ? 0 : certificates_ + votes_});
  }

  Advisories advisories() const override {
    Advisories found;
    if (const std::uint64_t changes = changes_->account().count(kNever).completed; changes > 0 && certificates_ == 0)
      found.note("unjudged_cases",
                 fmt::format("could not judge the quorums of {}; emit `Certified` when a replica has seen a quorum",
                             counted(changes, "member change")),
                 {{"cases", changes}});
    return found;
  }

 private:
  using UnseenVote = VoteHistory::UnseenVote;
  struct Place {
    std::uint64_t view, slot;
  };

  void on_voted(const Event& event, const Voted& voted) {
    votes_ += history_->latest_vote() == VoteHistory::Novelty::first || !recovered_.contains(event.agent);
    if (history_->latest_vote() != VoteHistory::Novelty::conflicting) return;
    fail(event, {voted.view, voted.sequence},
         fmt::format("voted for two values in phase {} of view {}, slot {}", voted.phase, voted.view, voted.sequence));
  }

  void on_certified(const Event& event, const Certified& certified) {
    certificates_++;
    auto& known = quorums_.of(certified.group_first);
    const Group& group = *known.group;
    std::uint32_t count = 0;
    for (const std::uint64_t word : certified.voters) count += static_cast<std::uint32_t>(std::popcount(word));
    const std::uint64_t weight = group.stake ? group.stake->weight_of(certified.voters) : count;
    std::uint64_t& quorum = known.value;
    if (quorum == 0) quorum = quorum_of(group);
    const Place place{certified.view, certified.sequence};
    if (group.plan)
      check_planned_quorum(event, certified, group, place);
    else if (weight < quorum)
      fail(event, place,
           fmt::format("took {}{} for a quorum of {} in phase {} of view {}, slot {}", counted(count, "vote"),
                       group.stake ? fmt::format(" with a stake of {}", weight) : "", quorum, certified.phase,
                       certified.view, certified.sequence));
  }

  void check_planned_quorum(const Event& event, const Certified& certified, const Group& group, const Place& place) {
    const bool by_slot =
        !group.agents.contains(event.agent) || (certified.sequence > 0 && replica_traits(group).change_delay > 0);
    const PlanStage stage =
        (by_slot ? changes_->stage_for(group, certified.sequence) : changes_->used_by(event.agent)).stage;
    for (std::uint32_t number = stage / 2; number <= (stage + 1) / 2; number++) {
      const Stake& stake = group.plan->stake(2 * number);
      const std::uint64_t weight = stake.weight_of(certified.voters);
      const std::uint64_t quorum = !options_.quorum                          ? group.plan->quorum(stake)
                                   : options_.quorum == QuorumKind::majority ? stake.total() / 2 + 1
                                                                             : stake.quorum();
      if (weight < quorum)
        fail(event, place,
             fmt::format("took {} of {} of configuration {} for a quorum of {} in phase {} of view {}, slot {}", weight,
                         counted(stake.total(), "vote"), number, quorum, certified.phase, certified.view,
                         certified.sequence));
    }
  }

  /// The fewest votes that the group's protocol takes for enough: not every one takes the least that is safe.
  std::uint64_t quorum_of(const Group& group) const {
    const std::uint32_t n = group.agents.count;
    const auto configured = configured_f_.find(group.agents.first);
    const std::uint32_t f =
        options_.f.value_or(configured == configured_f_.end() ? most_faulty(n) : configured->second);
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    const QuorumKind usual = protocol && protocol->crash_faults_only ? QuorumKind::majority : QuorumKind::byzantine;
    const bool majority = options_.quorum.value_or(usual) == QuorumKind::majority;
    if (group.stake) return majority ? group.stake->total() / 2 + 1 : group.stake->quorum();
    if (majority) return crash_quorum(n);
    if (replica_traits(group).quorum == QuorumRule::all_but_f) return n - f;
    if (replica_traits(group).quorum == QuorumRule::two_thirds) return 2 * n / 3 + 1;
    return byzantine_quorum(n, f);
  }

  void judge_named_voters() {
    const auto unseen = history_->first_unseen_vote(
        [this](const UnseenVote& vote) { return vote.rank >= vote.group.count || !in_snapshot(vote); });
    if (!unseen) return;
    const auto& [group, phase, view, slot, value, rank, at] = *unseen;
    if (rank >= group.count) {
      violation_.note(fmt::format("{} counted a voter that is not of the group", roster_.name(at.agent)),
                      {{at.agent}, about({view, slot}), {at}});
    } else {
      violation_.note(fmt::format("a certificate for {} in phase {} of view {}, slot {}, first seen at {} at {:.6f} s, "
                                  "names {}, which has not cast that vote",
                                  value.text(), phase, view, slot, roster_.name(at.agent), seconds(at.time),
                                  roster_.name(group[rank])),
                      {{at.agent, group[rank]}, about({view, slot}), {at}});
    }
  }

  /// A follower of Raft acknowledges the entries of a snapshot without appending each of them.
  bool in_snapshot(const UnseenVote& vote) const {
    const auto checkpoint = checkpoints_.find(vote.group[vote.rank]);
    return vote.phase == "append" && checkpoint != checkpoints_.end() && vote.slot <= checkpoint->second;
  }

  static Things about(const Place& place) { return {{"view", place.view}, {"slot", place.slot}}; }

  void fail(const Event& event, const Place& place, const std::string& what) {
    violation_.note(roster_, event, what, {{}, about(place), {}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  const Options options_;
  WorkView<MemberChanges> changes_;
  WorkView<VoteHistory> history_;
  std::map<AgentId, std::uint32_t> configured_f_;  ///< by the first agent of each group whose protocol sets `f`
  std::map<AgentId, std::uint64_t> checkpoints_;   ///< the highest of each replica
  std::set<AgentId> recovered_;                    ///< from disk: they may repeat their votes
  GroupTable<std::uint64_t> quorums_{roster_};
  std::uint64_t votes_ = 0;
  std::uint64_t certificates_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Certificates>(
    {.name = "certificates",
     .family = "consensus",
     .summary = "every certificate holds the votes of a quorum, and honest replicas vote once",
     .about = "A case is a vote or certificate of an honest replica. Votes alone are no evidence for the run.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
