#include "sweep/design/unit_conversion.hpp"

#include <map>

#include "import/tables/cell_text.hpp"
#include "import/tables/sheet_units.hpp"

namespace conclave {

namespace {

/// Returns the quantity 1 in a unit such as `ms` or `tasks/min`, and nothing for a word such as `messages`.
std::optional<Quantity> one_of_unit(const std::string& unit) {
  return parse_quantity("1" +
                        (unit == "µs" ? "us" : unit.substr(unit.find('/') == std::string::npos ? 0 : unit.find('/'))));
}

/// The bits per second in a unit such as `Mbps` or `kB/s`; nothing for any other unit.
std::optional<double> bits_per_second_in(const std::string& unit) {
  const std::optional<Quantity> whole = one_of_unit(unit);
  if (!whole) return std::nullopt;
  if (whole->kind == Quantity::Kind::bandwidth) return whole->number();

  const std::optional<Quantity> size = one_of_unit(unit.substr(0, unit.find('/')));
  if (whole->kind != Quantity::Kind::rate || !size || size->kind != Quantity::Kind::size) return std::nullopt;
  return 8 * size->number() * whole->number();
}

}  // namespace

std::string standard_rate_unit(const std::string& unit) {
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
  // A number without a unit may be labelled with any word, also with one such as `TPS`.
  const std::string from = standard_rate_unit(written_from), to = standard_rate_unit(written_to);
  if (!has_dimension(written_from) && !has_dimension(written_to) && !(has_dimension(from) && has_dimension(to)))
    return to == "%" && from != "%" ? 0.01 : 1;

  if (const auto from_bits = bits_per_second_in(from), to_bits = bits_per_second_in(to); from_bits && to_bits)
    return *to_bits / *from_bits;

  const std::optional<Quantity> a = one_of_unit(from), b = one_of_unit(to);
  if (!a || !b || a->kind != b->kind) return std::nullopt;
  const auto numerator = [](const std::string& unit) { return unit.substr(0, unit.find('/')); };
  const std::optional<double> above = a->kind == Quantity::Kind::rate ? unit_factor(numerator(from), numerator(to)) : 1;
  return above ? std::optional(*above * b->number() / a->number()) : std::nullopt;
}

std::string base_unit(Quantity::Kind kind) {
  for (const char* unit : {"ns", "B", "bps", "f", "1/s"})
    if (one_of_unit(unit).value_or(Quantity{}).kind == kind) return unit;
  return "1";
}

}  // namespace conclave
