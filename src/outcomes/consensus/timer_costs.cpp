#include "outcomes/consensus/timer_costs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/component.hpp"
#include "core/faults/delay_effects.hpp"
#include "core/faults/fault_events.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// A timer gets a note from this many stalls on, if they make up this share of the time with open requests.
constexpr std::uint64_t kStallsForNote = 3;
constexpr double kStalledPercentForNote = 20;
/// A leader timeout gets the note for fewer stalls if they alone make up this share.
constexpr double kStalledPercentOfFew = 50;
/// A leader timeout of this length gets the note for any stall.
constexpr Duration kLongLeaderTimeout = std::chrono::seconds(5);

/// A protocol can have a timeout of its own for each phase, which is named after it.
std::string option_of_phase(const NetworkEstimate& estimate, const Group& group, const std::string& phase) {
  const std::string own = "timeout_" + phase;
  return configured_option<Duration>(estimate, group, own) ? own : std::string(leader_timeout_option(group.protocol));
}

/// A stall can hold several expiries, which are not counted.
std::string expiries_in_words(std::uint64_t stalls, Duration waited, bool has_repeats) {
  const std::string times = stalls == 1 ? "once" : counted(stalls, "time");
  if (has_repeats) return fmt::format("delayed requests {}, by {}", times, rounded(waited));
  return "expired " + times;
}

/// The value `bottleneck` also goes into the note on saturation.
void suggest_skipping(const NetworkEstimate& estimate, const Group& group, Advisory& note) {
  if (configured_option<bool>(estimate, group, "skip_absent_leaders").value_or(true)) return;
  note.text += ". With `skip_absent_leaders: true`, a silent leader costs it only once";
  note.values.emplace_back("bottleneck", "the wait for absent leaders (`skip_absent_leaders`)");
}

}  // namespace

std::string timer_path(const Group& group, std::string_view option) {
  return fmt::format("agents.{}.{}.{}", group.name, group.protocol, option);
}

TimerCosts::TimerCosts(const RunFacts& facts, const FaultTimeline& timeline, const ConsensusDiagnosis& diagnosis)
    : roster_(facts.roster),
      estimate_(facts.estimate),
      timeline_(timeline),
      diagnosis_(diagnosis),
      executed_at_(facts.roster),
      leaders_(facts.roster) {
  for (const Group& group : roster_.groups())
    if (group.agents.count > 0)
      groups_[group.agents.first] = {.group = &group,
                                     .retry = traits_of(ProtocolKind::kName, group.protocol).retry_timer};
}

bool TimerCosts::needs_timer_events() const {
  return std::ranges::any_of(groups_, [](const auto& entry) { return !entry.second.retry.option.empty(); });
}

bool TimerCosts::has_retry_timer(AgentId id) const {
  const auto costs = groups_.find(roster_.group_of(id).agents.first);
  return costs != groups_.end() && !costs->second.retry.option.empty();
}

void TimerCosts::observe(const Event& event) {
  if (event.kind == EventKind::dropped) {
    if (static_cast<DropReason>(event.amount) != DropReason::host_off) lost_at_ = event.time;
    has_losses_ = true;
    return;
  }

  GroupCosts* costs = costs_of(event.agent);
  if (!costs || costs->retry.option.empty() || event.copy != 0 || event.amount != costs->retry.name) return;
  const Cost& cost = cost_of(*costs, costs->retry.option);
  const bool progressed = event.time - executed_at_[event.agent] < cost.length;
  if (!costs->retry.periodic || !progressed) charge(*costs, costs->retry.option, event.agent, event.time);
}

TimerCosts::GroupCosts* TimerCosts::costs_of(AgentId id) {
  if (roster_.is_attacker(id)) return nullptr;
  const auto after = groups_.upper_bound(id);
  if (after == groups_.begin() || !std::prev(after)->second.group->agents.contains(id)) return nullptr;
  return &std::prev(after)->second;
}

void TimerCosts::set_open(bool open, Time now) {
  if (std::exchange(open_, open) == open) return;
  if (open) {
    open_since_ = now;
  } else {
    busy_ += now - open_since_;
  }
}

