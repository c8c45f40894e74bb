// conclave sweep export DB: the results as a table, for other programs.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/text/wording.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/settings/settings_table.hpp"
#include "tools/sweep/statistics/comparison.hpp"
#include "tools/sweep/statistics/summary.hpp"
#include "tools/sweep/storage/export.hpp"
#include "tools/sweep/tables/markup_text.hpp"
#include "tools/sweep/tables/paper_table.hpp"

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

  bool is_for_paper() const { return format == "markdown" || format == "latex"; }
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

/// Prints the advice that the console has below its table. Throws UserError if there is no table.
CaptionedTables exported_results(const Store& store, const SweepPlan& plan, const Where& where) {
  ComparedPoints comparison = compare_points(store, plan, where, TableReader::paper);
  if (comparison.tables.empty()) throw UserError("there is no table: no selected run has a metric with a single value");

  for (const std::string& warning : plan.warnings) print_sweep_warning(warning);
  for (const std::string& line : comparison.advice) fmt::print(stderr, "conclave: note: {}\n", line);
  comparison.caption.push_back(comparison.omitted);
  return {std::move(comparison.tables), std::move(comparison.caption)};
}

/// Returns a text such as `runs per point: 5 to 20; first seed: 1`. Only runs with results count, and the text is empty
/// if there are none.
std::string runs_and_seeds_text(const Store& store, const SweepPlan& plan, const Where& where) {
  const SweepSummary summary(store, plan, where, {"verdict"});
  std::set<std::uint64_t> runs, seeds;
  for (const std::size_t point : summary.points) {
    const std::size_t count = summary.statistics.caveats(point).with_results;
    if (count == 0) continue;
    runs.insert(count);
    seeds.insert(plan.first_seed(point));
  }
  if (runs.empty()) return {};

  const auto range = [](const std::set<std::uint64_t>& values) {
    return values.size() == 1 ? std::to_string(*values.begin())
                              : fmt::format("{} to {}", *values.begin(), *values.rbegin());
  };
  return fmt::format("runs per point: {}; first seed: {}", range(runs), range(seeds));
}

/// Returns the lines with which the captions of the results and of the settings begin.
std::vector<std::string> caption_opening(const SweepExportCommand& command, const Store& store, const SweepPlan& plan,
                                         const Where& where) {
  std::vector<std::string> lines{plan.title};
  if (!command.where.empty()) lines.push_back("selection: " + command.where);
  lines.push_back(runs_and_seeds_text(store, plan, where));
  if (!plan.held.empty()) lines.emplace_back("the sweep uses hold, so points take options from their reference point");
  return lines;
}

std::size_t write_paper_tables(const SweepExportCommand& command, const SweepPlan& plan, const CaptionedTables& tables,
                               Output& out) {
  const std::string name = plan.sweep + (command.settings ? "-settings" : "");

  if (command.format == "latex") {
    const std::string latex = latex_tables(tables, name);
    if (const std::string lacking = characters_beyond_pdflatex(latex); !lacking.empty())
      print_sweep_warning(fmt::format(
          "pdflatex lacks these characters by default: {}; replace them, or use XeLaTeX with a font that has them",
          lacking));
    out.write(latex);
  } else {
    out.write(markdown_tables(tables));
  }

  std::size_t rows = 0;
  for (const TextTable& table : tables.tables) rows += table.rows.size() - table.header_rows;
  return rows;
}

void warn_of_other_extension(const SweepExportCommand& command) {
  struct Format {
    std::string option, name;
    std::vector<std::string> extensions;
  };
  const std::vector<Format> formats{{"csv", "CSV", {".csv"}},
                                    {"jsonl", "JSON lines", {".jsonl", ".ndjson"}},
                                    {"markdown", "Markdown", {".md", ".markdown"}},
                                    {"latex", "LaTeX", {".tex"}}};

  const Format& format = *std::ranges::find(formats, command.format, &Format::option);
  const std::string extension = std::filesystem::path(command.output).extension().string();
  if (extension.empty() || extension == ".txt" || std::ranges::count(format.extensions, extension) > 0) return;
  print_sweep_warning(fmt::format("{} holds {}, whatever its extension; --format chooses csv, jsonl, markdown or latex",
                                  command.output, format.name));
}

int execute(const SweepExportCommand& command) {
  const SweepSource source = open_source(command.source, command.database);
  const Store store(source.database, Store::Access::read);
  const SweepPlan plan = source.plan(store);
  const auto settings = command.settings ? std::optional(exported_settings(command, store, plan)) : std::nullopt;
  const ExportOptions options{settings ? points_chosen_by(command.where, plan) : chosen_by(command.where, plan, &store),
                              command.wide, command.times};
  if (command.summary && (command.wide || command.times))
    throw UserError("--summary writes no single runs, so it goes with neither --wide nor --times");
  if (command.wide && command.format == "jsonl")
    print_sweep_warning(fmt::format("--wide has no effect with --format jsonl, which always has one line per {}",
                                    settings ? "point" : "run"));

  std::optional<CaptionedTables> paper;
  if (command.is_for_paper()) {
    if (command.times || (command.wide && !settings))
      throw UserError(
          fmt::format("--format {} writes no single runs, so it goes with neither --wide nor --times", command.format));
    paper = settings ? settings->for_paper() : exported_results(store, plan, options.where);

    const std::vector<std::string> opening = caption_opening(command, store, plan, options.where);
    paper->caption.insert(paper->caption.begin(), opening.begin(), opening.end());
  }

  const auto write = [&](Output& out) {
    const std::size_t rows = paper      ? write_paper_tables(command, plan, *paper, out)
                             : settings ? write_settings_table(command, *settings, out)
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
    warn_of_other_extension(command);
    Output out(command.output);
    const std::size_t rows = write(out);
    fmt::print("{}: {} rows\n", command.output, rows);
  }
  return kExitOk;
}

}  // namespace

void add_sweep_export(const Command& sweep) {
  auto command = std::make_shared<SweepExportCommand>();
  const Command exported = sweep.add("export", "write the results of a sweep as CSV, JSON lines, Markdown or LaTeX");
  exported.option("DB", command->source, "a database, or a sweep file").shipped().required();
  exported.option("--db", command->database, "the sweep file's database (default: results/NAME.sqlite)");
  exported.option("--format", command->format, "csv (the default) or jsonl for data; markdown or latex for the table")
      .one_of({"csv", "jsonl", "markdown", "latex"});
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
      "conclave sweep export loss.yaml --format latex -o loss.tex          the table, for a paper\n"
      "conclave sweep export results/loss.sqlite --format jsonl            without the sweep file");
  exported.runs([command] { return execute(*command); });
}

}  // namespace conclave
