#include "observers/outcomes/consensus/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stake.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/consensus/quorum_weights.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/outcomes/consensus/group_size_advice.hpp"
#include "observers/outcomes/consensus/stake_results.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

bool attacks_for_good(const Roster& roster, AgentId id) {
  return AgentExcuses(roster, Standing::withholding).for_event(id).is_permanent;
}

/// The periods in which a replica was down or withheld messages, in the order of their starts. Requires a replica that
/// does not attack for good.
std::vector<TimeWindow> absences_of(AgentId id, const FaultTimeline& faults) {
  const AgentExcuses attacks(faults.roster(), Standing::withholding);
  const Time now = faults.roster().standings().now();

  std::vector<TimeWindow> absences;
  for (Time from = kStartOfRun; from <= now; from = absences.back().until) {
    const AgentExcuse attack = attacks.for_work(id, {from, now});
    if (!attack) break;
    absences.push_back(attack.period);
  }

  for (const Downtime& downtime : faults.downtimes(id)) absences.push_back(downtime.window);
  std::ranges::stable_sort(absences, {}, &TimeWindow::from);
  return absences;
}

}  // namespace

ConsensusDiagnosis::ConsensusDiagnosis(const RunFacts& facts, const FaultTimeline& timeline,
                                       const MemberChanges& changes)
    : roster_(facts.roster),
      estimate_(facts.estimate),
      timeline_(timeline),
      changes_(changes),
      connectivity_(connectivity_of(facts)),
      reached_(facts.roster) {
  for (const Group& group : roster_.groups())
    if (replica_traits(group).quorum != QuorumRule::undeclared && group.agents.count > 0)
      groups_.try_emplace(group.agents.first);
}

void ConsensusDiagnosis::observe(const Event& event) {
  std::uint64_t& reached = reached_[event.agent];
  if (event.record->as<DiskRecovered>()) disk_recoveries_.emplace(event.agent, event.time);

  const auto note_leader = [](Replicas& replicas) { replicas.had_leader = true; };
  dispatch_to(
      *event.record,
      [&](const Voted& voted) {
        if (voted.sequence == 0 && voted.phase == "election")
          replicas_of(event.agent).elections[voted.view].candidates.insert(voted.digest);
      },
      [&](const Certified& certified) {
        if (certified.sequence != 0 || certified.phase != "election") return;
        replicas_of(event.agent).elections[certified.view].won = true;
        note_leader(replicas_of(event.agent));
      },
      [&](const Executed& executed) {
        if (std::exchange(reached, executed.sequence) == executed.sequence) return;
        Replicas& replicas = replicas_of(event.agent);
        if (!replicas.first_executed.empty() && replicas.highest_executed >= reached) return;
        replicas.first_executed.push_back({reached, event.time});
        replicas.highest_executed = reached;
        note_leader(replicas);
      },
      [&](const Checkpointed& checkpointed) { reached = std::max(reached, checkpointed.sequence); },
      [&](const PhaseTimedOut& timeout) {
        const bool rounds_per_slot = replica_traits(roster_.group_of(event.agent)).rounds_per_slot;
        if (timeout.phase != "fetch")
          replicas_of(event.agent).timed_out.emplace(timeout.view, rounds_per_slot ? timeout.sequence : 0);
      },
      [&](const ViewEntered& entered) {
        if (reached == 0 && entered.leader != kNobody) note_leader(replicas_of(event.agent));
      });
}

std::uint64_t ConsensusDiagnosis::tolerated(const Group& group, const ConfigurationPeriod& members) const {
  return tolerated_weight(estimate_, group, members.stake);
}

std::string ConsensusDiagnosis::untolerated_liars(const Group& group, const ConfigurationPeriod& members,
                                                  std::string_view verb) const {
  const std::uint64_t liars = weight_in(group, members, [&](AgentId id) { return !roster_.truthful(id); });
  if (liars == 0 || !tolerates_only_crashes(group)) return {};
  return fmt::format("{} {} Byzantine, and {} tolerates no Byzantine replica", replicas_text(group, members, liars),
                     verb, group.protocol);
}

RunCauses ConsensusDiagnosis::causes(const WorkAccount& requests, Time end) const {
  TimeWindow longest_wait{kStartOfRun, kStartOfRun};
  requests.each(end, [&](const WorkUnit& request) {
    const Time ended = std::min(request.ended, end);
    if (ended - request.offered > longest_wait.until - longest_wait.from) longest_wait = {request.offered, ended};
  });

  RunCauses causes;
  for (const auto& [first, replicas] : groups_) {
    const Group& group = roster_.group_of(first);
    for (const ConfigurationPeriod& members : changes_.periods(group)) add_excess_faults(group, members, causes);
    // Without a quorum, views time out whatever the timeout is.
    if (!explain_lost_quorum(group, longest_wait, end, causes)) add_leader_changes(group, replicas, causes);
    add_laggards(group, replicas, end, causes);
  }
  return causes;
}

