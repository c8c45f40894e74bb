// What CBBA promises on a network that loses nothing: no two honest agents take the same task as theirs, none is left
// that somebody with room wants, all of it is settled within N_min * D rounds, N_min the tasks that can be taken and D
// the diameter of who talks to whom (Choi, Brunet, How 2009), and the bundles are worth a share of the optimum:
//
//   a half     where a task is worth the same whatever else its agent does, or where everybody has room left
//   a third    where further tasks are worth less (shuttles) and bundles are full: greedy under two constraints, how
//              often a task is taken and how many an agent takes (Fisher, Nemhauser, Wolsey 1978)
//   nothing    where a task can be worth more to a larger bundle (tours)
//
// The bounds on rounds and worth assume that all agents take part, so they do not apply if one was down or cut off
// before the last agreement. An agent that is down at the end need not have agreed, and its claims may stay untaken.
//
// The optimum is exact; for more tasks on journeys than can be gone through it is not judged
// (words/auction/best_bundles.hpp). Groups that allocate continuously have the rules of bundle_stream_rules.hpp.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/geography.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/auction/bundle_stream_rules.hpp"
#include "observers/checkers/tcp_stalls.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "words/auction/best_bundles.hpp"
#include "words/auction/events.hpp"

namespace conclave {
namespace {

class CbbaBundles final : public Checker, public TcpStalls {
 public:
  CbbaBundles(const NoOptions&, const RunFacts& facts)
      : TcpStalls(facts), roster_(facts.roster), faults_(facts), streams_(facts.roster) {
    if (facts.faults && has_radio_range(roster_)) range_cuts_ = &facts.faults->cuts();
  }

  EventKinds interests() const override { return FaultTimeline::kInterests | EventKinds{EventKind::dropped}; }

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || BundleStreamLog::reads_record(kind) ||
           is_kind_among<BundlesBegun, BundleAgreed>(kind);
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::dropped) {
      const auto reason = static_cast<DropReason>(event.amount);
      if (is_cut(reason)) {
        if (roster_.group_of(event.agent).agents.contains(event.peer)) cut_off_.try_emplace(event.agent, event.time);
        last_cut_ = event.time;
      }
      return;
    }
    if (faults_.observe(event) || streams_.observe(event)) return;
    if (roster_.is_attacker(event.agent)) {
      // What a liar takes is its own affair, but nobody else need want it.
      if (const auto* agreed = event.record->as<BundleAgreed>())
        elsewhere_.insert(agreed->tasks.begin(), agreed->tasks.end());
    } else if (event.record->as<BundlesBegun>()) {
      Member& member = members_[event.agent];
      member.begun = std::static_pointer_cast<const BundlesBegun>(event.record);
      member.agreed = nullptr;  // it may have restarted without its state
      member.said = event;
    } else if (event.record->as<BundleAgreed>()) {
      Member& member = members_[event.agent];
      member.agreed = std::static_pointer_cast<const BundleAgreed>(event.record);
      member.said = event;
    }
  }

  Verdict conclude(const RunEnd& end) override {
    end_ = end.at;
    std::erase_if(members_, [&](const auto& each) { return !each.second.agreed && roster_.is_attacker(each.first); });
    std::string story = judge(members_);
    for (const auto& [first, group] : streams_.groups())
      story += (story.empty() ? "" : "; ") +
               judge_bundle_stream(group, roster_, faults_, {end.at, cut_until(group.agents)}, violation_);
    const std::size_t judged = (members_.empty() ? 0 : 1) + streams_.groups().size();
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {false, "no agent has begun", 0};
    std::size_t idle = !members_.empty() &&
                       std::ranges::none_of(members_, [](const auto& member) { return bool(member.second.agreed); });
    for (const auto& [first, group] : streams_.groups()) idle += group.tasks.empty();
    return with_cases({true, story, judged}, {.held = judged - idle, .excused = idle});
  }

 private:
  struct Member {
    std::shared_ptr<const BundlesBegun> begun;
    std::shared_ptr<const BundleAgreed> agreed;
    EventPlace said;  ///< the later of them
  };
  using Members = std::map<AgentId, Member>;

  std::string judge(const Members& members) {
    std::map<std::uint64_t, AgentId> holders;
    std::vector<std::shared_ptr<const BundlesBegun>> agents;
    Millionths value = 0;
    std::uint64_t rounds = 0, places = 0;
    bool room = true, all_agreed = true;
    for (const auto& [id, member] : members) {
      if (!member.begun) continue;
      agents.push_back(member.begun);
      places += member.begun->capacity;
      if (!member.agreed) {
        all_agreed = false;
        if (!AgentExcuses(roster_).for_work(id, {kStartOfRun, end_}) && !faults_.down(id, end_))
          violation_.note(fmt::format("{} has not agreed on a bundle", roster_.name(id)), {{id}, {}, {member.said}},
                          kUnfinishedWork);
        continue;
      }
      rounds = std::max(rounds, member.agreed->rounds);
      room = room && member.agreed->tasks.size() < member.begun->capacity;
      value += member.begun->worth.of(member.agreed->route());
      for (const std::uint64_t task : member.agreed->tasks)
        if (const auto [holder, first] = holders.try_emplace(task, id); !first)
          fail(fmt::format("{} and {} have both agreed on task {}", roster_.name(holder->second), roster_.name(id),
                           task),
               {{holder->second, id}, {{"task", task}}, {members.at(holder->second).said, member.said}});
    }
    if (agents.empty()) return {};
    if (all_agreed) judge_unassigned(members, holders);
    const std::uint64_t tasks = agents.front()->worth.scores.size();
    if (!all_agreed || interrupted(members))
      return fmt::format("{} of {} taken although agents were down or cut off", holders.size(), counted(tasks, "task"));
    const std::uint64_t bound = std::min(tasks, places) * agents.front()->diameter;
    if (rounds > bound)
      fail(fmt::format("settled only after {}, {} are allowed", counted(rounds, "round"), bound),
           {{}, {}, agreements(members)});
    return fmt::format("{} of {} taken after {} of {}, {}", holders.size(), counted(tasks, "task"), rounds,
                       counted(bound, "round"), judge_worth(members, agents, value, room));
  }

