// Connects conclave/_applications/_compiled_code.py to the guard of the process.

#include <string>
#include <utility>
#include <vector>

#include "python/cpython/native.hpp"
#include "simulator/process/guard/call_guard.hpp"
#include "simulator/process/guard/confinement.hpp"

namespace conclave::python {

namespace {

/// Each is a tuple of `is_refused`, the action and the path.
std::vector<Object> guard_findings() {
  std::vector<Object> findings;
  for (const GuardFinding& each : take_guard_findings())
    findings.push_back(tuple_of(std::array{to_python(each.is_refused).get(), to_python(Bytes{each.action}).get(),
                                           to_python(Bytes{each.path}).get()}));
  return findings;
}

const bool registered =
    add_native<0>("begin_call_guard", [](Arguments) { return begin_call_guard(); }) &&
    add_native<1>("set_guarded_folder", [](Arguments given) { set_guarded_folder(as<Bytes>(given[0]).content); }) &&
    add_native<1>("set_guarded_step", [](Arguments given) { return set_guarded_step(as<bool>(given[0])); }) &&
    add_native<1>("set_in_component", [](Arguments given) { return set_in_component(as<bool>(given[0])); }) &&
    add_native<1>("set_guards_components", [](Arguments given) { set_guards_components(as<bool>(given[0])); }) &&
    add_native<1>("set_guarded_import", [](Arguments given) { return set_guarded_import(as<bool>(given[0])); }) &&
    add_native<0>("can_confine_thread", [](Arguments) { return can_confine_thread(); }) &&
    add_native<1>("confine_thread", [](Arguments given) { return confine_thread(as<Bytes>(given[0]).content); }) &&
    add_native<1>("set_guard_refuses_changes",
                  [](Arguments given) { set_guard_refuses_changes(as<bool>(given[0])); }) &&
    add_native<0>("take_guard_findings", [](Arguments) { return guard_findings(); });

}  // namespace

}  // namespace conclave::python
