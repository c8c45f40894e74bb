// conclave sweep status DB: how far a sweep is. It can be asked while the sweep goes on.

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/shell_word.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/sensitivity/ranking.hpp"
#include "tools/sweep/settings/setting_differences.hpp"
#include "tools/sweep/statistics/summary.hpp"
#include "tools/sweep/storage/status.hpp"

namespace conclave {

namespace {

struct SweepStatusCommand {
  std::string source;
  std::string database;
  std::string where;
  bool json = false;
};

void print_task_log(std::uint32_t part, const SlurmLog& log) {
  if (log.state == SlurmLog::State::missing) {
    fmt::print("  part {} is lost, and has no log {}: it never started, or its node cannot write there\n", part,
               log.path);
    return;
  }

  fmt::print("  part {} is lost; its log is {}\n", part, log.path);
  if (!log.slurm_line.empty() && log.slurm_line != log.last_line) fmt::print("    {}\n", log.slurm_line);
  if (!log.last_line.empty()) fmt::print("    {}\n", log.last_line);
}

void print_reasons(const PartsStatus& parts) {
  for (const auto& [reason, waiting] : parts.waiting_for)
    fmt::print("  {} {}, for Slurm's reason {}\n", waiting.size() == 1 ? "part" : "parts",
               ranges_of(waiting) + (waiting.size() == 1 ? " waits" : " wait"), reason);
  if (!parts.merge_waits_for.empty())
    fmt::print("  the merge job waits, for Slurm's reason {}\n", parts.merge_waits_for);

  constexpr std::size_t kLogsShown = 3;
  auto log = parts.logs.begin();
  for (std::size_t shown = 0; log != parts.logs.end() && shown < kLogsShown; ++log, shown++)
    print_task_log(log->first, log->second);
  if (log != parts.logs.end())
    fmt::print("  `--json` also has the logs of {}\n", counted(parts.logs.size() - kLogsShown, "further part"));

  if (!parts.other_folder.empty())
    fmt::print("      = with `--chdir`, tasks look for the sweep and its results from {}; `--reset-options` drops it\n",
               parts.other_folder);
}

nlohmann::ordered_json parts_json(const PartsStatus& parts) {
  nlohmann::ordered_json json{{"count", parts.count},
                              {"done", parts.done},
                              {"running", parts.running},
                              {"waiting", parts.waiting},
                              {parts.cancelled ? "taken_back" : "lost", parts.lost}};
  if (!parts.waiting_for.empty()) json["waiting_for"] = parts.waiting_for;
  if (!parts.merge_waits_for.empty()) json["merge_waits_for"] = parts.merge_waits_for;
  for (const auto& [part, log] : parts.logs)
    json["logs"].push_back({{"part", part},
                            {"path", log.path},
                            {"found", log.state == SlurmLog::State::found},
                            {"last_line", log.last_line},
                            {"slurm_line", log.slurm_line}});
  return json;
}

void print_parts(const PartsStatus& parts, const SweepStatusCommand& command) {
  const char* missing = parts.cancelled ? "taken back" : parts.edited ? "not submitted" : "lost";
  fmt::print("{} parts: {} done, {} running, {} waiting, {} {}\n", parts.count, parts.done, parts.running,
             parts.waiting, parts.lost.size(), missing);
  print_reasons(parts);
  if (parts.edited) fmt::print("      = the sweep, an input file or the program has changed since the submission\n");
  const std::string submit = fmt::format("{} sweep submit {}{}", program_name(), shell_word(command.source),
                                         command.database.empty() ? "" : " --db " + shell_word(command.database));
  if (!parts.lost.empty()) {
    fmt::print("      = `{}` does the missing runs\n", submit);
  } else if (parts.needs_merge) {
    fmt::print("      = the database is not up to date: `{}` merges the finished runs into it\n", submit);
  }
}

/// A database does not record its sweep file, so the command for new runs needs that file to be given.
void print_other_release(const SweepPlan& plan, const SweepStatusCommand& command) {
  if (plan.provenance.version == CONCLAVE_VERSION) return;
  fmt::print("Conclave {} did these runs, and this is version {}\n", plan.provenance.version, CONCLAVE_VERSION);
  if (!is_sweep_file(command.source)) return;

  std::filesystem::path other = source_database(command.source, command.database);
  other.replace_filename(other.stem().string() + "-again.sqlite");
  fmt::print("      = for new runs beside them: {} sweep run {} --db {}\n", program_name(), shell_word(command.source),
             shell_word(other.string()));
}

nlohmann::ordered_json precision_json(const std::vector<PointPrecision>& points) {
  using Entry = nlohmann::ordered_json;
  Entry list = Entry::array();
  for (const auto& [point, runs, precision] : points) {
    const std::optional<double> relative = precision.relative();
    list.push_back({{"point", point},
                    {"runs", runs},
                    {"values", precision.values},
                    {"mean", precision.estimate ? Entry(precision.estimate->mean) : Entry()},
                    {"half_width", precision.estimate ? Entry(precision.estimate->half_width) : Entry()},
                    {"rel_ci", relative ? Entry(*relative) : Entry()},
                    {"all_equal", precision.all_equal},
                    {"reached", precision.reached}});
  }
  return list;
}

nlohmann::ordered_json topics_json(const VerdictTally::Counts& topics) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& [key, topic] : topics)
    list.push_back({{"kind", topic.name}, {"runs", topic.runs}, {"example", topic.text}});
  return list;
}

