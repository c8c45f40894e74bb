// conclave report SOURCE [OTHER]: a page that explains a run or a sweep, or shows where two runs diverge.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/scenario_text.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_sources.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/report/causality/event_packer.hpp"
#include "tools/report/page/report_page.hpp"
#include "tools/report/sweeps/sweep_report.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr const char* kUsualReportFile = "report.html";
/// A report is only a view of results that stay, so that of any run may replace that of another.
constexpr std::string_view kOriginOfReports = "report";

struct ReportCommand {
  RunSourceOptions runs;
  std::vector<std::string> more;  ///< sweeps after the second
  std::string output;
  bool has_default_name = false;
  std::string database;
  std::string figure;
  std::string from;
  std::string until;
  CauseRunsOption cause_runs;
};

/// The arguments of `conclave run` that reproduce the run.
std::string arguments_of(const RunSource& source) {
  if (source.is_folder()) return shell_word((source.path / "scenario.yaml").lexically_normal().string());
  std::string text = shell_word(source.path.string());
  if (source.overrides.seed) text += fmt::format(" --seed {}", *source.overrides.seed);
  for (const std::string& change : source.overrides.set) text += " --set " + shell_word(change);
  return text;
}

/// Requires a source that has been run.
Value stated_scenario_of(const RunSource& source) {
  if (source.is_folder()) return {};
  return ScenarioText(*read_input(source.path, InputKind::yaml).text, source.path).stated(source.overrides);
}

bool is_drawing(const ReportCommand& command) {
  return fs::path(command.output).extension() == ".svg" || !command.from.empty() || !command.until.empty();
}

/// Throws UserError.
std::optional<TimeFrame> frame_of(const ReportCommand& command) {
  if (command.from.empty() && command.until.empty()) return std::nullopt;
  TimeFrame frame;
  for (const auto& [written, value] :
       {std::pair(&command.from, &frame.from), std::pair(&command.until, &frame.until)}) {
    if (written->empty()) continue;
    if (const auto error = conclave::parse(*written, *value))  // The qualification excludes std::chrono::parse.
      throw UserError(fmt::format("`{}`: {}\n      = {}", *written, error->problem, error->expected));
  }
  return frame;
}

bool names_sweep(const std::string& source) {
  const FileKind kind = file_kind(source);
  return kind == FileKind::database || kind == FileKind::sweep ||
         (kind == FileKind::other && fs::path(source).extension() == ".sqlite");
}

/// The sweeps that the command names, by their files or their databases; none if it names runs. Throws UserError.
std::vector<SweepSource> sweeps_named(const ReportCommand& command) {
  const RunSourceOptions& runs = command.runs;
  std::vector<std::string> names{runs.first};
  if (!runs.second.empty()) names.push_back(runs.second);
  names.insert(names.end(), command.more.begin(), command.more.end());

  const auto sweep = std::find_if(names.begin(), names.end(), names_sweep);
  if (sweep == names.end() && names.size() > 2)
    throw UserError(fmt::format("a report compares two runs at most, and {} are named", names.size()));
  if (!command.database.empty() && (sweep == names.end() || names.size() > 1))
    throw UserError("--db goes with one sweep file");
  if (sweep == names.end() && !command.figure.empty())
    throw UserError(fmt::format("--figure applies to sweeps, and {} is not one", runs.first));
  if (sweep == names.end()) return {};

  if (const auto other = std::find_if_not(names.begin(), names.end(), names_sweep); other != names.end())
    throw UserError(
        fmt::format("a report shows either runs or sweeps, and {} is a sweep but {} is not", *sweep, *other));
  if (!runs.set.empty() || !runs.set_second.empty() || runs.seed)
    throw UserError(fmt::format("--set, --set-b and --seed apply to scenarios, and {} is a sweep", runs.first));
  if (frame_of(command))
    throw UserError(fmt::format("--from and --until apply to runs, and {} is a sweep", runs.first));
  if (!command.figure.empty() && !is_drawing(command) && command.output != "-")
    throw UserError("--figure draws SVG, and a page has all figures; use -o FILE.svg");

  std::vector<SweepSource> sweeps;
  sweeps.reserve(names.size());
  for (const std::string& name : names) sweeps.push_back(open_source(name, command.database));
  return sweeps;
}

