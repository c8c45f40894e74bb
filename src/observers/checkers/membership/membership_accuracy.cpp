// Accuracy of a failure detector. Eventual: no live member stays listed as dead by another live member beyond a bound.
// Strict: in addition, no member is declared dead unless it was down.

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "core/faults/agent_excuses.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/membership/membership_checker.hpp"
#include "observers/ledgers/deadline_tally.hpp"

namespace conclave {
namespace {

enum class AccuracyMode : std::uint8_t { eventual, strict };

}  // namespace

template <>
struct Choices<AccuracyMode> {
  static constexpr std::pair<AccuracyMode, std::string_view> kNames[] = {{AccuracyMode::eventual, "eventual"},
                                                                         {AccuracyMode::strict, "strict"}};
};

namespace {

class MembershipAccuracy final : public MembershipChecker {
 public:
  struct Options {
    AccuracyMode mode = AccuracyMode::eventual;
    std::optional<Duration> within;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("mode", &Options::mode, "`strict` also fails as soon as a member that was not down is declared dead")
              .add("within", &Options::within,
                   "how long a live member may stay listed as dead; derived from SWIM's options and the size of the "
                   "group if not given")
              .derived();
      return table;
    }
  };
  MembershipAccuracy(const Options& options, const RunFacts& facts)
      : MembershipChecker(facts, options.within),
        options_(options),
        tally_(facts_for_bound(facts, options.within), timeline()) {}

  Verdict conclude(const RunEnd& end) override {
    advance(end.at);
    for (const auto& [member, declared] : declarations_) judge_member(member, end.at);

    std::uint64_t members = 0, pending = 0;
    for (const Cluster& cluster : clusters()) members += cluster.agents.count;
    if (violation_) return violation_.verdict(members);
    for (const auto& [member, declared] : declarations_) pending += wrongly_listed(member);

    std::string detail = fmt::format("{}, {}none listed as dead while up", counted(members, "member"),
                                     options_.mode == AccuracyMode::strict ? "none falsely declared dead, " : "");
    if (longest_ > Duration::zero())
      detail += fmt::format(" for more than {} (bound {})", rounded(longest_), rounded(longest_bound(true)));
    report_extension(detail);
    // The outcome warns of these, as open rejoins.
    if (pending > 0) detail += fmt::format("; {} still listed as dead when the run ended before the deadline", pending);

    CaseCounts cases{.undecided = pending};
    for (const Cluster& cluster : clusters()) {
      if (end.at - kStartOfRun <= cluster.options.probe_interval) continue;  // No probe can have failed yet.
      const std::uint64_t observed = observed_members(cluster);
      cases.held += observed;
      cases.excused += cluster.agents.count - observed;
    }
    cases.held -= std::min(cases.held, pending);
    return with_cases({.detail = detail, .judged = members}, cases);
  }

 private:
  struct Declaration {
    Time time;
    std::uint64_t event_number = 0;
  };
  struct Declarations {
    /// The index is the rank. An entry is valid if the observer lists the member as dead.
    std::vector<Declaration> by_observer;
    std::uint32_t count = 0;
  };
  /// The first suspicion of a member's latest accused incarnation.
  struct FirstSuspicion {
    EventPlace event;
    std::uint32_t incarnation = 0;
    AgentId accuser = kNobody;
  };

  /// The live members, except for a last one that no other has observed for long enough to violate the property.
  std::uint64_t observed_members(const Cluster& cluster) {
    std::uint64_t live = 0;
    Time observed_from = kStartOfRun, observed_until = kStartOfRun;
    for (const AgentId member : cluster.agents) {
      if (is_live(member)) {
        live++;
        observed_from = recovered_at(member);
      } else if (models_member(member)) {
        observed_until = std::max(observed_until, down_since(member));
      }
    }

    if (live != 1) return live;
    const bool is_strict = options_.mode == AccuracyMode::strict;
    return observed_until - observed_from > (is_strict ? cluster.options.probe_interval : bound(cluster, true));
  }

  bool models_member(AgentId id) const override {
    return roster().truthful(id) && !AgentExcuses(roster()).for_event(id).is_permanent;
  }

  void on_down(const Event& event, Time since) override { judge_pairs_of(event.agent, since); }

  void on_up(AgentId member, Time, const Event* event) override {
    if (event) {
      restarts_[member] = *event;
    } else {
      restarts_.erase(member);
    }
  }

  void on_suspected(const Event& event, const MemberSuspected& suspected) override {
    const auto [known, added] = suspicions_.try_emplace(suspected.member);
    if (added || known->second.incarnation < suspected.incarnation)
      known->second = {event, suspected.incarnation, suspected.accuser};
  }

  void on_dead(const Event& event, const MemberDead& dead) override {
    const AgentRange group = cluster_of(dead.member).agents;
    Declarations& declared = declarations_[dead.member];
    declared.by_observer.resize(group.count);
    declared.by_observer[group.rank(event.agent)] = {event.time, event.number};
    declared.count++;
    if (options_.mode != AccuracyMode::strict || violation_ || !falsely_accused(dead.member, dead.incarnation)) return;

    // Withheld probes and answers raise suspicions, which take time to become declarations and to spread.
    const Cluster& cluster = cluster_of(dead.member);
    const TimeWindow raised{event.time - repair_bound(cluster.options, group.count, cluster.most_down), event.time};
    if (!AgentExcuses(roster()).for_work(event.agent, raised) && !AgentExcuses(roster()).for_work(dead.member, raised))
      report_false_death(event, dead);
  }

