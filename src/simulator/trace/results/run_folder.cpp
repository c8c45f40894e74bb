#include "simulator/trace/results/run_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>
#include <vector>

#include "core/hash.hpp"
#include "core/text/json.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/folder_lock.hpp"
#include "simulator/trace/results/input_copy.hpp"
#include "simulator/trace/results/own_files.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kElsewhere = "choose another folder with --out";

/// Without a trailing slash, `.`, `..` or symbolic links, so that the last part is a name that can be renamed.
fs::path resolve(const fs::path& path) {
  std::error_code error;
  fs::path resolved = fs::weakly_canonical(fs::absolute(path), error);
  if (error) throw OutputError(path, "cannot find the folder", error.value());
  resolved = resolved.lexically_normal();
  if (!resolved.has_filename()) resolved = resolved.parent_path();
  return resolved;
}

/// A mount point can be written to, but not renamed.
bool is_mount_point(const fs::path& folder) {
  struct stat own {};
  struct stat parent {};
  return ::stat(folder.c_str(), &own) == 0 && ::stat(folder.parent_path().c_str(), &parent) == 0 &&
         own.st_dev != parent.st_dev;
}

bool rename_path(const fs::path& from, const fs::path& to) {
  return std::rename(from.c_str(), to.c_str()) == 0;
}

/// The former verdict while a run's files are replaced. If that is cut short, it shows whose folder this is.
constexpr std::string_view kReplacedVerdict = ".verdict.json.replaced";

nlohmann::json verdict_in(const fs::path& folder, std::string_view name = kVerdictFile) {
  std::error_code error;
  if (!fs::is_regular_file(folder / name, error)) return nullptr;
  std::ifstream stream(folder / name);
  return parse_json<nlohmann::json>(stream, BadJson::discarded);
}

/// People edit scenario.yaml to run it again, so its hash is compared where the verdict has one. The other files are
/// JSON objects, compressed, or a table with its header.
bool written_by_run(const fs::path& folder, std::string_view name) {
  if (std::error_code error; !fs::is_regular_file(folder / name, error)) return false;
  std::ifstream stream(folder / name, std::ios::binary);
  if (std::string header; name == kWorkTableFile) return !std::getline(stream, header) || header == kWorkTableHeader;
  if (name == kRunIndexFile) return true;
  if (name != "scenario.yaml") return name.ends_with(".zst") || stream.peek() == '{' || stream.peek() == EOF;
  const nlohmann::json verdict = verdict_in(folder);
  if (!verdict.is_object() || !verdict.contains("scenario_hash")) return true;
  return verdict["scenario_hash"] == scenario_hash({std::istreambuf_iterator<char>(stream), {}});
}

/// In a partial folder: its process locks this file, which holds the name of its host.
constexpr std::string_view kOwnerFile = ".owner";

std::string own_host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "unknown";
}

