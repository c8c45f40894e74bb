#include "tools/sweep/storage/program_files.hpp"

#include <algorithm>
#include <array>

#include "protocols/programs/opened_files.hpp"
#include "simulator/scenario/files/file_identity.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::array<std::string_view, 13> kSystemFolders{"/usr/", "/lib/", "/lib64/", "/bin/",  "/sbin/",
                                                          "/etc/", "/opt/", "/nix/",   "/snap/", "/proc/",
                                                          "/sys/", "/dev/", "/run/"};

/// Python opens `__pycache__/NAME.TAG.pyc` instead of `NAME.py` while the cache is valid.
fs::path source_of(const fs::path& file) {
  if (file.parent_path().filename() != "__pycache__") return file;
  const std::string name = file.filename().string();
  return file.parent_path().parent_path() / (name.substr(0, name.find('.')) + ".py");
}

}  // namespace

ProgramFiles::ProgramFiles(const Scenario& scenario) {
  std::error_code failed;
  folder_ = fs::weakly_canonical(fs::absolute(scenario.file, failed).parent_path(), failed);
  for (const GroupSection& group : scenario.groups) {
    const Value* words = group.protocol.options.find("program");
    if (!words) continue;
    for (const Value& word : words->items)
      if (fs::is_regular_file(word.text, failed)) arguments_[fs::canonical(word.text, failed)] = file_stamp(word.text);
  }

  on_program_opens_file = [this](const fs::path& file, bool for_writing) { note(file, for_writing); };
}

ProgramFiles::~ProgramFiles() {
  on_program_opens_file = nullptr;
}

void ProgramFiles::note(const fs::path& opened, bool for_writing) {
  traced_ = true;
  const fs::path file = (for_writing ? opened : source_of(opened)).lexically_normal();
  if (!belongs_to_user(file)) return;

  std::error_code failed;
  const fs::path canonical = fs::weakly_canonical(for_writing ? opened : source_of(opened), failed);
  if (failed || !belongs_to_user(canonical)) return;

  if (for_writing) {
    written_.insert(canonical);
  } else if (fs::is_regular_file(canonical, failed)) {
    read_.try_emplace(canonical, file_stamp(canonical));
  }
}

bool ProgramFiles::belongs_to_user(const fs::path& file) const {
  const auto [in_folder, in_file] = std::mismatch(folder_.begin(), folder_.end(), file.begin(), file.end());
  for (auto step = in_file; step != file.end() && std::next(step) != file.end(); ++step)
    if (step->native().starts_with('.')) return false;
  if (in_folder == folder_.end() && folder_.has_relative_path()) return true;
  return std::none_of(kSystemFolders.begin(), kSystemFolders.end(),
                      [&](std::string_view system) { return file.native().starts_with(system); });
}

std::map<fs::path, std::string> ProgramFiles::hashes() const {
  std::map<fs::path, std::string> hashes;
  for (const auto& [file, stamp] : traced_ ? read_ : arguments_) {
    if (written_.contains(file)) continue;
    try {
      const std::string hash = identity_of_file(file);
      if (hash == kAbsentFile) continue;  // a temporary file of the program
      hashes[file] = file_stamp(file) == stamp ? hash : "changed";
    } catch (const InputError&) {
      continue;  // the program could not read it either
    }
  }
  return hashes;
}

}  // namespace conclave
