// Reports that external programs get random memory addresses, on which their results can depend.
//
// It is a note and no event, so that a program that does not depend on addresses keeps its fingerprint.

#include <sys/personality.h>

#include <algorithm>
#include <fstream>

#include "core/component.hpp"
#include "core/reporting.hpp"

namespace conclave {
namespace {

/// The default seccomp profiles of Docker and Podman refuse the call with which Program::start() fixes the addresses.
bool can_fix_addresses() {
  constexpr unsigned long kQueryPersonality = 0xffffffff;
  const int before = ::personality(kQueryPersonality);
  if (before >= 0 && ::personality(static_cast<unsigned long>(before | ADDR_NO_RANDOMIZE)) >= 0) {
    ::personality(static_cast<unsigned long>(before));
    return true;
  }
  return std::ifstream("/proc/sys/kernel/randomize_va_space").get() == '0';
}

class RandomAddresses final : public WarningSource {
 public:
  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  Advisories advisories(const RunFacts& facts) const override {
    const auto is_external = [](const Group& group) { return traits_of(ProtocolKind::kName, group.protocol).external; };
    if (std::ranges::none_of(facts.roster.groups(), is_external) || can_fix_addresses()) return {};

    return {.notes = {{"random_addresses",
                       "this system gives programs random memory addresses, so the run is not reproducible if one "
                       "depends on them, as the order of a set of objects does: start Docker or Podman with "
                       "`--security-opt seccomp=unconfined`"}}};
  }
};

const bool registered = add_warning_source<RandomAddresses>("random_addresses", "any");

}  // namespace
}  // namespace conclave
