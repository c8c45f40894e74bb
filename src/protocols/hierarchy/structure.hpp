// The shape of an organisation: how many report to one, over how many levels, and who stands where. Positions are
// numbered level by level from the root, which is 0; those that nobody reports to are the workers' places.
//
// A manager that hands s messages to its reports one after the other, at a cost c each, over links of latency d,
// reaches n members in about (ln n / ln s)(s c + d). That is least where s (ln s - 1) = d / c: about 2.7 where links
// are free, 38 where a link costs as much as a hundred messages. Members are whole, so the integer best is found by
// trying each. A second limit: a manager must keep up with what its reports send it, s < µ / λ.
//
// If each input takes a time h, the span follows the jobs instead. N tasks of the time t, with D on the longest path,
// take W workers on L levels about
//
//   max(N max(t + h, 4 s h / 3) / W, D t) + D L (s c + d)
//
// The first term pays for the members that manage instead of working, and for a lowest manager that cannot keep up with
// its workers while heartbeats take a quarter of its time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"
#include "core/time.hpp"

namespace conclave {

/// `best` is whichever of the first five is expected to be done soonest; `heft` is flat, and every task goes where a
/// schedule made before the job has it (heft.hpp). `given` is the scenario's own chart (root/chart.hpp).
enum class StructureKind { flat, tree, deep, teams, hybrid, best, heft, given };

template <>
struct Choices<StructureKind> {
  static constexpr std::pair<StructureKind, std::string_view> kNames[] = {
      {StructureKind::flat, "flat"},   {StructureKind::tree, "tree"},     {StructureKind::deep, "deep"},
      {StructureKind::teams, "teams"}, {StructureKind::hybrid, "hybrid"}, {StructureKind::best, "best"},
      {StructureKind::heft, "heft"},   {StructureKind::given, "given"}};
};
std::string_view name(StructureKind kind);

/// True if all tasks go to the leaders of teams at once, and these exchange them.
constexpr bool has_teams(StructureKind kind) {
  return kind == StructureKind::teams || kind == StructureKind::hybrid;
}

struct Shape {
  StructureKind kind{};
  std::vector<std::uint32_t> parent;  ///< by position; the root is its own
  std::vector<std::uint32_t> level;
  std::uint32_t span = 0;      ///< most that report to one
  std::uint32_t managers = 0;  ///< positions 0 to managers - 1 are those of managers
  std::uint32_t levels = 0;
  std::string reason;
  std::vector<std::uint32_t> site{};  ///< by position: at which of several sites; empty if they do not matter

  std::uint32_t members() const { return static_cast<std::uint32_t>(parent.size()); }
};

/// What is known of the work of a manager.
struct ManagerCosts {
  Duration latency{};       ///< d: of a message to a report
  Duration message{};       ///< c: of a manager, for each message
  Duration report_every{};  ///< each report is heard from this often; never if 0
  Duration handling{};      ///< h: the time for one input
  double tasks = 0;         ///< N: the tasks of competing jobs, or 0 if their time is unknown
  double task_s = 0;        ///< t: the mean time of a task, in seconds
  std::uint64_t stages = 1;  ///< D: the tasks on the longest path of a job
  std::uint32_t cores = 1;   ///< The number of tasks that a worker runs at once.

  bool follows_jobs() const { return handling > Duration() && tasks > 0; }
};

/// The span that is best among whole ones, and bearable. Requires members >= 2.
std::uint32_t best_span(std::uint32_t members, const ManagerCosts& costs);
/// Time for one message of the root to reach all members of such a tree.
Duration reach_time(std::uint32_t members, std::uint32_t span, const ManagerCosts& costs);

/// The shape for so many members; `span` of 0 means the best. Requires members >= 1, and not `best` or `given`.
Shape design(StructureKind kind, std::uint32_t members, std::uint32_t span, const ManagerCosts& costs);

/// Members of a site at least for it to have a manager of its own.
inline constexpr std::uint32_t kSiteLeast = 4;
/// The shape for members at sites far apart, of which there are so many besides the root: each site is a branch of its
/// own, but the first one if it has less than kSiteLeast.
Shape design_for_sites(StructureKind kind, const std::vector<std::uint32_t>& members, std::uint32_t span,
                       const ManagerCosts& costs);

}  // namespace conclave
