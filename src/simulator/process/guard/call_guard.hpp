// Keeps the compiled code of applications and of other Python components from changing real files, using real sockets
// and starting programs, and records its syncs (synced_copies.hpp).
//
// The kernel holds each such system call (seccomp), and a supervisor decides it by the present state of the caller. A
// restriction such as Landlock's could not be lifted for the results that the same thread writes, and would not tell
// the path, so it is only the fallback (confinement.hpp). This guards against accidents, and is no sandbox.
//
// Descendants of the process inherit the filter and use the same supervisor, which lets every call of the simulator and
// of external programs pass.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// Returns false if this system cannot guard the process. From then on, all later threads are always guarded.
bool begin_call_guard();
/// Guarded code may change this folder, which is absolute and has no links. Until the first call it may change none.
void set_guarded_folder(std::string_view own_folder);

/// The main thread is guarded while `is_in_step`. Returns the previous value.
bool set_guarded_step(bool is_in_step);
/// It is also guarded while the code of another component runs, if set_guards_components() has asked for that. Such
/// code may change only the execution's folder. Returns the previous value.
bool set_in_component(bool is_in_component);
void set_guards_components(bool guards);
/// The import of an installed package may probe the machine, so only its files are guarded, and those of the programs
/// that it starts. Returns the previous value.
bool set_guarded_import(bool is_importing);
/// Unless changes outside the folder are refused, they are only reported.
void set_guard_refuses_changes(bool refuses);

/// Calls set_in_component() for its lifetime.
class ComponentCall {
 public:
  explicit ComponentCall(bool is_in_component) : outer_(set_in_component(is_in_component)) {}
  ~ComponentCall() { set_in_component(outer_); }
  ComponentCall(const ComponentCall&) = delete;
  ComponentCall& operator=(const ComponentCall&) = delete;

 private:
  const bool outer_;
};

struct GuardFinding {
  bool is_refused = false;
  std::string action;  ///< such as "removed", or "connected a real socket to 10.0.0.1:80"
  std::string path;    ///< empty unless a file is changed
};

/// Returns the findings since the last call, oldest first.
std::vector<GuardFinding> take_guard_findings();

/// Blocks while the supervisor's process is stopped, as by Ctrl-Z. A signal handler may call it.
void await_guard_supervisor();

}  // namespace conclave