/// Opens the sweeps' results, and checks that the output is none of their files.
std::vector<StoredSweep> stored_sweeps(const ReportCommand& command, const std::vector<SweepSource>& sweeps) {
  std::vector<StoredSweep> stored;
  for (const SweepSource& sweep : sweeps) {
    const Store store(sweep.database, Store::Access::read);
    stored.push_back({sweep.database, sweep.plan(store)});  // rejects the results of another version of the sweep file
    if (command.output != "-") check_sweep_output(command.output, sweep, store, stored.back().plan, "-o");
  }
  return stored;
}

void write_sweeps(const ReportCommand& command, const std::vector<StoredSweep>& sweeps, Output& out) {
  if (!is_drawing(command) && command.figure.empty()) return write_page(report_of_sweeps(sweeps), out);

  const std::vector<std::string> names = figure_names(sweeps);
  const std::string wanted = command.figure.empty() ? fs::path(command.output).stem().string() : command.figure;
  const auto found = std::ranges::find(names, wanted);
  if (found == names.end() && !command.figure.empty())
    throw UserError(fmt::format("the sweep has no figure `{}`\n      = {}", wanted,
                                names.empty() ? "declare it under `figures`" : suggestion(wanted, names)));
  if (found == names.end() && names.size() > 1)
    fmt::print(stderr, "conclave: note: this is the first figure; --figure selects among {}\n", join_text(names, ", "));

  const SweepDrawing drawing = figure_of_sweeps(sweeps, found == names.end() ? 0 : found - names.begin());
  for (const std::string& omission : drawing.omissions) fmt::print(stderr, "conclave: note: {}\n", omission);
  out.write(drawing.svg + "\n");
  out.close();
}

void write_runs(const ReportCommand& command, const std::vector<RunSource>& sources, Output& out) {
  if (is_drawing(command) && sources.size() > 1)
    throw UserError("an SVG drawing shows one run; to compare two, name an HTML file and omit --from and --until");
  const std::optional<TimeFrame> frame = frame_of(command);

  // A run whose trace was switched off can be too long to repeat, and its page does without one.
  const RunSource& only = sources.front();
  const bool needs_trace = sources.size() > 1 || is_drawing(command);
  if (!needs_trace && only.is_folder() && !has_omitted_trace(only.path))
    return write_page(report_of_run({only.path, arguments_of(only)}), out);

  const Scratch scratch;
  // Runs without a trace cost little beside the report, so their events are not limited.
  const CauseBudget budget = command.cause_runs.budget({.events = std::nullopt});
  const bool packs = sources.size() == 1;  // two runs are compared by their traces
  // Only a stored run tells beforehand how large it is, and whether it passes.
  const std::uint64_t vote_share = !needs_trace && only.is_folder() ? vote_share_for_page(only.path) : 1;
  const TraceSubstitute::Make packer = [vote_share](std::string header, const Roster& roster) {
    return make_event_packer(std::move(header), roster, vote_share);
  };
  const std::vector<RecordedRun> runs =
      recorded_runs(sources, scratch.path(), command.runs.time_limit, frame ? std::nullopt : std::optional(budget),
                    packs ? packer : nullptr);
  if (needs_trace) require_events(runs);

  const auto& [folder, unrepeatable] = runs.front();
  RunResults first{folder, arguments_of(only), packs && folder != only.path};
  if (unrepeatable) {
    fmt::print(stderr, "conclave: warning: the page has no trace, because {}\n", unrepeatable->message());
    first.not_repeated = unrepeatable->reason;
  }

  if (sources.size() > 1) {
    first.stated = stated_scenario_of(only);
    const RunResults second{.folder = runs.back().folder,
                            .scenario = arguments_of(sources.back()),
                            .stated = stated_scenario_of(sources.back())};
    return write_page(report_of_two(first, second), out);
  }
  if (!is_drawing(command)) return write_page(report_of_run(first), out);
  out.write(picture_of_run(first, frame));
  out.write("\n");
  out.close();
}

