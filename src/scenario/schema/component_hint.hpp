// Hints for unknown names of components and of their options.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "scenario/faults/fault_period.hpp"

namespace conclave {

/// suggestion(), and the command that describes all components of this kind unless one name is near.
inline std::string component_hint(std::string_view kind, std::string_view wanted,
                                  const std::vector<std::string>& names) {
  std::string hint = suggestion(wanted, names);
  if (!nearest(wanted, names).empty()) return hint;
  return fmt::format("{}{}`conclave list {}s` describes them", hint, hint.empty() ? "" : "; ", kind);
}

/// For an entry that mixes keys of its own with the options of a component: reports and removes the unknown options,
/// with a hint that covers both kinds of key.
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
