// conclave sweep export DB: the results as a table, for other programs.

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "run/output_guard.hpp"
#include "sweep/cluster/submission.hpp"
#include "sweep/export.hpp"
#include "sweep/run_inputs.hpp"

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
};

void check_export_target(const std::string& target, const SweepSource& source, const Store& store,
                         const SweepPlan& plan) {
  InputPaths inputs = source.campaign ? paths_of(*source.campaign->inputs) : InputPaths();
  inputs.insert(inputs.end(), {source.database, submission_file(source.database)});
  for (const RunInput& input : store.run_inputs()) inputs.push_back(RunInputs(plan).path_of(input));
  check_output(target, OutputKind::other, inputs, "--output");
  if (!source.campaign && !plan.points.empty())
    check_output_of({plan.provenance.scenario}, {.set = plan.settings(plan.points.front())}, target, "--output");
}

int execute(const SweepExportCommand& command) {
  const SweepSource source = open_source(command.source, command.database);
  const Store store(source.database, Store::Access::read);
  const SweepPlan plan = source.plan(store);
  const ExportOptions options{chosen_by(command.where, plan.paths), command.wide, command.times};
  if (command.wide && command.format != "csv")
    print_sweep_warning("--wide has no effect with --format jsonl, which always has one line per run");
  const auto write = [&](Output& out) {
    const std::size_t rows =
        command.format == "csv" ? export_csv(store, plan, options, out) : export_json_lines(store, plan, options, out);
    out.close();
    return rows;
  };
  if (command.output == "-") {
    Output out = Output::to_standard_output();
    write(out);
  } else {
    check_export_target(command.output, source, store, plan);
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
  exported.examples(
      "conclave sweep export loss.yaml --wide -o loss.csv                  one row per run\n"
      "conclave sweep export loss.yaml --where 'failed_check = agreement'  only runs that violate agreement\n"
      "conclave sweep export results/loss.sqlite --format jsonl            without the sweep file");
  exported.runs([command] { return execute(*command); });
}

}  // namespace conclave
