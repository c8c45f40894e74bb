// Strong completeness with a deadline: while a member stays down, every live member of its group must come to list it
// as dead. A crash whose deadline lies beyond the end of the run, or beyond the member's restart, is no violation,
// but it does not count as judged.

#include <map>
#include <optional>

#include "core/faults/agent_excuses.hpp"
#include "observers/checkers/membership/membership_checker.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/run_context.hpp"

namespace conclave {
namespace {

class FailureDetection final : public MembershipChecker, public EndDemand {
 public:
  struct Options {
    std::optional<Duration> within;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within,
                   "from a crash, the observer's restart or `heal_at` until the observer lists the member as "
                   "dead; derived from SWIM's options and the size of the group if not given")
              .derived();
      return table;
    }
  };
  FailureDetection(const Options& options, const RunFacts& facts)
      : MembershipChecker(facts, options.within),
        tally_(facts_for_bound(facts, options.within), timeline()),
        demand_(hold_open(facts, *this)) {}

  Time waits_until(Time, Time) const override {
    for (const auto& [member, crash] : crashes_)
      for (const AgentId observer : cluster_of(member).agents)
        if (is_live(observer) && !lists_dead(observer, member)) return violation_ ? kStartOfRun : kNever;
    return kStartOfRun;
  }

  Verdict conclude(const RunEnd& end) override {
    advance(end.at);
    for (const auto& [member, crash] : crashes_) judge_member(member, end.at);
    if (violation_) return violation_.verdict(crashes_seen_);
    if (crashes_seen_ == 0) return {.detail = "no member went down", .judged = 0};

    std::uint64_t pending = 0, unobserved = 0;
    for (const auto& [member, crash] : crashes_) {
      if (crash.detected) continue;
      std::uint64_t& undetected = has_live_member(cluster_of(member)) ? pending : unobserved;
      undetected++;
    }

    std::string detail = fmt::format("{} of {} detected by all", detected_, failures(crashes_seen_));
    if (detected_ > 0) detail += fmt::format(", the slowest in {}", rounded(slowest_));
    detail += fmt::format(" (bound {})", rounded(longest_bound(false)));
    report_extension(detail);
    if (const std::uint64_t brief = crashes_seen_ - detected_ - pending - unobserved; brief > 0)
      detail += fmt::format("; {} ended before the deadline", failures(brief));
    report_unjudged(pending, "the run ended before the deadline", detail);
    report_unjudged(unobserved, "no live member was left", detail);

    CaseCounts cases{.held = detected_, .excused = crashes_seen_ - detected_ - pending, .undecided = pending};
    for (const auto& [member, crash] : crashes_) {
      if (!crash.detected || !has_uninformed_observer(member, crash)) continue;
      cases.held--;
      cases.undecided++;
    }
    return with_cases({.detail = detail, .judged = detected_}, cases);
  }

 private:
  struct Crash {
    EventPlace event;
    Time since;
    /// When the first member heard of a refutation from before the crash. That restarts the detection.
    Time refuted_at = kStartOfRun;
    std::uint32_t refuted_incarnation = 0;
    std::optional<EventPlace> first_suspicion{};
    std::optional<EventPlace> first_declaration{};
    bool detected = false;              ///< At some time, all live members listed it as dead.
    std::uint32_t uninformed_rank = 0;  ///< The rank at which the search for an uninformed member continues.
    /// Each observer's last restart before it stopped listing the member as dead.
    std::map<AgentId, Time> forgotten{};
  };

  static std::string failures(std::uint64_t count) { return fmt::format("{} failure{}", count, count == 1 ? "" : "s"); }

  void report_unjudged(std::uint64_t count, std::string_view reason, std::string& detail) {
    if (count == 0) return;
    const std::string text = fmt::format("{} could not be judged, because {}", failures(count), reason);
    detail += "; " + text;
    warn("unjudged_cases", text, {{"cases", count}});
  }

