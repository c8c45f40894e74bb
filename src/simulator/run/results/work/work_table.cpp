#include "simulator/run/results/work/work_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <iterator>
#include <optional>
#include <string_view>

#include "core/text/csv.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 6> kWorkStates{"open", "completed", "failed", "cancelled", "expired", "refused"};

std::string csv_cell(const std::string& text) {
  std::string line = csv_line({text});
  line.pop_back();
  return line;
}

/// Removes the last cell of a line. Requires that it is not quoted.
std::string_view pop_cell(std::string_view& line) {
  const std::size_t comma = line.rfind(',');
  const std::string_view cell = line.substr(comma + 1);
  line = line.substr(0, comma == std::string_view::npos ? 0 : comma);
  return cell;
}

/// `blank` stands for an empty cell.
std::optional<std::int64_t> whole_number(std::string_view cell, std::optional<std::int64_t> blank) {
  if (cell.empty()) return blank;
  std::int64_t number = 0;
  const auto [end, failed] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  const bool valid = failed == std::errc() && end == cell.data() + cell.size() && number <= nanoseconds(kFarFuture);
  return valid && number >= -nanoseconds(kFarFuture) ? std::optional(number) : std::nullopt;
}

std::optional<WorkUnit> parse_work_row(std::string_view line) {
  pop_cell(line);  // the latency
  const auto ended = whole_number(pop_cell(line), nanoseconds(kNever));
  const auto started = whole_number(pop_cell(line), nanoseconds(kNever));
  const auto offered = whole_number(pop_cell(line), std::nullopt);
  const auto count = whole_number(pop_cell(line), std::nullopt);
  const auto state = std::ranges::find(kWorkStates, pop_cell(line));

  if (!ended || !started || !offered || !count || *count < 1 || state == kWorkStates.end()) return std::nullopt;
  if ((state == kWorkStates.begin()) != (*ended == nanoseconds(kNever))) return std::nullopt;
  return WorkUnit{.offered = Time(Duration(*offered)),
                  .started = Time(Duration(*started)),
                  .ended = Time(Duration(*ended)),
                  .state = static_cast<WorkState>(state - kWorkStates.begin()),
                  .count = static_cast<std::uint64_t>(*count)};
}

}  // namespace

void write_work_table(const WorkLedger& ledger, const Roster& roster, Output& out) {
  out.write(kWorkTableHeader);
  out.write("\n");

  std::vector<std::string> names(roster.size());
  const auto name = [&](AgentId id) -> std::string_view {
    if (index(id) >= names.size()) return {};
    if (names[index(id)].empty()) names[index(id)] = csv_cell(roster.name(id));
    return names[index(id)];
  };

  fmt::memory_buffer row;
  const auto add_time = [&](bool known, std::int64_t time_ns) {
    row.push_back(',');
    if (known) fmt::format_to(std::back_inserter(row), "{}", time_ns);
  };

  for (const WorkLedger::Entry& entry : ledger.entries()) {
    const std::string kind = csv_cell(entry.name);
    entry.account->each(ledger.end(), [&](const WorkUnit& unit) {
      row.clear();
      fmt::format_to(std::back_inserter(row), "{},{},{},{},{},{},{},{}", kind, name(unit.owner), unit.number, unit.part,
                     name(unit.peer), kWorkStates[static_cast<std::size_t>(unit.state)], unit.count,
                     nanoseconds(unit.offered));
      add_time(unit.started != kNever, nanoseconds(unit.started));
      add_time(unit.state != WorkState::open, nanoseconds(unit.ended));
      const bool completed = unit.state == WorkState::completed;
      add_time(completed, completed ? (unit.ended - unit.offered).count() : 0);
      row.push_back('\n');
      out.write({row.data(), row.size()});
    });
  }
}

std::map<std::string, std::vector<WorkUnit>> read_work_table(const std::filesystem::path& file,
                                                             const std::vector<std::string>& kinds) {
  std::ifstream in(file, std::ios::binary);
  const auto next_line = [&](std::string& line) {
    if (!std::getline(in, line)) return false;
    if (line.ends_with('\r')) line.pop_back();
    return true;
  };
  std::string line;
  if (!next_line(line) || !line.ends_with(kWorkTableHeader))
    throw UserError(fmt::format("{}:1: damaged: expected the header `{}`", file.native(), kWorkTableHeader));

  std::vector<std::string> beginnings;
  beginnings.reserve(kinds.size());
  for (const std::string& kind : kinds) beginnings.push_back(csv_cell(kind) + ',');

  std::map<std::string, std::vector<WorkUnit>> units;
  for (std::uint64_t number = 2; next_line(line); number++)
    for (std::size_t kind = 0; kind < kinds.size(); kind++) {
      if (!line.starts_with(beginnings[kind])) continue;
      const std::optional<WorkUnit> unit = parse_work_row(line);
      if (!unit)
        throw UserError(fmt::format("{}:{}: damaged: expected a state, a count and times in whole nanoseconds",
                                    file.native(), number));
      units[kinds[kind]].push_back(*unit);
    }
  return units;
}

}  // namespace conclave
