#include "sweep/plan.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "process/shell_word.hpp"
#include "sweep/paths.hpp"

namespace conclave {

namespace {

bool sets_seed(const std::string& setting) {
  return setting.starts_with("seed=");
}

/// Without the seed, which `--seed` gives.
std::string set_options(const SweepPlan& plan, const Point& point) {
  std::string options;
  for (const std::string& setting : plan.settings(point))
    if (!sets_seed(setting)) options += " --set " + shell_word(setting);
  return options;
}

}  // namespace

std::uint64_t SweepPlan::first_seed(std::size_t point) const {
  const std::string* own = revision > 1 && point < points.size() ? points[point].find(kSeedPath) : nullptr;
  return own ? read_seed(*own).value_or(provenance.first_seed) : provenance.first_seed;
}

std::optional<std::uint64_t> SweepPlan::repetition_of(std::size_t point, std::uint64_t seed) const {
  const std::uint64_t first = first_seed(point);
  const bool planned = repetitions == 0 ? seed >= first : seed - first < repetitions;  // seeds wrap around at 2^64
  return planned ? std::optional(seed - first) : std::nullopt;
}

std::vector<std::string> SweepPlan::settings(const Point& point) const {
  std::vector<std::string> all = fixed;
  for (std::string& setting : point.settings()) all.push_back(std::move(setting));
  return revision > 1 ? general_to_specific(std::move(all)) : all;
}

std::string reproduce_command(const SweepPlan& plan, const Point& point) {
  return fmt::format("{} run {}{}", program_name(), shell_word(plan.provenance.scenario), set_options(plan, point));
}

std::string reproduce_command(const SweepPlan& plan, const RunRecord& run) {
  return fmt::format("{} run {} --seed {}{}", program_name(), shell_word(plan.provenance.scenario), run.seed,
                     set_options(plan, plan.points[run.point]));
}

std::vector<std::string> warnings_of_revision_1(const SweepPlan& plan, const RunRecord& run) {
  const std::vector<std::string> settings = plan.settings(plan.points[run.point]);
  std::vector<std::string> warnings;
  const auto seed = std::find_if(settings.rbegin(), settings.rend(), sets_seed);
  if (seed != settings.rend() && *seed != fmt::format("seed={}", plan.provenance.first_seed))
    warnings.push_back(fmt::format("an earlier version ignored `{}` and ran seed {}", *seed, run.seed));
  if (general_to_specific(settings) != settings)
    warnings.emplace_back("an earlier version let a general parameter overwrite a more specific one");
  return warnings;
}

}  // namespace conclave