  bool has_live_member(const Cluster& cluster) const {
    return std::any_of(cluster.agents.begin(), cluster.agents.end(), [this](AgentId id) { return is_live(id); });
  }

  /// Such an observer was down while the others detected the crash, and has not listed the member as dead since.
  bool has_uninformed_observer(AgentId member, const Crash& crash) const {
    const AgentRange group = cluster_of(member).agents;
    return std::any_of(group.begin(), group.end(), [&](AgentId observer) {
      return is_live(observer) && !lists_dead(observer, member) && !crash.forgotten.contains(observer);
    });
  }

  /// A message to a member that is down would have been lost anyway.
  bool drop_matters(const Event& drop) const override { return !is_down(drop.agent) && !is_down(drop.peer); }

  bool models_member(AgentId id) const override {
    return roster().truthful(id) && !AgentExcuses(roster()).for_event(id).is_permanent;
  }

  void on_down(const Event& event, Time since) override {
    judge_pairs_of(event.agent, since);
    for (const auto& [member, crash] : crashes_) note_if_detected(member, event.agent, false, event.time);
    if (!models_member(event.agent)) return;
    crashes_.emplace(event.agent, Crash{event, since});
    crashes_seen_++;
    note_if_detected(event.agent, event.agent, false, since);
  }

  void on_up(AgentId member, Time now, const Event*) override {
    if (!crashes_.contains(member)) return;
    judge_member(member, now);
    crashes_.erase(member);
  }

  /// The model does not show yet that `changing` either declares the member dead or goes down.
  void note_if_detected(AgentId member, AgentId changing, bool declares, Time now) {
    Crash& crash = crashes_.at(member);
    if (crash.detected) return;

    const AgentRange group = cluster_of(member).agents;
    bool any_informed = declares;
    for (std::uint32_t i = 0; i < group.count; i++, crash.uninformed_rank = (crash.uninformed_rank + 1) % group.count) {
      const AgentId observer = agent(index(group.first) + crash.uninformed_rank);
      if (observer == changing || !is_live(observer)) continue;
      if (!lists_dead(observer, member)) return;
      any_informed = true;
    }
    if (!any_informed) return;

    crash.detected = true;
    detected_++;
    slowest_ = std::max(slowest_, now - crash.since);
  }

  void on_suspected(const Event& event, const MemberSuspected& suspected) override {
    const auto crash = crashes_.find(suspected.member);
    if (crash != crashes_.end() && !crash->second.first_suspicion) crash->second.first_suspicion = event;
  }

  void on_dead(const Event& event, const MemberDead& dead) override {
    const auto crash = crashes_.find(dead.member);
    if (crash == crashes_.end()) return;
    judge(event.agent, dead.member, event.time, &event);
    if (!crash->second.first_declaration) crash->second.first_declaration = event;
    note_if_detected(dead.member, event.agent, true, event.time);
  }

  void on_alive(const Event& event, const MemberAlive& alive) override {
    const auto crash = crashes_.find(alive.member);
    if (crash == crashes_.end() || alive.incarnation <= crash->second.refuted_incarnation) return;
    judge_member(alive.member, event.time);
    crash->second.refuted_incarnation = alive.incarnation;
    crash->second.refuted_at = event.time;
  }

  void on_unlisted(AgentId observer, AgentId member, Time) override {
    if (const auto crash = crashes_.find(member); crash != crashes_.end())
      crash->second.forgotten[observer] = recovered_at(observer);
  }

  void judge_pairs_of(AgentId observer, Time now) override {
    for (const auto& [member, crash] : crashes_) judge(observer, member, now);
  }

  void judge_member(AgentId member, Time now) {
    for (const AgentId observer : cluster_of(member).agents) judge(observer, member, now);
  }

