#include "sweep/design/unit_conversion.hpp"

namespace conclave {

namespace {

/// Returns the quantity 1 in a unit such as `ms` or `tasks/min`, and nothing for a word such as `messages`.
std::optional<Quantity> one_of_unit(const std::string& unit) {
  return parse_quantity("1" +
                        (unit == "µs" ? "us" : unit.substr(unit.find('/') == std::string::npos ? 0 : unit.find('/'))));
}

}  // namespace

bool has_dimension(const std::string& unit) {
  const std::optional<Quantity> quantity = one_of_unit(unit);
  using Kind = Quantity::Kind;
  return quantity && quantity->kind != Kind::integer && quantity->kind != Kind::number &&
         quantity->kind != Kind::probability;
}

std::optional<double> unit_factor(const std::string& from, const std::string& to) {
  const std::optional<Quantity> a = one_of_unit(from), b = one_of_unit(to);
  if (!has_dimension(from) && !has_dimension(to)) return to == "%" && from != "%" ? 0.01 : 1;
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
