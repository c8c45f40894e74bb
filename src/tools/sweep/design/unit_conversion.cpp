#include "tools/sweep/design/unit_conversion.hpp"

#include <map>
#include <set>
#include <string_view>

#include "simulator/import/tables/cell_text.hpp"
#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

namespace {

/// Returns the quantity 1 in a unit such as `ms` or `tasks/min`, and nothing for a word such as `messages`.
std::optional<Quantity> one_of_unit(const std::string& unit) {
  return parse_quantity("1" +
                        (unit == "µs" ? "us" : unit.substr(unit.find('/') == std::string::npos ? 0 : unit.find('/'))));
}

/// Spells `requests per minute` as `requests/minute`, and `kHz` as `k/s`.
std::string unit_as_fraction(std::string unit) {
  constexpr std::string_view kPer = " per ", kHertz = "Hz";
  if (const std::size_t per = unit.find(kPer); per != std::string::npos) return unit.replace(per, kPer.size(), "/");
  if (!unit.ends_with(kHertz)) return unit;

  const std::string prefix = unit.substr(0, unit.size() - kHertz.size());
  return counting_factor(prefix) ? prefix + "/s" : unit;
}

/// Removes the denominator of a unit such as `kB/request`, which does not change the value.
std::string without_counted_thing(const std::string& written) {
  const std::string unit = unit_as_fraction(written);
  const std::size_t slash = unit.find('/');
  return slash != std::string::npos && counting_factor(unit.substr(slash + 1)) == 1.0 ? unit.substr(0, slash) : unit;
}

/// The bits in a unit such as `kB` or `Mibit`. Nothing for any other unit, or for `kb`, which may mean bits or bytes.
std::optional<double> bits_in(const std::string& unit) {
  static const std::map<std::string, double> kWords{{"bit", 1}, {"bits", 1}, {"byte", 8}, {"bytes", 8}};
  static const std::map<std::string, double> kPrefixes{
      {"", 1},       {"k", 1e3},  {"K", 1e3},     {"kilo", 1e3},  {"M", 1e6},     {"mega", 1e6}, {"G", 1e9},
      {"giga", 1e9}, {"T", 1e12}, {"Ki", 0x1p10}, {"Mi", 0x1p20}, {"Gi", 0x1p30}, {"Ti", 0x1p40}};

  for (const auto& [prefix, factor] : kPrefixes) {
    if (!unit.starts_with(prefix)) continue;
    const std::string word = unit.substr(prefix.size());
    const auto known = kWords.find(word == "B" ? "byte" : folded(word));
    if (known != kWords.end()) return factor * known->second;
  }
  return std::nullopt;
}

/// The nanoseconds in a unit such as `ms` or `seconds`; nothing for any other unit.
std::optional<double> nanoseconds_in(const std::string& unit) {
  const std::optional<std::string> standard = standard_unit(QuantityKind::duration, unit);
  const std::optional<Quantity> one = standard ? one_of_unit(*standard) : std::nullopt;
  return one ? std::optional(one->number()) : std::nullopt;
}

/// The bits per second in a unit such as `Mbps`, `MBps` or `kB/s`; nothing for any other unit.
std::optional<double> bits_per_second_in(const std::string& written) {
  const std::string unit = standard_rate_unit(written);
  if (unit.ends_with("Bps")) return bits_in(unit.substr(0, unit.size() - 2));
  if (unit.ends_with("bps")) return bits_in(unit.substr(0, unit.size() - 3) + "bit");

  const std::size_t slash = unit.find('/');
  if (slash == std::string::npos) return std::nullopt;
  const std::optional<double> bits = bits_in(unit.substr(0, slash)), time = nanoseconds_in(unit.substr(slash + 1));
  return bits && time ? std::optional(*bits * (1e9 / *time)) : std::nullopt;
}

/// As unit_factor(), but only for two sizes, two times or two bandwidths.
std::optional<double> physical_factor(const std::string& from, const std::string& to) {
  for (const auto size_of : {bits_in, nanoseconds_in, bits_per_second_in}) {
    const std::optional<double> a = size_of(without_counted_thing(from)), b = size_of(without_counted_thing(to));
    if (a && b) return *b / *a;
  }
  return std::nullopt;
}

}  // namespace

