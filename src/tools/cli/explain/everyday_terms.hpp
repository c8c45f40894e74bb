// Common words of the field for which Conclave has another name, or several.
#pragma once

#include <string_view>
#include <vector>

namespace conclave {

struct EverydayTerm {
  std::vector<std::string_view> spellings;  ///< The spellings are in lower case, and the usual one comes first.
  std::string_view answer;
  std::string_view same_as{};  ///< The name whose explanation follows the answer, if there is one.
};

const std::vector<EverydayTerm>& everyday_terms();

/// Returns null if there is no such term. A term may have capitals, and `_` or `-` between its words.
const EverydayTerm* everyday_term_named(std::string_view name);

}  // namespace conclave
