#include "simulator/run/results/files/stored_run.hpp"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/user_error.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

nlohmann::ordered_json read_result_file(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in) throw UserError(fmt::format("{}: cannot open the file", file.native()));
  try {
    return parse_json<nlohmann::ordered_json>(in);
  } catch (const nlohmann::ordered_json::exception& error) {
    throw UserError(fmt::format("{}: damaged: {}", file.native(), error.what()));
  }
}

nlohmann::json stored_run_results(const fs::path& folder) {
  nlohmann::json results(read_result_file(folder / kVerdictFile));
  results["metrics"] = nlohmann::json(read_result_file(folder / "metrics.json"));
  results["outcome"] = nlohmann::json(read_result_file(folder / "outcome.json"));
  return results;
}

std::string release_of_run(const fs::path& folder) {
  if (!is_run_folder(folder)) return {};
  const nlohmann::ordered_json verdict = read_result_file(folder / kVerdictFile);
  const auto version = verdict.find("version");
  return version != verdict.end() && version->is_string() ? version->get<std::string>() : "";
}

std::string two_releases_sentence(const fs::path& a, const fs::path& b) {
  const std::string of_a = release_of_run(a), of_b = release_of_run(b);
  if (of_a.empty() || of_b.empty() || of_a == of_b) return {};
  return fmt::format("A is a run of Conclave {} and B of {}, so a difference can come from the release", of_a, of_b);
}

}  // namespace conclave
