// Every fault and outage begins `at` or `from` a time, and ends `until` a time or `lasts` for a duration. A fault
// declares only some of these keys, and the loader translates the others.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

/// An entry of `faults`, in the keys that its behaviour or link rule declares.
Value with_declared_period(const Value& fault, Diagnostics& diagnostics);
/// The document, with each of its `outages` in the declared keys. Those with a length of zero are left out.
Value with_declared_outage_periods(const Value& document, Diagnostics& diagnostics);

/// The behaviour that replaces a permanent stop whose entry has an end: a restart with all of its options. May be null.
const ComponentInfo* restart_instead_of(const ComponentInfo& behaviour);

/// Returns the declared names, followed by the keys of a period that are accepted besides them.
std::vector<std::string> with_period_aliases(std::vector<std::string> declared);
/// The keys of a period that are accepted besides the declared ones.
std::vector<std::string> period_aliases(const std::vector<std::string>& declared);
/// The key into which the loader translates one of these.
constexpr std::string_view period_key(std::string_view alias) {
  return alias == "lasts" ? "until" : alias == "at" ? "from" : "at";
}

}  // namespace conclave
