#include "tools/sweep/design/equal_points.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/options/quantity.hpp"
#include "core/text/decimal.hpp"
#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

/// A number never equals a percentage: `1` can be a count where `100%` is a share.
std::string key_of_scalar(const std::string& written) {
  const std::optional<Quantity> quantity = parse_quantity(written);
  if (!quantity) return written;
  if (Probability exact; quantity->kind == Quantity::Kind::probability && !parse(written, exact))
    return fmt::format("\n{}%", exact.value());  // a Quantity rounds it

  // A Quantity also rounds a number to six decimals, but an option in Python keeps all of them.
  std::string_view digits = written;
  if (quantity->kind == Quantity::Kind::number &&
      Decimal::take(digits).value_or(Decimal()).divided_by(1) != quantity->number())
    return written;

  const bool whole = quantity->kind == Quantity::Kind::number && quantity->steps % Factor::kOne == 0;
  if (whole) return fmt::format("\n{}", quantity->steps / Factor::kOne);
  return "\n" + text(*quantity);
}

std::string key_of_nested(const Value& value) {
  if (!value.is_list() && !value.is_map()) return value.quoted ? '"' + value.text + '"' : key_of_scalar(value.text);
  std::string key = value.is_list() ? "[" : "{";
  for (const Value& item : value.items) key += key_of_nested(item) + ',';
  for (const Value::Entry& entry : value.entries) key += entry.key + ':' + key_of_nested(entry.value) + ',';
  return key + ']';
}

}  // namespace

const std::string& ValueKeys::of(const std::string& value) {
  const auto [known, added] = known_.try_emplace(value);
  if (!added) return known->second;

  Diagnostics ignored;
  const bool nested = value.starts_with('[') || value.starts_with('{');
  const std::optional<Value> parsed = nested ? parse_yaml(value, ignored) : std::nullopt;
  return known->second = parsed ? key_of_nested(*parsed) : key_of_scalar(value);
}

std::string ValueKeys::of(const Point& point) {
  Point keyed = point;
  for (Point::Parameter& parameter : keyed.parameters) parameter.value = of(parameter.value);
  return keyed.key();
}

std::string remove_equal_points(std::vector<Point>& points) {
  ValueKeys keys;
  std::map<std::string, std::size_t> places;
  std::vector<Point> kept;
  std::string example;
  std::size_t respelt = 0;
  for (Point& point : points) {
    const auto [place, added] = places.try_emplace(keys.of(point), kept.size());
    if (added) {
      kept.push_back(std::move(point));
    } else if (const Point& first = kept[place->second]; first.key() != point.key() && respelt++ == 0) {
      example = fmt::format("`{}` is the same point as `{}`, so it is left out", point.text(), first.text());
    }
  }

  points = std::move(kept);
  return respelt > 1 ? fmt::format("{}; {} points are left out for this reason", example, respelt) : example;
}

}  // namespace conclave