/// Returns the locked descriptor, or -1. Without locks the file stays empty, and the folder is never taken for a
/// leftover.
int mark_as_owned(const fs::path& partial) {
  const int file = ::open((partial / kOwnerFile).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
  const std::string host = own_host_name();
  if (file >= 0 && ::flock(file, LOCK_EX) == 0) static_cast<void>(!::write(file, host.data(), host.size()));
  return file;
}

/// Only the owner's host can tell, because some shared file systems lock within each host.
bool is_abandoned(const fs::path& partial) {
  const int file = ::open((partial / kOwnerFile).c_str(), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (file < 0) return false;
  std::array<char, 256> host{};
  const bool abandoned = ::read(file, host.data(), host.size() - 1) > 0 && host.data() == own_host_name() &&
                         ::flock(file, LOCK_EX | LOCK_NB) == 0;
  ::close(file);
  return abandoned;
}

/// A run that is killed while it makes or removes its partial folder leaves one without an owner, and without results.
bool is_empty_leftover(const fs::path& partial) {
  const std::string name = partial.filename();
  pid_t process = 0;
  std::from_chars(name.data() + name.rfind('-') + 1, name.data() + name.size(), process);
  if (process <= 0 || ::kill(process, 0) == 0 || errno != ESRCH) return false;

  std::error_code failed;
  for (fs::directory_iterator entry(partial, failed), end; !failed && entry != end; entry.increment(failed))
    if (entry->path().filename() != kOwnerFile || !fs::is_empty(entry->path(), failed)) return false;
  return !failed;
}

/// Removes the partial folders of killed runs. One that cannot be removed stays, which is no reason to fail.
void remove_leftovers(const fs::path& parent) {
  std::vector<fs::path> leftovers;
  std::error_code failed, ignored;
  for (fs::directory_iterator entry(parent, failed), end; !failed && entry != end; entry.increment(failed)) {
    const std::string name = entry->path().filename().string();
    if (name.starts_with('.') && name.find(".partial-") != std::string::npos && !entry->is_symlink(ignored) &&
        (is_abandoned(entry->path()) || is_empty_leftover(entry->path())))
      leftovers.push_back(entry->path());
  }
  for (const fs::path& leftover : leftovers) fs::remove_all(leftover, ignored);
}

bool holds_finished_run(const fs::path& folder) {
  return is_run_folder(folder) && verdict_in(folder)["verdict"] != "interrupted";
}

/// Empty if the folder has no index.
std::string origin_hash_in(const fs::path& folder) {
  std::string hash;
  if (std::error_code error; fs::is_regular_file(folder / kRunIndexFile, error))
    std::getline(std::ifstream(folder / kRunIndexFile), hash);
  return hash;
}

std::string origin_suffix(std::string_view origin) {
  return "-" + hash128(origin).text().substr(0, 8);
}

/// A folder without an index was written with `--out` or by an earlier release, and its verdict names its scenario.
bool holds_other_origin(const fs::path& folder, std::string_view origin) {
  if (const std::string hash = origin_hash_in(folder); !hash.empty()) return hash != hash128(origin).text();
  if (!is_run_folder(folder)) return false;
  const nlohmann::json scenario = verdict_in(folder)["scenario"];
  return !scenario.is_string() || origin_of(scenario.get<std::string>()) != origin;
}

/// A power failure can leave empty files, and a killed run can leave those of two runs without a verdict. Neither is an
/// edit. written_by_run() judges scenario.yaml, whose line endings may change.
bool differs_from_index(const fs::path& folder, std::string_view name) {
  std::error_code error;
  if (name == kRunIndexFile || name == "scenario.yaml" || fs::is_empty(folder / name, error)) return false;
  return fs::exists(folder / kVerdictFile, error) && !is_free_or_listed(folder / name, folder / kRunIndexFile);
}

}  // namespace

RunFolder::RunFolder(const fs::path& target, const std::atomic<bool>* interrupt, std::string origin)
    : interrupt_(interrupt),
      origin_(std::move(origin)),
      target_(resolve(target)),
      partial_(target_.parent_path() / fmt::format(".{}.partial-{}", target_.filename().native(), ::getpid())) {
  if (!target_.has_filename()) throw OutputError(target, fmt::format("is the root folder; {}", kElsewhere));
  if (const FolderLock lock(target_, interrupt_); !lock.was_interrupted()) check_target();
  std::error_code error;
  fs::create_directories(target_.parent_path(), error);
  if (error) throw OutputError(target_.parent_path(), "cannot create the folder", error.value());
  remove_leftovers(target_.parent_path());
  fs::remove_all(partial_, error);  // of a killed process that had our number
  // Creating the sibling proves that the parent is writable, which is all that renaming will need.
  fs::create_directory(partial_, error);
  if (error) throw OutputError(target_, "cannot write results there", error.value());
  owner_ = mark_as_owned(partial_);
}

RunFolder::~RunFolder() {
  release_owner();
  if (published_ || kept_) return;
  std::error_code ignored;  // nothing to be done about it here, and nothing that would mislead is left
  fs::remove_all(partial_, ignored);
}

void RunFolder::release_owner() {
  if (owner_ < 0) return;
  // Emptied before the lock ends, and closed before it is removed: NFS renames an open file instead of removing it.
  static_cast<void>(!::ftruncate(owner_, 0));
  ::close(std::exchange(owner_, -1));
  ::unlink((partial_ / kOwnerFile).c_str());
}

void RunFolder::publish(RunEnding ending) {
  if (!origin_.empty()) write_index();
  kept_ = true;
  try {
    // Renaming over nothing, or over an empty folder, is one atomic step.
    while (!rename_path(partial_, target_)) {
      const std::string suffix = replace_run_files(ending);
      if (suffix.empty()) break;
      target_ += suffix;
    }
  } catch (const OutputError& failure) {
    release_owner();
    throw OutputError(target_, fmt::format("cannot publish the results, which are kept in {} ({})", partial_.native(),
                                           failure.what()));
  }
  published_ = true;

  // The folder has kept its owner so far, so that the next run removes it after a kill.
  release_owner();
  ::unlink((target_ / kOwnerFile).c_str());
  ::rmdir(partial_.c_str());
}

void RunFolder::write_index() const {
  Output index(partial_ / kRunIndexFile);
  index.write(hash128(origin_).text() + "\n");
  for (const std::string_view name : kRunFiles)
    if (std::error_code error; fs::exists(partial_ / name, error)) index.write(index_line(partial_ / name) + "\n");
  index.close();
}

void RunFolder::check_target() const {
  std::error_code error;
  const fs::file_status status = fs::symlink_status(target_, error);
  if (status.type() == fs::file_type::not_found) return;
  if (status.type() == fs::file_type::none) throw OutputError(target_, "cannot look at the folder", error.value());
  if (status.type() != fs::file_type::directory)
    throw OutputError(target_, fmt::format("is there and is not a folder; {}", kElsewhere));
  if (fs::equivalent(target_, fs::current_path(error), error))
    throw OutputError(target_, fmt::format("is the current folder and cannot be replaced; {}", kElsewhere));
  if (is_mount_point(target_))
    throw OutputError(target_,
                      fmt::format("is a mount point and cannot be replaced; {}, such as one inside it", kElsewhere));
  if (::access(target_.c_str(), R_OK | W_OK | X_OK) != 0)
    throw OutputError(target_, fmt::format("cannot be replaced; {}", kElsewhere), errno);
  if (!fs::is_empty(target_, error) && !is_run_folder(target_) && !fs::exists(target_ / kReplacedVerdict, error))
    throw OutputError(target_, fmt::format("is not empty and is not a run folder (it has no {} of a run); {}",
                                           kVerdictFile, kElsewhere));
  const bool has_index = !origin_.empty() && !origin_hash_in(target_).empty();
  for (const std::string_view name : kRunFiles)
    if (fs::exists(target_ / name, error) &&
        (!written_by_run(target_, name) || (has_index && differs_from_index(target_, name))))
      throw OutputError(
          target_ / name,
          fmt::format("was edited or not written by a run, and would be replaced; move it, or {}", kElsewhere));
  require_unedited(target_, all_copies_in(verdict_in(target_)));
}

/// The verdict goes first and comes last, so a folder that has one never mixes the files of two runs.
std::string RunFolder::replace_run_files(RunEnding ending) {
  const FolderLock lock(target_, interrupt_);
  if (lock.was_interrupted() || (ending == RunEnding::interrupted && holds_finished_run(target_)))
    return ".interrupted";
  if (!origin_.empty() && holds_other_origin(target_, origin_)) return origin_suffix(origin_);
  check_target();  // again: the simulation may have taken hours
  const auto former = all_copies_in(verdict_in(target_, is_run_folder(target_) ? kVerdictFile : kReplacedVerdict));
  const auto copies = all_copies_in(verdict_in(partial_));
  auto added = copies;
  std::erase_if(added,
                [&](const InputCopy& each) { return std::ranges::count(former, each.copy, &InputCopy::copy) > 0; });
  require_unedited(target_, added);
  if (!rename_path(target_ / kVerdictFile, target_ / kReplacedVerdict) && errno != ENOENT)
    throw OutputError(target_ / kVerdictFile, "cannot replace the file", errno);
  remove_input_copies(target_, former);
  for (const InputCopy& each : copies)
    if (!rename_path(partial_ / each.copy, prepare_input_copy(target_, each)))
      throw OutputError(target_ / each.copy, "cannot replace the file", errno);
  remove_input_copies(partial_, copies);
  for (const std::string_view name : kRunFiles) {
    if (rename_path(partial_ / name, target_ / name)) continue;
    const bool not_written = errno == ENOENT;
    if (!not_written || (::unlink((target_ / name).c_str()) != 0 && errno != ENOENT))
      throw OutputError(target_ / name, "cannot replace the file", errno);
  }
  ::unlink((target_ / kReplacedVerdict).c_str());
  return {};
}

fs::path default_run_folder(const fs::path& usual, std::string_view origin) {
  const fs::path own = usual.native() + origin_suffix(origin);
  std::error_code error;
  return fs::exists(own, error) || holds_other_origin(usual, origin) ? own : usual;
}

std::string scenario_hash(std::string text) {
  std::erase(text, '\r');
  return hash128(text).text();
}

bool is_run_folder(const fs::path& folder) {
  const nlohmann::json verdict = verdict_in(folder);
  return verdict.is_object() && verdict.contains("fingerprint") && verdict.contains("checks");
}

}  // namespace conclave
