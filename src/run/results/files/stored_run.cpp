#include "run/results/files/stored_run.hpp"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/user_error.hpp"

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

}  // namespace conclave