RunCauses ConsensusDiagnosis::missing_elections() const {
  RunCauses causes;
  for (const auto& [first, replicas] : groups_) {
    const Group& group = roster_.group_of(first);
    // Elections that all failed have causes of their own.
    if (replicas.had_leader || !replicas.elections.empty() || replica_traits(group).leader_timeout_spread.empty())
      continue;
    causes.push_back({fmt::format("no leader of `{}` was elected until the end", group.name),
                      RunCause::symptom,
                      {CauseOption(leader_timeout_option(estimate_, group))}});
  }
  return causes;
}

bool ConsensusDiagnosis::returned_with_state(const Group& group, const Stake& stake, Time at) const {
  for (const AgentId id : group.agents)
    for (const Downtime& downtime : timeline_.downtimes(id)) {
      if (group.plan && stake.weight(group.agents.rank(id)) == 0) continue;
      const bool kept = downtime.window.until != kNever && !downtime.state_lost;
      if (downtime.window.contains(at) && !attacks_for_good(roster_, id) && !kept &&
          !disk_recoveries_.contains({id, downtime.window.until}))
        return false;
    }
  return true;
}

void ConsensusDiagnosis::add_excess_faults(const Group& group, const ConfigurationPeriod& members,
                                           RunCauses& causes) const {
  const Stake& stake = members.stake;
  std::uint64_t byzantine = 0;
  std::map<Time, std::int64_t> changes{{members.window.from, 0}};  // The changes of the weight that is absent.
  for (const AgentId id : group.agents) {
    const std::uint64_t weight = stake.weight(group.agents.rank(id));
    if (attacks_for_good(roster_, id)) {
      byzantine += weight;
      continue;
    }
    Time counted_until = members.window.from;  // An agent's absences can overlap.
    for (const TimeWindow& absence : absences_of(id, timeline_)) {
      if (absence.until <= counted_until || absence.from >= members.window.until) continue;
      changes[std::max(absence.from, counted_until)] += static_cast<std::int64_t>(weight);
      changes[absence.until] -= static_cast<std::int64_t>(weight);
      counted_until = absence.until;
    }
  }

  std::int64_t down = 0, most_down = 0;
  Time since = members.window.from;
  for (const auto& [at, change] : changes) {
    down += change;
    if (down <= most_down) continue;
    most_down = down;
    since = at;
  }

  const std::uint64_t faulty = byzantine + static_cast<std::uint64_t>(most_down), bound = tolerated(group, members);
  const std::uint64_t attackers = byzantine + weight_in(group, members, [&](AgentId id) {
                                    const AgentExcuse attack =
                                        AgentExcuses(roster_, Standing::withholding).for_event(id, since);
                                    return attack && !attacks_for_good(roster_, id);
                                  });
  const std::string attacking = tolerates_only_crashes(group) ? "unresponsive" : "Byzantine";
  const std::string excess =
      fmt::format("{} were {}{}", replicas_text(group, members, faulty),
                  attackers == 0 ? "down" : attacking + (attackers == faulty ? "" : " or down"),
                  most_down == 0 && since == kStartOfRun ? "" : " at " + rounded(since - kStartOfRun));
  const std::string advice = group.plan    ? "change `members` or `changes`"
                             : group.stake ? "change `stake`"
                                           : group_size_advice(group, faulty, tolerates_only_crashes(group));

  std::string cause = untolerated_liars(group, members, "were");
  // Replicas that return with their state can delay decisions, but they do not excuse a violation of safety.
  if (cause.empty() && faulty > bound)
    cause = byzantine <= bound && returned_with_state(group, stake, since)
                ? fmt::format("{}, so {} had no quorum{} until they returned", excess, group.protocol,
                              attackers == 0 ? "" : " of honest replicas")
                : fmt::format("{}, and {} tolerates {}; {}", excess, group.protocol, bound, advice);

  // A lost state comes first, because it outlasts the downtime that has caused it.
  add_lost_states(group, members, byzantine, causes);
  if (!cause.empty()) causes.push_back({cause, RunCause::assumption});
}

void ConsensusDiagnosis::add_lost_states(const Group& group, const ConfigurationPeriod& members,
                                         std::uint64_t byzantine, RunCauses& causes) const {
  const std::uint64_t amnesiacs =
      weight_in(group, members, [&](AgentId id) { return timeline_.lost_state(id, members.window); });
  if (amnesiacs > 0 && (tolerates_only_crashes(group) || byzantine + amnesiacs > tolerated(group, members)))
    causes.push_back({fmt::format("{} restarted without state, which exceeds the fault model of {}",
                                  replicas_text(group, members, amnesiacs), group.protocol),
                      RunCause::assumption,
                      {"state"}});
}

