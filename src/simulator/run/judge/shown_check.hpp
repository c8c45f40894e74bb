// Puts a check's result into the words and values that the results and the console show. It decides nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/advisory.hpp"
#include "simulator/run/judge/check_result.hpp"

namespace conclave {

struct ShownCheck {
  std::string detail{};
  std::optional<std::uint64_t> judged{};  ///< It is 0 for an untested check.
  std::optional<CaseCounts> cases{};
  Subject subject{};
  std::string kind{};  ///< This is the checker's kind, or else `holds`, `vacuous` or `violation`.
  NamedValues values{};
};

ShownCheck describe(const CheckResult& check);

/// Returns the sentence that all checks of a run without work share.
std::string missing_work_text(const MissingWork& missing);

/// Returns a text such as "12 cases checked, 2 undecided at the end". It is empty if no case is excused or undecided.
std::string unjudged_cases_text(const CaseCounts& cases);

/// Returns the warning about a check that passes without evidence, if its acceptance has one.
std::optional<Advisory> acceptance_warning(const CheckResult& check);

}  // namespace conclave
