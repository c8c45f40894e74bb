// conclave sweep status DB: how far a sweep is. It can be asked while the sweep goes on.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/json.hpp"
#include "process/shell_word.hpp"
#include "sweep/cluster/sweep_submission.hpp"
#include "sweep/store.hpp"
#include "sweep/sweep_known.hpp"
#include "sweep/where.hpp"

namespace conclave {

namespace {

struct SweepStatusCommand {
  std::string database;
  std::string where;
  bool json = false;
};

struct Counts {
  std::map<std::string, std::size_t> by_status;
  std::size_t runs = 0;
  std::size_t checks_failed = 0;
  std::vector<std::size_t> of_point;

  void add(const RunRecord& run) {
    runs++;
    by_status[run.status]++;
    of_point[run.point]++;
    checks_failed += run.verdict == "fail";
  }
};

/// How far the parts are that were given to a cluster.
struct Parts {
  std::uint32_t count = 0;
  std::size_t done = 0, running = 0, waiting = 0;
  std::set<std::uint32_t> lost;  ///< neither done nor in the queue
  bool taken_back = false;       ///< by `cancel`: then they are not lost
  std::string to_merge;          ///< the folder with what the database has not, if nobody is to merge it
};

struct Standing {
  SweepPlan plan;
  Counts counts;
  std::size_t other_runs = 0;
  std::optional<Parts> parts;
};

Standing standing_of_database(const SweepStatusCommand& command) {
  const Store store(database_of(command.database), Store::Access::read);
  Standing standing{.plan = shown_plan(command.database, store), .other_runs = store.other_runs()};
  const SweepPlan& plan = standing.plan;
  const Where where = chosen_by(command.where, plan.paths);
  standing.counts.of_point.resize(plan.points.size());
  store.each_run([&](RunRecord&& run) {
    if (plan.has_seed(run.seed) && where.has(plan.points[run.point], run)) standing.counts.add(run);
  });
  return standing;
}

/// What the parts have found so far counts too.
Standing standing_of_submission(const SweepStatusCommand& command, const Submission& submission) {
  const auto campaign = load_campaign(command.database);
  if (!campaign) throw UserError(fmt::format("{} tells no sweep", command.database));
  const std::filesystem::path database = database_of(command.database);
  Standing standing{.plan = campaign->plan};
  standing.counts.of_point.resize(standing.plan.points.size());
  KnownRuns known(*campaign);
  known.read_database(database);
  const std::size_t merged = known.runs().size();
  known.read_journals(find_journals(submission.journals, campaign->sweep.name));
  const Where where = chosen_by(command.where, standing.plan.paths);
  for (const auto& [place, run] : known.runs())
    if (standing.plan.has_seed(run.seed) && where.has(standing.plan.points[run.point], run)) standing.counts.add(run);

  const QueuedParts queued = queued_parts(submission);
  const std::set<std::uint32_t> open = open_parts(*campaign, known, submission.parts, false);
  Parts parts{.count = submission.parts, .done = submission.parts - open.size()};
  parts.taken_back = submission.arrays.empty();
  for (const std::uint32_t part : open) {
    if (queued.running.contains(part)) {
      parts.running++;
    } else if (queued.waiting.contains(part)) {
      parts.waiting++;
    } else {
      parts.lost.insert(part);
    }
  }
  if (!queued.merging && known.runs().size() > merged) parts.to_merge = submission.journals;
  standing.parts = std::move(parts);
  return standing;
}

void print_parts(const Parts& parts, const SweepStatusCommand& command) {
  fmt::print("{} parts: {} done, {} running, {} waiting, {} {}\n", parts.count, parts.done, parts.running,
             parts.waiting, parts.lost.size(), parts.taken_back ? "taken back" : "lost");
  const std::string file = shell_word(command.database);
  if (!parts.lost.empty()) fmt::print("      = `{} sweep submit {}` does what is missing\n", program_name(), file);
  if (!parts.to_merge.empty() && parts.running + parts.waiting == 0)
    fmt::print("      = `{} sweep merge {} {}` brings into the database what the parts have found\n", program_name(),
               shell_word(database_of(command.database).string()), shell_word(parts.to_merge));
}

int execute(const SweepStatusCommand& command) {
  const auto submission =
      is_sweep_file(command.database) ? read_submission(database_of(command.database)) : std::nullopt;
  const Standing standing = submission ? standing_of_submission(command, *submission) : standing_of_database(command);
  const auto& [plan, counts, other_runs, parts] = standing;
  const auto [least, most] = std::minmax_element(counts.of_point.begin(), counts.of_point.end());
  const auto touched =
      std::count_if(counts.of_point.begin(), counts.of_point.end(), [](auto runs) { return runs > 0; });
  if (command.json) {
    nlohmann::ordered_json status{{"sweep", plan.sweep},
                                  {"points", plan.points.size()},
                                  {"points_with_runs", touched},
                                  {"runs", counts.runs},
                                  {"by_status", counts.by_status},
                                  {"checks_failed", counts.checks_failed},
                                  {"runs_per_point_least", *least},
                                  {"runs_per_point_most", *most},
                                  {"other_runs", other_runs}};
    if (parts)
      status["parts"] = {{"count", parts->count},
                         {"done", parts->done},
                         {"running", parts->running},
                         {"waiting", parts->waiting},
                         {parts->taken_back ? "taken_back" : "lost", parts->lost}};
    fmt::print("{}\n", json_line(status));
    return kExitOk;
  }
  fmt::print("{}: {} of {} points have runs, from {} to {} each\n", plan.title, touched, plan.points.size(), *least,
             *most);
  for (const auto& [status, runs] : counts.by_status) fmt::print("  {:>8}  {}\n", runs, status);
  if (counts.checks_failed > 0) fmt::print("  {:>8}  with failed checks\n", counts.checks_failed);
  if (other_runs > 0)
    fmt::print("  {:>8}  of other programs, scenarios, metrics or points: kept, not shown\n", other_runs);
  if (parts) print_parts(*parts, command);
  return kExitOk;
}

}  // namespace

void add_sweep_status(const Command& sweep) {
  auto command = std::make_shared<SweepStatusCommand>();
  const Command status = sweep.add("status", "how far a sweep is");
  status.option("DB", command->database, "database, or the sweep's file").required();
  status.option("--where", command->where, "only runs such as 'count >= 7 and status = ok'");
  status.flag("--json", command->json, "print one JSON object");
  status.runs([command] { return execute(*command); });
}

}  // namespace conclave
