#include "simulator/process/guard/call_guard.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <utility>

#include "core/assert.hpp"
#include "simulator/process/guard/guard_state.hpp"
#include "simulator/process/guard/supervisor.hpp"

namespace conclave {

namespace {

GuardState guard_state;
bool has_tried_supervisor = false;

bool announce_guard_state() {
  return ::syscall(SYS_unlinkat, kGuardAnnouncement, &guard_state, -1) == 0;
}

}  // namespace

bool begin_call_guard() {
  if (guard_state.rules.own_folder.front() == '\0') set_guarded_folder("/dev/null");

  if (announce_guard_state()) return true;
  if (std::exchange(has_tried_supervisor, true)) return false;
  start_supervisor();
  return announce_guard_state();
}

void set_guarded_folder(std::string_view own_folder) {
  GuardState::Rules& rules = guard_state.rules;
  CONCLAVE_ASSERT(own_folder.size() < rules.own_folder.size());
  rules.own_folder.at(own_folder.copy(rules.own_folder.data(), own_folder.size())) = '\0';
}

bool set_guarded_step(bool is_in_step) {
  return std::exchange(guard_state.rules.is_in_step, is_in_step);
}

bool set_in_component(bool is_in_component) {
  return std::exchange(guard_state.rules.is_in_component, is_in_component);
}

void set_guards_components(bool guards) {
  guard_state.rules.guards_components = guards;
}

bool set_guarded_import(bool is_importing) {
  return std::exchange(guard_state.rules.is_importing, is_importing);
}

void set_guard_refuses_changes(bool refuses) {
  guard_state.rules.refuses_changes = refuses;
}

std::vector<GuardFinding> take_guard_findings() {
  std::vector<GuardFinding> taken;
  const std::uint64_t made = std::atomic_ref(guard_state.rules.findings_made).load();
  for (std::uint64_t number = guard_state.rules.findings_taken; number < made; number++) {
    const GuardState::Finding& finding = guard_state.findings.at(number % GuardState::kFindingsMax);
    taken.push_back({finding.is_refused, finding.action.data(), finding.path.data()});
  }

  std::atomic_ref(guard_state.rules.findings_taken).store(made);
  return taken;
}

void await_guard_supervisor() {
  if (guard_state.rules.mark == GuardState::kMark) announce_guard_state();
}

}  // namespace conclave
