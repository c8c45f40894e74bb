// `expect`: what a scenario is there to show, so that `conclave test` can tell whether it still does. A run uses only
// the checks that it names as `pass` or `untested`, and the warnings, which `strict` accepts.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/value.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/expected_value.hpp"

namespace conclave {

/// What a checker must say.
struct ExpectedCheck {
  std::string name;
  bool holds = true;
  std::string says;              ///< a part of its words; empty for any
  bool may_be_untested = false;  ///< It holds, but it needs no evidence.
};

struct Expect {
  std::optional<bool> passes;
  std::string because;  ///< why a check fails that must
  std::vector<ExpectedCheck> checks;
  std::vector<ExpectedValue> values;
  std::optional<std::vector<std::string>> warnings;  ///< their kinds
  std::uint32_t variations = 0;                      ///< of the faults, which must violate no check either

  bool names_failure_of(const std::string& check) const;
  /// Returns true if the check must pass with evidence.
  bool names_pass_of(const std::string& check) const;
  bool accepts_untested(const std::string& check) const;
};

/// Judges the section as it is written. Requires the scenario's checks.
void check_expect(Draft& draft);

/// The section of a valid scenario; nothing if it has none.
std::optional<Expect> load_expect(const std::filesystem::path& file);
/// The same from its document.
std::optional<Expect> expect_in(const Value& document);

}  // namespace conclave
