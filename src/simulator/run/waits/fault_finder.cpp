#include "simulator/run/waits/fault_finder.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

namespace {

/// Counts circumstances. Of equally common ones, the first wins.
class CircumstanceVote {
 public:
  void add(const Circumstance& circumstance) {
    const auto known = std::ranges::find(counts_, circumstance, &Count::first);
    if (known == counts_.end()) {
      counts_.emplace_back(circumstance, 1);
    } else {
      known->second++;
    }
  }
  Circumstance winner() const {
    return counts_.empty() ? Circumstance() : std::ranges::max_element(counts_, {}, &Count::second)->first;
  }

 private:
  using Count = std::pair<Circumstance, std::size_t>;
  std::vector<Count> counts_;
};

}  // namespace

Circumstance FaultFinder::beside(StepId step, Time offered) {
  if (!std::exchange(is_collected_, true)) collect_losses();

  Time searched_from = graph_[step].arrived;
  if (const StepId setter = graph_.origin(step).parent) {
    const auto [known, is_new] = during_timers_.try_emplace(step);
    if (is_new) known->second = during_timer(step, setter);
    if (known->second) return known->second;
    searched_from = graph_[setter].arrived;
  }
  return offered < searched_from ? near_agent(step.agent, {offered, searched_from}) : Circumstance();
}

std::vector<AgentId> FaultFinder::unreached_by_attempt(StepId expiry) {
  if (!std::exchange(is_collected_, true)) collect_losses();
  const StepId setter = graph_.origin(expiry).parent;
  const std::span<const MessageLoss> all = losses_in({graph_[setter].done, graph_[expiry].arrived});

  std::vector<AgentId> unreached;
  for (const MessageLoss& loss : all.first(std::min(all.size(), kExaminedMax))) {
    if (loss.from != expiry.agent && loss.to != expiry.agent) continue;
    // The log has only one of several losses in a moment, but a cut stops them all.
    const Circumstance::What what = loss.circumstance.what;
    if (what == Circumstance::What::cut || (what == Circumstance::What::lost && descends_from(loss, setter)))
      unreached.push_back(loss.from == expiry.agent ? loss.to : loss.from);
  }
  return unreached;
}

void FaultFinder::collect_losses() {
  // A message that an outage drops can have come from the host that is off.
  for (MessageLoss loss : log_.losses()) {
    if (loss.circumstance.what == Circumstance::What::down) {
      const Circumstance receiver = walker_.stop_at(loss.to, loss.time), sender = walker_.stop_at(loss.from, loss.time);
      loss.circumstance = receiver ? receiver : sender;
    }
    if (!loss.circumstance) loss.circumstance.what = Circumstance::What::lost;

    // The loss of a message has no effect if its receiver is down.
    if (loss.circumstance.what == Circumstance::What::lost && loss.to != kNobody) {
      const Circumstance receiver = walker_.stop_at(loss.to, loss.time);
      if (receiver.what == Circumstance::What::down) loss.circumstance = receiver;
    }
    losses_.push_back(loss);
  }

  for (std::uint32_t each = 0; each < graph_.log().agents.size(); each++)
    if (!faults_.downtimes(AgentId{each}).empty()) add_stopped_receiver(AgentId{each});
  std::ranges::stable_sort(losses_, {}, &MessageLoss::time);

  if (!losses_.empty() && roster_.groups().size() > 1) collect_related_groups();
}

void FaultFinder::collect_related_groups() {
  for (const Group& group : roster_.groups()) {
    AgentRange senders = group.agents;  // The group of the previous sender is usually that of the next one.
    for (const AgentId agent : group.agents)
      for (const LoggedStep& step : graph_.log().agents[index(agent)].steps) {
        const AgentId sender{step.source};
        if (step.input != LoggedStep::Input::message || group.agents.contains(sender) || senders.contains(sender))
          continue;

        senders = roster_.group_of(sender).agents;
        related_groups_.insert({group.agents.first, senders.first});
        related_groups_.insert({senders.first, group.agents.first});
      }
  }
}

bool FaultFinder::is_related(AgentId agent, AgentId other) const {
  if (other == kNobody) return false;
  const std::pair groups(first_of_group(agent), first_of_group(other));
  return groups.first == groups.second || related_groups_.contains(groups);
}

void FaultFinder::add_stopped_receiver(AgentId agent) {
  for (const LoggedMiss& miss : graph_.details(agent).misses)
    if (const Circumstance stop = walker_.stop_at(agent, miss.time))
      losses_.push_back({miss.time, miss.from, agent, miss.message, true, stop});

  // The messages for a paused agent wait for it.
  for (const LoggedStep& step : graph_.log().agents[index(agent)].steps) {
    if (step.input != LoggedStep::Input::message) continue;
    if (const Circumstance stop = walker_.stop_at(agent, step.arrived); stop.what == Circumstance::What::paused)
      losses_.push_back({step.arrived, AgentId{step.source}, agent, step.number, true, stop});
  }
}

std::span<const MessageLoss> FaultFinder::losses_in(TimeWindow window) const {
  return {std::ranges::lower_bound(losses_, window.from, {}, &MessageLoss::time),
          std::ranges::upper_bound(losses_, window.until, {}, &MessageLoss::time)};
}

Circumstance FaultFinder::during_timer(StepId expiry, StepId setter) {
  // A timer that watches a peer was set by that peer's last message.
  const LoggedStep& setting = graph_[setter];
  const Time expired = graph_[expiry].arrived;
  if (setting.input == LoggedStep::Input::message)
    if (const Circumstance stop = walker_.stop_at(AgentId{setting.source}, expired)) return stop;

  const std::span<const MessageLoss> all = losses_in({setting.arrived, expired});
  CircumstanceVote attempt;
  for (const MessageLoss& loss : all.first(std::min(all.size(), kExaminedMax)))
    if (descends_from(loss, setter)) attempt.add(loss.circumstance);
  const Circumstance found = attempt.winner();
  return found ? found : near_agent(expiry.agent, {setting.arrived, expired});
}

bool FaultFinder::descends_from(const MessageLoss& loss, StepId setter) {
  constexpr int kGenerationsMax = 8;
  StepId step =
      loss.was_sent ? graph_.sender_of(loss.from, loss.number) : graph_.emitter_of(loss.from, loss.number, loss.time);
  for (int generation = 0; generation < kGenerationsMax && step && graph_[step].done >= graph_[setter].done;
       generation++) {
    if (step == setter) return true;
    if (graph_[step].input == LoggedStep::Input::timer || follows_stop(graph_[step])) return false;
    step = graph_.origin(step).parent;
  }
  return false;
}

Circumstance FaultFinder::near_agent(AgentId agent, TimeWindow window) {
  const std::span<const MessageLoss> all = losses_in(window);
  const std::span<const MessageLoss> examined = all.last(std::min(all.size(), kExaminedMax));
  if (examined.empty()) return {};
  const auto first = static_cast<std::size_t>(examined.data() - losses_.data());

  const auto commonest = [&](Votes& votes, AgentId subject, const auto& is_near) {
    const auto [known, is_new] = votes.try_emplace({first, examined.size(), subject});
    if (!is_new) return known->second;

    CircumstanceVote vote;
    for (const MessageLoss& loss : examined)
      if (is_near(loss.from) || is_near(loss.to)) vote.add(loss.circumstance);
    known->second = vote.winner();
    return known->second;
  };
  if (const Circumstance own = commonest(at_agents_, agent, [&](AgentId other) { return other == agent; })) return own;
  return commonest(around_groups_, first_of_group(agent), [&](AgentId other) { return is_related(agent, other); });
}

}  // namespace conclave
