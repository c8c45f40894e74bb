// Strong completeness with a deadline: while a member stays down, every live member of its group must come to list it
// as dead. A crash whose deadline lies beyond the end of the run, or beyond the member's restart, is no violation.

#include <map>
#include <optional>

#include "checkers/membership/membership_checker.hpp"

namespace conclave {
namespace {

class FailureDetection final : public MembershipChecker {
 public:
  struct Options {
    std::optional<Duration> within;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "within", &Options::within,
          "from a crash, the observer's restart or the end of a partition until the observer lists the member as "
          "dead; derived from SWIM's options and the size of the group if not given");
      return table;
    }
  };
  FailureDetection(const Options& options, const RunFacts& facts) : MembershipChecker(facts), within_(options.within) {}

  Verdict conclude(const RunEnd& end) override {
    advance(end.at);
    judge_all(end.at);
    if (violation_) return violation_.verdict(crashes_seen_);
    if (crashes_seen_ == 0) return {.detail = "no member went down", .judged = 0};
    std::uint64_t pending = 0;
    Duration longest{};
    for (const auto& [member, crash] : crashes_) pending += uninformed(member) > 0;
    for (const Cluster& cluster : clusters()) longest = std::max(longest, bound(cluster, false));
    std::string detail = fmt::format("{} {}, none undetected after {}", crashes_seen_,
                                     crashes_seen_ == 1 ? "failure" : "failures", rounded(longest));
    if (pending > 0) detail += fmt::format("; the run ended before the deadline of {}", pending);
    return {.detail = detail, .judged = crashes_seen_};
  }

 private:
  struct Crash {
    EventPlace event;
    /// The crash, or when the first member heard of a refutation from before it. That restarts the detection.
    Time since;
    std::uint32_t refuted_incarnation = 0;
    std::optional<EventPlace> first_suspicion{};
    std::optional<EventPlace> first_declaration{};
  };

  void on_down(const Event& event) override {
    for (const auto& [member, crash] : crashes_) judge(event.agent, member, event.time);
    if (!roster().truthful(event.agent)) return;
    crashes_.emplace(event.agent, Crash{event, event.time});
    crashes_seen_++;
  }

  void on_up(AgentId member, Time now, const Event*) override {
    if (!crashes_.contains(member)) return;
    judge_member(member, now);
    crashes_.erase(member);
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
  }

  void on_alive(const Event& event, const MemberAlive& alive) override {
    const auto crash = crashes_.find(alive.member);
    if (crash == crashes_.end() || alive.incarnation <= crash->second.refuted_incarnation) return;
    judge_member(alive.member, event.time);
    crash->second.refuted_incarnation = alive.incarnation;
    crash->second.since = event.time;
  }

  void judge_all(Time now) override {
    for (const auto& [member, crash] : crashes_) judge_member(member, now);
  }

  void judge_member(AgentId member, Time now) {
    for (const AgentId observer : cluster_of(member).agents) judge(observer, member, now);
  }

  /// `declaration` is the observer's, if that is what happens now.
  void judge(AgentId observer, AgentId member, Time now, const Event* declaration = nullptr) {
    const Cluster& cluster = cluster_of(member);
    if (violation_ || !cluster.agents.contains(observer) || !is_live(observer) || lists_dead(observer, member)) return;
    const Crash& crash = crashes_.at(member);
    const Time from = std::max({crash.since, up_since(observer), connected_since()});
    const Duration allowed = bound(cluster, from > crash.event.time);
    if (now <= from + allowed) return;

    Subject subject{.agents = {observer, member}, .things = {}, .events = {crash.event}};
    for (const auto& event : {crash.first_suspicion, crash.first_declaration})
      if (event) subject.events.push_back(*event);
    if (declaration) subject.events.emplace_back(*declaration);
    const std::string origin = from == crash.event.time    ? "that"
                               : from == connected_since() ? connection_text()
                               : from == crash.since       ? "a late refutation"
                                                           : "the observer's restart";
    violation_.note(
        fmt::format("{} went down at {}, and the deadline was {}, {} after {}; {} {} {}; {}", roster().name(member),
                    at(crash.event.time), at(from + allowed), rounded(allowed), origin, roster().name(observer),
                    declaration ? "listed it as dead only at" : "still did not list it as dead at", at(now),
                    progress(crash)),
        std::move(subject));
  }

  std::string progress(const Crash& crash) const {
    if (const auto& first = crash.first_declaration)
      return fmt::format("{} was the first to declare it dead, at {}", roster().name(first->agent), at(first->time));
    if (const auto& first = crash.first_suspicion)
      return fmt::format("{} suspected it at {}, but no member had declared it dead before",
                         roster().name(first->agent), at(first->time));
    return "no member had suspected it";
  }

  Duration bound(const Cluster& cluster, bool missed_gossip) {
    return within_ ? *within_ : derived_bound(cluster, missed_gossip);
  }

  std::ptrdiff_t uninformed(AgentId member) const {
    const AgentRange group = cluster_of(member).agents;
    return std::count_if(group.begin(), group.end(),
                         [&](AgentId observer) { return is_live(observer) && !lists_dead(observer, member); });
  }

  const std::optional<Duration> within_;
  std::map<AgentId, Crash> crashes_;  ///< of the members that are down
  std::uint64_t crashes_seen_ = 0;
};

const bool registered = CheckerCatalog::add<FailureDetection>(
    {.name = "failure_detection",
     .family = "membership",
     .summary = "every live member lists a crashed member as dead within a bound",
     .about = "A member is down while it is crashed or paused, or while its host is off. Each live member of its group "
              "must list it as dead by the deadline, unless it restarts or the run ends first. The deadline counts "
              "from the latest of the crash, the observer's own restart, `heal_at` and the end of the last partition.",
     .example = "checks: [{ failure_detection: { within: 30s } }]"});

}  // namespace
}  // namespace conclave
