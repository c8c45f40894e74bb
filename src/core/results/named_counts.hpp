// The maps of counts in the results, such as `metrics.messages_by_kind`. They list only the names that occurred, and
// every reader takes a name that is left out for a count of 0.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct CountMap {
  std::string_view path;
  /// The names that the map can have, separated by ", ". If there are none, it can have any kind of message.
  std::string_view names{};
  /// The keys of each entry in the same form, if the entries are objects.
  std::string_view members{};
};

/// Declares the maps of outcomes. Call it before main().
bool declare_count_maps(const std::vector<CountMap>& maps);

/// One entry of such a map, in the whole run or in an instance.
class NamedCount {
 public:
  /// Returns nothing if the path leads to no entry of a declared map.
  static std::optional<NamedCount> at(std::string_view path);

  /// False for a name that no run can have, such as a misspelt one.
  bool has_known_name() const { return has_known_name_; }
  /// Whether the count is 0 in a run that does not list it. `has` says whether that run has a result at or below a
  /// path.
  bool is_zero_in(const std::function<bool(const std::string&)>& has) const;

 private:
  std::string holder_;    ///< The path of the object that has the map.
  std::string enclosed_;  ///< The path that counts the same messages if envelopes hide them; it may be empty.
  bool has_known_name_ = false;
};

/// Returns those of `paths` that are counts of 0 in a run whose numbers have the paths `own`, which must be sorted.
/// The paths come from other runs, so their names need not be known.
std::vector<std::string> unlisted_zeros(const std::vector<std::string>& paths, const std::vector<std::string>& own);

}  // namespace conclave
