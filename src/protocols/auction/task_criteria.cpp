#include "protocols/auction/task_criteria.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

namespace {

TaskCriterion read_task_criterion(const Value::Entry& entry, Diagnostics& diagnostics) {
  TaskCriterion criterion{.measure = entry.key, .at = entry.at};
  if (!entry.value.is_map()) {
    criterion.weight = ParamType<Factor>::read(entry.value, diagnostics);
    return criterion;
  }

  const auto is_other_key = [](const Value::Entry& option) { return option.key != "weight" && option.key != "worth"; };
  if (entry.value.entries.empty() || std::ranges::any_of(entry.value.entries, is_other_key)) {
    diagnostics.error(entry.value.at, fmt::format("a task can give `{}` only a `weight` or a `worth`", entry.key),
                      "its other options belong in the auctioneer's `criteria`");
    return criterion;
  }

  TaskCriterion::params().read(entry.value, &criterion, diagnostics);
  return criterion;
}

}  // namespace

const ParamTable& TaskCriterion::params() {
  static const auto table = Params<TaskCriterion>()
                                .add("weight", &TaskCriterion::weight, "weight in the score")
                                .add("worth", &TaskCriterion::worth, "for quasi_linear: money per unit of the measure");
  return table;
}

bool TaskCriteria::has_weights() const {
  return std::ranges::any_of(entries, [](const TaskCriterion& each) { return each.weight.has_value(); });
}

bool TaskCriteria::has_worths() const {
  return std::ranges::any_of(entries, [](const TaskCriterion& each) { return each.worth.has_value(); });
}

const TaskCriterion* TaskCriteria::find(std::string_view measure) const {
  const auto found = std::ranges::find(entries, measure, &TaskCriterion::measure);
  return found == entries.end() ? nullptr : &*found;
}

std::string ParamType<TaskCriteria>::schema() {
  return fmt::format(R"({{"type":"object","additionalProperties":{{"anyOf":[{},{}]}}}})", ParamType<Factor>::schema(),
                     TaskCriterion::params().schema());
}

std::optional<TaskCriteria> ParamType<TaskCriteria>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_map()) {
    params_detail::wrong_type(value, "weights such as `{ cost: 0.6, quality: 0.4 }`", diagnostics);
    return std::nullopt;
  }

  const std::size_t errors_before = diagnostics.count();
  TaskCriteria criteria;
  for (const Value::Entry& entry : value.entries) criteria.entries.push_back(read_task_criterion(entry, diagnostics));
  if (diagnostics.count() > errors_before) return std::nullopt;

  const auto has_weight = [](const TaskCriterion& each) { return each.weight > Factor(); };
  const bool has_only_worths = criteria.has_worths() && !criteria.has_weights();
  if (!has_only_worths && std::ranges::none_of(criteria.entries, has_weight)) {
    diagnostics.error(value.at, "no criterion has a weight above 0",
                      "expected weights such as `{ cost: 0.6, quality: 0.4 }`");
    return std::nullopt;
  }
  return criteria;
}

Value ParamType<TaskCriteria>::write(const TaskCriteria& criteria) {
  if (criteria.entries.empty()) return {};

  Value map = Value::map();
  for (const TaskCriterion& each : criteria.entries)
    map.set(each.measure,
            each.worth ? TaskCriterion::params().write(&each) : ParamType<std::optional<Factor>>::write(each.weight));
  return map;
}

}  // namespace conclave
