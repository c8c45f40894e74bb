// `places` of a group and `network.range`: their keys, and the part of the loader that makes the Geography.
#pragma once

#include <concepts>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/movement.hpp"
#include "core/params.hpp"
#include "simulator/import/datasets/track_table.hpp"

namespace conclave {

struct Draft;

/// A length or a speed, in the scenario's unit of length.
struct Magnitude {
  double value = 0;
};
template <>
struct ParamType<Magnitude> {
  static std::string name() { return "positive number"; }
  static std::string schema() { return R"({"type":"number","minimum":0.000001})"; }
  static std::optional<Magnitude> read(const Value& value, Diagnostics& diagnostics);
  static Value write(Magnitude magnitude);
};
template <>
struct ParamType<Point2> {
  static std::string name() { return "[x, y]"; }
  static std::string schema() { return R"({"type":"array","items":{"type":"number"},"minItems":2,"maxItems":2})"; }
  static std::optional<Point2> read(const Value& value, Diagnostics& diagnostics);
  static Value write(Point2 point);
};

struct TrackColumnsSection : TrackColumns {
  static const ParamTable& params();
};

struct PlacesSection {
  std::optional<Point2> area;
  std::optional<std::vector<Point2>> at;
  std::optional<std::string> file;
  std::optional<TrackColumnsSection> columns;
  RowFilter where;
  std::optional<Duration> time_unit;
  std::optional<Magnitude> speed;
  bool random_waypoints = false;
  Duration pause{};
  std::optional<Magnitude> range;
  static const ParamTable& params();
};

struct RadioRange {
  Magnitude within;
  std::optional<Factor> fading;
  std::optional<Magnitude> signal_speed;
  static const ParamTable& params();
};

template <class T>
concept MovementSection = std::same_as<T, PlacesSection> || std::same_as<T, RadioRange>;

template <MovementSection T>
struct ParamType<std::shared_ptr<const T>> : ParamType<T> {
  static std::optional<std::shared_ptr<const T>> read(const Value& value, Diagnostics& diagnostics) {
    return std::make_shared<const T>(ParamType<T>::read(value, diagnostics).value_or(T()));
  }
  static Value write(const std::shared_ptr<const T>& section) {
    return section ? ParamType<T>::write(*section) : Value();
  }
};
template <MovementSection T>
struct SectionOf<std::shared_ptr<const T>> : SectionOf<T> {};

/// Requires the roster, to which it adds the geography. Does nothing after an error.
void read_places(Draft& draft);

}  // namespace conclave
