// Every kind of warning and note that Conclave gives. `conclave explain` describes them, and
// docs/reference/advisories.md is generated from them. tests/cli/settings/shipped_kinds_test.py compares them with the
// source and with runs.
//
// If you remove a kind of warning, add it to kFormerWarnings in schema/removed_keys.cpp, because stored runs name it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace conclave {

enum class AdvisoryLevels : std::uint8_t { warning, note, either };

struct AdvisoryKind {
  std::string_view name;
  AdvisoryLevels levels;
  std::string_view meaning;  ///< In Markdown, with links relative to docs/reference.
  std::string_view values{};

  std::string_view level_text() const;
  /// The meaning, the effect on `--strict` and the values, for the console.
  std::string description() const;
};

/// Returns the kinds, sorted by name.
std::span<const AdvisoryKind> advisory_kinds();
/// Returns the kinds as a Markdown table.
std::string advisory_kinds_reference();

}  // namespace conclave
