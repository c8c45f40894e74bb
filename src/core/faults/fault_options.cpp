#include "core/faults/fault_options.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/component_names.hpp"

namespace conclave {

namespace {

/// The declarations are keyed by kind and name, because a behaviour and a link rule can have the same name.
std::map<std::string, ComponentFacts<FaultOptions>, std::less<>>& declared_fault_options() {
  static std::map<std::string, ComponentFacts<FaultOptions>, std::less<>> all;
  return all;
}

}  // namespace

std::vector<std::string> FaultOptions::interval_names() const {
  std::vector<std::string> names;
  for (std::size_t at = intervals.find_first_not_of(", "); at != std::string::npos;) {
    const std::size_t end = std::min(intervals.find_first_of(", ", at), intervals.size());
    names.push_back(intervals.substr(at, end - at));
    at = intervals.find_first_not_of(", ", end);
  }
  return names;
}

bool declare_fault_options(std::string_view kind, std::string_view fault, FaultOptions options) {
  declared_fault_options()[std::string(kind)].replace(fault, std::move(options));
  return true;
}

const FaultOptions& fault_options_of(std::string_view kind, std::string_view fault) {
  static const FaultOptions kUndeclared;
  const auto of_kind = declared_fault_options().find(kind);
  const FaultOptions* found = of_kind == declared_fault_options().end() ? nullptr : of_kind->second.find(kind, fault);
  return found ? *found : kUndeclared;
}

}  // namespace conclave
