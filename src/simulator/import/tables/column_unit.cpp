#include "simulator/import/tables/column_unit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "simulator/import/tables/sheet_caption.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// Takes the number of a unit such as `10ms`. Returns nothing unless it is positive, short and unambiguous.
std::optional<ScaledUnit> unit_with_factor(const WrittenNumber& number) {
  constexpr std::size_t kDigitsMax = 17;
  constexpr int kExponentMax = 18;
  const bool fits = number.mantissa.size() <= kDigitsMax && std::abs(number.exponent) <= kExponentMax;
  if (!fits || number.negative || number.mark == WrittenNumber::Mark::ambiguous) return std::nullopt;

  ScaledUnit unit{number.suffix, 0, number.exponent};
  const char decimal_mark = number.mark == WrittenNumber::Mark::comma ? ',' : '.';
  bool is_decimal = false;
  for (const char each : number.mantissa) {
    is_decimal = is_decimal || each == decimal_mark;
    if (!is_digit(each)) continue;
    unit.digits = unit.digits * 10 + static_cast<std::uint64_t>(each - '0');
    if (is_decimal) unit.exponent--;
  }
  return unit.digits > 0 ? std::optional(unit) : std::nullopt;
}

/// The length of one step of `25 fps`, rounded to 1 ns.
std::optional<ScaledUnit> step_of_rate(std::string_view written) {
  const std::optional<WrittenNumber> number = scan_number(written);
  const std::optional<ScaledUnit> rate = number ? unit_with_factor(*number) : std::nullopt;
  if (!rate || !is_one_of(folded(rate->name), {"fps", "hz"})) return std::nullopt;

  const double step_ns = 1e9 / std::stod(DecimalNumber(std::to_string(rate->digits), rate->exponent).text());
  if (step_ns < 1 || step_ns > static_cast<double>(kLongestDuration.count())) return std::nullopt;
  return ScaledUnit{"ns", static_cast<std::uint64_t>(std::llround(step_ns))};
}

/// Returns true if the word, in lower case, is among the words of a list that has a space on both sides of each.
bool is_listed_word(std::string_view list, const std::string& word) {
  return !word.empty() && word.find(' ') == std::string::npos && list.find(" " + word + " ") != std::string_view::npos;
}

/// Splits at spaces. A comma or a semicolon ends a phrase, unless a digit follows it.
std::vector<std::vector<std::string>> phrases_in_brackets(const std::string& text) {
  std::vector<std::vector<std::string>> phrases(1);
  bool is_in_word = false;
  for (std::size_t at = 0; at < text.size(); at++) {
    const bool ends_phrase = (text[at] == ',' || text[at] == ';') && !is_digit(text[at + 1]);
    if (ends_phrase) phrases.emplace_back();
    if (ends_phrase || text[at] == ' ') {
      is_in_word = false;
      continue;
    }

    if (!is_in_word) phrases.back().emplace_back();
    phrases.back().back() += text[at];
    is_in_word = true;
  }
  return phrases;
}

CellError unknown_unit_error(QuantityKind kind, Location at, const std::string& problem) {
  std::string_view known = "%";
  if (kind == QuantityKind::duration) known = "ns, us, ms, s, min, h, days";
  if (kind == QuantityKind::size) known = "B, kB, MB, GB, KiB, MiB, GiB";
  if (kind == QuantityKind::bandwidth) known = "bps, kbps, Mbps, Gbps, Tbps";
  if (kind == QuantityKind::speed) known = "f, kf, Mf, Gf, Tf";
  return {at, problem, fmt::format("add a unit in brackets to its name in `columns`, or correct the title: {}", known)};
}

}  // namespace

std::string ScaledUnit::text() const {
  std::string factor = DecimalNumber(std::to_string(digits), exponent).text();
  // A further zero keeps `1.125` from being read as a number with a separator of thousands.
  if (const auto number = scan_number(factor); number && number->mark == WrittenNumber::Mark::ambiguous) factor += '0';
  return factor == "1" ? name : factor + name;
}

