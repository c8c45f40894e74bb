#include "sweep/where.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "core/diagnostics.hpp"
#include "core/quantity.hpp"
#include "sweep/paths.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 4> kOfRuns{"seed", "status", "verdict", "failed_check"};

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

std::vector<std::string_view> split_at_and(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t end; (end = text.find(" and ")) != std::string_view::npos; text.remove_prefix(end + 5))
    parts.push_back(text.substr(0, end));
  parts.push_back(text);
  return parts;
}

}  // namespace

std::optional<Where> Where::parse(std::string_view text, const std::vector<std::string>& paths, std::string& problem) {
  // Longer operators first: `<=` begins with `<`.
  static constexpr std::pair<std::string_view, Operator> kOperators[] = {
      {"!=", Operator::unequal}, {"<=", Operator::at_most}, {">=", Operator::at_least}, {"==", Operator::equal},
      {"=", Operator::equal},    {"<", Operator::less},     {">", Operator::greater}};
  Where where;
  const std::string whole = std::string(text) + " ";  // so that an `and` at the end is seen
  for (const std::string_view part : split_at_and(whole)) {
    const std::size_t at = part.find_first_of("=<>!");
    const auto* found = std::find_if(std::begin(kOperators), std::end(kOperators), [&](const auto& entry) {
      return at != std::string_view::npos && part.substr(at).starts_with(entry.first);
    });
    if (found == std::end(kOperators) || trimmed(part.substr(at + found->first.size())).empty()) {
      problem =
          fmt::format("`{}` is no condition: expected `NAME OPERATOR VALUE`, such as `count >= 7`", trimmed(part));
      return std::nullopt;
    }
    const std::string name(trimmed(part.substr(0, at)));
    Condition condition{name, found->second, std::string(trimmed(part.substr(at + found->first.size())))};
    condition.of_run = std::find(kOfRuns.begin(), kOfRuns.end(), name) != kOfRuns.end();
    if (name == "failed_check" && condition.op != Operator::equal && condition.op != Operator::unequal) {
      problem = "`failed_check` can only be compared with `=` or `!=`";
      return std::nullopt;
    }
    if (!condition.of_run && name != "point") {
      const auto path = resolve_parameter(name, paths);
      if (!path) {
        std::vector<std::string> names = paths;
        names.insert(names.end(), {"point", "seed", "status", "verdict", "failed_check"});
        problem = unknown_parameter(name, names);
        return std::nullopt;
      }
      condition.name = *path;
    }
    where.all_.push_back(std::move(condition));
  }
  return where;
}

std::vector<std::string> Where::apply_to_points(const std::vector<std::string>& paths) {
  std::vector<std::string> of_runs;
  for (Condition& condition : all_) {
    if (std::find(paths.begin(), paths.end(), condition.name) != paths.end()) condition.of_run = false;
    if (condition.of_run) of_runs.push_back(condition.name);
  }
  return of_runs;
}

bool Where::holds(const Condition& condition, const std::string& found) {
  const auto a = parse_quantity(found), b = parse_quantity(condition.value);
  const bool numbers = a && b;
  const double left = numbers ? a->number() : 0, right = numbers ? b->number() : 0;
  switch (condition.op) {
    case Operator::equal: return numbers ? left == right : found == condition.value;
    case Operator::unequal: return numbers ? left != right : found != condition.value;
    case Operator::less: return numbers ? left < right : found < condition.value;
    case Operator::at_most: return numbers ? left <= right : found <= condition.value;
    case Operator::greater: return numbers ? left > right : found > condition.value;
    case Operator::at_least: return numbers ? left >= right : found >= condition.value;
  }
  return false;
}

bool Where::has(const Point& point, std::size_t number) const {
  return std::all_of(all_.begin(), all_.end(), [&](const Condition& condition) {
    if (condition.of_run) return true;
    if (condition.name == "point") return holds(condition, fmt::format("{}", number));
    const std::string* value = point.find(condition.name);
    return value && holds(condition, *value);
  });
}

bool Where::has(const Point& point, const RunRecord& run) const {
  return has(point, run.point) && std::all_of(all_.begin(), all_.end(), [&](const Condition& condition) {
           if (condition.name == "seed" && condition.of_run) return holds(condition, fmt::format("{}", run.seed));
           if (condition.name == "status" && condition.of_run) return holds(condition, run.status);
           if (condition.name == "failed_check" && condition.of_run)
             return (condition.op == Operator::unequal) !=
                    std::any_of(run.failed_checks.begin(), run.failed_checks.end(),
                                [&](const FailedCheck& check) { return check.name == condition.value; });
           return !condition.of_run || holds(condition, run.verdict);
         });
}

}  // namespace conclave
