#include "simulator/scenario/files/folder_entries.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {

namespace {

/// A file that begins with `start`, and has `mark` within its first bytes.
struct OutputSignature {
  std::string_view start;
  std::string_view mark{};
  std::size_t bytes = 256;
};

constexpr std::string_view kFoundByTest = "# Found by `conclave test ";

constexpr std::size_t kSignatureStartBytes = 64;
constexpr std::array kOutputSignatures{
    OutputSignature{"SQLite format 3", "CNCL", 72},  // the application id of a sweep's database
    OutputSignature{R"({"hash":")", "conclave_journal"},
    OutputSignature{"{", R"("conclave_search":)", 64},
    OutputSignature{"<?xml ", R"(<testsuite name="conclave )"},
    OutputSignature{"<!doctype html>", "</footer>\n<script type=\"text/plain\" id=\"data\">", std::size_t{1} << 17},
    OutputSignature{"# Found by `conclave explore "},
    OutputSignature{kFoundByTest},
    OutputSignature{"# Minimised by `", " shrink "},
    OutputSignature{"# What each scenario of this folder gives: "},
};

/// Returns the first bytes of a regular file, and an empty text for anything else.
std::string head_of_file(const std::filesystem::path& file, std::size_t bytes) {
  if (std::error_code failed; !std::filesystem::is_regular_file(file, failed)) return {};
  std::string text(bytes, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.read(text.data(), static_cast<std::streamsize>(bytes));
  text.resize(static_cast<std::size_t>(stream.gcount()));
  return text;
}

bool has_output_signature(const std::filesystem::path& file) {
  const std::string head = head_of_file(file, kSignatureStartBytes);
  return std::ranges::any_of(kOutputSignatures, [&](const OutputSignature& signature) {
    return head.starts_with(signature.start) &&
           head_of_file(file, signature.bytes).find(signature.mark) != std::string::npos;
  });
}

/// The device and inode of the command's standard output and error. Child processes redirect their own.
const auto standard_stream_files = [] {
  std::vector<std::pair<dev_t, ino_t>> files;
  for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO})
    if (struct stat status{}; ::fstat(descriptor, &status) == 0) files.emplace_back(status.st_dev, status.st_ino);
  return files;
}();

/// The canonical paths of note_opened_database().
std::set<std::filesystem::path> opened_databases;

bool is_opened_database(const std::filesystem::path& file) {
  std::error_code failed;
  const auto is_same = [&](const auto& database) { return std::filesystem::equivalent(database, file, failed); };
  return std::ranges::any_of(opened_databases, is_same);
}

/// The database to which a file belongs if it has the name of a lock or a journal, or else the file itself.
std::string name_of_owning_database(const std::filesystem::path& file) {
  std::string name = file.filename().string();
  if (name.starts_with('.') && file.extension() == ".lock") return file.stem().string().substr(1);
  for (const std::string_view suffix : {"-wal", "-shm", "-journal"})
    if (name.ends_with(suffix)) return name.substr(0, name.size() - suffix.size());
  return name;
}

bool is_output_file(const std::filesystem::path& file) {
  struct stat status {};
  if (::stat(file.c_str(), &status) == 0 &&
      std::ranges::count(standard_stream_files, std::pair(status.st_dev, status.st_ino)) > 0)
    return true;

  const std::filesystem::path folder = file.parent_path();
  const std::string name = name_of_owning_database(file);
  return is_opened_database(folder / name) || name.ends_with(".submitted.json") || has_output_signature(folder / name);
}

bool holds_only_outputs(const std::filesystem::path& folder) {
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(folder, failed), end; !failed && entry != end; entry.increment(failed))
    if (!is_found_folder(entry->path()) && role_in_folder(entry->path()) != EntryRole::output) return false;
  return !failed;
}

}  // namespace

void note_opened_database(const std::filesystem::path& file) {
  std::error_code failed;
  opened_databases.insert(std::filesystem::weakly_canonical(file, failed));
}

bool is_found_folder(const std::filesystem::path& folder) {
  return folder.parent_path().filename() / folder.filename() == kFoundFolder;
}

bool was_found_by_test(const std::filesystem::path& file) {
  return head_of_file(file, kFoundByTest.size()) == kFoundByTest;
}

EntryRole role_in_folder(const std::filesystem::path& entry) {
  const std::string name = entry.filename().string();
  const EntryRole usual = name.starts_with('.') ? EntryRole::hidden : EntryRole::input;
  if (usual == EntryRole::hidden && name.find(".partial-") != std::string::npos) return EntryRole::output;

  std::error_code failed;
  if (!std::filesystem::is_directory(entry, failed)) return is_output_file(entry) ? EntryRole::output : usual;

  const auto has = [&](const char* file) { return std::filesystem::exists(entry / file, failed); };
  if (name == "__pycache__" || (has("verdict.json") && has("scenario.yaml") && has("metrics.json")))
    return EntryRole::output;
  if (name == ".git" || has("pyvenv.cfg") || has("conda-meta")) return EntryRole::ignored;
  if (usual == EntryRole::hidden && has("CACHEDIR.TAG")) return EntryRole::output;
  if (name != "results" || has("__init__.py")) return usual;
  return holds_only_outputs(entry) ? EntryRole::output : EntryRole::ignored;
}

}  // namespace conclave
