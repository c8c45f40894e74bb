#include "tools/sweep/design/where.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <compare>
#include <set>

#include "core/diagnostics.hpp"
#include "core/options/quantity.hpp"
#include "core/text/decimal.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/paths.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 4> kOfRuns{"seed", "status", "verdict", "failed_check"};

std::string_view without_blanks(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

std::vector<std::string_view> split_at_and(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t end = 0; (end = text.find(" and ", end + 1)) != std::string_view::npos;) {
    if (std::ranges::count(text.substr(0, end), '"') % 2 == 1) continue;  // within a quoted name
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + 5);
    end = 0;
  }
  parts.push_back(text);
  return parts;
}

std::optional<std::uint64_t> exact_integer(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  return failed == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

/// A plain number keeps all its decimals, as an option in Python does.
std::optional<double> compared_number(std::string_view text) {
  std::string_view unit = text;
  if (const auto number = Decimal::take(unit); number && unit.empty()) return number->divided_by(1);
  const std::optional<Quantity> quantity = parse_quantity(text);
  return quantity ? std::optional(quantity->number()) : std::nullopt;
}

/// Integers are compared exactly, because a double cannot tell large seeds apart.
std::partial_ordering compare_values(const std::string& left, const std::string& right) {
  if (const auto a = exact_integer(left), b = exact_integer(right); a && b) return *a <=> *b;
  if (const auto a = compared_number(left), b = compared_number(right); a && b) return *a <=> *b;
  return left <=> right;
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
    if (found == std::end(kOperators) || without_blanks(part.substr(at + found->first.size())).empty()) {
      problem = fmt::format("`{}` is no condition: expected `NAME OPERATOR VALUE`, such as `count >= 7`",
                            without_blanks(part));
      return std::nullopt;
    }
    const std::string name(without_blanks(part.substr(0, at)));
    Condition condition{name, found->second, std::string(without_blanks(part.substr(at + found->first.size())))};
    condition.of_run = std::find(kOfRuns.begin(), kOfRuns.end(), name) != kOfRuns.end();
    if (name == "failed_check" && condition.op != Operator::equal && condition.op != Operator::unequal) {
      problem = "`failed_check` can only be compared with `=` or `!=`";
      return std::nullopt;
    }
    const bool has_first_seed = std::find(paths.begin(), paths.end(), kSeedPath) != paths.end();
    if (name == "first_seed" && has_first_seed) {
      condition.name = kSeedPath;
    } else if (!condition.of_run && name != "point") {
      const auto path = resolve_parameter(name, paths);
      if (!path) {
        std::vector<std::string> names = paths;
        names.insert(names.end(), {"point", "seed", "status", "verdict", "failed_check"});
        if (has_first_seed) names.emplace_back("first_seed");
        problem = unknown_parameter(name, names);
        return std::nullopt;
      }
      condition.name = *path;
    }
    problem = impossible_value(condition);
    if (!problem.empty()) return std::nullopt;
    where.all_.push_back(std::move(condition));
  }
  return where;
}

std::string Where::impossible_value(const Condition& condition) {
  const std::string& name = condition.name;
  if ((name == kSeedPath || name == "point") && !parse_quantity(condition.value) && !exact_integer(condition.value))
    return fmt::format("`{}` is compared with `{}`; expected a number", name, condition.value);
  std::vector<std::string> values;
  if (name == "verdict") values = {"pass", "fail"};
  if (name == "status")
    for (const std::string_view status :
         {kRunOk, kRunRefused, kRunCrashed, kRunTimedOut, kRunOutOfMemory, kRunMachineFault})
      values.emplace_back(status);
  const bool equality = condition.op == Operator::equal || condition.op == Operator::unequal;
  if (!equality || values.empty() || std::find(values.begin(), values.end(), condition.value) != values.end())
    return {};
  return fmt::format("`{}` is not a {}; {}", condition.value, name, suggestion(condition.value, values));
}

std::vector<std::string> Where::apply_to_points(const SweepPlan& plan) {
  const bool seed_parameter = std::find(plan.paths.begin(), plan.paths.end(), kSeedPath) != plan.paths.end();
  std::vector<std::string> warnings;
  bool by_seed = false;
  for (const Condition& condition : all_) {
    if (condition.of_run && condition.name == kSeedPath && seed_parameter)
      by_seed = true;
    else if (condition.of_run)
      warnings.push_back(
          fmt::format("the condition on `{}` is ignored: this command selects points, not runs", condition.name));
  }
  if (!by_seed) return warnings;
  for (std::size_t point = 0; point < plan.points.size(); point++)
    has_seed_.push_back(has_seed_among(plan.first_seed(point), plan.repetitions));
  if (plan.repetitions > 1)
    warnings.emplace_back("`seed` selects the points that have such a run, with all their repetitions");
  return warnings;
}

/// If any seed of the range meets the conditions, then one at an end of it or next to a compared value does.
bool Where::has_seed_among(std::uint64_t first, std::uint64_t count) const {
  const auto on_seed = [](const Condition& condition) { return condition.of_run && condition.name == kSeedPath; };
  std::vector<std::uint64_t> candidates{first, first + count - 1};
  for (const Condition& condition : all_)
    if (const auto value = exact_integer(condition.value); value && on_seed(condition))
      candidates.insert(candidates.end(), {*value - 1, *value, *value + 1});
  return std::any_of(candidates.begin(), candidates.end(), [&](std::uint64_t seed) {
    return seed - first < count && std::all_of(all_.begin(), all_.end(), [&](const Condition& condition) {
             return !on_seed(condition) || holds(condition, std::to_string(seed));
           });
  });
}

std::vector<std::string> Where::compared_names(bool of_runs) const {
  std::vector<std::string> names;
  for (const Condition& condition : all_)
    if (condition.of_run == of_runs) names.push_back(condition.name);
  return names;
}

std::vector<std::string> Where::check_names() const {
  std::vector<std::string> names;
  for (const Condition& condition : all_)
    if (condition.name == "failed_check") names.push_back(condition.value);
  return names;
}

std::vector<std::string> Where::absent_values(const std::vector<Point>& points) const {
  std::vector<std::string> warnings;
  for (const Condition& condition : all_) {
    if (condition.of_run || condition.name == "point" || condition.op != Operator::equal) continue;
    std::set<std::string> values;
    for (const Point& point : points)
      if (const std::string* value = point.find(condition.name)) values.insert(*value);
    if (std::any_of(values.begin(), values.end(), [&](const std::string& value) { return holds(condition, value); }))
      continue;
    const std::string hint = suggestion(condition.value, {values.begin(), values.end()});
    warnings.push_back(
        fmt::format("no point has `{}={}`{}{}", condition.name, condition.value, hint.empty() ? "" : "; ", hint));
  }
  return warnings;
}

bool Where::holds(const Condition& condition, const std::string& found) {
  const std::partial_ordering order =
      compare_values(shown_value(unquoted_parameter(found)), shown_value(unquoted_parameter(condition.value)));
  switch (condition.op) {
    case Operator::equal: return std::is_eq(order);
    case Operator::unequal: return std::is_neq(order);
    case Operator::less: return std::is_lt(order);
    case Operator::at_most: return std::is_lteq(order);
    case Operator::greater: return std::is_gt(order);
    case Operator::at_least: return std::is_gteq(order);
  }
  return false;
}

bool Where::has(const Point& point, std::size_t number) const {
  if (number < has_seed_.size() && !has_seed_[number]) return false;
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
                                [&](const CheckVerdict& check) { return check.name == condition.value; });
           return !condition.of_run || holds(condition, run.verdict);
         });
}

}  // namespace conclave
