#include "simulator/run/trials/code_gate.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "core/digest.hpp"
#include "core/text/join_text.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/state_folder.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/python_confinement.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/trace/results/input_copy.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// The list of the user's own folders has a line for each. At this size it replaces the older list, and begins anew.
constexpr std::uintmax_t kOwnFoldersBytesMax = std::uintmax_t{1} << 20;
constexpr const char* kOwnFolders = "own_folders";
constexpr const char* kOlderOwnFolders = "own_folders.old";
constexpr std::size_t kNamedCodeFilesMax = 20;

struct CodeFound : std::runtime_error {
  explicit CodeFound(std::vector<fs::path> found)
      : std::runtime_error("it would execute code that was not announced"), files(std::move(found)) {}
  std::vector<fs::path> files;
};

/// Returns the files among the folder's copies of inputs, in sorted order.
std::set<fs::path> copied_inputs(const fs::path& folder) {
  std::set<fs::path> files;
  std::error_code failed, ignored;
  for (fs::recursive_directory_iterator entry(folder / kInputCopies, failed), end; !failed && entry != end;
       entry.increment(failed))
    if (entry->is_symlink(ignored) || !entry->is_directory(ignored)) files.insert(entry->path());
  return files;
}

/// A digest of the inodes and change times of the files that decide what a repetition executes. The kernel assigns
/// those, so no archive can reproduce them. They stay the same if the folder is renamed.
std::string folder_identity(const fs::path& folder) {
  std::set<fs::path> files = copied_inputs(folder);
  files.insert({folder / "scenario.yaml", folder / kVerdictFile});
  std::string stamps;
  for (const fs::path& file : files)
    stamps += fmt::format("{} {}\n", file.lexically_relative(folder).string(), join_text(file_stamp(file), " "));

  const Digest digest = Digest::of(stamps);
  std::string hex;
  append_hex(hex, digest.bytes.data(), digest.bytes.size());
  return hex;
}

bool is_own_folder(const fs::path& folder) {
  const fs::path state = state_folder();
  if (state.empty()) return false;

  const std::string identity = folder_identity(folder);
  for (const char* name : {kOwnFolders, kOlderOwnFolders}) {
    std::ifstream list(state / name);
    for (std::string line; std::getline(list, line);)
      if (line == identity) return true;
  }
  return false;
}

/// The files that the scenario names, and then the other code in the folder, which those can import. Empty if loading
/// ends without meeting code.
std::vector<std::string> code_files(const fs::path& folder, Duration time_limit, const std::function<Loaded()>& load) {
  const auto probe = [&] {
    std::string names;
    try {
      load_without_code(load);
    } catch (const CodeFound& found) {
      for (const fs::path& file : found.files) names += file.string() + '\0';
    }
    return names;
  };
  const std::optional<JobResult> result = run_job(probe, {1, time_limit});
  throw_if_interrupted();
  if (!result || result->timed_out || !result->crash.empty() || result->output.empty()) return {};

  std::error_code ignored;
  const fs::path whole = fs::weakly_canonical(folder, ignored);
  std::vector<std::string> files;
  const auto add = [&](const fs::path& file) {
    const fs::path inside = file.lexically_relative(whole);
    const std::string shown = (inside.empty() || *inside.begin() == ".." ? file : folder / inside).string();
    if (std::ranges::find(files, shown) == files.end()) files.push_back(shown);
  };

  std::istringstream names(result->output);
  for (std::string name; std::getline(names, name, '\0');) add(name);
  for (const fs::path& file : copied_inputs(whole))
    if (file.extension() == ".py" || file.extension() == ".pyc" || file.extension() == ".so") add(file);
  return files;
}

std::string listed_code(std::vector<std::string> files) {
  const std::size_t all = files.size();
  files.resize(std::min(all, kNamedCodeFilesMax));
  for (std::string& file : files) std::ranges::replace(file, '\n', ' ');
  return join_text(files, ", ") + (all > files.size() ? fmt::format(" and {} more", all - files.size()) : "");
}

bool user_agrees() {
  fmt::print(stderr, "conclave: execute this code with your permissions? [y/N] ");
  pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  ::poll(&input, 1, -1);  // unlike a read, it ends at Ctrl-C
  throw_if_interrupted();

  std::string answer;
  if (!std::getline(std::cin, answer)) fmt::print(stderr, "\n");
  return answer == "y" || answer == "Y" || answer == "yes";
}

}  // namespace

void remember_own_folder(const fs::path& folder) {
  const fs::path state = state_folder();
  const bool is_repetition = !python_confinement.empty();  // Its folder is temporary.
  if (state.empty() || is_repetition) return;

  std::error_code failed;
  fs::create_directories(state, failed);
  if (const std::uintmax_t size = fs::file_size(state / kOwnFolders, failed); !failed && size >= kOwnFoldersBytesMax)
    fs::rename(state / kOwnFolders, state / kOlderOwnFolders, failed);

  const std::string line = folder_identity(folder) + "\n";
  const int list = ::open((state / kOwnFolders).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (list < 0) return;
  static_cast<void>(!::write(list, line.data(), line.size()));  // in one piece, because runs can end at the same time
  ::close(list);
}

bool has_compiled_platform(const Scenario& scenario) {
  const auto* platform = std::get_if<PlatformFile>(&scenario.platform);
  return platform && platform->path.extension() == ".so";
}

Loaded load_without_code(const std::function<Loaded()>& load) {
  set_python_loader([](const auto& files, auto... /*options*/) -> ImportedPython {
    if (!files.empty()) throw CodeFound({files.begin(), files.end()});
    return {};
  });

  Loaded loaded = load();
  if (loaded.scenario && has_compiled_platform(*loaded.scenario))
    throw CodeFound({std::get<PlatformFile>(loaded.scenario->platform).path});
  return loaded;
}

CodeAdmission admit_code(const fs::path& folder, FolderCode policy, Duration time_limit,
                         const std::function<Loaded()>& load) {
  if (policy != FolderCode::forbid && is_own_folder(folder)) return {.admitted = true};
  const std::vector<std::string> files = code_files(folder, time_limit, load);
  if (files.empty()) return {};

  const auto refused = [&](std::string_view reason) {
    return CodeAdmission{.refusal = fmt::format("it would execute {}, which {}\n      = if you trust this code, add "
                                                "`--folder-code allow`",
                                                listed_code(files), reason)};
  };
  if (policy == FolderCode::forbid) return refused("`--folder-code` or CONCLAVE_FOLDER_CODE forbids");

  fmt::print(stderr,
             "conclave: {} is not known as a folder of your own run, and repeating it executes code: {}\n"
             "      = `--folder-code forbid` prevents this\n",
             folder.string(), listed_code(files));
  const bool asks = policy == FolderCode::ask && ::isatty(STDIN_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1;
  return asks && !user_agrees() ? refused("you have declined") : CodeAdmission{.admitted = true};
}

}  // namespace conclave
