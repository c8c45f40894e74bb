#include "simulator/run/waits/step_graph.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

namespace conclave {

namespace {

/// Timers and work have separate keys.
std::pair<bool, TimerKey> identity_of(const LoggedStart& start) {
  return {start.kind == LoggedStart::Kind::timer, start.key};
}

}  // namespace

StepGraph::StepGraph(const StepLog& log) : log_(log), last_found_(log.agents.size()) {
  std::size_t count = 0;
  first_of_agent_.reserve(log.agents.size());
  for (const AgentSteps& each : log.agents) {
    first_of_agent_.push_back(count);
    count += each.steps.size();
  }
  origins_.assign(count, kUnknown);
}

StepGraph::Origin StepGraph::find_origin(StepId id) {
  const LoggedStep& step = (*this)[id];
  std::uint32_t& known = origins_[ordinal(id)];

  if (step.input == LoggedStep::Input::message) {
    if (known == kUnknown) {
      const StepId sender = sender_of(AgentId{step.source}, step.number);
      known = sender ? sender.position : kNone;
    }
    return known == kNone ? Origin() : Origin{{AgentId{step.source}, known}};
  }

  if (follows_stop(step) || step.input == LoggedStep::Input::request) return {};
  if (known == kUnknown) known = find_start(id);
  if (known == kNone) return {};
  const LoggedStart& start = log_.agents[index(id.agent)].starts[known];
  return {{id.agent, start.step}, &start};
}

/// Returns the last step whose `first` is at most `number`.
StepId StepGraph::last_step_up_to(AgentId agent, std::uint64_t LoggedStep::*first, std::uint64_t number) const {
  const std::vector<LoggedStep>& steps = log_.agents[index(agent)].steps;
  if (steps.empty() || steps.front().*first > number) return {};

  // Units are walked in the order of time. So the range begins at the previous answer, and grows until it has this one.
  std::uint32_t& found = last_found_[index(agent)];
  std::size_t low = found, high = low + 1;
  for (std::size_t width = 1; steps[low].*first > number; width *= 2) {
    high = low;
    low -= std::min(low, width);
  }
  for (std::size_t width = 1; high < steps.size() && steps[high].*first <= number; width *= 2) {
    low = high;
    high = std::min(high + width, steps.size());
  }

  const auto after = std::ranges::upper_bound(steps.data() + low, steps.data() + high, number, {}, first);
  found = static_cast<std::uint32_t>(after - 1 - steps.data());
  return {agent, found};
}

StepId StepGraph::sender_of(AgentId from, std::uint64_t message) const {
  return last_step_up_to(from, &LoggedStep::first_message, message);
}

StepId StepGraph::emitter_of(AgentId agent, std::uint64_t event, Time time) const {
  // A step that a crash has abandoned leaves its events, but is not in the log.
  const StepId id = last_step_up_to(agent, &LoggedStep::first_event, event);
  return id && (*this)[id].done >= time ? id : StepId();
}

std::uint32_t StepGraph::find_start(StepId id) {
  const LoggedStep& step = (*this)[id];
  const std::vector<LoggedStart>& starts = log_.agents[index(id.agent)].starts;
  const std::pair wanted(step.input == LoggedStep::Input::timer, step.key());
  const auto earlier = static_cast<std::uint32_t>(
      std::ranges::lower_bound(starts, id.position, {}, &LoggedStart::step) - starts.begin());

  // Most agents have few timers at a time, so the start is seldom far back.
  constexpr std::uint32_t kScannedMax = 64;
  const std::uint32_t scanned = std::min(earlier, kScannedMax);
  for (std::uint32_t back = 1; back <= scanned; back++)
    if (identity_of(starts[earlier - back]) == wanted) return earlier - back;
  if (scanned == earlier) return kNone;

  const std::span<const std::uint32_t> sorted = starts_by_key(id.agent);
  const auto after = std::partition_point(sorted.begin(), sorted.end(), [&](std::uint32_t position) {
    return std::pair(identity_of(starts[position]), position) < std::pair(wanted, earlier);
  });
  return after != sorted.begin() && identity_of(starts[*(after - 1)]) == wanted ? *(after - 1) : kNone;
}

std::span<const std::uint32_t> StepGraph::starts_by_key(AgentId agent) {
  std::vector<std::uint32_t>& sorted = starts_by_key_[agent];
  if (!sorted.empty()) return sorted;

  const std::vector<LoggedStart>& starts = log_.agents[index(agent)].starts;
  sorted.resize(starts.size());
  std::iota(sorted.begin(), sorted.end(), 0);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return identity_of(starts[a]) < identity_of(starts[b]); });
  return sorted;
}

}  // namespace conclave
