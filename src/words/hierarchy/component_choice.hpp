// An option that names a component, alone or as the only key of a map with the component's options.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>

#include "core/component.hpp"

namespace conclave {

inline constexpr std::string_view kComponentChoiceSchema =
    R"({"anyOf":[{"type":"string"},{"type":"object","minProperties":1,"maxProperties":1}]})";

/// `Choice` has the member `chosen`. `expected` describes a valid value.
template <class Choice, class Kind>
std::optional<Choice> read_component_choice(const Value& value, std::string_view expected, Diagnostics& diagnostics) {
  const bool with_options = value.is_map() && value.entries.size() == 1;
  if (!value.is_scalar() && !with_options) {
    params_detail::wrong_type(value, expected, diagnostics);
    return std::nullopt;
  }

  const std::string& wanted = with_options ? value.entries[0].key : value.text;
  const Location at = with_options ? value.entries[0].at : value.at;
  if (!Catalog<Kind>::has(wanted)) {
    const auto names = Catalog<Kind>::names();
    diagnostics.error(at, fmt::format("unknown {} `{}`", ParamType<Choice>::name(), wanted),
                      names.empty() ? "expected one that a file in `python` declares" : suggestion(wanted, names));
    return std::nullopt;
  }

  const Value options = with_options ? value.entries[0].value : Value::map(at);
  return Choice{Catalog<Kind>::configure(wanted, options, diagnostics)};
}

template <class Chosen>
Value write_component_choice(const Chosen& chosen) {
  if (chosen.options.entries.empty()) return Value::scalar(chosen.name);
  Value written = Value::map();
  written.set(chosen.name, chosen.options);
  return written;
}

}  // namespace conclave
