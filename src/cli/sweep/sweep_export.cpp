// conclave sweep export DB: the results as a table, for other programs.

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "sweep/export.hpp"

namespace conclave {

namespace {

struct SweepExportCommand {
  std::string database;
  std::string format = "csv";
  std::string output = "-";
  std::string where;
  bool wide = false;
  bool times = false;
};

int execute(const SweepExportCommand& command) {
  const Store store(database_of(command.database), Store::Access::read);
  const SweepPlan plan = shown_plan(command.database, store);
  const ExportOptions options{chosen_by(command.where, plan.paths), command.wide, command.times};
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
    Output out(command.output);
    const std::size_t rows = write(out);
    fmt::print("{}: {} rows\n", command.output, rows);
  }
  return kExitOk;
}

}  // namespace

void add_sweep_export(const Command& sweep) {
  auto command = std::make_shared<SweepExportCommand>();
  const Command exported = sweep.add("export", "write the results of a sweep as a table");
  exported.option("DB", command->database, "database, or the sweep's file").required();
  exported.option("--format", command->format, "csv or jsonl (default: csv)").one_of({"csv", "jsonl"});
  exported.option("-o,--output", command->output, "where to write it (default: the standard output)");
  exported.option("--where", command->where, "only runs such as 'count >= 7 and status = ok'");
  exported.flag("--wide", command->wide, "CSV: a row for each run, not for each metric of it");
  exported.flag("--times", command->times, "also how long each run took, and where");
  exported.runs([command] { return execute(*command); });
}

}  // namespace conclave
