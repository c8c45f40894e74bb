#include "simulator/import/tables/column.hpp"

#include <algorithm>
#include <charconv>

#include "core/diagnostics.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// Longer texts are no titles, which keeps matching linear in the file.
constexpr std::size_t kTitleBytesMax = 300;

/// The gaps leave room for the order of titles.
enum TitleRank : std::uint16_t {
  kFallbackRank = 100,
  kWordRank = 200,
  kCentralWordRank = 300,
  kNestedRank = 400,
  kBracketedRank = 500,
  kExactRank = 600,
  kCentralExactRank = 700,
  kChosenNumberRank = 800,
  kChosenNameRank = 810,
  kChosenKeyRank = 820,
  kChosenVerbatimRank = 830
};

bool begins_word(std::string_view title, std::size_t at) {
  return at > 0 && title[at] >= 'A' && title[at] <= 'Z' && title[at - 1] >= 'a' && title[at - 1] <= 'z';
}

/// Splits `rtt_avg (us)` and `latencyMs`, but not `kBps` and `Mb/s`. Characters outside ASCII count as letters.
std::vector<std::string> title_words(std::string_view title) {
  std::vector<std::string> words(1);
  for (std::size_t i = 0; i < title.size(); i++) {
    const bool rate = title[i] == '/' && (folded(words.back()).ends_with("bit") ||
                                          standard_unit(QuantityKind::bandwidth, words.back() + "/s"));
    const bool is_ascii = static_cast<unsigned char>(title[i]) < 0x80;
    const bool separator = !rate && is_ascii && !is_letter(title[i]) && !is_digit(title[i]);
    if ((separator || (begins_word(title, i) && words.back().size() > 1)) && !words.back().empty())
      words.emplace_back();
    if (!separator) words.back() += title[i];
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

bool is_central_word(const std::string& word) {
  return word == "avg" || word == "average" || word == "mean" || word == "median" || word == "p50";
}

std::optional<int> position_among(const std::vector<std::string>& titles, const std::string& key) {
  for (std::size_t i = 0; i < titles.size(); i++)
    if (title_key(titles[i]) == key) return static_cast<int>(i);
  return std::nullopt;
}

/// The unit of a measurement can be any word of its title, as in `rtt_ms_avg`. In `rtt_min` and `rtt_peak_hour`, a word
/// says which measurement it is.
bool is_unit_of_statistic(const std::string& word, QuantityKind kind) {
  return !is_one_of(folded(word), {"min", "minute", "hour", "d", "day"}) && !scan_number(word) &&
         parse_scaled_unit(kind, word);
}

/// Returns the title's key without its unit, and without words such as `mean`.
std::string key_of_statistic(const std::string& title, QuantityKind kind) {
  std::string key;
  bool has_unit = false;
  for (const std::string& word : title_words(title)) {
    if (!has_unit && is_unit_of_statistic(word, kind)) {
      has_unit = true;
    } else if (const std::string part = title_key(word); !is_central_word(part) && part != "in") {
      key += part;
    }
  }
  return key;
}

std::string unit_outside_brackets(const std::string& name, QuantityKind kind, bool is_statistic) {
  if (!is_statistic) return split_unit(name, kind).unit;
  for (const std::string& word : title_words(name))
    if (is_unit_of_statistic(word, kind)) return word;
  return {};
}

bool is_word_of(const Column& column, const std::string& word) {
  const std::string key = folded(word);
  return std::ranges::count(column.words, key) + std::ranges::count(column.words_with_unit, key) > 0 ||
         std::ranges::any_of(column.titles, [&](const std::string& title) { return title_has(title, {key}); });
}

/// True for a word such as `x1000`, `10ms`, `thousands` or `kEUR`.
bool is_factor_word(const std::string& word) {
  if (word.ends_with("000") || word == "M") return true;
  if (const std::optional<WrittenNumber> number = scan_number(word))
    return number->exponent != 0 || is_any_unit(number->suffix) || is_currency(number->suffix);

  const std::string lower = folded(word), rest = lower.substr(1);
  if (lower.starts_with('x')) return rest.size() > 1 && is_whole_number(rest);
  return (is_one_of(lower.substr(0, 1), {"k", "m", "t"}) && is_currency(rest)) ||
         is_one_of(lower, {"k", "hundreds", "thousand", "thousands", "million", "millions", "billion", "billions"});
}

/// True for `half RTT` and `twice one-way`. Both words are in lower case.
bool converts_span(const std::string& word, const std::string& next) {
  if (word == "half") return is_one_of(next, {"rtt", "rtts", "ping", "round", "roundtrip"});
  return word == "twice" && is_one_of(next, {"one", "oneway", "owd"});
}

/// Returns the number of the first words that are the column's name. A usual title is a name up to its brackets. So is
/// a chosen one, unless it has a word of the usual titles, and then the last such word ends it: `wall_time` is a name,
/// but `time_slots` is not.
std::size_t words_of_name(const Column& column, const std::string& title) {
  const std::vector<std::string> words = title_words(title.substr(0, title.find_first_of("([{<")));
  if (position_among(column.titles, split_unit(title, column.kind).key)) return words.size();
  if (!column.chosen) return column.words.empty() ? words.size() : 0;

  const auto own =
      std::find_if(words.rbegin(), words.rend(), [&](const auto& word) { return is_word_of(column, word); });
  return own == words.rend() ? words.size() : static_cast<std::size_t>(words.rend() - own);
}

/// Whether the word is a part of the unit, or another spelling of it. Plain numbers may name any measure.
bool is_word_of_unit(QuantityKind kind, const std::string& word, const std::string& unit) {
  if (std::ranges::count(title_words(unit), word) > 0) return true;
  if (!has_known_units(kind)) return is_plain_measure(word) || folded(word) == "per";
  const std::optional<std::string> standard = standard_unit(kind, word);
  return standard && standard == standard_unit(kind, unit);
}

std::string unit_in_title(const Column& column, const std::string& title) {
  if (!has_known_units(column.kind)) return split_unit(title, column.kind).unit;
  return unit_stated_by(title, column.kind, !column.words.empty());
}

ColumnMatch match_with_unit(const Column& column, std::size_t position, int rank, const std::string& title) {
  ColumnMatch match{position, rank, unit_in_title(column, title)};
  match.unknown_word = unknown_title_word(column, title, match.unit);
  return match;
}

std::optional<int> rank_of_choice(const Column& column, const std::string& chosen, const std::string& title,
                                  std::optional<std::size_t> position) {
  const std::optional<std::size_t> number = chosen_position(chosen);
  // A number is a position, even if it is also a title. Only the keys of JSON records have no positions.
  if (title == chosen && !(number && position)) return kChosenVerbatimRank;
  if (number) return number == position ? std::optional<int>(kChosenNumberRank) : std::nullopt;
  if (title_key(title) == title_key(chosen)) return kChosenKeyRank;

  const std::string name = split_title(chosen).name;
  if (title_key(split_title(title).name) == title_key(name)) return kChosenNameRank + 1;
  const SplitTitle wanted = split_unit(name, column.kind), found = split_unit(title, column.kind);
  const bool same_unit = wanted.unit.empty() || found.unit.empty() ||
                         standard_unit(column.kind, wanted.unit) == standard_unit(column.kind, found.unit);
  return wanted.key == found.key && same_unit ? std::optional<int>(kChosenNameRank) : std::nullopt;
}

std::optional<int> rank_of_statistic(const Column& column, const std::string& title) {
  // Letter case does not count here, so that `capacity (MB/s)` is refused instead of being left unread.
  const bool has_unit =
      !column.words_with_unit.empty() && (parse_scaled_unit(column.kind, unit_in_title(column, title)) ||
                                          parse_scaled_unit(column.kind, unit_in_title(column, folded(title))));
  bool central = false, named = false;
  for (const std::string& written : title_words(title)) {
    const std::string word = folded(written);
    central = central || is_central_word(word);
    named = named || std::ranges::count(column.words, word) > 0 ||
            (has_unit && std::ranges::count(column.words_with_unit, word) > 0);
  }

  if (position_among(column.titles, key_of_statistic(title, column.kind)))
    return central ? kCentralExactRank : kExactRank;
  if (!named) return std::nullopt;
  const bool weak =
      std::ranges::none_of(column.words, [&](const std::string& word) { return title_has(title, {word}); });
  return weak ? kFallbackRank + 1 : central ? kCentralWordRank : kWordRank;
}

std::optional<int> rank_of_title(const Column& column, const std::string& title) {
  if (const std::optional<int> rank = column.words.empty() ? std::nullopt : rank_of_statistic(column, title))
    return rank;

  const SplitTitle parts = split_unit(title, column.kind);
  const std::string unit = folded(parts.unit);
  if (column.count && !unit.empty() && unit != "tokens" && unit != "count") return std::nullopt;

  const auto ranked = [&](int rank, int position) { return column.ordered ? rank - position : rank; };
  if (const std::optional<int> position =
          column.words.empty() ? position_among(column.titles, parts.key) : std::nullopt)
    return ranked(unit.empty() || standard_unit(column.kind, parts.unit) ? kExactRank : kBracketedRank, *position);

  const std::size_t dot = column.nested ? title.rfind('.') : std::string::npos;
  const std::string last = dot == std::string::npos ? parts.key : split_unit(title.substr(dot + 1), column.kind).key;
  if (const std::optional<int> position = dot == std::string::npos ? std::nullopt : position_among(column.titles, last))
    return ranked(kNestedRank, *position);
  if (const std::optional<int> position = position_among(column.fallbacks, parts.key))
    return ranked(kFallbackRank, *position);
  return position_among(column.fallbacks, last) ? std::optional(kFallbackRank - 1) : std::nullopt;
}

}  // namespace

std::string title_key(std::string_view title) {
  std::string key = folded(title);
  std::erase_if(key, [](char c) { return c == ' ' || c == '_' || c == '-' || c == '.' || c == ':' || c == '@'; });
  return key;
}

SplitTitle split_unit(std::string_view title, QuantityKind kind) {
  ColumnTitle parts = split_title(title);
  while (parts.name.find_first_of("([") != std::string::npos) {  // `Within (min) (optional)`
    const std::string later = parts.unit;
    parts = split_title(parts.name);
    if (standard_unit(kind, later)) parts.unit = later;
  }

  std::string& name = parts.name;
  for (std::size_t at = 1; parts.unit.empty() && at < name.size(); at++) {
    const bool separated = std::string_view(" _-./").find(name[at - 1]) != std::string_view::npos;
    if ((!separated && !begins_word(name, at)) || !standard_unit(kind, name.substr(at))) continue;
    parts.unit = name.substr(at);
    name.resize(at - separated);
    const std::vector<std::string> words = title_words(name);
    if (words.size() > 1 && folded(words.back()) == "in") name.resize(name.rfind(words.back()));
  }

  if (kind == QuantityKind::size && parts.unit.empty() && folded(name) == "bytes") parts.unit = "B";
  return {title_key(name), parts.unit};
}

std::string unit_stated_by(std::string_view title, QuantityKind kind, bool is_statistic) {
  // A factor or `min` can also be a remark beside another unit, as in `rtt_ms (5 min)`.
  std::string doubtful, unknown;
  ColumnTitle parts = split_title(title);
  while (true) {
    std::string unit = unit_in_brackets(kind, parts.unit);
    const bool is_known = parse_scaled_unit(kind, unit).has_value();
    if (is_known && unit != "min" && !scan_number(unit)) return unit;

    std::string& kept = is_known ? doubtful : unknown;
    if (kept.empty()) kept = std::move(unit);
    if (parts.name.find_first_of("([") == std::string::npos) break;
    parts = split_title(parts.name);
  }

  const std::size_t closing = title.find_last_of(")]");
  const std::string name = parts.name + std::string(closing == title.npos ? "" : title.substr(closing + 1));
  if (std::string unit = unit_outside_brackets(name, kind, is_statistic); !unit.empty()) return unit;
  return doubtful.empty() ? unknown : doubtful;
}

UnknownWord unknown_title_word(const Column& column, std::string title, const std::string& unit) {
  // The digits of a range such as `(0-1)` are no words.
  if (const ColumnTitle parts = split_title(title);
      is_remark_word(parts.unit) && !title_has(parts.unit, {"half", "twice"}))
    title = parts.name;
  const std::vector<std::string> words = title_words(title);
  const std::size_t name_size = words_of_name(column, title);
  bool may_be_name = column.chosen.has_value();
  UnknownWord unknown;
  for (std::size_t i = 0; i < words.size(); i++) {
    const std::string &word = words[i], lower = folded(word), next = i + 1 < words.size() ? folded(words[i + 1]) : "";
    if (lower == "since") break;  // The rest is the origin of the times, such as a date.
    if (is_one_of(lower, {"half", "twice"}) && !converts_span(lower, next)) return {word};

    // Even in a chosen title, a factor ends the name. So does the `in` that announces a unit which is still missing.
    if (is_factor_word(word) || (i > 0 && lower == "in" && unit.empty())) may_be_name = false;
    if (i < name_size && (may_be_name || !column.chosen)) continue;

    if (next == "way" || is_remark_word(word) || is_word_of(column, word) || is_word_of_unit(column.kind, word, unit))
      continue;
    if (!may_be_name || std::ranges::any_of(word, is_digit)) return {word};
    unknown = {word, true};
  }
  return unknown;
}

bool title_has(std::string_view title, std::initializer_list<std::string_view> wanted) {
  return std::ranges::any_of(title_words(title),
                             [&](const std::string& word) { return std::ranges::count(wanted, folded(word)) > 0; });
}

std::optional<std::size_t> chosen_position(const std::string& chosen) {
  const std::string name = split_title(chosen).name;
  std::size_t number = 0;
  if (is_whole_number(name)) std::from_chars(name.data(), name.data() + name.size(), number);
  return number > 0 ? std::optional(number - 1) : std::nullopt;
}

std::vector<ColumnMatch> match_title(std::span<const Column> columns, const std::string& title,
                                     std::optional<std::size_t> position) {
  std::vector<ColumnMatch> matches;
  if (title.size() > kTitleBytesMax) return matches;
  for (std::size_t i = 0; i < columns.size(); i++) {
    const std::optional<std::string>& chosen = columns[i].chosen;
    const std::optional<int> rank = chosen ? rank_of_choice(columns[i], *chosen, title, position) : std::nullopt;
    if (!chosen || !rank) continue;
    std::string unit = title_key(title) == title_key(*chosen) ? "" : split_title(*chosen).unit;
    if (!unit.empty() && has_known_units(columns[i].kind)) unit = unit_in_brackets(columns[i].kind, unit);
    matches.push_back(unit.empty() ? match_with_unit(columns[i], i, *rank, title) : ColumnMatch{i, *rank, unit});
  }

  const std::size_t choices = matches.size();
  for (std::size_t i = 0; i < columns.size() && !title.empty(); i++) {
    const auto claims = [&](const ColumnMatch& choice) {
      return columns[choice.column].kind == columns[i].kind || columns[choice.column].kind == QuantityKind::text;
    };
    if (columns[i].chosen || std::ranges::any_of(std::span(matches).first(choices), claims)) continue;
    if (const std::optional<int> rank = rank_of_title(columns[i], title))
      matches.push_back(match_with_unit(columns[i], i, *rank, title));
  }
  return matches;
}

TimeSpan time_span_of(std::string_view title) {
  std::string previous;
  for (std::string word : title_words(title)) {
    std::erase_if(word, [](char c) { return !is_letter(c) && !is_digit(c); });
    word = folded(word);
    if (converts_span(previous, word)) return previous == "half" ? TimeSpan::one_way : TimeSpan::round_trip;
    if (word == "oneway" || word == "owd" || (word == "way" && (previous == "one" || previous == "1")))
      return TimeSpan::one_way;
    if (title_has(word, {"rtt", "rtts", "ping", "roundtrip", "trip", "trips"})) return TimeSpan::round_trip;
    if (word == "way" && (previous == "two" || previous == "2")) return TimeSpan::round_trip;
    previous = word;
  }
  return TimeSpan::unstated;
}

std::string near_title(const Column& column, const std::string& title) {
  constexpr std::size_t kLengthMin = 4, kLengthMax = 100;  // a shorter title is near to any short one
  if (split_title(title).name.size() < kLengthMin || title.size() > kLengthMax) return {};

  const std::vector<std::string> titles = column.chosen ? std::vector{*column.chosen} : column.titles;
  std::vector<std::string> keys;
  keys.reserve(titles.size());
  for (const std::string& each : titles) keys.push_back(split_unit(each, column.kind).key);
  const auto found = std::ranges::find(keys, nearest(split_unit(title, column.kind).key, keys));
  return found == keys.end() ? "" : titles[static_cast<std::size_t>(found - keys.begin())];
}

}  // namespace conclave
