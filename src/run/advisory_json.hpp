// Kinds and values of verdicts, warnings and notes, as the results hold them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"

namespace conclave {

/// An object, in the order of the values.
nlohmann::ordered_json named_values_json(const NamedValues& values);

/// A list of `{level, kind, text, values}`: the warnings, then the notes.
nlohmann::ordered_json advisories_json(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes);

/// One warning or note of a run, for counts over many runs.
struct AdvisoryTopic {
  /// Its kind and the values that are texts, such as `incomplete_work requests`. It differs within a run.
  std::string key;
  std::string kind;
  std::string text;
};

/// The topics of the `texts` of one level. `advisories` is the run's list in the form above. A text that is not in that
/// list, or has the kind `other`, is its own key.
std::vector<AdvisoryTopic> advisory_topics(const std::vector<std::string>& texts,
                                           const nlohmann::ordered_json& advisories);

}  // namespace conclave
