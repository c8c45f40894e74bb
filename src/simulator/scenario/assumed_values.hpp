// Values that a scenario may leave out, because they follow from the rest. A note lists them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

struct Draft;

/// The kind of that note.
inline constexpr std::string_view kAssumedValues = "assumed_values";

class AssumedValues {
 public:
  /// Adds the seed, the kind of platform and the counts of 1.
  void complete_document(Value& document);
  /// Names the groups that clients address (core/groups/addressed_groups.hpp). Returns whether it has changed anything.
  /// Requires that the components of Python files are declared.
  bool address_groups(Value& document);
  /// Gives a generated platform without `hosts` one for each agent. Requires the platform and the roster.
  void count_hosts(Draft& draft);

  /// `option` is the path of the key, and `words` say its value.
  void add(std::string option, std::string words);
  void report(Diagnostics& diagnostics) const;

 private:
  /// Adds the seed or a number of hosts, which a run's summary gives anyway.
  void add_count(std::string option, std::string words);

  std::vector<std::string> options_;
  std::vector<std::string> words_;
  std::vector<std::string> shown_;  ///< the words that the summary shows
};

}  // namespace conclave