  /// True if an agent of the group was down or cut off before all had agreed.
  bool interrupted(const Members& members) const {
    Time agreed = kStartOfRun;
    for (const auto& [id, member] : members) agreed = std::max(agreed, member.said.time);
    for (const AgentId id : roster_.group_of(members.begin()->first).agents)
      if (const auto cut = cut_off_.find(id); (cut != cut_off_.end() && cut->second < agreed) ||
                                              (!roster_.is_attacker(id) && faults_.was_down(id, {kStartOfRun, agreed})))
        return true;
    // In a complete graph, tables are broadcasts, which leave no dropped copies out of range.
    const auto& begun = members.begin()->second.begun;
    const LinkCuts* cuts = range_cuts_ && begun && begun->diameter == 1 ? range_cuts_ : stalling_cuts();
    if (!cuts) return false;
    for (const auto& [id, member] : members)
      for (const AgentId other : roster_.group_of(id).agents)
        if (other != id && cuts->cut(other, id, {kStartOfRun, agreed})) return true;
    return false;
  }

  Time cut_until(AgentRange group) const {
    Time until = last_cut_;
    if (!stalling_cuts()) return until;
    for (const AgentId one : group)
      for (const AgentId other : group)
        if (one < other) until = std::max(until, stalled_until(one, other, {kStartOfRun, end_}));
    return until;
  }

  std::string judge_worth(const Members& members, const std::vector<std::shared_ptr<const BundlesBegun>>& agents,
                          Millionths value, bool room) {
    const std::optional<Millionths> most = best_bundles(agents);
    if (!most) return "the optimum is not known";
    const std::optional<Journey>& journey = agents.front()->worth.journey;
    const int part = !journey || (journey->shuttle && room) ? 2 : 3;
    if ((!journey || journey->shuttle) && part * value < *most)
      fail(fmt::format("the bundles are worth {}, less than 1 / {} of the optimum {}", value, part, *most),
           {{}, {}, agreements(members)});
    return fmt::format("worth {:.1f} % of the optimum",
                       *most == 0 ? 100.0 : 100.0 * static_cast<double>(value) / static_cast<double>(*most));
  }

  /// What each has settled for, of as many as a story can tell of.
  static std::vector<EventPlace> agreements(const Members& members) {
    constexpr std::size_t kTold = 3;
    std::vector<EventPlace> places;
    for (const auto& [id, member] : members)
      if (member.agreed && places.size() < kTold) places.push_back(member.said);
    return places;
  }

  void judge_unassigned(const Members& members, const std::map<std::uint64_t, AgentId>& holders) {
    for (const auto& [id, member] : members) {
      if (!member.begun || !member.agreed || member.agreed->tasks.size() >= member.begun->capacity) continue;
      for (std::size_t task = 0; task < member.begun->worth.scores.size(); task++)
        if (member.begun->worth.scores[task] > 0 && !holders.contains(task + 1) && !elsewhere_.contains(task + 1))
          fail(fmt::format("nobody has task {}, which {} wants and has room for", task + 1, roster_.name(id)),
               {{id}, {{"task", task + 1}}, {member.said}});
    }
  }

  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  const Roster& roster_;
  FaultTimeline faults_;
  std::map<AgentId, Time> cut_off_;  ///< when a partition first kept a message from each agent
  Time last_cut_ = kStartOfRun;
  const LinkCuts* range_cuts_ = nullptr;
  Time end_;
  BundleStreamLog streams_;
  Members members_;
  std::set<std::uint64_t> elsewhere_;  ///< tasks that liars have taken
  Violation violation_;
};

const bool registered = CheckerCatalog::add<CbbaBundles>(
    {.name = "cbba_bundles",
     .family = "auction",
     .summary = "no task taken twice or forgotten, a promised share of the optimum, within N D rounds",
     .about = "A case is a group in which an agent has agreed on a bundle, or which was offered a task. With a "
              "workload or `reallocate`, the bounds on rounds and worth do not apply. It then fails if two agents win "
              "the same attempt at a task. Without `quorum`, that is allowed if the first winner was down in between, "
              "because its claim may have reached nobody. It also fails if an idle agent wants a free task for longer "
              "than 3 times `silence` plus 16 quiet periods after the last fault. "
              "The bounds do not apply to an agent that was down during the bidding. The deadline starts again if a "
              "fault interrupts continuous allocation.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
