#include "core/groups/executor_layer.hpp"

#include "core/assert.hpp"

namespace conclave {

namespace {

MakeExecutorLayer& declared_executor_layer() {
  static MakeExecutorLayer make = nullptr;
  return make;
}

struct ExecutorLayerMaker {
  ExecutionSection section;

  std::unique_ptr<Layer> operator()(const Deployment&) const { return declared_executor_layer()(section); }
};

}  // namespace

bool declare_executor_layer(MakeExecutorLayer make) {
  declared_executor_layer() = make;
  return true;
}

StackPlan with_executor(StackPlan plan, const ExecutionSection& section) {
  CONCLAVE_ASSERT(declared_executor_layer() != nullptr);
  plan.layers.insert(plan.layers.begin(), ExecutorLayerMaker{section});
  return plan;
}

std::uint32_t executor_layer_depth(const StackPlan& plan) {
  for (std::uint32_t inside = 0; inside < plan.layers.size(); inside++)
    if (plan.layers[inside].target<ExecutorLayerMaker>()) return inside + 1;
  return 0;
}

}  // namespace conclave
