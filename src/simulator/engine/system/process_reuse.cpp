#include "simulator/engine/system/process_reuse.hpp"

#include <cstdint>

namespace conclave {

namespace {

struct ProcessUse {
  std::uint64_t runs = 0;
  bool reusable = true;
};
constinit ProcessUse process_use;

}  // namespace

void begin_run_in_process() {
  process_use.runs++;
}

void require_own_process() {
  process_use.reusable = false;
  if (process_is_used()) throw ProcessIsUsed();
}

bool process_is_used() {
  return process_use.runs > 1;
}

bool process_is_reusable() {
  return process_use.reusable;
}

}  // namespace conclave
