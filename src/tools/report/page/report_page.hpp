// The page that `conclave report` writes: one file with all that it needs, which opens from the disk.
//
// If two runs differ and come from two releases, their page names these first.
//
// A print of the page unfolds all tables, splits wide ones into parts, and says where it leaves out rows. In a saved
// CSV file, an apostrophe precedes text that begins with `=`, `+`, `-`, `@`, a tab or a line end, but not a negative
// number.
//
// So that the size of a large run's page stays bounded, a plot shows at most 7 lines, a table 300 rows, and a Gantt
// chart 4,000 bars. An event says how many of its effects the page lacks, and a note replaces any plot that lacks its
// records.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "core/value.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

struct ReportPage {
  std::string title;
  std::string sentence;  ///< shown to a reader who opens the page without scripts
  std::string data;      ///< as Columns::pack() makes it
};

/// Throws OutputError.
void write_page(const ReportPage& page, Output& out);

/// The page of this stored run needs one in so many of the votes that are only counted. The explanation of a failure
/// can rest on any vote, so it needs all. Throws UserError.
std::uint64_t vote_share_for_page(const std::filesystem::path& folder);

struct RunResults {
  std::filesystem::path folder;
  std::string scenario;        ///< for a command that repeats the run: the file, with what was changed
  bool packed = false;         ///< a child of this process has just written the folder, with an event packer
  std::string not_repeated{};  ///< why a repetition could not supply the trace, if one was tried
  Value stated{};              ///< the scenario as the user wrote it; null for a folder, which does not keep that
};

/// The page of a run, with its trace if it has one. Throws UserError.
ReportPage report_of_run(const RunResults& run);
struct TimeFrame {
  Duration from{};
  Duration until = Duration::max();
};
/// The story of a run as an SVG drawing; in a time frame, all messages that left in it instead. Throws UserError.
std::string picture_of_run(const RunResults& run, const std::optional<TimeFrame>& frame);
/// The page of two runs side by side, with the first event that differs. Both need traces. Throws UserError.
ReportPage report_of_two(const RunResults& a, const RunResults& b);

}  // namespace conclave
