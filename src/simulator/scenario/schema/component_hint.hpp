// Hints for unknown names of components and of their options.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/text/utf8.hpp"
#include "simulator/scenario/faults/fault_period.hpp"

namespace conclave {

/// True for the name of a built-in family of protocols.
inline bool is_family_name(std::string_view name) {
  return name != "any" && std::ranges::any_of(all_components(), [&](const ComponentInfo& each) {
           return each.built_in && each.family == name;
         });
}

/// Returns a line for each component of this kind whose summary has the word. Summaries use the third person,
/// so `restarts` counts for `restart`.
inline std::string components_described_by(std::string_view kind, std::string_view word) {
  constexpr std::size_t kWordLeast = 5;  // Shorter words are mostly articles and prepositions.
  const auto words_of = [](std::string_view text) {
    std::string words = " ";
    for (const char each : text) words += is_letter(each) ? static_cast<char>(std::tolower(each)) : ' ';
    return words + ' ';
  };

  if (word.size() < kWordLeast) return {};
  const std::string plain = words_of(word), inflected = words_of(std::string(word) + 's');

  std::string lines;
  for (const ComponentInfo& each : all_components()) {
    const std::string summary = words_of(each.summary);
    if (each.kind == kind && (summary.find(plain) != summary.npos || summary.find(inflected) != summary.npos))
      lines += fmt::format("`{}`: {}\n", each.name, each.summary);
  }
  return lines;
}

/// The name of a behaviour may also describe a link rule, so the hint offers both.
inline std::string unknown_link_hint(const std::string& wanted) {
  if (!BehaviourCatalog::has(wanted)) return suggestion(wanted, LinkCatalog::names());
  return fmt::format("{}`{}` is a behaviour: write `behaviour: {}` for a faulty agent",
                     components_described_by(LinkKind::kName, wanted), wanted, wanted);
}

/// Suggests a near name. Without one, it lists the components whose summaries have the word, and names the command that
/// describes all of this kind.
inline std::string component_hint(std::string_view kind, std::string_view wanted,
                                  const std::vector<std::string>& names) {
  std::string hint = suggestion(wanted, names);
  if (!nearest(wanted, names).empty()) return hint;

  const std::string described = components_described_by(kind, wanted);
  if (!described.empty()) return fmt::format("{}`conclave list {}s` describes the others", described, kind);
  return fmt::format("{}{}`conclave list {}s` describes them", hint, hint.empty() ? "" : "; ", kind);
}

/// Reports and removes the unknown options of an entry that mixes keys of its own with the options of a component. The
/// hint covers both kinds of key.
template <class Catalog>
void reject_unknown_keys(const ComponentInfo& component, std::vector<std::string> known, Value& options,
                         Diagnostics& diagnostics) {
  for (std::string& name : component.params->names()) known.push_back(std::move(name));
  const auto is_listed = [&](const Value::Entry& entry) {
    return std::find(known.begin(), known.end(), entry.key) != known.end();
  };
  if (std::all_of(options.entries.begin(), options.entries.end(), is_listed)) return;

  Diagnostics found;  // only the component knows the aliases of its options
  Catalog::configure(std::string(component.name), options, found);
  std::erase_if(options.entries, [&](const Value::Entry& entry) {
    const std::string message = unknown_key(entry.key);
    const auto reports = [&](const Diagnostic& error) { return error.at == entry.at && error.message == message; };
    if (std::none_of(found.all().begin(), found.all().end(), reports)) return false;
    diagnostics.error(entry.at, message, suggestion(entry.key, with_period_aliases(known)));
    return true;
  });
}

}  // namespace conclave