bool is_remark_word(const std::string& word) {
  constexpr std::string_view kRemarks =
      " avg average mean median min minimum max maximum peak typical percentile measured observed estimated expected "
      "requested allocated used actual total net gross base raw optional one two way oneway twoway owd round trip rtt "
      "roundtrip twice half e2e end ipv4 ipv6 icmp tcp udp link edge hop path network propagation prop between site "
      "sites region regions source src destination dst target matrix table utc gmt local unix epoch time timestamp "
      "at in of since from to fraction ratio value id name the queue queuing queueing transmission transit transfer "
      "processing packet message data channel connection line fiber fibre wan lan inter intra peer node host server "
      "client forward reverse up down upload download uplink downlink available nominal effective added extra "
      "configured simulated emulated sample relative absolute elapsed wall clock ";
  const std::string key = title_key(word);
  const std::string rank = key.starts_with('p')  ? key.substr(1)
                           : key.ends_with("th") ? key.substr(0, key.size() - 2)
                                                 : "";
  const bool is_range = (word.starts_with("0-") || word.starts_with("1-")) && is_whole_number(word.substr(2));
  return is_whole_number(rank) || is_range || is_listed_word(kRemarks, key);
}

bool is_plain_measure(const std::string& text) {
  constexpr std::string_view kMeasures =
      " # n no count number unit units item items pcs pieces point points credit credits score token tokens request "
      "requests task tasks job jobs core cores cpu cpus slots seats people dollar dollars euro euros aud brl cad czk "
      "dkk hkd krw mxn nok nzd pln sek sgd zar btc eth mm cm km mi miles ft metres meters m² m³ m2 m3 g kg lb lbs tons "
      "tonnes l ml litres liters day days week weeks month months year years °c °f ° deg degrees v w kw wh kwh mwh j "
      "hz mhz ghz db dbm mph tb pts ";
  for (const std::string_view divider : {"/", "per ", "PER "})
    if (const std::size_t at = text.find(divider); at != std::string::npos)
      return (at == 0 || is_plain_measure(trimmed(text.substr(0, at)))) &&
             is_plain_measure(trimmed(text.substr(at + divider.size())));

  // A capital `M` or `T` stands for a multiple.
  return is_listed_word(kMeasures, folded(text)) || text == "m" || text == "t" || is_currency(text) ||
         is_any_unit(text);
}

bool has_known_units(QuantityKind kind) {
  constexpr std::array kKinds{QuantityKind::duration, QuantityKind::size, QuantityKind::bandwidth, QuantityKind::speed,
                              QuantityKind::probability};
  return std::ranges::count(kKinds, kind) > 0;
}

std::optional<ScaledUnit> parse_scaled_unit(QuantityKind kind, std::string_view written) {
  constexpr std::uint64_t kHoursPerDay = 24;
  const std::optional<WrittenNumber> number = scan_number(written);
  std::optional<ScaledUnit> unit = number ? unit_with_factor(*number) : ScaledUnit{std::string(written)};
  if (!unit || unit->name.empty()) return std::nullopt;

  if (kind == QuantityKind::other)
    return unit->name.find_first_of("0123456789") == std::string::npos ? unit : std::nullopt;
  if (kind == QuantityKind::duration && is_one_of(folded(unit->name), {"d", "day", "days"}))
    return ScaledUnit{"h", unit->digits * kHoursPerDay, unit->exponent};

  std::optional<std::string> name = standard_unit(kind, unit->name);
  if (!name) return std::nullopt;
  unit->name = *std::move(name);
  return unit;
}

