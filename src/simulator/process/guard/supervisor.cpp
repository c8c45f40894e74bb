#include "simulator/process/guard/supervisor.hpp"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <future>
#include <set>
#include <string>
#include <vector>

#include "simulator/process/guard/background_thread.hpp"
#include "simulator/process/guard/guard_state.hpp"
#include "simulator/process/guard/held_call.hpp"
#include "simulator/process/guard/synced_copies.hpp"

namespace conclave {

namespace {

/// The level of libseccomp from which a listener can let a call continue.
constexpr unsigned kSeccompLevelWithListener = 6;
/// From Linux 6.6 on, these let the caller and the supervisor take turns on one core. Older headers lack them.
constexpr unsigned long kSetListenerFlags = SECCOMP_IOW(4, std::uint64_t);
constexpr unsigned long kWakeOnSameCore = 1;
/// The flag of close_range() that first gives the thread its own table of descriptors.
constexpr unsigned kUnshareDescriptors = 2;
/// Linux ignores RLIMIT_LOCKS, and programs inherit it. From this value on, it numbers the folder of an import.
constexpr rlim_t kFirstImportMark = 0x636f'6e00'0000;

/// The files that the supervisor opens must not take the number that Python predicts for its next descriptor, and
/// closing them must not release the locks of the process.
void keep_only_descriptor(int kept) {
  const auto number = static_cast<unsigned>(kept);
  if (::syscall(SYS_close_range, number + 1, ~0U, kUnshareDescriptors) == 0 && number > 0)
    ::syscall(SYS_close_range, 0U, number - 1, 0U);
}

const char* words_for_change(PathChange::Kind kind) {
  if (kind == PathChange::Kind::create) return "created";
  return kind == PathChange::Kind::remove ? "removed" : "changed";
}

/// The state of a guarded process, as of one of its calls.
struct GuardedProcess {
  std::uint64_t address = 0;
  GuardState::Rules rules;
};

class Supervisor {
 public:
  explicit Supervisor(const std::filesystem::path& temporary_folder)
      : rule_({temporary_folder, "/tmp", "/var/tmp", "/dev/shm"}) {}

  void serve(int listener) {
    keep_only_descriptor(listener);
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
    if (!process) return refuses_program(call);

    // A run with Python has one thread, so any other belongs to a library, and can act at any time.
    const bool is_main_thread = ::tgkill(call.thread(), call.thread(), 0) == 0;
    const bool is_component = process->rules.is_in_guarded_component();
    if (is_main_thread && !process->rules.is_in_step && !is_component) return false;
    const bool refuses_changes = process->rules.refuses_changes || is_component;

    if (process->rules.is_importing) {
      if (call.is("execve") && refuses_changes) mark_program(call, process->rules.own_folder.data());
    } else if (const std::optional<std::string> contact = call.outside_contact()) {
      report(call, *process, true, *contact, {});
      return true;
    }

    for (const PathChange& change : call.changes()) {
      const auto target = rule_.outside_target(change, process->rules.own_folder.data());
      if (!target) continue;
      report(call, *process, refuses_changes, words_for_change(change.kind), target->native());
      return refuses_changes;
    }

    record_syncs(call, process->rules.own_folder.data());
    return false;
  }

  void mark_program(const HeldCall& call, std::string_view own_folder) {
    if (import_folders_.empty() || import_folders_.back() != own_folder) import_folders_.emplace_back(own_folder);
    const rlim_t number = kFirstImportMark + import_folders_.size() - 1;
    const rlimit mark{number, number};
    ::prlimit(call.thread(), RLIMIT_LOCKS, &mark, nullptr);
  }

  /// Of the external programs, only those that an import has started are guarded.
  bool refuses_program(const HeldCall& call) {
    rlimit mark{};
    if (import_folders_.empty() || ::prlimit(call.thread(), RLIMIT_LOCKS, nullptr, &mark) != 0) return false;
    if (mark.rlim_cur < kFirstImportMark || mark.rlim_cur - kFirstImportMark >= import_folders_.size()) return false;

    const std::string& own_folder = import_folders_[mark.rlim_cur - kFirstImportMark];
    return std::ranges::any_of(
        call.changes(), [&](const PathChange& change) { return rule_.outside_target(change, own_folder).has_value(); });
  }

  static void record_syncs(const HeldCall& call, const std::filesystem::path& own_folder) {
    const SyncedCopies copies(own_folder);
    for (const SyncedPart& part : call.synced_parts()) copies.note_sync(part);
    copies.note_removal(call.removed_entry());
    copies.note_synced_writes(call.file_opened_for_synced_writes());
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
  std::vector<std::string> import_folders_;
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

  // The thread exists before the filter, so that its own calls are not held.
  start_background_thread(std::move(serve));

  CallFilter filter(SCMP_ACT_NOTIFY);
  add_leaving_calls(filter);
  listener.set_value(filter.load(CallFilter::Threads::caller) ? filter.listener() : -1);
}

}  // namespace conclave
