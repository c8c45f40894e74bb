#include "simulator/engine/step_prefetcher.hpp"

#include <algorithm>

#include "core/layer.hpp"

namespace conclave {

namespace {

/// True for a large group whose outermost object describes its memory. The last agent stands for all.
bool is_large_and_prefetchable(const Simulation& simulation, const Group& group) {
  if (group.agents.count <= StepPrefetcher::kCachedBareAgents) return false;
  const Protocol* outermost = simulation.agents[group.agents[group.agents.count - 1]].protocol.get();
  return dynamic_cast<const Prefetchable*>(outermost) != nullptr;
}

}  // namespace

StepPrefetcher::StepPrefetcher(const Simulation& simulation, AgentRange agents)
    : simulation_(simulation), agents_(agents) {
  constexpr std::size_t kCachedStacks = 64;
  std::size_t staged = 0;
  for (const GroupSection& group : simulation.scenario.groups)
    if (!group.layers.empty()) staged += group.count;
  for (const Group& group : simulation.scenario.roster.groups())
    if (is_large_and_prefetchable(simulation, group)) staged += group.agents.count;
  if (staged <= kCachedStacks) return;

  stacks_.reserve(agents.count);
  for (const AgentId id : agents) stacks_.push_back(stack_of(*simulation.agents[id].protocol));
}

StepPrefetcher::Stack StepPrefetcher::stack_of(const Protocol& outermost) {
  constexpr std::size_t kUsualLayerBytes = 128, kUsualInnermostBytes = 320;
  static_assert(sizeof(Stack) == kCacheLineBytes);

  Stack stack;
  const Protocol* object = &outermost;
  for (std::size_t depth = 0; object && depth < Stack::kObjectsMax; depth++) {
    const auto* layer = dynamic_cast<const Layer*>(object);
    const auto* described = dynamic_cast<const Prefetchable*>(object);
    if (depth == 0 || (depth == 1 && stack.layers[0])) stack.layers[depth] = described;

    const std::size_t bytes = described ? described->hot_bytes() : layer ? kUsualLayerBytes : kUsualInnermostBytes;
    const std::size_t offset = reinterpret_cast<std::uintptr_t>(object) % kCacheLineBytes;
    const std::size_t lines = (offset + bytes + kCacheLineBytes - 1) / kCacheLineBytes;
    stack.objects[depth] = object;
    stack.lines[depth] = static_cast<std::uint8_t>(std::min<std::size_t>(lines, UINT8_MAX));

    object = layer ? layer->inner_protocol() : nullptr;
  }
  return stack;
}

}  // namespace conclave
