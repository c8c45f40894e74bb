// Loads the memory of coming steps into the cache (core/containers/prefetch.hpp). An executor passes each entry through
// the stages as it nears the front of the queue. A stage follows only pointers in memory that the stage before it has
// loaded:
//
//   0  the agent, and the list of its logged steps
//   1  its timers, its outermost layer, the message, and the lists of its workload
//   2  level 0 of that layer, the objects inside it, and the items of those lists
//   3  level 1 of that layer, and level 0 of the next one
//   4  level 2 and level 1
//
// No stage changes anything, so any may be omitted. Each reads only the entry's agent and data that never changes.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/steps/step_recorder.hpp"

namespace conclave {

class StepPrefetcher {
 public:
  /// Up to this many agents without layers stay in the cache between their steps.
  static constexpr std::size_t kCachedBareAgents = 256;

  /// Prefetches for the entries of these agents. Borrows the simulation.
  StepPrefetcher(const Simulation& simulation, AgentRange agents);

  /// Returns true if the run has so many layered or Prefetchable agents that they leave the cache between steps.
  bool has_stacks() const { return !stacks_.empty(); }

  /// `message` is the body of an arrival, and null for other entries. Stages above 1 require has_stacks().
  template <int kStage>
  [[gnu::always_inline]] void prefetch(const QueueEntry& entry, const Record* message) const {
    if (entry.agent == kNobody) return;
    const Agent& agent = simulation_.agents[entry.agent];
    if constexpr (kStage == 0) {
      prefetch_bytes(&agent, sizeof agent);
      if (has_stacks()) prefetch_bytes(&stacks_[agents_.rank(entry.agent)]);
      if (const StepRecorder* recorder = simulation_.meters.step_recorder) recorder->prefetch_list(entry.agent);
    } else if constexpr (kStage == 1) {
      prefetch_record(message);
      prefetch_agent_state(agent, entry);
    } else {
      if (kStage == 2) prefetch_request(1, entry);
      prefetch_layers(kStage - 2, stacks_[agents_.rank(entry.agent)], input_of(entry, message));
    }
  }

  /// Loads a level of the workload's lists if the entry is a request. Stages 1 and 2 include the levels 0 and 1.
  [[gnu::always_inline]] void prefetch_request(int level, const QueueEntry& entry) const {
    if (entry.what != Occurrence::request) return;
    simulation_.plan.workloads->prefetch(level, simulation_.agents[entry.agent].group, entry.agent, entry.number);
  }

 private:
  /// The objects of one agent's stack, from the outermost inwards.
  struct alignas(kCacheLineBytes) Stack {
    static constexpr std::size_t kObjectsMax = 5;

    /// Each is null unless the layers outside it are listed here too, because others may replace it.
    std::array<const Prefetchable*, 2> layers{};
    std::array<const void*, kObjectsMax> objects{};  ///< These may have been replaced, and are never dereferenced.
    std::array<std::uint8_t, kObjectsMax> lines{};   ///< Each object has this many cache lines, or 0 if there is none.

    [[gnu::always_inline]] void prefetch_object(std::size_t depth) const {
      const auto* const first = static_cast<const char*>(objects[depth]);
      for (std::size_t line = 0; line < lines[depth]; line++) __builtin_prefetch(first + line * kCacheLineBytes);
    }
  };

  static Stack stack_of(const Protocol& outermost);

  [[gnu::always_inline]] static ComingInput input_of(const QueueEntry& entry, const Record* message) {
    if (entry.what != Occurrence::timer) return {.message = message, .from = AgentId{entry.source}};
    return {.timer = TimerKey{.name = entry.source, .layer = entry.copy, .id = entry.number}};
  }

  [[gnu::always_inline]] void prefetch_agent_state(const Agent& agent, const QueueEntry& entry) const {
    constexpr std::size_t kUsualProtocolBytes = 1024;
    const ComingInput input = input_of(entry, nullptr);
    if (input.timer) {
      agent.timers.fetch_ahead(*input.timer);
    } else {
      agent.timers.fetch_ahead();
    }

    prefetch_bytes(&simulation_.topology.routes.access[agent.host]);
    prefetch_request(0, entry);

    if (has_stacks()) {
      stacks_[agents_.rank(entry.agent)].prefetch_object(0);
    } else {
      prefetch_bytes(agent.protocol.get(), kUsualProtocolBytes);
    }
  }

  [[gnu::always_inline]] static void prefetch_layers(int level, const Stack& stack, const ComingInput& input) {
    if (stack.layers[0] && !stack.layers[0]->prefetch(level, input)) return;
    if (level == 0) {
      for (std::size_t depth = 1; depth < Stack::kObjectsMax; depth++) stack.prefetch_object(depth);
    } else if (stack.layers[1]) {
      stack.layers[1]->prefetch(level - 1, input);
    }
  }

  const Simulation& simulation_;
  const AgentRange agents_;
  std::vector<Stack> stacks_;  ///< The index is the rank in `agents_`.
};

}  // namespace conclave
