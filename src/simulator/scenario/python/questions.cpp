#include "simulator/scenario/python/questions.hpp"

#include <fmt/format.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>

#include "core/hash.hpp"
#include "simulator/scenario/files/file_identity.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Databases and journals store these names.
constexpr std::array<std::string_view, 10> kQuestionNames{
    "content", "type", "size", "status", "listing", "package", "variable", "environment", "permissions", "time"};

std::string worded_answer(QuestionKind kind, std::string_view answer) {
  return fmt::format("{}: {}", kQuestionNames.at(static_cast<std::size_t>(kind)), answer);
}

/// Describes the text of a link and the end of its chain. The result is empty for any other entry.
std::string link_answer(const fs::path& path) {
  std::error_code failed;
  const fs::path text = fs::read_symlink(path, failed);
  if (failed) return {};

  const fs::path end = fs::relative(path, path.parent_path(), failed);
  return fmt::format("link {} to ", hash128(text.native() + '\0' + end.native()).text());
}

/// Tells as much as `kind` asks for.
std::string status_answer(const fs::path& path, QuestionKind kind) {
  std::string answer = link_answer(path);
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return answer + std::string(kAbsentFile);

  const bool is_file = S_ISREG(status.st_mode);
  answer += is_file ? "file" : (S_ISDIR(status.st_mode) ? "folder" : "special file");
  if (kind == QuestionKind::type) return answer;

  // The size and the time of a folder change with every unrelated entry.
  answer += fmt::format(" with mode {:o}", status.st_mode & ALLPERMS);
  if (kind == QuestionKind::permissions || !is_file) return answer;

  answer += fmt::format(" of {} bytes", status.st_size);
  if (kind == QuestionKind::status)
    answer += fmt::format(" at {}.{:09}", status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
  return answer;
}

/// The file is not recorded as an input of the command, because a later run may still turn it into an output.
std::string content_answer(const fs::path& file) try {
  std::error_code failed;
  if (!fs::is_regular_file(file, failed)) return status_answer(file, QuestionKind::type);
  return fs::file_size(file, failed) <= kHashedBytesMax ? hash_of_file(file) : identity_of_file(file);
} catch (const InputError&) {
  return "unreadable";
}

std::string package_answer(const fs::path& folder) {
  std::string files;
  for (const std::string& name : listed_names(folder / "*"))
    if (!name.ends_with('/')) files += name + '/' + status_answer(folder / name, QuestionKind::status) + '/';
  return hash128(files).text();
}

/// Each command changes the time of a folder that holds its outputs, so the other entries stand for that time.
std::string time_answer(const fs::path& path) {
  std::string answer = status_answer(path, QuestionKind::status);
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) return answer;

  const std::vector<std::string> names = listed_names(path / "*");
  const auto is_output = [&](const std::string& name) {
    return name != "__pycache__/" && role_in_folder(path / name.substr(0, name.find('/'))) == EntryRole::output;
  };
  if (std::ranges::any_of(names, is_output)) return fmt::format("{} and {}", answer, listing_answer(path / "*", names));
  return fmt::format("{} at {}.{:09}", answer, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

std::string variable_answer(const std::string& name) {
  const auto found = shell_variables().find(name);
  return found == shell_variables().end() ? "unset" : hash128(name + '=' + found->second).text();
}

std::string environment_answer() {
  std::string all;
  for (const auto& [name, value] : shell_variables())
    if (name != "_" && name != "OLDPWD" && name != "SHLVL" && !name.starts_with("SLURM")) all += variable_answer(name);
  return hash128(all).text();
}

}  // namespace

std::string answer_to(const Question& question) {
  const auto& [kind, subject] = question;
  switch (kind) {
    case QuestionKind::content: return worded_answer(kind, content_answer(subject));
    case QuestionKind::listing: return listing_answer(subject, listed_names(subject));
    case QuestionKind::package: return worded_answer(kind, package_answer(subject));
    case QuestionKind::time: return worded_answer(kind, time_answer(subject));
    case QuestionKind::variable: return worded_answer(kind, variable_answer(subject));
    case QuestionKind::environment: return worded_answer(kind, environment_answer());
    default: return worded_answer(kind, status_answer(subject, kind));
  }
}

std::string outdated_answer(QuestionKind kind) {
  return worded_answer(kind, "changed");
}

std::optional<QuestionKind> kind_of_answer(std::string_view answer) {
  const auto* name = std::ranges::find(kQuestionNames, answer.substr(0, answer.find(':')));
  if (name == kQuestionNames.end()) return std::nullopt;
  return static_cast<QuestionKind>(name - kQuestionNames.begin());
}

std::vector<std::string> listed_names(const fs::path& pattern) {
  const fs::path folder = pattern.has_parent_path() ? pattern.parent_path() : ".";
  const std::string selector = pattern.filename();

  std::vector<std::string> names;
  std::error_code failed, unknown;
  for (fs::directory_iterator entry(folder, failed), end; !failed && entry != end; entry.increment(failed)) {
    const std::string name = entry->path().filename();
    if (::fnmatch(selector.c_str(), name.c_str(), FNM_NOESCAPE | FNM_CASEFOLD) != 0) continue;
    if (entry->is_directory(unknown)) {
      names.push_back(name + '/');
    } else if (selector != "**") {
      names.push_back(name);
    }
  }
  std::ranges::sort(names);
  return names;
}

std::string listing_answer(const fs::path& pattern, const std::vector<std::string>& names) {
  std::string inputs;
  for (const std::string& name : names) {
    const fs::path entry = pattern.parent_path() / name.substr(0, name.find('/'));
    if (const EntryRole role = role_in_folder(entry); role == EntryRole::input || role == EntryRole::hidden)
      inputs += name + '\0';
  }
  return worded_answer(QuestionKind::listing, hash128(inputs).text());
}

bool could_list(const fs::path& pattern, const fs::path& file) {
  if (pattern.parent_path() != file.parent_path()) return false;
  if (std::error_code failed; pattern.filename() == "**") return !fs::is_regular_file(file, failed);
  return ::fnmatch(pattern.filename().c_str(), file.filename().c_str(), FNM_NOESCAPE | FNM_CASEFOLD) == 0;
}

}  // namespace conclave
