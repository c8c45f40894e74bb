// conclave trace export DIR --format FORMAT [-o FILE]

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/run/trials/recorded_runs.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/trace/export/exporters.hpp"
#include "simulator/trace/format/trace_reader.hpp"
#include "simulator/trace/results/own_files.hpp"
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

/// The index of the latest export in a format; see own_files.hpp.
fs::path export_index(const TraceExport& options) {
  return fs::path(options.folder) / (".conclave-" + options.format);
}

fs::path default_export_name(const TraceExport& options, const Exporter& exporter) {
  const fs::path usual = fs::path(options.folder) / exporter.file_name;
  const auto is_available = [&](const fs::path& name) { return is_free_or_listed(name, export_index(options)); };
  fs::path chosen = first_available_name(usual, is_available);
  note_other_name(usual, chosen);
  return chosen;
}

/// A folder from somebody else can have a link in place of the index, and Output would follow it.
void record_export(const TraceExport& options, const fs::path& target) {
  fs::remove(export_index(options));
  write_file(export_index(options), index_line(target));
}

/// Reads the folder's scenario as data, so none of its code runs. Returns 0 for a file that cannot be read, which the
/// repetition of the run then reports.
std::uint64_t agents_in_stored_scenario(const fs::path& folder) try {
  Diagnostics ignored;
  const std::optional<Value> document =
      parse_yaml(*read_input(folder / "scenario.yaml", InputKind::yaml).text, ignored);
  const Value* groups = document ? document->find("agents") : nullptr;
  if (!groups) return 0;

  std::uint64_t agents = 0;
  for (const Value& group : groups->items) agents += option_in<std::uint32_t>(&group, "count").value_or(1);
  return agents;
} catch (const InputError&) {
  return 0;
}

int export_trace(const TraceExport& options) {
  const Exporter* exporter = find_exporter(options.format);
  if (!exporter)
    throw UserError(fmt::format("there is no trace format `{}`\n      = {}", options.format,
                                suggestion(options.format, export_formats())));
  RunSource source{options.folder, {}};
  source.code = options.folder_code.policy(source.is_folder());
  if (exporter->check_agents && source.is_folder() && !has_trace_file(source.path))
    exporter->check_agents(source.path, agents_in_stored_scenario(source.path));
  hear_interrupts();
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
  const bool has_default_name = options.output.empty();
  const fs::path target = has_default_name ? default_export_name(options, *exporter) : fs::path(options.output);
  check_output(target, OutputKind::other, {trace}, "-o");
  Output out(target);
  const std::uint64_t events = exporter->write(trace, out);
  out.close();
  if (has_default_name) record_export(options, target);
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