std::string unit_in_brackets(QuantityKind kind, const std::string& text) {
  std::string plain = folded(text).starts_with("in ") ? text.substr(3) : text;
  if (parse_scaled_unit(kind, plain)) return plain;

  // Only remarks may stand next to a unit, because other words can change it: `tens of ms`, `ms per km`.
  bool has_only_remarks = true;
  for (const std::vector<std::string>& words : phrases_in_brackets(text)) {
    const auto word = std::ranges::find_if_not(words, is_remark_word);
    if (word == words.end()) continue;
    const bool stands_alone = word + 1 == words.end() || is_remark_word(*(word + 1));
    if (stands_alone && !scan_number(*word) && parse_scaled_unit(kind, *word)) return *word;
    has_only_remarks = false;
  }
  return has_only_remarks ? "" : text;
}

ScaledUnit unit_of_plain_numbers(const std::string& written) {
  constexpr std::size_t kUnitBytesMax = 100;
  const auto is_remark = [](const std::string& word) { return is_remark_word(word) && !is_any_unit(word); };
  std::vector<std::string> words;
  for (const std::vector<std::string>& phrase : phrases_in_brackets(written))
    std::ranges::remove_copy_if(phrase, std::back_inserter(words), is_remark);
  const std::string text = join_text(words, " ");
  if (text.empty() || text == "1") return {};

  // Only a power of ten is a factor, because the number in `2024 USD` is a year.
  const std::optional<WrittenNumber> number = scan_number(text);
  const std::optional<ScaledUnit> unit = number ? unit_with_factor(*number) : ScaledUnit{text};
  const std::string digits = unit ? std::to_string(unit->digits) : "";
  if (unit && digits.starts_with('1') && digits.find_last_not_of('0') == 0 && text.size() <= kUnitBytesMax &&
      is_plain_measure(unit->name))
    return *unit;
  throw TableError(fmt::format(
      "the title has the unknown unit `{}`; write `(1)` to keep the numbers, or a factor as in `(1000 EUR)`, "
      "in the title or after its name in `columns`",
      written));
}

void require_plain_title(const std::string& title, const UnknownWord& word) {
  if (!word.is_refused()) return;
  throw TableError(fmt::format(
      "`{}` has the unknown word `{}`, which may be a factor; write a factor as in `(1000 EUR)`, or else remove "
      "the word or give the values' column the unit `(1)` in `columns`",
      title, word.text));
}

ResolvedUnit resolve_unit(const UnitStatements& statements) {
  using Origin = ResolvedUnit::Origin;
  const QuantityKind kind = statements.kind;
  const std::string written = unit_in_brackets(kind, statements.written);
  std::optional<ScaledUnit> unit = parse_scaled_unit(kind, written);
  if (!unit && statements.counts_steps) unit = step_of_rate(written);

  if (!statements.option_unit.empty() && (statements.option_is_first || !unit))
    return {Origin::stated, statements.option_unit};

  const auto unknown_word_error = [&] {
    return unknown_unit_error(kind, statements.at,
                              fmt::format("`{}` has the unknown word `{}`, which may change what its numbers mean",
                                          statements.title, statements.unknown_word.text));
  };
  if (statements.unknown_word.is_refused()) throw unknown_word_error();
  if (unit) return {Origin::stated, unit->text()};

  const CaptionVerdict verdict = unit_of_captions(statements.captions, statements.first_data_line, kind);
  if (!written.empty() && (!statements.may_be_remark || verdict.unit.empty()))
    throw unknown_unit_error(kind, statements.at,
                             fmt::format("`{}` has the unknown unit `{}`", statements.title, written));
  if (!verdict.unit.empty()) return {Origin::caption, verdict.unit};

  if (statements.default_unit.empty()) return {};
  if (!statements.unknown_word.text.empty()) throw unknown_word_error();
  if (!verdict.unclear.empty())
    throw unknown_unit_error(kind, verdict.unclear_at,
                             fmt::format("the text has `{}`, which may be the unit of the table", verdict.unclear));
  return {Origin::assumed, statements.default_unit, verdict.doubt};
}

}  // namespace conclave
