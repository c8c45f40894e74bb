#include "words/auction/task_plan.hpp"

#include <map>

namespace conclave {

namespace {

std::map<std::string_view, MakeTaskPlan>& task_plan_makers() {
  static std::map<std::string_view, MakeTaskPlan> all;
  return all;
}

}  // namespace

bool declare_task_plan(std::string_view protocol, MakeTaskPlan make) {
  return task_plan_makers().emplace(protocol, make).second;
}

std::optional<TaskPlan> task_plan(const RunFacts& facts, const Group& auctioneers) {
  const auto maker = task_plan_makers().find(auctioneers.protocol);
  return maker == task_plan_makers().end() ? std::nullopt : maker->second(facts, auctioneers);
}

}  // namespace conclave
