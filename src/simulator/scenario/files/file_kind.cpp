#include "simulator/scenario/files/file_kind.hpp"

#include <fstream>
#include <string>

#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace {

constexpr std::size_t kSignatureBytes = 80;

bool is_sweep_text(const std::string& text) {
  if (text.find("scenario") == std::string::npos && text.find("designs") == std::string::npos) return false;
  Diagnostics ignored;
  const std::optional<Value> document = parse_yaml(text, ignored);
  return document && document->is_map() && (document->find("scenario") || document->find("designs")) &&
         !document->find("agents");
}

}  // namespace

bool holds_its_scenario(const std::filesystem::path& sweep) {
  Diagnostics ignored;
  const std::optional<Value> document = parse_yaml(*read_input(sweep, InputKind::yaml).text, ignored);
  const Value* scenario = document ? document->find("scenario") : nullptr;
  return scenario && scenario->is_map();
}

FileKind file_kind(const std::filesystem::path& file) {
  std::error_code failed;
  if (!std::filesystem::is_regular_file(file, failed)) return FileKind::other;

  std::string start(kSignatureBytes, '\0');
  std::ifstream(file, std::ios::binary).read(start.data(), kSignatureBytes);
  if (start.starts_with("SQLite format 3")) return FileKind::database;
  if (start.starts_with(R"({"hash":")") && start.find("conclave_journal") != std::string::npos)
    return FileKind::journal;

  try {
    return is_sweep_text(*read_input(file, InputKind::yaml).text) ? FileKind::sweep : FileKind::other;
  } catch (const InputError&) {
    return FileKind::other;
  }
}

}  // namespace conclave
