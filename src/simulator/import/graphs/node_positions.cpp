#include "simulator/import/graphs/node_positions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numbers>

namespace conclave {

namespace {

constexpr double kEarthRadiusKm = 6371.0;
constexpr double kRadiansPerDegree = std::numbers::pi / 180;

/// Computes the sine by its Taylor series, for an angle of at most 2 pi.
double portable_sine(double angle) {
  constexpr int kLastPower = 45;
  double term = angle, sum = angle;
  for (int power = 3; power <= kLastPower; power += 2) {
    term *= -angle * angle / (power * (power - 1));
    sum += term;
  }
  return sum;
}

/// Computes the arcsine by bisection, for a value from 0 to 1.
double portable_arcsine(double value) {
  constexpr int kSteps = 45;
  double low = 0, high = std::numbers::pi / 2;
  for (int step = 0; step < kSteps; step++) {
    const double middle = (low + high) / 2;
    if (portable_sine(middle) <= value) {
      low = middle;
    } else {
      high = middle;
    }
  }
  return low;
}

double read_degrees(const Table::Cell& cell, double most) {
  double degrees = 0;
  const char* end = cell.text->data() + cell.text->size();
  const auto read = std::from_chars(cell.text->data(), end, degrees);
  if (read.ec == std::errc() && read.ptr == end && std::abs(degrees) <= most) return degrees;
  throw CellError(cell.at, fmt::format("the `{}` is `{}`", cell.source->title, *cell.text),
                  fmt::format("expected degrees from -{0} to {0}", most));
}

}  // namespace

std::span<const Column> position_columns() {
  static const std::vector<Column> columns{{.name = "latitude", .titles = {"latitude", "lat"}},
                                           {.name = "longitude", .titles = {"longitude", "lon", "lng", "long"}}};
  return columns;
}

std::map<std::string, NodePosition> read_positions(const TableRows& nodes, Table& table) {
  std::map<std::string, NodePosition> positions;
  for (std::size_t row = 0; row < table.size(); row++) {
    const Table::Cell latitude = table.cell(row, 0), longitude = table.cell(row, 1);
    if (latitude.has_value() && longitude.has_value())
      positions[nodes.rows[row].cells[0]] = {read_degrees(latitude, 90), read_degrees(longitude, 360)};
  }
  return positions;
}

/// Uses the haversine formula.
double distance_km(NodePosition from, NodePosition to) {
  const auto haversine = [](double degrees) {
    const double sine = portable_sine(degrees * kRadiansPerDegree / 2);
    return sine * sine;
  };
  const auto cosine = [](double degrees) { return portable_sine((90 - degrees) * kRadiansPerDegree); };

  const double half_chord_squared =
      haversine(to.latitude - from.latitude) +
      cosine(from.latitude) * cosine(to.latitude) * haversine(to.longitude - from.longitude);
  return 2 * kEarthRadiusKm * portable_arcsine(std::sqrt(std::clamp(half_chord_squared, 0.0, 1.0)));
}

}  // namespace conclave
