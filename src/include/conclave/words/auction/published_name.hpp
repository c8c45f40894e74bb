// The terms of an auction name their mechanism, scoring rule and added measures as text, so that bidders and checkers
// can construct the same components. Options that differ from their defaults follow the name as a JSON object:
// `second_price{"publish":"bids"}`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/component.hpp"

namespace conclave {

/// `options` is a map, or null.
std::string published_name(std::string_view name, const Value& options);
/// The name without the options.
inline std::string_view plain_name(std::string_view published) {
  return published.substr(0, published.find('{'));
}
/// Returns the options as a map, which may be empty. Returns nothing if they are malformed.
std::optional<Value> published_options(std::string_view published);

/// The entries of `resolved` that must be published: the required ones, and those that differ from `defaults`.
Value changed_options(const ParamTable& params, const Value& resolved, const Value& defaults);

/// A component as a scenario chooses it: `name`, or `{ name: { options } }`.
struct WrittenChoice {
  std::string name;
  Location at;
  Value options;
};
/// Reports a value of another shape. `kind` names the component's kind in the message.
std::optional<WrittenChoice> read_choice(const Value& value, std::string_view kind, Diagnostics& diagnostics);
Value write_choice(const std::string& name, const Value& options);
inline constexpr std::string_view kChoiceSchema =
    R"({"anyOf":[{"type":"string"},{"type":"object","minProperties":1,"maxProperties":1}]})";

}  // namespace conclave
