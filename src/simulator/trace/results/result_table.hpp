// A list within the results of a run, as CSV.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// One row for each entry of the list at `path`, such as `outcome.auction.auctions[].tasks`. Nested objects give
/// columns such as `requirements.reserve`, and a list of plain values is one cell. The plain values of enclosing
/// entries are repeated in front, as in `auctions.auction_id`. Throws UserError if the path names no list, or a
/// shortened one.
std::string result_table(const nlohmann::ordered_json& results, std::string_view path);

/// The paths of the lists that a short name such as `rounds` can mean. A whole path takes precedence, and then a path
/// below `outcome.FAMILY`, which is how the manual writes them.
std::vector<std::string> lists_ending_with(const nlohmann::ordered_json& results, std::string_view name);

/// The paths of the lists of objects in the results, in the order of the alphabet.
std::vector<std::string> table_paths(const nlohmann::ordered_json& results);

}  // namespace conclave
