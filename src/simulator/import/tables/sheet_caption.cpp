#include "simulator/import/tables/sheet_caption.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// Hyphens and apostrophes are part of a word, so `us-east` and `May's` hold no unit.
constexpr std::string_view kCaptionBreaks = " \t\n#,;:.=_/()[]\"";

bool introduces_unit(const std::string& word) {
  return word == "in" || word == "unit" || word == "units" || is_about_time(word);
}

/// `previous` is the preceding word in lower case, and `rest` the text after `word`.
std::optional<CaptionUnit> caption_unit(const std::string& previous, std::string_view word, std::string_view rest,
                                        bool about_values) {
  const std::optional<std::string> unit = standard_unit(QuantityKind::duration, word);
  if (!unit || (!previous.empty() && is_digit(previous[0]))) return std::nullopt;
  const std::string lower = folded(word);
  if (lower == "min" || lower == "h" || (lower == "us" && !about_values)) return std::nullopt;

  const std::size_t next = rest.find_first_not_of(' ');
  const bool ends_clause = next == rest.npos || kCaptionBreaks.find(rest[next]) != rest.npos;
  const bool only_a_unit = lower.ends_with("seconds") || lower == "ms" || (*unit == "us" && lower != "us");
  const bool stated = word != "US" && introduces_unit(previous) && (ends_clause || only_a_unit);
  return CaptionUnit{std::string(word), *unit, stated};
}

std::vector<std::string_view> caption_words(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t at = text.find_first_not_of(kCaptionBreaks); at != text.npos;) {
    const std::size_t end = std::min(text.find_first_of(kCaptionBreaks, at), text.size());
    words.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(kCaptionBreaks, end);
  }
  return words;
}

/// Whether a word is evidently a unit of time, but not a standard one. Unlike a title, a caption is prose such as
/// `measured in May`, so its unknown words cannot all be refused.
bool is_other_time_unit(std::string_view word) {
  const std::string lower = folded(word);
  const auto is_in_word = [&](const char* stem) { return lower.find(stem) != std::string::npos; };
  return !standard_unit(QuantityKind::duration, word) &&
         (std::ranges::any_of(std::array{"second", "sekund", "segundo", "секунд", "秒"}, is_in_word) ||
          is_one_of(lower, {"ps", "ticks", "cycles", "days", "weeks", "minuten", "minutos", "stunden", "мс", "мкс"}));
}

/// Returns what stands in the place of a unit of time but cannot be taken for one: `in ticks`, `unit: slots`, or the
/// brackets of `RTT (min)` and `RTT (10 ms)`, which may be a statistic and a period.
std::string unclear_time_unit(const std::string& text) {
  const ColumnTitle parts = split_title(text);
  const std::vector<std::string_view> before = caption_words(parts.name), words = caption_words(text);
  const bool follows_time =
      !before.empty() && (is_about_time(before.back()) || title_has(before.back(), {"trip", "trips", "duration"}));
  if (follows_time && parts.unit != "US" && parse_scaled_unit(QuantityKind::duration, parts.unit)) return parts.unit;
  if (parts.unit.find(' ') == std::string::npos && is_other_time_unit(parts.unit)) return parts.unit;
  if (words.size() == 1 && is_other_time_unit(words.front())) return std::string(words.front());

  for (std::size_t i = 1; i < words.size(); i++) {
    const std::string previous = folded(words[i - 1]);
    const bool is_declared =
        i == 1 && is_one_of(previous, {"unit", "units"}) && text.find_first_of(":=") != std::string::npos;
    if ((is_declared && !is_any_unit(std::string(words[i]))) || (previous == "in" && is_other_time_unit(words[i])))
      return std::string(words[i]);
  }
  return {};
}

std::string unit_at_end_of_captions(std::span<const SheetRow> captions, QuantityKind kind) {
  std::set<std::string> stated;
  for (const SheetRow& row : captions) {
    const std::string text = trimmed(caption_text(row));
    const std::size_t space = text.rfind(' ');
    const std::string before = folded(text.substr(0, space));
    const std::optional<std::string> unit = standard_unit(kind, text.substr(space + 1));
    if (unit && (before.ends_with(" in") || before.ends_with("unit:") || before.ends_with("units:")))
      stated.insert(*unit);
  }
  return stated.size() == 1 ? *stated.begin() : "";
}

}  // namespace

bool is_about_time(std::string_view text) {
  const std::string lower = folded(text);
  return std::ranges::any_of(std::initializer_list<const char*>{"rtt", "round", "latenc", "delay", "time", "ping"},
                             [&](const char* word) { return lower.find(word) != lower.npos; });
}

std::string caption_text(const SheetRow& row) {
  std::string text;
  for (const std::string& cell : row.cells) text += (text.empty() ? "" : " ") + cell;
  return text;
}

std::vector<CaptionUnit> caption_units(std::string_view text) {
  const std::string lower = folded(text);
  const bool about_values = is_about_time(text) || lower.find("unit") != lower.npos ||
                            lower.find("value") != lower.npos || lower.ends_with("# in us");

  std::vector<CaptionUnit> units;
  std::string previous;
  for (const std::string_view word : caption_words(text)) {
    const std::string_view rest = text.substr(static_cast<std::size_t>(word.data() - text.data()) + word.size());
    if (auto unit = caption_unit(previous, word, rest, about_values)) units.push_back(*std::move(unit));
    previous = folded(word);
  }
  return units;
}

std::string bracketed_time_unit(const std::string& title) {
  const ColumnTitle parts = split_title(title);
  if (parts.unit == "US" && !is_about_time(parts.name)) return "";
  const std::optional<ScaledUnit> unit = parse_scaled_unit(QuantityKind::duration, parts.unit);
  return unit && !is_one_of(folded(parts.unit), {"d", "day"}) ? unit->text() : "";
}

TimeSpan time_span_of(std::string_view title, std::span<const SheetRow> captions) {
  std::string text(title);
  for (const SheetRow& caption : captions) {
    const std::string whole = caption_text(caption);
    text += " " + whole.substr(0, std::min(whole.find(';'), whole.find(" for ")));  // `halve them for one-way times`
  }
  return time_span_of(text);
}

CaptionVerdict unit_of_captions(std::span<const SheetRow> captions, std::size_t first_data_line, QuantityKind kind) {
  if (kind != QuantityKind::duration) return {unit_at_end_of_captions(captions, kind), {}};

  for (auto row = captions.rbegin(); row != captions.rend(); ++row) {
    if (row->line >= first_data_line) continue;
    const std::string text = caption_text(*row), written = split_title(text).unit;
    std::string unit = bracketed_time_unit(text);
    if (!unit.empty() && !title_has(written, {"min"}) && !scan_number(written)) return {std::move(unit), {}};
  }

  std::set<std::string> stated;
  std::string doubt;
  for (const SheetRow& row : captions) {
    for (const CaptionUnit& found : caption_units(caption_text(row))) {
      if (found.stated) stated.insert(found.unit);
      if (found.unit != "ms" && doubt.empty())
        doubt = fmt::format(
            "line {}: the text mentions `{}`, but numbers are read as milliseconds; write the unit in brackets "
            "above the table, as in `RTT ({})` or `RTT (ms)`",
            row.line, found.written, found.unit == "s" || found.unit == "ns" ? found.unit : "us");
    }
  }
  if (stated.size() == 1) return {*stated.begin(), {}};

  for (const SheetRow& row : captions)
    if (std::string unclear = unclear_time_unit(caption_text(row)); !unclear.empty())
      return {{}, doubt, std::move(unclear), cell_place(row, 0)};
  return {{}, doubt};
}

}  // namespace conclave
