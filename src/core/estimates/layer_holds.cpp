#include "core/estimates/layer_holds.hpp"

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/estimates/forwarding_estimate.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

ComponentFacts<HoldProfiler>& hold_profilers() {
  static ComponentFacts<HoldProfiler> by_layer;
  return by_layer;
}

bool holds_messages(const ComponentInfo& layer) {
  const StackTraits& traits = layer.traits.stack;
  return hold_profilers().find(layer.kind, layer.name) || traits.role == StackRole::order || !traits.holds_for.empty();
}

LayerHold declared_hold(const ComponentInfo& layer, const Deployment& deployment) {
  for (const std::string_view name : {layer.name, original_of(layer.name)})
    if (const auto* declared = hold_profilers().find(layer.kind, name)) return (*declared)(deployment);

  const StackTraits& traits = layer.traits.stack;
  const Value* options = deployment.estimate.options(deployment.group.name, layer.name);
  return {.hold = option_in<Duration>(options, traits.holds_for).value_or(Duration::zero()),
          .stall_round_trips = traits.role == StackRole::order ? kRepairRoundTrips : 0};
}

class HeldEstimate final : public ForwardingEstimate {
 public:
  /// The layers of one group that hold messages.
  struct HoldingStack {
    const Group* group;
    std::vector<ComponentInfo> layers;
    const Value* profiled = nullptr;  ///< the first layer's options when `total` was made; derivation replaces them
    LayerHold total{};
  };

  HeldEstimate(std::shared_ptr<const NetworkEstimate> inner, const Roster& roster, std::vector<HoldingStack> stacks)
      : ForwardingEstimate(*inner), unheld_(std::move(inner)), roster_(roster), stacks_(std::move(stacks)) {}

  const NetworkEstimate& unheld() const override { return *unheld_; }
  const NetworkEstimate& direct() const override { return unheld_->direct(); }
  std::optional<BulkEstimate> bulk(const Group& group) const override { return unheld_->bulk(group); }

  PathEstimate between(AgentRange senders, AgentRange receivers) const override {
    constexpr MessageEstimate kRepairMessage{.bytes = 70};
    PathEstimate path = unheld_->between(senders, receivers);
    const Duration round_trip = path.round_trip(kRepairMessage, kRepairMessage);

    const std::scoped_lock lock(mutex_);
    for (HoldingStack& stack : stacks_) {
      if (!has_member_in(*stack.group, senders) && !has_member_in(*stack.group, receivers)) continue;
      const LayerHold& total = total_of(stack);
      path.hold = std::max(path.hold, total.hold);
      path.stall = std::max({path.stall, total.stall, repeated(round_trip, total.stall_round_trips)});
    }
    return path;
  }

 private:
  static bool has_member_in(const Group& group, AgentRange agents) {
    return agents.count > 0 && (agents.contains(group.agents.first) || group.agents.contains(agents.first));
  }

  /// A message passes every layer, so their holds add up. One loss stalls them all at the same time.
  const LayerHold& total_of(HoldingStack& stack) const {
    const Group& group = *stack.group;
    const Value* current = unheld_->options(group.name, stack.layers.front().name);
    if (std::exchange(stack.profiled, current) == current) return stack.total;

    const Deployment deployment{.roster = roster_, .group = group, .self = group.agents.first, .estimate = *unheld_};
    LayerHold total;
    for (const ComponentInfo& layer : stack.layers) {
      const LayerHold own = declared_hold(layer, deployment);
      total = {std::min(total.hold + own.hold, kLongestDuration), std::max(total.stall, own.stall),
               std::max(total.stall_round_trips, own.stall_round_trips)};
    }
    return stack.total = total;
  }

  const std::shared_ptr<const NetworkEstimate> unheld_;
  const Roster& roster_;
  mutable std::mutex mutex_;
  mutable std::vector<HoldingStack> stacks_;
};

}  // namespace

bool declare_layer_hold(std::string_view layer, HoldProfiler profiler) {
  return hold_profilers().add(layer, profiler);
}

std::shared_ptr<const NetworkEstimate> with_holds(std::shared_ptr<const NetworkEstimate> unheld, const Roster& roster) {
  std::vector<HeldEstimate::HoldingStack> stacks;
  for (const Group& group : roster.groups()) {
    std::vector<ComponentInfo> layers;
    for (const ComponentInfo* layer : stack_layers(*unheld, group))
      if (holds_messages(*layer)) layers.push_back(*layer);
    if (!layers.empty()) stacks.push_back({&group, std::move(layers)});
  }

  if (stacks.empty()) return unheld;
  return std::make_shared<const HeldEstimate>(std::move(unheld), roster, std::move(stacks));
}

Deployment without_holds(const Deployment& deployment) {
  return {deployment.roster, deployment.group,    deployment.self,
          deployment.seed,   deployment.instance, deployment.estimate.unheld()};
}

}  // namespace conclave
