#include "protocols/hierarchy/structure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "core/units.hpp"
#include "core/text/wording.hpp"

namespace conclave {

std::string_view name(StructureKind kind) {
  for (const auto& [each, text] : Choices<StructureKind>::kNames)
    if (each == kind) return text;
  return {};
}

namespace {

/// Levels below the root of a tree in which every manager has `span` reports, filled level by level.
std::uint32_t levels_of(std::uint32_t members, std::uint32_t span) {
  std::uint64_t reached = 1, level_size = 1;
  std::uint32_t levels = 0;
  while (reached < members) {
    level_size *= span;
    reached += level_size;
    levels++;
  }
  return levels;
}

std::uint32_t bearable_span(const ManagerCosts& costs) {
  if (costs.report_every.count() == 0 || costs.message.count() == 0) return UINT32_MAX;
  const std::int64_t most = (costs.report_every.count() - 1) / costs.message.count();
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(most, 2, UINT32_MAX));
}

/// Managers have `span` reports, but the last one of them.
Shape regular(StructureKind kind, std::uint32_t members, std::uint32_t span) {
  Shape shape{.kind = kind};
  shape.span = std::min(span, std::max(1u, members - 1));
  for (std::uint32_t position = 0; position < members; position++) {
    shape.parent.push_back(position == 0 ? 0 : (position - 1) / span);
    shape.level.push_back(position == 0 ? 0 : shape.level[shape.parent[position]] + 1);
  }
  shape.managers = members == 1 ? 1 : shape.parent.back() + 1;
  shape.levels = shape.level.back();
  return shape;
}

/// Exactly `levels` levels: `width[l]` positions on level l, shared out evenly among those above.
Shape by_levels(StructureKind kind, const std::vector<std::uint32_t>& width) {
  Shape shape{.kind = kind};
  shape.parent.push_back(0), shape.level.push_back(0);
  std::uint32_t first_above = 0, above = 1;
  for (std::uint32_t l = 1; l < width.size(); l++) {
    const std::uint32_t first = shape.members();
    for (std::uint32_t i = 0; i < width[l]; i++) {
      shape.parent.push_back(first_above + static_cast<std::uint32_t>(std::uint64_t{i} * above / width[l]));
      shape.level.push_back(l);
    }
    shape.span = std::max(shape.span, (width[l] + above - 1) / above);
    first_above = first, above = width[l];
  }
  shape.managers = first_above == 0 ? 1 : first_above;
  shape.levels = static_cast<std::uint32_t>(width.size()) - 1;
  return shape;
}

/// Largest integer whose k-th power is at most n.
std::uint32_t root_of(std::uint32_t n, std::uint32_t k) {
  std::uint32_t root = 1;
  const auto power = [k](std::uint64_t base) {
    std::uint64_t product = 1;
    for (std::uint32_t i = 0; i < k; i++) product *= base;
    return product;
  };
  while (power(root + 1) <= n) root++;
  return root;
}

}  // namespace

Duration reach_time(std::uint32_t members, std::uint32_t span, const ManagerCosts& costs) {
  return (costs.message * span + costs.latency) * levels_of(members, span);
}

namespace {

/// The estimated time of all jobs in a regular tree, in seconds.
double jobs_time_s(std::uint32_t members, std::uint32_t span, const ManagerCosts& costs) {
  const std::uint32_t managers = (members - 2) / span + 1, workers = members - managers;
  const double handling_s = seconds(costs.handling), stages = static_cast<double>(costs.stages);
  const double turn_s = handling_s * std::min(span, workers) * costs.cores * 4 / 3;
  const double work_s = costs.tasks * std::max(costs.task_s + handling_s, turn_s) / workers / costs.cores;
  return std::max(work_s, stages * costs.task_s) + stages * seconds(reach_time(members, span, costs));
}

std::string reason_for_span(std::uint32_t members, std::uint32_t span, const ManagerCosts& costs) {
  if (costs.follows_jobs())
    return fmt::format("span {} is expected to end the jobs soonest, for {} and {} an input", span,
                       counted(members, "member"), rounded_for_record(costs.handling));
  return fmt::format("span {} reaches {} in {}, the least for latency {} and {} a message", span,
                     counted(members, "member"), rounded_for_record(reach_time(members, span, costs)),
                     rounded_for_record(costs.latency), rounded_for_record(costs.message));
}

}  // namespace