bool ConsensusDiagnosis::explain_lost_quorum(const Group& group, TimeWindow wait, Time end, RunCauses& causes) const {
  if (!connectivity_) return false;
  const std::vector<ConfigurationPeriod> periods = changes_.periods(group);
  if (lacks_quorum(group, periods.back(), end, "the end", RunCause::assumption, causes)) return true;
  if (wait.until <= wait.from || !connectivity_->divides(group.agents, wait)) return false;

  // The steps double, so a cut is missed only if it is shorter than the part of the wait before it.
  constexpr Duration kFirstStep = std::chrono::milliseconds(1);
  const std::size_t before = causes.size();
  for (Time at = wait.from; at < wait.until && causes.size() == before; at += std::max(at - wait.from, kFirstStep))
    for (const ConfigurationPeriod& members : periods)
      if (members.window.contains(at))
        lacks_quorum(group, members, at + Duration(1), rounded(at - kStartOfRun), RunCause::quorum_gap, causes);
  return false;
}

bool ConsensusDiagnosis::lacks_quorum(const Group& group, const ConfigurationPeriod& members, Time until,
                                      std::string_view when, RunCause::Kind kind, RunCauses& causes) const {
  const std::uint64_t reachable = connectivity_->most_reachable(group.agents, members.stake, until);
  const std::uint64_t quorum = quorum_weight(estimate_, group, members.stake);
  if (reachable >= quorum) return false;

  if (connectivity_->divides(group.agents, instant_before(until)))
    causes.push_back({fmt::format("at most {} could reach each other at {}, and {} needs a quorum of {}",
                                  replicas_text(group, members, reachable), when, group.protocol, quorum),
                      kind});
  return true;
}

void ConsensusDiagnosis::add_leader_changes(const Group& group, const Replicas& replicas, RunCauses& causes) const {
  const std::string_view option = leader_timeout_option(estimate_, group);
  if (replicas.elections.empty()) {
    if (const std::size_t views = replicas.timed_out.size(); views > 0)
      causes.push_back(
          {fmt::format("{} {}{} of `{}` timed out", views, replica_traits(group).rounds_per_slot ? "round" : "view",
                       views == 1 ? "" : "s", group.name),
           RunCause::symptom,
           {CauseOption(option)}});
    return;
  }

  std::size_t split = 0, won = 0;
  for (const auto& [term, election] : replicas.elections) {
    won += election.won;
    split += !election.won && election.candidates.size() > 1;
  }
  if (won == 1 && replicas.elections.size() == 1) return;

  const std::string_view spread = replica_traits(group).leader_timeout_spread;
  const bool always_splits = split == replicas.elections.size() && !spread.empty();
  causes.push_back({fmt::format("`{}` held {}, of which {} found a leader and {} ended with split votes", group.name,
                                counted(replicas.elections.size(), "election"), won, split),
                    RunCause::symptom,
                    {CauseOption(always_splits ? spread : option)}});
}

/// A member is behind if it has been up, and has lacked a slot that others executed, for two leader timeouts.
void ConsensusDiagnosis::add_laggards(const Group& group, const Replicas& replicas, Time end, RunCauses& causes) const {
  const auto& slots = replicas.first_executed;
  const Duration grace = std::max<Duration>(2 * leader_timeout(estimate_, group), std::chrono::seconds(1));
  const Stake stake = changes_.periods(group).back().stake;

  std::uint32_t behind = 0;
  AgentId last = kNobody;
  for (const AgentId id : group.agents) {
    if (group.plan && stake.weight(group.agents.rank(id)) == 0) continue;
    const auto had = [&](const Execution& execution) { return execution.slot <= reached_[id]; };
    const std::optional<Execution> lacked = slots.get(slots.partition_point(0, slots.size(), had));
    if (!lacked || AgentExcuses(roster_).for_event(id, end) || timeline_.down(id, end)) continue;
    if (end - std::max(lacked->at, timeline_.up_since(id, end)) < grace) continue;
    if (behind++ == 0 || reached_[id] < reached_[last]) last = id;
  }

  if (behind == 0) return;
  causes.push_back({fmt::format("{} is up but has executed only up to slot {} of {}{}", roster_.name(last),
                                reached_[last], replicas.highest_executed,
                                behind > 1 ? fmt::format(", and {} behind",
                                                         counted(behind - 1, "more replica is", "more replicas are"))
                                           : ""),
                    RunCause::symptom});
}

}  // namespace conclave
