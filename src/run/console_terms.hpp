// Verdict details keep their released wording in the result files, where scripts match them. The console uses the
// manual's terms.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// Says "honest" for agents that are not Byzantine.
inline std::string in_console_terms(std::string detail) {
  constexpr std::string_view kReleased = "truthful peers";
  if (const std::size_t at = detail.find(kReleased); at != std::string::npos)
    detail.replace(at, kReleased.size(), "honest peers");
  return detail;
}

}  // namespace conclave
