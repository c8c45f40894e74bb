// conclave sweep export DB: the results as a table, for other programs.

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/text/wording.hpp"
#include "sweep/settings/settings_table.hpp"
#include "sweep/storage/export.hpp"

namespace conclave {

namespace {

struct SweepExportCommand {
  std::string source;
  std::string database;
  std::string format = "csv";
  std::string output = "-";
  std::string where;
  bool wide = false;
  bool times = false;
  bool summary = false;
  bool settings = false;
};

/// Says which points lack settings. Throws UserError if all do.
SettingsTable exported_settings(const SweepExportCommand& command, const Store& store, const SweepPlan& plan) {
  if (command.summary || command.times)
    throw UserError("--settings writes no results, so it goes with neither --summary nor --times");
  SettingsTable table(store, plan, points_chosen_by(command.where, plan));
  if (table.missing_points() > 0 && table.empty())
    throw UserError(
        "no selected point has stored settings\n      = `sweep run` stores them with a point's first repetition, "
        "which versions up to 0.11 did not");
  if (table.missing_points() > 0)
    print_sweep_warning(fmt::format("the table omits {} whose first repetition is not done or has no results",
                                    counted(table.missing_points(), "point")));
  return table;
}

std::size_t write_settings_table(const SweepExportCommand& command, const SettingsTable& table, Output& out) {
  if (command.format != "csv") return table.write_json_lines(out);
  return command.wide ? table.write_wide(out) : table.write_long(out);
}

int execute(const SweepExportCommand& command) {
  const SweepSource source = open_source(command.source, command.database);
  const Store store(source.database, Store::Access::read);
  const SweepPlan plan = source.plan(store);
  const auto settings = command.settings ? std::optional(exported_settings(command, store, plan)) : std::nullopt;
  const ExportOptions options{settings ? Where() : chosen_by(command.where, plan, &store), command.wide, command.times};
  if (command.summary && (command.wide || command.times))
    throw UserError("--summary writes no single runs, so it goes with neither --wide nor --times");
  if (command.wide && command.format != "csv")
    print_sweep_warning(fmt::format("--wide has no effect with --format jsonl, which always has one line per {}",
                                    settings ? "point" : "run"));
  const auto write = [&](Output& out) {
    const std::size_t rows = settings ? write_settings_table(command, *settings, out)
                             : command.summary
                                 ? export_summary(store, plan, options.where, command.format == "csv", out)
                             : command.format == "csv" ? export_csv(store, plan, options, out)
                                                       : export_json_lines(store, plan, options, out);
    out.close();
    return rows;
  };
  if (command.output == "-") {
    Output out = Output::to_standard_output();
    write(out);
  } else {
    check_sweep_output(command.output, source, store, plan, "--output");
    const std::string extension = std::filesystem::path(command.output).extension().string();
    const bool csv = command.format == "csv";
    const bool fits = csv ? extension == ".csv" : extension == ".jsonl" || extension == ".ndjson";
    if (!fits && !extension.empty() && extension != ".txt")
      print_sweep_warning(fmt::format("{} holds {}, whatever its extension; --format chooses csv or jsonl",
                                      command.output, csv ? "CSV" : "JSON lines"));
    Output out(command.output);
    const std::size_t rows = write(out);
    fmt::print("{}: {} rows\n", command.output, rows);
  }
  return kExitOk;
}

}  // namespace

void add_sweep_export(const Command& sweep) {
  auto command = std::make_shared<SweepExportCommand>();
  const Command exported = sweep.add("export", "write the results of a sweep as CSV or JSON lines");
  exported.option("DB", command->source, "a database, or a sweep file").shipped().required();
  exported.option("--db", command->database, "the sweep file's database (default: results/NAME.sqlite)");
  exported.option("--format", command->format, "csv or jsonl (default: csv)").one_of({"csv", "jsonl"});
  exported.option("-o,--output", command->output, "file to write (default: standard output)");
  exported.option("--where", command->where, "select runs, for example 'count >= 7 and status = ok'");
  exported.flag("--wide", command->wide, "write one CSV row per run instead of one per metric");
  exported.flag("--times", command->times, "add the wall-clock time and the host of each run");
  exported.flag("--summary", command->summary,
                "write the estimates over seeds, with their intervals and paired differences");
  exported.flag("--settings", command->settings,
                "write the settings of each point and their origin; with --wide, one column per point");
  exported.examples(
      "conclave sweep export loss.yaml --wide -o loss.csv                  one row per run\n"
      "conclave sweep export loss.yaml --where 'failed_check = agreement'  only runs that violate agreement\n"
      "conclave sweep export loss.yaml --settings --wide                   a table of parameters\n"
      "conclave sweep export results/loss.sqlite --format jsonl            without the sweep file");
  exported.runs([command] { return execute(*command); });
}

}  // namespace conclave