/// `store` has the plan's results, or is null.
void print_status(const SweepStatus& status, const SweepPlan& plan, const Store* store, const Where& where,
                  const SweepStatusCommand& command) {
  const RunTally& tally = status.tally;
  const auto [least, most] = std::minmax_element(status.runs_of_point.begin(), status.runs_of_point.end());
  const auto touched =
      std::count_if(status.runs_of_point.begin(), status.runs_of_point.end(), [](auto runs) { return runs > 0; });
  if (!command.json) {
    fmt::print("{}: {} of {} points have runs, from {} to {} each\n", plan.title, touched, plan.points.size(), *least,
               *most);
    fmt::print("{}\n", status.progress.text());
    print_other_release(plan, command);
    if (store) fmt::print("{}", sweep_answer_text(*store, plan, where));
    print_plan_notes(plan);
    for (const auto& [name, runs] : tally.by_status) fmt::print("  {:>8}  {}\n", runs, name);
    print_checks_and_warnings(tally, plan);
    if (status.other_runs > 0)
      fmt::print("  {:>8}  of other programs, inputs, metrics or points: kept, not shown\n", status.other_runs);
    print_precision(status.precision, plan);
    if (status.parts) print_parts(*status.parts, command);
    return;
  }
  std::map<std::string, std::uint64_t> by_check, by_vacuous_check, by_expectation;
  for (const auto& [name, count] : tally.violated) by_check[name] = count.runs;
  for (const auto& [name, count] : tally.vacuous) by_check[name] += by_vacuous_check[name] = count.runs;
  for (const auto& [name, count] : tally.missed_expectations) by_expectation[name] = count.runs;
  nlohmann::ordered_json json{{"sweep", plan.sweep},
                              {"version", plan.provenance.version},
                              {"points", plan.points.size()},
                              {"points_with_runs", touched},
                              {"runs", tally.runs},
                              {"by_status", tally.by_status},
                              {"checks_failed", tally.with_failed_checks()},
                              {"by_failed_check", by_check},
                              {"by_vacuous_check", by_vacuous_check},
                              {"with_missed_expectations", tally.with_missed_expectations},
                              {"by_missed_expectation", by_expectation},
                              {"with_warnings", tally.with_warnings},
                              {"by_warning", tally.by_warning},
                              {"warning_kinds", topics_json(tally.warnings)},
                              {"with_notes", tally.with_notes},
                              {"by_note", tally.by_note},
                              {"note_kinds", topics_json(tally.notes)},
                              {"notes", plan.notes},
                              {"warnings", plan.warnings},
                              {"runs_per_point_least", *least},
                              {"runs_per_point_most", *most},
                              {"other_runs", status.other_runs}};
  const RunProgress& progress = status.progress;
  json["runs_done"] = progress.done;
  json["runs_planned"] = progress.unknown ? nlohmann::ordered_json() : nlohmann::ordered_json(progress.planned);
  json["complete"] = progress.unknown ? nlohmann::ordered_json() : nlohmann::ordered_json(progress.complete());
  if (plan.until) json["precision"] = precision_json(status.precision.points(plan));
  if (status.parts) json["parts"] = parts_json(*status.parts);
  if (store) json["setting_notes"] = setting_notes(*store, plan, where);
  if (store && names_its_metrics(plan)) json.update(SweepSummary(*store, plan, where).json());
  if (auto ranking = store ? ranking_json(*store, plan) : nullptr; !ranking.is_null())
    json["sensitivity"] = std::move(ranking);
  fmt::print("{}\n", json_line(json));
}

int execute(const SweepStatusCommand& command) {
  const SweepSource source = open_source(command.source, command.database);
  if (const auto submission = read_submission(source.database); submission && source.campaign) {
    const SweepPlan& plan = source.campaign->plan;
    const Where where = chosen_by(command.where, plan);
    if (const auto status = status_of_submission(*source.campaign, source.database, *submission, where)) {
      std::optional<Store> merged;
      if (std::error_code failed; std::filesystem::exists(source.database, failed))
        merged.emplace(source.database, Store::Access::read);
      const bool is_current = merged && merged->has_plan() &&
                              merged->plan().provenance.campaign() == plan.provenance.campaign() &&
                              plan_difference(*source.campaign, merged->plan()).empty();
      print_status(*status, plan, is_current ? &*merged : nullptr, where, command);
      return kExitOk;
    }
  }
  const Store store(source.database, Store::Access::read);
  const SweepPlan plan = source.plan(store);
  const Where where = chosen_by(command.where, plan, &store);
  print_status(status_of_database(store, plan, where), plan, &store, where, command);
  return kExitOk;
}

}  // namespace

void add_sweep_status(const Command& sweep) {
  auto command = std::make_shared<SweepStatusCommand>();
  const Command status = sweep.add("status", "show the progress, failed checks, warnings and means of a sweep");
  status.option("DB", command->source, "a database, or a sweep file").shipped().required();
  status.option("--db", command->database, "the sweep file's database (default: results/NAME.sqlite)");
  status.option("--where", command->where, "select runs, for example 'count >= 7 and status = ok'");
  status.flag("--json", command->json, "print one JSON object");
  status.examples(
      "conclave sweep status loss.yaml                     also shows the jobs of a submitted sweep\n"
      "conclave sweep status results/loss.sqlite --json    for scripts, without the sweep file");
  status.runs([command] { return execute(*command); });
}

}  // namespace conclave