void TimerCosts::on_emitted(const Event& event) {
  const Record& record = *event.record;
  if (const auto* executed = record.as<Executed>()) {
    GroupCosts* costs = costs_of(event.agent);
    if (!costs) return;
    executed_at_[event.agent] = event.time;
    if (executed->sequence > costs->executed) costs->progressed_at = event.time;
    costs->executed = std::max(costs->executed, executed->sequence);
  } else if (record.as<Proposed>()) {
    if (costs_of(event.agent)) proposed_at_ = event.time;
  } else if (record.as<RequestCompleted>()) {
    if (GroupCosts* costs = costs_of(event.agent)) costs->progressed_at = event.time;
  } else if (const auto* timeout = record.as<PhaseTimedOut>(); timeout && timeout->phase != "fetch") {
    GroupCosts* costs = costs_of(event.agent);
    if (!costs) return;
    // A protocol without elections need not announce its first leader.
    if (!leaders_[event.agent] && timeout->view == 0 && replica_traits(*costs->group).leader_timeout_spread.empty())
      leaders_[event.agent] =
          costs->group->agents[first_leader_rank(estimate_, *costs->group) % costs->group->agents.count];
    charge(*costs, option_of_phase(estimate_, *costs->group, timeout->phase), event.agent, event.time);
  } else if (const auto* entered = record.as<ViewEntered>(); entered && index(entered->leader) < roster_.size()) {
    leaders_[event.agent] = entered->leader;
  } else if (const auto* fault = record.as<FaultInjected>()) {
    std::optional<Time>& latest = only_delays(fault->what) ? delayed_at_ : lost_at_;
    latest = event.time;
    has_losses_ = has_losses_ || lost_at_;
  }
}

TimerCosts::Cost& TimerCosts::cost_of(GroupCosts& costs, std::string_view option) const {
  if (const auto known = costs.by_option.find(option); known != costs.by_option.end()) return known->second;
  const Duration length = configured_option<Duration>(estimate_, *costs.group, option).value_or(Duration{});
  return costs.by_option[std::string(option)] = {.length = length};
}

void TimerCosts::charge(GroupCosts& costs, std::string_view option, AgentId id, Time now) const {
  Cost& cost = cost_of(costs, option);
  cost.expiries++;

  const Time stalled_since = std::max(costs.progressed_at, open_since_);
  if (!open_ || now == stalled_since || now - stalled_since < cost.length / 2) return;

  const bool is_first = cost.stalls.empty() || cost.stalls.back().charged.until <= stalled_since;
  // The stall can begin before the timer is set. Later expiries follow each other, and may have backed off.
  const Duration most = is_first && cost.length > Duration::zero() ? cost.length : Duration::max();
  if (is_first)
    cost.stalls.push_back({.charged = {stalled_since, stalled_since}, .proposed = proposed_at_ > stalled_since});

  Stall& stall = cost.stalls.back();
  const Time charged_until = costs.is_retry(option) ? stall.charged.until : std::exchange(costs.timed_out_at, now);
  const Duration own = now - std::max(charged_until, stalled_since);
  stall.own += own;
  stall.waited += std::min(most, own);
  stall.after_loss = lost_at_ && *lost_at_ + cost.length >= stalled_since;
  stall.delayed = delayed_at_ && *delayed_at_ + cost.length >= stalled_since;
  cost.waited += std::min(most, now - std::exchange(stall.charged.until, now));

  if (stall.has_faulty_leader) return;
  const auto is_faulty = [&](AgentId leader) {
    return roster_.is_attacker(leader) || timeline_.was_down(leader, stall.charged);
  };
  stall.witness = id;
  stall.has_faulty_leader = leaders_[id] && is_faulty(*leaders_[id]);
  // If every replica proposes, a round announces only its first leader, and can wait for the block of any other.
  if (is_first && replica_traits(*costs.group).every_replica_proposes)
    stall.has_faulty_leader = std::any_of(costs.group->agents.begin(), costs.group->agents.end(), is_faulty);
}

bool TimerCosts::GroupCosts::is_retry(std::string_view option) const {
  return option == retry.option;
}

bool TimerCosts::overlaps_leader_timeout(TimeWindow window) const {
  for (const auto& [first, costs] : groups_)
    for (const auto& [option, cost] : costs.by_option) {
      if (costs.is_retry(option)) continue;
      const auto next = std::ranges::partition_point(
          cost.stalls, [&](const Stall& stall) { return stall.charged.until <= window.from; });
      if (next != cost.stalls.end() && next->charged.from < window.until) return true;
    }
  return false;
}