void choose_default_name(ReportCommand& command) {
  const auto is_available = [](const fs::path& name) { return is_free_or_sealed(name, kOriginOfReports); };
  command.output = first_available_name(kUsualReportFile, is_available);
  command.has_default_name = true;
  note_other_name(kUsualReportFile, command.output);
}

int execute(const ReportCommand& command) {
  const fs::path extension = fs::path(command.output).extension();
  for (const char* picture : {".pdf", ".eps", ".png"})
    if (extension == picture)
      throw UserError(fmt::format(
          "-o {0}: a report is HTML or SVG\n      = write -o {1}, and convert it: rsvg-convert -f {2} -o {0} {1}",
          shell_word(command.output), shell_word(fs::path(command.output).replace_extension(".svg").string()),
          picture + 1));

  const std::vector<SweepSource> sweeps = sweeps_named(command);
  const std::vector<RunSource> sources = command.runs.sources();
  const bool to_file = command.output != "-";
  const std::vector<StoredSweep> stored = stored_sweeps(command, sweeps);
  if (sweeps.empty() && to_file)
    for (const RunSource& source : sources) check_output_of({source.path}, source.overrides, command.output, "-o");
  const bool repeats = sweeps.empty() && !frame_of(command) && !std::ranges::all_of(sources, &RunSource::is_folder);
  if (command.cause_runs.given() && !repeats)
    fmt::print(stderr, "conclave: warning: --cause-runs has no effect, because no scenario is run and explained\n");

  hear_interrupts();
  Output out = to_file ? Output(command.output) : Output::to_standard_output();
  if (sweeps.empty()) {
    write_runs(command, sources, out);
  } else {
    write_sweeps(command, stored, out);
  }
  if (command.has_default_name) seal_file(command.output, kOriginOfReports);

  if (to_file && !is_drawing(command) && !extension.empty() && extension != ".html" && extension != ".htm")
    fmt::print(stderr, "conclave: warning: {} holds HTML, whatever its extension; use -o FILE.html or -o FILE.svg\n",
               command.output);
  if (to_file && is_drawing(command) && extension != ".svg")
    fmt::print(stderr, "conclave: warning: {} holds SVG, because --from and --until draw a diagram; use -o FILE.svg\n",
               command.output);
  if (to_file) fmt::print("{}\n", command.output);
  return kExitOk;
}

}  // namespace

void add_report(const Command& app) {
  auto command = std::make_shared<ReportCommand>();
  const Command report = app.add("report", "write an HTML page or SVG diagram that explains a run or a sweep");
  report.option("SOURCE", command->runs.first, "a run folder, a scenario to run, a sweep file or a sweep database")
      .shipped()
      .required();
  report
      .option("OTHER", command->runs.second,
              "a second run, to show where it diverges from the first; or a second sweep")
      .shipped();
  report.option("MORE", command->more, "further sweeps to plot with the first two");
  report
      .option("-o,--output,--out", command->output,
              "the file to write: HTML, or SVG if it ends in .svg; `-` is standard output (default: report.html)")
      .of("FILE");
  report
      .option("--figure", command->figure,
              "the sweep's figure to draw as SVG (default: the one named as FILE, or the first)")
      .of("NAME");
  report.option("--db", command->database, "the sweep file's database (default: results/NAME.sqlite)");
  report.option("--from", command->from, "draw every message sent from this time on, as in 80ms, as SVG").of("TIME");
  report.option("--until", command->until, "draw every message sent up to this time, as SVG").of("TIME");

  command->runs.declare(report);
  command->cause_runs.declare(report);
  report.examples(R"(conclave report results/pbft-1                        explain a finished run
conclave report results/loss.sqlite -o loss.html      plot a sweep
conclave report loss.yaml -o loss.svg                 draw its figure
conclave report pbft.sqlite raft.sqlite               plot two sweeps together
conclave report scenarios/gallery/fork.yaml -o why.svg)");
  report.runs([command, report] {
    if (!report.has("--out")) choose_default_name(*command);
    return execute(*command);
  });
}

}  // namespace conclave
