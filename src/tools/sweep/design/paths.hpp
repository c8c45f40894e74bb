// Paths of parameters, as in `--set path=value`: their short names, and the order in which overlapping ones apply.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/value.hpp"

namespace conclave {

/// The path that equals `name`, or else the only one that ends in `.name`.
std::optional<std::string> resolve_parameter(std::string_view name, const std::vector<std::string>& paths);

/// The last key of a path, or the whole path if another one ends alike.
std::string short_parameter_name(const std::string& path, const std::vector<std::string>& paths);

/// Maps the path of a parameter to the name of the fault or group that it selects by position, as `faults[1].up` does.
/// The name is empty if it differs between the points.
using EntryNames = std::map<std::string, std::string>;

/// The default label of one of the parameters `paths`. It names the group or the fault, as `replica count` and
/// `churn up` do. It is the whole path if another parameter would have the same label, or the name is not known.
std::string parameter_label(const std::string& path, const std::vector<std::string>& paths, const EntryNames& names);

/// The name of the fault or group of a scenario's document that a path selects by position; empty if it has none.
/// Nothing for any other path.
std::optional<std::string> entry_name(const Value& document, std::string_view path);

/// The error message for a name that resolve_parameter() does not find.
std::string unknown_parameter(std::string_view name, const std::vector<std::string>& paths);

/// Orders `path=value` settings so that none overwrites a more specific one: `platform` comes before
/// `platform.star.latency`. Settings that do not overlap keep their order.
std::vector<std::string> general_to_specific(std::vector<std::string> settings);

}  // namespace conclave
