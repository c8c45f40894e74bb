// conclave report WHAT [OTHER]: one page that explains a run or a sweep, or shows where two runs part.

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "core/units.hpp"
#include "process/scratch.hpp"
#include "process/shell_word.hpp"
#include "process/workers.hpp"
#include "report/report_page.hpp"
#include "run/judged_run.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct ReportCommand {
  std::string given;
  std::string other;
  std::string output = "report.html";
  std::string from;
  std::string until;
  std::vector<std::string> set;
  std::vector<std::string> set_b;
  std::optional<std::uint64_t> seed;
  Duration time_limit = std::chrono::minutes(10);
};

/// Runs a scenario in a process of its own and keeps its results in the folder. Throws UserError.
void run_into(const fs::path& folder, const std::string& file, const Overrides& overrides, Duration time_limit) {
  Workers workers(1, time_limit);
  workers.start(0, [&] {
    run_file(file, overrides, {folder, Recording::Trace::compressed});
    return std::string();  // the results are in the folder
  });
  while (!workers.idle()) {
    for (const Workers::Ended& run : workers.wait()) {
      if (run.timed_out) throw UserError(fmt::format("the run of {} takes longer than {}", file, rounded(time_limit)));
      if (!run.crash.empty()) throw UserError(run.crash);
    }
  }
}

std::string changed(const std::string& file, const Overrides& overrides) {
  std::string text = shell_word(file);
  if (overrides.seed) text += fmt::format(" --seed {}", *overrides.seed);
  for (const std::string& change : overrides.set) text += " --set " + shell_word(change);
  return text;
}

/// The results that are given by their folder, or those of a run that is made of the scenario.
RunResults results_of(const std::string& given, const Overrides& overrides, const fs::path& scratch, Duration limit) {
  std::error_code ignored;
  if (fs::is_directory(given, ignored)) {
    return {given, shell_word((fs::path(given) / "scenario.yaml").lexically_normal().string())};
  }
  run_into(scratch, given, overrides, limit);
  return {scratch, changed(given, overrides)};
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
    if (const auto error = conclave::parse(*written, *value))  // and not that of std::chrono
      throw UserError(fmt::format("`{}`: {}\n      = {}", *written, error->problem, error->expected));
  }
  return frame;
}

ReportPage page_of(const ReportCommand& command) {
  if (fs::path(command.given).extension() == ".sqlite") {
    if (!command.other.empty()) throw UserError("two runs can be compared, and a sweep only be shown by itself");
    return report_of_sweep(command.given);
  }
  const Scratch scratch;
  Overrides overrides{.set = command.set, .seed = command.seed};
  const RunResults first = results_of(command.given, overrides, scratch.path() / "a", command.time_limit);
  if (command.other.empty()) return report_of_run(first);
  overrides.set.insert(overrides.set.end(), command.set_b.begin(), command.set_b.end());
  return report_of_two(first, results_of(command.other, overrides, scratch.path() / "b", command.time_limit));
}

/// The page, or the drawing.
void write(const ReportCommand& command, Output& out) {
  if (!is_drawing(command)) return write_page(page_of(command), out);
  const Scratch scratch;
  const Overrides overrides{.set = command.set, .seed = command.seed};
  const std::optional<TimeFrame> frame = frame_of(command);
  out.write(picture_of_run(results_of(command.given, overrides, scratch.path() / "a", command.time_limit), frame));
  out.write("\n");
  out.close();
}

int execute(const ReportCommand& command) {
  if (command.output == "-") {
    Output out = Output::to_standard_output();
    write(command, out);
    return kExitOk;
  }
  Output out(command.output);
  write(command, out);
  fmt::print("{}\n", command.output);
  return kExitOk;
}

}  // namespace

void add_report(const Command& app) {
  auto command = std::make_shared<ReportCommand>();
  const Command report = app.add("report", "explain a run or a sweep on one page, for any browser");
  report.option("WHAT", command->given, "folder of a run, database of a sweep, or a scenario, which is run").required();
  report.option("OTHER", command->other, "a second run, to see where it parts from the first");
  report
      .option("-o,--output", command->output,
              "the page; FILE.svg for a drawing, `-` for the standard output (default: report.html)")
      .of("FILE");
  report.option("--from", command->from, "draw all messages that left from then on, as in 80ms, not those that matter");
  report.option("--until", command->until, "and up to then");
  report.changes("--set", command->set, "change one value of scenarios, as for `run`");
  report.changes("--set-b", command->set_b, "change one value of OTHER only");
  report.seed(command->seed, "seed in place of the scenarios' own");
  report.time_limit(command->time_limit);
  report.runs([command] { return execute(*command); });
}

}  // namespace conclave