std::uint32_t best_span(std::uint32_t members, const ManagerCosts& costs) {
  const std::uint32_t most = std::min(std::max(2u, members - 1), bearable_span(costs));
  std::uint32_t best = 2;
  for (std::uint32_t span = 3; span <= most; span++)
    if (reach_time(members, span, costs) < reach_time(members, best, costs)) best = span;
  if (!costs.follows_jobs()) return best;

  // Long tasks favour ever wider spans, but heartbeats must leave a manager three quarters of its time.
  const std::int64_t affordable = costs.report_every > Duration() ? costs.report_every / costs.handling / 4 : most;
  const std::int64_t widest = std::clamp<std::int64_t>(affordable, best, most);
  best = 2;
  for (std::uint32_t span = 3; span <= widest; span++)
    if (jobs_time_s(members, span, costs) < jobs_time_s(members, best, costs)) best = span;
  return best;
}

Shape design(StructureKind kind, std::uint32_t members, std::uint32_t span, const ManagerCosts& costs) {
  Shape shape;
  if (members <= 3 || kind == StructureKind::flat || kind == StructureKind::heft) {
    shape = regular(kind, members, std::max(1u, members - 1));
    shape.reason = "everybody reports to the root";
  } else if (kind == StructureKind::tree) {
    const std::uint32_t best = span > 0 ? span : best_span(members, costs);
    shape = regular(kind, members, best);
    shape.reason = span > 0 ? "the span is given" : reason_for_span(members, best, costs);
  } else if (kind == StructureKind::deep) {
    shape = regular(kind, members, span > 0 ? span : 2);
    shape.reason = "few reports for each manager, and many levels";
  } else if (kind == StructureKind::teams) {
    const std::uint32_t leaders = span > 0 ? std::max(1u, (members - 1) / (span + 1)) : root_of(members - 1, 2);
    shape = by_levels(kind, {1, leaders, members - 1 - leaders});
    shape.reason = fmt::format("{} teams, whose leaders take work from each other", leaders);
  } else {
    const std::uint32_t upper = root_of(members, 3), leaders = std::min(upper * upper, (members - 1 - upper) / 2);
    shape = by_levels(kind, {1, upper, std::max(1u, leaders), members - 1 - upper - std::max(1u, leaders)});
    shape.reason = fmt::format("a tree of {} managers over {} teams whose leaders take work from each other", upper,
                               std::max(1u, leaders));
  }
  return shape;
}

Shape design_for_sites(StructureKind kind, const std::vector<std::uint32_t>& members, std::uint32_t span,
                       const ManagerCosts& costs) {
  struct SitePlace {
    bool works;
    std::uint32_t level, site, position;  ///< position within the branch of the site
    auto operator<=>(const SitePlace&) const = default;
  };
  std::vector<Shape> branches;
  std::vector<SitePlace> places;  // managers first, by level
  for (std::uint32_t site = 0; site < members.size(); site++) {
    const bool led = members[site] >= kSiteLeast;
    ManagerCosts own = costs;  // A site does its share of the tasks.
    own.tasks *= members[site] / std::accumulate(members.begin(), members.end(), 1.0);
    branches.push_back(led ? design(kind, members[site], span, own) : Shape{});
    for (std::uint32_t i = 0; i < members[site]; i++)
      places.push_back({!led || i >= branches[site].managers, led ? branches[site].level[i] + 1 : 1, site, i});
  }
  std::sort(places.begin(), places.end());
  Shape shape{.kind = kind, .parent = {0}, .level = {0}, .managers = 1, .reason = {}, .site = {0}};
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> numbers;  // by site and position there
  for (const SitePlace& place : places) {
    const bool below_root = place.level == 1;
    numbers[{place.site, place.position}] = shape.members();
    shape.parent.push_back(below_root ? 0 : numbers.at({place.site, branches[place.site].parent[place.position]}));
    shape.level.push_back(place.level);
    shape.site.push_back(place.site);
    shape.managers += !place.works;
    shape.levels = std::max(shape.levels, place.level);
  }
  std::vector<std::uint32_t> reports(shape.members());
  for (std::uint32_t i = 1; i < shape.members(); i++) shape.span = std::max(shape.span, ++reports[shape.parent[i]]);
  shape.reason = fmt::format("{} sites far apart, each under a manager of its own", members.size());
  return shape;
}

}  // namespace conclave