nlohmann::ordered_json TimerCosts::value() const {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const auto& [first, costs] : groups_)
    for (const auto& [option, cost] : costs.by_option) {
      if (cost.expiries == 0) continue;
      nlohmann::ordered_json entry{{"option", timer_path(*costs.group, option)}};
      if (cost.length > Duration::zero()) entry["value_ns"] = cost.length.count();
      entry["expiries"] = cost.expiries;
      entry["stalls"] = cost.stalls.size();
      entry["waited_ns"] = cost.waited.count();
      all.push_back(std::move(entry));
    }
  return all;
}

/// Sums the stalls that the timer explains. A retransmission is spurious if nothing is missing, and while the agents
/// wait for a leader's timeout. Only a client's retry helps long after a fault, because it goes to other replicas,
/// which is useless once a leader has proposed. A stall that never ends shows no effect of any timer, and no timer can
/// shorten one without a quorum. A timeout that replaces a sound leader is too short rather than too long.
TimerCosts::Blame TimerCosts::blame(const GroupCosts& costs, std::string_view option, const Cost& cost) const {
  const bool of_replicas = costs.executed > 0;
  Blame sum{.option = option};
  for (const Stall& stall : cost.stalls) {
    if (costs.progressed_at <= stall.charged.from) continue;
    const bool missing = !stall.delayed && (of_replicas || stall.proposed ? stall.after_loss : has_losses_);
    const bool was_needed =
        costs.is_retry(option) ? missing && !overlaps_leader_timeout(stall.charged) : stall.has_faulty_leader;
    if (!was_needed || !diagnosis_.could_reach_quorum(stall.witness, stall.charged)) continue;
    sum.stalls++;
    sum.stalled += stall.own;
    sum.waited += stall.waited;
  }
  return sum;
}

std::optional<Advisory> TimerCosts::note(Time end) const {
  const Duration busy = busy_ + (open_ ? end - open_since_ : Duration::zero());
  const auto percent = [&](Duration waited) {
    return 100 * static_cast<double>(waited.count()) / static_cast<double>(busy.count());
  };

  for (const bool of_retries : {false, true})
    for (const auto& [first, costs] : groups_) {
      Blame most;
      Duration together{};
      bool has_long_stall = false;
      for (const auto& [option, cost] : costs.by_option) {
        if (of_retries != costs.is_retry(option)) continue;
        const Blame each = blame(costs, option, cost);
        const bool dominates = !of_retries && each.stalls > 0 && percent(each.stalled) >= kStalledPercentOfFew;
        const bool is_long = !of_retries && each.stalls > 0 && cost.length >= kLongLeaderTimeout;
        if (each.stalls < kStallsForNote && !dominates && !is_long) continue;
        has_long_stall = has_long_stall || is_long;
        together += each.stalled;
        if (each.stalled > most.stalled) most = each;
      }
      if (most.stalls == 0 || (percent(together) < kStalledPercentForNote && !has_long_stall)) continue;

      const std::string path = timer_path(*costs.group, most.option);
      const Duration length = costs.by_option.find(most.option)->second.length;
      const bool has_repeats = seconds(most.waited) > 1.01 * static_cast<double>(most.stalls) * seconds(length);
      const std::string value = length > Duration::zero() ? fmt::format(" ({})", rounded(length)) : "";
      Advisory note(
          "costly_timer",
          fmt::format("the timer `{}`{} {}, which accounts for {:.0f}% of the time in which requests waited", path,
                      value, expiries_in_words(most.stalls, most.waited, has_repeats), percent(most.waited)),
          {{"option", path}, {"stalls", most.stalls}, {"waited_ns", most.waited}, {"busy_ns", busy}});

      if (most.stalls < kStallsForNote && percent(most.stalled) >= kStalledPercentOfFew)
        note.values.emplace_back("bottleneck", fmt::format("the wait for `{}`", path));
      else if (most.stalls >= kStallsForNote && !of_retries)
        suggest_skipping(estimate_, *costs.group, note);
      return note;
    }
  return std::nullopt;
}

}  // namespace conclave
