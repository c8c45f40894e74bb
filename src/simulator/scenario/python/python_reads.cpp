#include "simulator/scenario/python/python_reads.hpp"

#include "simulator/scenario/files/file_identity.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr FileStamp kMissingStamp{};

}  // namespace

void PythonReads::note_read(const fs::path& file) {
  if (!read_.contains(file) && !written_.contains(file)) read_.emplace(file, file_stamp(file));
}

void PythonReads::note_write(const fs::path& file) {
  written_.insert(file);
}

void PythonReads::note_listing(const fs::path& folder) {
  if (!listed_.contains(folder)) listed_.emplace(folder, visible_names_in(folder));
}

std::map<fs::path, std::string> PythonReads::identities(const std::function<bool(const fs::path&)>& is_selected) const {
  std::set<fs::path> output_patterns;
  for (const fs::path& file : written_) output_patterns.insert(pattern_of(file));

  std::map<fs::path, std::string> found;
  for (const auto& [file, stamp] : read_) {
    if (!is_selected(file)) continue;

    // A file that has appeared or vanished is a cache or a temporary file of the code.
    const FileStamp now = file_stamp(file);
    if (now != stamp && (written_.contains(file) || now == kMissingStamp || stamp == kMissingStamp)) continue;
    try {
      const std::string identity = identity_of_file(file);
      found[file] = file_stamp(file) == stamp ? identity : "changed";
    } catch (const InputError&) {
      continue;  // a folder or a device, or a file that the code could not read either
    }

    const fs::path pattern = pattern_of(file);
    const auto listing = listed_.find(file.parent_path());
    if (listing != listed_.end() && !output_patterns.contains(pattern) && !found.contains(pattern))
      found[pattern] = identity_of_names(pattern, listing->second);
  }
  return found;
}

PythonReads& python_reads() {
  static PythonReads only;
  return only;
}

}  // namespace conclave