  /// `declaration` is the event in which the observer declares the member dead, if it does so now.
  void judge(AgentId observer, AgentId member, Time now, const Event* declaration = nullptr) {
    const Cluster& cluster = cluster_of(member);
    if (violation_ || !cluster.agents.contains(observer) || !is_live(observer) || lists_dead(observer, member)) return;
    const Crash& crash = crashes_.at(member);
    if (now <= crash.since + bound(cluster, false)) return;

    Origin origin{crash.since, "that"};
    if (const auto forgotten = crash.forgotten.find(observer); forgotten != crash.forgotten.end())
      origin.postpone({forgotten->second, "the observer's restart"});
    wait_for_network(origin, last_cut(observer));
    if (has_default_bound()) origin.postpone({crash.refuted_at, "a late refutation", true});

    const auto within = [&] { return bound(cluster, std::max(origin.time, recovered_at(observer)) > crash.since); };
    const auto deadline = [&] {
      return tally_.deadline(Obligation{observer, kNobody, origin.time, within(), cluster.options.probe_interval}, now);
    };
    if (now > deadline()) wait_for_end_of_cut(origin, observer, now);
    const Time due = deadline();
    if (recovered_at(observer) <= due) origin.postpone({recovered_at(observer), "the observer's restart"});
    if (now <= due) {
      if (origin.time > crash.since) note_extension(observer, member, origin);
      return;
    }
    if (AgentExcuses(roster()).for_state(observer, {crash.since - within(), due}, bound(cluster, true), now)) return;

    Subject subject{.agents = {observer, member}, .things = {}, .events = {crash.event}};
    for (const auto& event : {crash.first_suspicion, crash.first_declaration})
      if (event) subject.events.push_back(*event);
    if (declaration) subject.events.emplace_back(*declaration);
    NamedValues values{{"deadline_ns", due}, {"within_ns", due - origin.time}};
    if (const auto& first = crash.first_declaration ? crash.first_declaration : crash.first_suspicion)
      values.emplace_back("first_detector", roster().name(first->agent));
    violation_.note(fmt::format("{} went down at {}, and the deadline was {}; {} {} {}; {}{}", roster().name(member),
                                at(crash.since), deadline_text(due, origin, within()), roster().name(observer),
                                declaration ? "listed it as dead only at" : "still did not list it as dead at", at(now),
                                progress(crash), cut_hint(origin, last_cut(observer))),
                    std::move(subject), declaration ? kLateWork : kUnfinishedWork, std::move(values));
  }

  std::string progress(const Crash& crash) const {
    if (const auto& first = crash.first_declaration)
      return fmt::format("{} was the first to declare it dead, at {}", roster().name(first->agent), at(first->time));
    if (const auto& first = crash.first_suspicion)
      return fmt::format("{} suspected it at {}, but no member had declared it dead before",
                         roster().name(first->agent), at(first->time));
    return "no member had suspected it";
  }

  DeadlineTally tally_;
  std::map<AgentId, Crash> crashes_;  ///< The crashes of the members that are down.
  std::uint64_t crashes_seen_ = 0;
  std::uint64_t detected_ = 0;
  Duration slowest_{};
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<FailureDetection>(
    {.name = "failure_detection",
     .family = "membership",
     .summary = "every live member lists a crashed member as dead within a bound",
     .about = "A member is down while it is crashed or paused, or while its host is off. Each live member of its group "
              "must list it as dead by the deadline, unless it restarts or the run ends first. The deadline counts "
              "from the latest of the crash, the observer's own restart and `heal_at`. Without `within`, a partition "
              "that cuts the observer's messages also extends it, with a warning. So does a refutation that "
              "the member sent before its crash, until the first report of it. The check is untested if no failure "
              "is either detected or overdue. A case is a member that goes down.",
     .example = "checks: [{ failure_detection: { within: 30s } }]",
     .traits = {.checker = {.property = PropertyKind::liveness},
                .idle_when_silent = true,
                .instance = {.examines_faults = true}}});

}  // namespace
}  // namespace conclave
