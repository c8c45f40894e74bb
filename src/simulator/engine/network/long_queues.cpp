#include "simulator/engine/network/long_queues.hpp"

#include <fmt/format.h>

#include <string>

#include "core/units.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

namespace {

std::string name_of_queue(const Simulation& simulation, const LongQueues::Wait& wait) {
  using Place = LongQueues::Place;
  if (wait.place == Place::trunk) return fmt::format("link `{}`", simulation.topology.routes.trunks[wait.other].link);

  const Roster& roster = simulation.scenario.roster;
  if (wait.place == Place::route)
    return fmt::format("the route from {} to {}", roster.name(wait.agent), roster.name(AgentId{wait.other}));
  return fmt::format("the {} of {}", wait.place == Place::uplink ? "uplink" : "downlink", roster.name(wait.agent));
}

/// The options of TCP that the scenario does not use yet, and that would spare other messages such a wait.
std::string advice_on_queues(const NetworkSection& network) {
  std::string advice;
  if (network.tcp() && network.queue == QueueDiscipline::fifo)
    advice += "; with `network.queue: fair` other connections overtake such a queue";
  if (network.tcp() && !network.hystart)
    advice += "; with `network.hystart: true` a connection leaves slow start when it meets a queue";
  return advice;
}

}  // namespace

void LongQueues::keep(AgentId running, Wait wait) {
  Wait& longest = running == kNobody ? longest_.back() : longest_[index(running)];
  longest = std::max(longest, wait);
}

std::optional<LongQueues::Wait> LongQueues::longest() const {
  const auto most = std::max_element(longest_.begin(), longest_.end());
  if (most == longest_.end() || most->length <= kThreshold) return std::nullopt;
  return *most;
}

std::optional<Advisory> long_queue_note(const Simulation& simulation) {
  const std::optional<LongQueues::Wait> wait = simulation.meters.long_queues.longest();
  if (!wait) return std::nullopt;

  const std::string link = name_of_queue(simulation, *wait);
  const Duration length = std::min(wait->length, kLongestDuration);

  // Only a fat pipe has a queue for one route, and no other connection waits in it.
  const bool is_shared = wait->place != LongQueues::Place::route;
  std::string advice = is_shared ? advice_on_queues(simulation.scenario.network) : "";
  if (simulation.network.priorities && !simulation.network.tcp && wait->place != LongQueues::Place::downlink)
    advice += fmt::format("; the message that waited longest had priority {} there", wait->priority);
  return Advisory("long_queue",
                  fmt::format("{} held {} of data, where a real system would have dropped messages or blocked their "
                              "senders{}",
                              link, rounded(length), advice),
                  {{"links", std::vector{link}}, {"wait_ns", length}});
}

}  // namespace conclave
