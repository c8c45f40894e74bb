#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Looks in `bin/../share/conclave` for an installed program, and in `share/conclave` beside one that has just been
/// built.
fs::path shipped(const fs::path& name) {
  std::error_code failed;
  const fs::path program = fs::read_symlink("/proc/self/exe", failed);
  for (const char* share : {"../share/conclave", "share/conclave"}) {
    fs::path file = (program.parent_path() / share / name).lexically_normal();
    if (fs::exists(file, failed)) return file;
  }

  // The manual's examples are installed with the manual.
  const fs::path example = (program.parent_path() / "../share/doc/conclave" / name).lexically_normal();
  return name.string().starts_with("docs/") && fs::exists(example, failed) ? example : fs::path();
}

}  // namespace

fs::path shipped_path(const fs::path& name) {
  return shipped(name);
}

fs::path or_shipped(const fs::path& file) {
  return or_shipped({}, file);
}

fs::path or_shipped(const fs::path& folder, const fs::path& file) {
  std::error_code failed;
  fs::path here = folder / file;
  const fs::path name = file.lexically_normal();
  if (name.empty() || name.is_absolute() || *name.begin() == ".." || fs::exists(here, failed)) return here;
  const fs::path found = shipped(name);
  return found.empty() ? here : found;
}

}  // namespace conclave
