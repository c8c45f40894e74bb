// The questions that users ask of each family's results, with the paths that answer them. The guide's pages have the
// same questions in their tables, which tests/cli/results/questions_test.py compares with these.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct ResultTopic {
  std::string_view outcome;             ///< empty for results that every family has
  std::vector<std::string_view> terms;  ///< what users call it, in lower case; the guide's term comes first
  std::string_view answer;
  std::vector<std::string_view> keys;  ///< The paths below the outcome.

  std::string path_of(std::string_view key) const;
};

const std::vector<ResultTopic>& result_topics();

/// The name in lower case, with spaces between its words.
std::string as_topic_term(std::string_view name);

/// The topics with this term or this path. A term may have capitals, and `_` or `-` between its words.
std::vector<const ResultTopic*> result_topics_named(std::string_view name);

}  // namespace conclave
