#include "simulator/process/guard/call_filter.hpp"

namespace conclave {

void CallFilter::add(const char* call, std::optional<scmp_arg_cmp> condition) {
  const int number = seccomp_syscall_resolve_name(call);
  if (number < 0) return;

  const int error =
      seccomp_rule_add_array(context_.get(), action_, number, condition ? 1 : 0, condition ? &*condition : nullptr);
  if (error != 0) has_all_rules_ = false;
}

bool CallFilter::load(Threads threads) {
  // The defaults would kill an external program of another architecture, and slow down speculative execution.
  seccomp_attr_set(context_.get(), SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ALLOW);
  seccomp_attr_set(context_.get(), SCMP_FLTATR_CTL_SSB, 1);

  return has_all_rules_ &&
         seccomp_attr_set(context_.get(), SCMP_FLTATR_CTL_TSYNC, threads == Threads::all ? 1 : 0) == 0 &&
         seccomp_load(context_.get()) == 0;
}

}  // namespace conclave
