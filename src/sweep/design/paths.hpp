// Paths of parameters, as in `--set path=value`: their short names, and the order in which overlapping ones apply.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The path that equals `name`, or else the only one that ends in `.name`.
std::optional<std::string> resolve_parameter(std::string_view name, const std::vector<std::string>& paths);

/// The last key of a path, or the whole path if another one ends alike.
std::string short_parameter_name(const std::string& path, const std::vector<std::string>& paths);

/// The error message for a name that resolve_parameter() does not find.
std::string unknown_parameter(std::string_view name, const std::vector<std::string>& paths);

/// Orders `path=value` settings so that none overwrites a more specific one: `platform` comes before
/// `platform.star.latency`. Settings that do not overlap keep their order.
std::vector<std::string> general_to_specific(std::vector<std::string> settings);

}  // namespace conclave
