#include "simulator/scenario/files/other_files.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace conclave {

std::optional<std::uint32_t> OtherFiles::add(const std::string& name, const std::filesystem::path& path, Location at,
                                             Diagnostics& diagnostics) {
  // Any number of groups can name one table. The later ones share an entry, so its errors are shown at the first.
  if (named_.size() >= kFilesMax / 2) {
    const auto same = std::ranges::find_if(
        named_, [&](const Named& known) { return known.name == name && known.folder == path.parent_path(); });
    if (same != named_.end()) return static_cast<std::uint32_t>(same - named_.begin() + 1) * kLinesMax;
  }

  if (named_.size() == kFilesMax) {
    diagnostics.error(at, fmt::format("more than {} other files", kFilesMax));
    return std::nullopt;
  }
  named_.push_back({name, path.parent_path(), at});
  return static_cast<std::uint32_t>(named_.size()) * kLinesMax;
}

const OtherFiles::Named* OtherFiles::file_of(Location at) const {
  return at.line < kLinesMax ? nullptr : &named_[at.line / kLinesMax - 1];
}

std::filesystem::path OtherFiles::folder(Location at) const {
  const Named* file = file_of(at);
  return file ? file->folder : folder_;
}

Diagnostics OtherFiles::told(const Diagnostics& found) const {
  Diagnostics out;
  for (Diagnostic each : found.all()) {
    if (const Named* file = file_of(each.at)) {
      each.message =
          fmt::format("{}, line {}, column {}: {}", file->name, each.at.line % kLinesMax, each.at.column, each.message);
      while ((file = file_of(each.at))) each.at = file->at;
    }
    out.error(each.at, each.message, each.hint);
  }

  // The errors beyond the limit have no text. `out` is full by now, so it only counts these placeholders.
  for (std::size_t more = found.all().size(); more < found.count(); more++) out.error({}, std::to_string(more));
  return out;
}

}  // namespace conclave
