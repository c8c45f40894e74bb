#include "words/auction/task_plan.hpp"

#include "core/component.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<MakeTaskPlan>& task_plan_makers() {
  static ComponentFacts<MakeTaskPlan> all;
  return all;
}

}  // namespace

bool declare_task_plan(std::string_view protocol, MakeTaskPlan make) {
  return task_plan_makers().add(protocol, make);
}

std::optional<TaskPlan> task_plan(const RunFacts& facts, const Group& auctioneers) {
  const auto* make = task_plan_makers().find(ProtocolKind::kName, auctioneers.protocol);
  return make ? (*make)(facts, auctioneers) : std::nullopt;
}

}  // namespace conclave