bool is_physical_unit(const std::string& unit) {
  return physical_factor(unit, unit).has_value();
}

std::optional<double> counting_factor(const std::string& word) {
  static const std::set<std::string> kThings{"",    "op",          "operation", "req",     "request", "tx",
                                             "txn", "transaction", "msg",       "message", "task",    "job"};
  static const std::map<std::string, double> kPrefixes{{"", 1}, {"k", 1e3}, {"K", 1e3}, {"M", 1e6}, {"G", 1e9}};

  for (const auto& [prefix, factor] : kPrefixes) {
    if (!word.starts_with(prefix)) continue;
    std::string thing = folded(word.substr(prefix.size()));
    if (thing.size() > 1 && thing.ends_with('s')) thing.pop_back();
    if (kThings.contains(thing)) return factor;
  }
  return std::nullopt;
}

std::string standard_rate_unit(const std::string& written) {
  const std::string unit = unit_as_fraction(written);
  const std::size_t slash = unit.find('/');
  if (slash == std::string::npos) {
    static const std::map<std::string, std::string> kAbbreviations{
        {"tps", "tx/s"}, {"ktps", "ktx/s"}, {"rps", "req/s"}, {"krps", "kreq/s"}, {"qps", "req/s"}, {"kqps", "kreq/s"}};
    const auto known = kAbbreviations.find(folded(unit));
    return known != kAbbreviations.end() ? known->second : standard_unit(QuantityKind::bandwidth, unit).value_or(unit);
  }

  const std::string above = unit.substr(0, slash), below = unit.substr(slash + 1);
  const std::string rate = above + "/" + standard_unit(QuantityKind::duration, below).value_or(below);
  const bool is_in_bits = above.size() == 2 && above.back() == 'b' && rate.ends_with("/s");  // as in `Mb/s`
  return standard_unit(QuantityKind::bandwidth, is_in_bits ? above + "ps" : rate).value_or(rate);
}

bool has_dimension(const std::string& unit) {
  const std::optional<Quantity> quantity = one_of_unit(unit);
  using Kind = Quantity::Kind;
  return quantity && quantity->kind != Kind::integer && quantity->kind != Kind::number &&
         quantity->kind != Kind::probability;
}

std::optional<double> unit_factor(const std::string& written_from, const std::string& written_to) {
  if (const std::optional<double> factor = physical_factor(written_from, written_to)) return factor;

  // A number without a unit may be labelled with any word, also with one such as `TPS`.
  const std::string from = standard_rate_unit(written_from), to = standard_rate_unit(written_to);
  if (!has_dimension(written_from) && !has_dimension(written_to) && !(has_dimension(from) && has_dimension(to)))
    return to == "%" && from != "%" ? 0.01 : 1;

  const std::optional<Quantity> a = one_of_unit(from), b = one_of_unit(to);
  if (!a || !b || a->kind != b->kind) return std::nullopt;
  const double factor = b->number() / a->number();
  if (a->kind != Quantity::Kind::rate) return factor;

  // Rates also differ in what they count, as `kops/s` and `1/s` do. An unknown word counts as 1.
  const std::string from_word = from.substr(0, from.find('/')), to_word = to.substr(0, to.find('/'));
  const std::optional<double> above = unit_factor(from_word, to_word);
  if (!above) return std::nullopt;
  return factor * *above * counting_factor(to_word).value_or(1) / counting_factor(from_word).value_or(1);
}

std::string base_unit(Quantity::Kind kind) {
  for (const char* unit : {"ns", "B", "bps", "f", "1/s"})
    if (one_of_unit(unit).value_or(Quantity{}).kind == kind) return unit;
  return "1";
}

}  // namespace conclave
