// Named values of a parameter, each of which stands for some overrides: the key `designs`, and the block `named`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

struct Point;

/// The parameter whose values are the names under `designs`.
inline constexpr std::string_view kDesignPath = "design";

struct Variant {
  std::string parameter;
  std::string value;                    ///< the name of the value
  std::string scenario{};               ///< relative to the sweep file; empty if it has the sweep's
  std::vector<std::string> settings{};  ///< `path=value`; `$name` in a value stands for the point's parameter `name`
  std::vector<Location> places{};       ///< the places of the settings; not stored

  bool applies_to(const Point& point) const;
  bool uses(std::string_view name) const;
  std::vector<std::string> settings_at(const Point& point) const;
};

/// Reads `PARAMETER: { NAME: FILE, NAME: { path: value } }`.
std::vector<Variant> read_named_values(const Value::Entry& parameter, Diagnostics& diagnostics);

/// Serialises the variants for databases and journals; empty if there are none.
std::string variants_text(const std::vector<Variant>& variants);
std::vector<Variant> variants_of(const std::string& text);

/// A parameter's value for people: without the quotes that YAML needs.
std::string shown_value(const std::string& value);

}  // namespace conclave
