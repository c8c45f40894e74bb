#include "simulator/process/guard/supervisor.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <future>
#include <set>
#include <thread>

#include "simulator/process/guard/guard_state.hpp"
#include "simulator/process/guard/held_call.hpp"

namespace conclave {

namespace {

/// The level of libseccomp from which a filter for all threads can have a listener.
constexpr unsigned kSeccompLevelWithListener = 6;
/// From Linux 6.6 on, these let the caller and the supervisor take turns on one core. Older headers lack them.
constexpr unsigned long kSetListenerFlags = SECCOMP_IOW(4, std::uint64_t);
constexpr unsigned long kWakeOnSameCore = 1;

const char* words_for_change(PathChange::Kind kind) {
  if (kind == PathChange::Kind::create) return "created";
  return kind == PathChange::Kind::remove ? "removed" : "changed";
}

/// The state of a guarded process, as of one of its calls.
struct GuardedProcess {
  std::uint64_t address = 0;
  GuardState::Rules rules;
};

/// It opens no file, because Python predicts the number of the next descriptor.
class Supervisor {
 public:
  explicit Supervisor(const std::filesystem::path& temporary_folder)
      : rule_({temporary_folder, "/tmp", "/var/tmp", "/dev/shm"}) {}

  void serve(int listener) {
    ::ioctl(listener, kSetListenerFlags, kWakeOnSameCore);
    for (;;) {
      seccomp_notif notification{};
      if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &notification) != 0) {
        if (errno == ENOENT || errno == EINTR) continue;  // a signal has ended the call
        return;
      }

      const HeldCall call(notification);
      seccomp_notif_resp response{.id = notification.id};
      if (call.is("unlinkat") && static_cast<int>(call.argument(0)) == kGuardAnnouncement) {
        response.error = admit(call) ? 0 : -EPERM;
      } else if (refuses(call)) {
        response.error = -EACCES;
      } else {
        response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
      }
      ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
    }
  }

 private:
  /// The system can forbid access to the memory of another process.
  bool admit(const HeldCall& call) {
    const std::uint64_t address = call.argument(1);
    state_addresses_.insert(address);
    return call.write(address, &GuardState::kMark, sizeof GuardState::kMark) && process_of(call) &&
           !call.absolute(AT_FDCWD, ".").empty();
  }

  /// Returns nothing for an external program.
  std::optional<GuardedProcess> process_of(const HeldCall& call) const {
    GuardedProcess process;
    for (const std::uint64_t address : state_addresses_) {
      process.address = address;
      if (call.read(address, &process.rules, sizeof process.rules) && process.rules.mark == GuardState::kMark)
        return process;
    }
    return std::nullopt;
  }

  bool refuses(const HeldCall& call) {
    const std::optional<GuardedProcess> process = process_of(call);
    if (!process) return false;

    // A run with Python has one thread, so any other belongs to a library, and can act at any time.
    const bool is_main_thread = ::tgkill(call.thread(), call.thread(), 0) == 0;
    if (is_main_thread && !process->rules.is_in_step) return false;

    if (const std::optional<std::string> contact = call.outside_contact()) {
      report(call, *process, true, *contact, {});
      return true;
    }

    for (const PathChange& change : call.changes()) {
      const auto target = rule_.outside_target(change, process->rules.own_folder.data());
      if (!target) continue;
      report(call, *process, process->rules.refuses_changes, words_for_change(change.kind), target->native());
      return process->rules.refuses_changes;
    }
    return false;
  }

  static void report(const HeldCall& call, const GuardedProcess& process, bool is_refused, std::string_view action,
                     std::string_view path) {
    // Allowed changes leave room for a refusal.
    const std::uint64_t made = process.rules.findings_made;
    if (made - process.rules.findings_taken >= GuardState::kFindingsMax - (is_refused ? 0 : 1)) return;

    GuardState::Finding finding{.is_refused = is_refused};
    action.copy(finding.action.data(), finding.action.size() - 1);
    path.copy(finding.path.data(), finding.path.size() - 1);
    const std::uint64_t slot = offsetof(GuardState, findings) + made % GuardState::kFindingsMax * sizeof finding;
    call.write(process.address + slot, &finding, sizeof finding);

    const std::uint64_t count = made + 1;
    call.write(process.address + offsetof(GuardState::Rules, findings_made), &count, sizeof count);
  }

  ChangeRule rule_;
  /// Forked processes have the same address. A process that has loaded the program again has another one.
  std::set<std::uint64_t> state_addresses_;
};

}  // namespace

void start_supervisor() {
  if (seccomp_api_get() < kSeccompLevelWithListener) return;

  std::error_code ignored;
  std::promise<int> listener;
  auto serve = [supervisor = Supervisor(std::filesystem::temp_directory_path(ignored)),
                loaded = listener.get_future()]() mutable {
    if (const int descriptor = loaded.get(); descriptor >= 0) supervisor.serve(descriptor);
  };

  // The thread exists before the filter, whose calls need it to return. It inherits a mask that leaves all
  // signals to the main thread.
  sigset_t all{};
  sigset_t before{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread(std::move(serve)).detach();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);

  CallFilter filter(SCMP_ACT_NOTIFY);
  add_leaving_calls(filter);
  listener.set_value(filter.load() ? filter.listener() : -1);
}

}  // namespace conclave
