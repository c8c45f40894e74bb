// Verdicts as people see them. The texts in the results cannot change, because users match them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The text of a check's verdict. Only a built-in checker's is corrected: its plurals, and needless decimals.
std::string shown_verdict(std::string_view check, std::string_view text);
/// The same for a check that fails only because it had no case to examine.
std::string shown_untested(std::string_view check, std::string_view text);
/// A warning, note, cause or phrase. Its plurals are corrected only if no component of a user can have written it.
std::string shown_finding(std::string_view text);

struct ShownFailure {
  std::string name;
  std::string text;
  bool untested = false;
};

/// For the stored runs of a sweep, which have only the text. CheckerSet marks that of a vacuous check by a prefix.
ShownFailure shown_stored_failure(const std::string& check, std::string_view text);
/// Takes `checks` of a run's results. Violations come before untested checks.
std::vector<ShownFailure> shown_failures(const nlohmann::json& checks);

}  // namespace conclave
