// A seccomp filter. It applies to the process and its descendants, and cannot be removed.
#pragma once

#include <seccomp.h>

#include <cstdint>
#include <memory>
#include <optional>

namespace conclave {

class CallFilter {
 public:
  /// Calls that match a rule get this action of libseccomp, and all others are allowed.
  explicit CallFilter(std::uint32_t action) : action_(action) {}

  /// Has no effect if this architecture lacks the call.
  void add(const char* call, std::optional<scmp_arg_cmp> condition = std::nullopt);
  enum class Threads : std::uint8_t { all, caller };
  /// Later threads and processes inherit the filter. Returns false if the kernel does not support it.
  bool load(Threads threads);
  /// The descriptor that receives the calls with SCMP_ACT_NOTIFY. Requires a loaded filter.
  int listener() const { return seccomp_notify_fd(context_.get()); }

 private:
  const std::uint32_t action_;
  const std::unique_ptr<void, void (*)(void*)> context_{seccomp_init(SCMP_ACT_ALLOW), seccomp_release};
  bool has_all_rules_ = true;
};

}  // namespace conclave
