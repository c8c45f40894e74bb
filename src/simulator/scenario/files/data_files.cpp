#include "simulator/scenario/files/data_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <new>
#include <set>
#include <tuple>
#include <utility>

#include "core/text/wording.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

/// The first messages about a file, each with the file's name.
std::vector<std::string> file_texts(const std::string& file, const std::vector<std::string>& found) {
  constexpr std::size_t kFileTextsMax = 20;
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < std::min(found.size(), kFileTextsMax); i++)
    texts.push_back(fmt::format("{}: {}", file, found[i]));
  if (found.size() > kFileTextsMax)
    texts.push_back(fmt::format("{}: {} not shown", file,
                                counted(found.size() - kFileTextsMax, "more message is", "more messages are")));
  return texts;
}

}  // namespace

void take_column(std::optional<std::string>& own_key, const std::optional<std::string>& title, std::string_view column,
                 Location at, Diagnostics& diagnostics) {
  if (title && own_key && title != own_key)
    diagnostics.error(at, fmt::format("the column `{}` is named twice, as `{}` and `{}`", column, *own_key, *title),
                      "remove one of them");
  if (title) own_key = title;
}

std::filesystem::path DataFiles::find(const std::string& file, Location at) {
  std::filesystem::path path;
  guard(file, at, [&] { path = find_named_file(files_.folder(at), file, at, diagnostics_); });
  return path;
}

std::filesystem::path DataFiles::read(const std::string& file, Location at, const Reader& reader) {
  std::filesystem::path path = find(file, at);
  const auto lines_before = path.empty() ? std::nullopt : files_.add(file, path, at, diagnostics_);
  if (!lines_before) return {};

  FileReport report;
  const TableMessages messages{diagnostics_, report, *lines_before};
  guard(file, at, [&] { reader(text_of_file(path), messages); });
  add_report(file, report);
  return path;
}

void DataFiles::guard(const std::string& file, Location at, const std::function<void()>& work) {
  try {
    work();
  } catch (const TableError& error) {
    diagnostics_.error(at, fmt::format("{}: {}", file, error.what()));
  } catch (const std::bad_alloc&) {
    diagnostics_.error(at, fmt::format("{}: there is not enough memory to read the file", file),
                       "remove rows or unused columns, or raise the memory limit");
  }
}

void DataFiles::add_report(const std::string& file, const FileReport& report) {
  Advisories& advisories = scenario_.advisories;
  for (const std::string& text : file_texts(file, report.warnings))
    advisories.warn("input_file", text, {{"file", file}});
  for (const std::string& text : file_texts(file, report.notes)) advisories.note("input_file", text, {{"file", file}});

  std::vector<ColumnReading>& all = scenario_.columns_read;
  std::set<std::tuple<std::string, std::string, std::string>> known;
  for (const ColumnReading& reading : all)
    if (reading.file == file) known.emplace(reading.column, reading.read_as, reading.unit);
  for (const FileReport::Column& column : report.columns)
    if (known.emplace(column.title, column.read_as, column.unit).second)
      all.push_back({file, column.title, column.read_as, column.unit});

  readings_.push_back({file, report});
}

static_assert(kSheetLinesMax < OtherFiles::kLinesMax, "every line of a table needs a Location");

}  // namespace conclave