  void on_unlisted(AgentId observer, AgentId member, Time now) override {
    judge(observer, member, now);
    if (--declarations_.at(member).count == 0) declarations_.erase(member);
  }

  void report_false_death(const Event& event, const MemberDead& dead) {
    const auto name = [this](AgentId id) { return index(id) < roster().size() ? roster().name(id) : "nobody"; };
    Subject subject{.agents = {event.agent, dead.member}, .things = {}, .events = {}};
    std::string origin = fmt::format("the claim came from {}", name(dead.accuser));
    if (const auto first = suspicions_.find(dead.member);
        first != suspicions_.end() && first->second.incarnation == dead.incarnation) {
      subject.events.push_back(first->second.event);
      origin = fmt::format("{} raised the suspicion by {}, and no refutation arrived in time",
                           name(first->second.accuser), at(first->second.event.time));
    }
    subject.events.emplace_back(event);
    violation_.note(fmt::format("{} declared {} dead at {}, although it had been up since {}; {}", name(event.agent),
                                name(dead.member), at(event.time), at(up_since(dead.member)), origin),
                    std::move(subject), "false_declaration");
  }

  void judge_pairs_of(AgentId id, Time now) override {
    judge_member(id, now);
    if (dead_in_list(id) == 0) return;
    for (const auto& [member, declared] : declarations_) judge(id, member, now);
  }

  void judge_member(AgentId member, Time now) {
    if (!declarations_.contains(member) || !is_live(member)) return;
    for (const AgentId observer : cluster_of(member).agents) judge(observer, member, now);
  }

  void judge(AgentId observer, AgentId member, Time now) {
    const Cluster& cluster = cluster_of(member);
    if (violation_ || !is_live(member) || !cluster.agents.contains(observer) || !is_live(observer)) return;
    if (!lists_dead(observer, member)) return;

    const Declaration& declared = declarations_.at(member).by_observer[cluster.agents.rank(observer)];
    Origin origin{declared.time, "the declaration"};
    const Duration within = bound(cluster, true);
    const auto deadline = [&] {
      return tally_.deadline(Obligation{observer, member, origin.time, within, cluster.options.probe_interval}, now);
    };
    for (const AgentId end : {observer, member})
      if (AgentExcuses(roster()).for_state(end, {declared.time, declared.time + within}, within, now)) return;

    const Time recovered = std::max(recovered_at(member), recovered_at(observer));
    longest_ = std::max(longest_, now - std::max(origin.time, recovered));
    if (now <= origin.time + within) return;

    const Time cut = std::max(last_cut(observer), last_cut(member));
    wait_for_network(origin, cut);
    for (const AgentId end : {observer, member})
      if (now > deadline()) wait_for_end_of_cut(origin, end, now);
    const Time due = deadline();
    if (now <= due) {
      const TimeWindow waited{std::max(declared.time, recovered), now};
      if (now > waited.from + within + time_paused(member, waited) + time_paused(observer, waited))
        note_extension(observer, member, origin);
      return;
    }

    if (recovered <= due)
      origin.postpone(
          {recovered, recovered == recovered_at(member) ? "the member's restart" : "the observer's restart"});

    Subject subject{.agents = {observer, member},
                    .things = {},
                    .events = {place_of(declared.time, observer, declared.event_number)}};
    if (const auto restart = restarts_.find(member); restart != restarts_.end())
      subject.events.push_back(restart->second);
    violation_.note(fmt::format("{} listed {} as dead from {} and still did at {}, although it was up; the deadline "
                                "was {}{}",
                                roster().name(observer), roster().name(member), at(declared.time), at(now),
                                deadline_text(due, origin, within), cut_hint(origin, cut)),
                    std::move(subject), "stale_declaration", {{"deadline_ns", due}, {"within_ns", due - origin.time}});
  }

  bool wrongly_listed(AgentId member) const {
    const AgentRange group = cluster_of(member).agents;
    return is_live(member) && std::any_of(group.begin(), group.end(), [&](AgentId observer) {
             return is_live(observer) && lists_dead(observer, member);
           });
  }

  const Options options_;
  DeadlineTally tally_;
  Duration longest_{};  ///< The longest time for which a live member listed a live one as dead.
  std::map<AgentId, Declarations> declarations_;  ///< The key is the member that is listed as dead.
  std::map<AgentId, FirstSuspicion> suspicions_;
  std::map<AgentId, EventPlace> restarts_;  ///< The latest restart of each member.
};

const bool registered = CheckerCatalog::add<MembershipAccuracy>(
    {.name = "membership_accuracy",
     .family = "membership",
     .summary = "no live member stays listed as dead; with `mode: strict`, none is declared dead",
     .about = "The default mode fits all faults that end: a member that is up must be listed as alive again by the "
              "deadline. That counts from the latest of the declaration, the restart of either member and `heal_at`. "
              "Without `within`, a partition that cuts the messages of either also extends it, with a warning. "
              "`strict` fits runs with crashes and light loss. A long partition or a "
              "Byzantine member can break it. A case is a member that is live at the end, if another has observed it. "
              "A run that ends within the first `probe_interval` has none.",
     .example = "checks: [{ membership_accuracy: { mode: strict } }]",
     .traits = {.checker = {.property = PropertyKind::liveness, .search_options = "mode: eventual"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
