// conclave table DIR [LIST] [-o FILE]: prints a list from the results of a run as CSV.

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/result_table.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/cli/commands.hpp"

namespace conclave {

namespace {

struct TableCommand {
  std::string folder;
  std::string list;
  std::string output = "-";
};

/// The members of `run --json` that have files of their own.
nlohmann::ordered_json stored_results(const std::filesystem::path& folder) {
  if (!is_run_folder(folder))
    throw UserError(fmt::format("{}: not the folder of a run: it has no {} of a run", folder.native(), kVerdictFile));

  auto results = nlohmann::ordered_json::object();
  for (const std::string part : {"metrics", "outcome", "over_time"}) {
    const std::filesystem::path file = folder / (part + ".json");
    std::ifstream in(file, std::ios::binary);
    if (!in) continue;
    results[part] = parse_json<nlohmann::ordered_json>(in, BadJson::discarded);
    if (!results[part].is_object()) throw UserError(fmt::format("{}: damaged: expected a JSON object", file.native()));
  }
  return results;
}

/// Units of work are in a file of their own.
void reject_kind_of_work(const TableCommand& command) {
  std::ifstream in(std::filesystem::path(command.folder) / kVerdictFile, std::ios::binary);
  const auto verdict = parse_json<nlohmann::ordered_json>(in, BadJson::discarded);
  if (!verdict.contains("work") || !verdict.at("work").contains(command.list)) return;
  throw UserError(
      fmt::format("the results have no list `{0}`\n      = {1} in the run folder has a row for each of the {0}; a run "
                  "writes it with a trace or with --tables",
                  command.list, kWorkTableFile));
}

/// Returns an unknown name unchanged, for result_table() to report.
std::string whole_list_path(const TableCommand& command, const nlohmann::ordered_json& results) {
  const std::vector<std::string> paths = lists_ending_with(results, command.list);
  if (paths.size() == 1) return paths.front();
  if (paths.size() > 1)
    throw UserError(fmt::format("the results have {} lists `{}`\n      = expected one of: {}", paths.size(),
                                command.list, join_text(paths, ", ")));
  reject_kind_of_work(command);
  return command.list;
}

int print_table(const TableCommand& command) {
  const nlohmann::ordered_json results = stored_results(command.folder);
  std::string text;
  if (command.list.empty())
    for (const std::string& path : table_paths(results)) text += path + '\n';
  else
    text = result_table(results, whole_list_path(command, results));

  if (command.output != "-") check_output(command.output, OutputKind::other, {}, "-o");
  Output out = command.output == "-" ? Output::to_standard_output() : Output(command.output);
  out.write(text);
  out.close();
  return kExitOk;
}

}  // namespace

void add_table(const Command& app) {
  const auto options = std::make_shared<TableCommand>();
  const Command table = app.add("table", "print a list from the results of a run as CSV");
  table.option("folder", options->folder, "the run folder").of("DIR").required();
  table
      .option("list", options->list,
              "the path of the list, or its end if that is unique; without it, all paths are printed")
      .of("LIST");
  table.option("-o,--output,--out", options->output, "the file to write (default: standard output)").of("FILE");
  table.examples(R"(conclave table results/pbft_4-7 outcome.consensus.rounds -o slots.csv
conclave table results/first_price-7 'outcome.auction.auctions[].bids')");
  table.runs([options] { return print_table(*options); });
}

}  // namespace conclave
