// SimGrid's public interface cannot reset the clock. A run cannot start at a later time either, because SimGrid's times
// are doubles, which would then round differently. So this file, and no other, writes to an internal variable.

#include "simulator/engine/platform/simgrid_clock.hpp"

#include <dlfcn.h>

// version.h needs what Engine.hpp includes.
// clang-format off
#include <simgrid/s4u/Engine.hpp>
#include <simgrid/version.h>
// clang-format on

#include "core/assert.hpp"
#include "simulator/engine/system/process_reuse.hpp"

namespace conclave {

namespace {

/// Add a version only if tests/cli/sweeps/shared_workers_test.py passes with it.
bool is_tested_simgrid() {
  int major = 0, minor = 0, patch = 0;
  sg_version_get(&major, &minor, &patch);
  return major == 3 && minor == 32 && patch == 0;
}

/// `simgrid::kernel::EngineImpl::now_`, or null.
double* simgrid_clock_variable() {
  static void* const variable =
      is_tested_simgrid() ? dlsym(RTLD_DEFAULT, "_ZN7simgrid6kernel10EngineImpl4now_E") : nullptr;
  return static_cast<double*>(variable);
}

}  // namespace

void claim_simgrid_clock() {
  if (!simgrid_clock_variable()) require_own_process();
}

void reset_simgrid_clock() {
  double* const now = simgrid_clock_variable();
  if (!now) return;
  *now = 0;
  CONCLAVE_ASSERT(simgrid::s4u::Engine::get_clock() == 0);
}

}  // namespace conclave
