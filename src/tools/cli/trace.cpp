// conclave trace export DIR --format FORMAT [-o FILE]

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/text/join_text.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/recorded_runs.hpp"
#include "simulator/trace/export/exporters.hpp"
#include "simulator/trace/format/trace_reader.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_sources.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct TraceExport {
  std::string folder;
  std::string format;
  std::string output;  ///< empty for the format's own name in the folder, `-` for the standard output
  Duration time_limit = std::chrono::minutes(10);
  FolderCodeOption folder_code;
};

int export_trace(const TraceExport& options) {
  const Exporter* exporter = find_exporter(options.format);
  if (!exporter)
    throw UserError(fmt::format("there is no trace format `{}`\n      = {}", options.format,
                                suggestion(options.format, export_formats())));
  RunSource source{options.folder, {}};
  source.code = options.folder_code.policy(source.is_folder());
  const Scratch scratch;
  std::vector<RecordedRun> runs{RecordedRun{source.path}};
  if (source.is_folder()) runs = recorded_runs({source}, scratch.path(), options.time_limit);
  require_events(runs);
  const fs::path trace = find_trace(runs.front().folder);
  if (options.output == "-") {
    Output out = Output::to_standard_output();
    exporter->write(trace, out);
    out.close();
    return kExitOk;
  }
  const fs::path target =
      options.output.empty() ? fs::path(options.folder) / exporter->file_name : fs::path(options.output);
  if (std::error_code ignored; options.output.empty() && fs::is_symlink(target, ignored))
    throw OutputError(target, "is a link, and the file behind it would be overwritten\n      = name a file with -o");
  check_output(target, OutputKind::other, {trace}, "-o");
  Output out(target);
  const std::uint64_t events = exporter->write(trace, out);
  out.close();
  fmt::print("{}: {} events\n", target.native(), events);
  return kExitOk;
}

}  // namespace

void add_trace(const Command& app) {
  const Command trace = app.add("trace", "convert the trace of a run for other tools");
  trace.asks_for_command();
  const Command command = trace.add("export", "export the trace of a run for Perfetto or ShiViz");
  const auto options = std::make_shared<TraceExport>();
  command.option("folder", options->folder, "the run folder").of("DIR").required();
  command.option("--format", options->format, fmt::format("one of: {}", join_text(export_formats(), ", ")))
      .of("FORMAT")
      .required();
  command
      .option("-o,--output,--out", options->output,
              "the file to write; `-` is standard output (default: a file in the run folder)")
      .of("FILE");
  command.time_limit(options->time_limit);
  options->folder_code.declare(command);
  const std::string examples = R"(conclave trace export results/pbft_4-7 --format perfetto
conclave trace export results/pbft_4-7 --format shiviz -o run.log)";
  trace.examples(examples);
  command.examples(examples);
  command.runs([options] { return export_trace(*options); });
}

}  // namespace conclave
