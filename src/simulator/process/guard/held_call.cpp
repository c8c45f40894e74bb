#include "simulator/process/guard/held_call.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstring>
#include <fstream>
#include <string_view>

namespace conclave {

namespace {

constexpr int kNoArgument = -1;

/// One path of a system call, with the positions of its arguments.
struct PathArgument {
  const char* call;
  PathChange::Kind kind;
  int folder;
  int path;
  int open_flags = kNoArgument;  ///< the flags replace `kind`
};

constexpr auto kPathArguments = std::to_array<PathArgument>({
    {"open", PathChange::Kind::write, kNoArgument, 0, 1},
    {"openat", PathChange::Kind::write, 0, 1, 2},
    {"openat2", PathChange::Kind::write, 0, 1, 2},
    {"creat", PathChange::Kind::write, kNoArgument, 0},
    {"truncate", PathChange::Kind::modify, kNoArgument, 0},
    {"chmod", PathChange::Kind::modify, kNoArgument, 0},
    {"fchmodat", PathChange::Kind::modify, 0, 1},
    {"chown", PathChange::Kind::modify, kNoArgument, 0},
    {"fchownat", PathChange::Kind::modify, 0, 1},
    {"mkdir", PathChange::Kind::create, kNoArgument, 0},
    {"mkdirat", PathChange::Kind::create, 0, 1},
    {"mknod", PathChange::Kind::create, kNoArgument, 0},
    {"mknodat", PathChange::Kind::create, 0, 1},
    {"symlink", PathChange::Kind::create, kNoArgument, 1},
    {"symlinkat", PathChange::Kind::create, 1, 2},
    {"link", PathChange::Kind::modify, kNoArgument, 0},  // the file could be changed through its new name
    {"link", PathChange::Kind::create, kNoArgument, 1},
    {"linkat", PathChange::Kind::modify, 0, 1},
    {"linkat", PathChange::Kind::create, 2, 3},
    {"unlink", PathChange::Kind::remove, kNoArgument, 0},
    {"unlinkat", PathChange::Kind::remove, 0, 1},
    {"rmdir", PathChange::Kind::remove, kNoArgument, 0},
    {"rename", PathChange::Kind::remove, kNoArgument, 0},
    {"rename", PathChange::Kind::replace, kNoArgument, 1},
    {"renameat", PathChange::Kind::remove, 0, 1},
    {"renameat", PathChange::Kind::replace, 2, 3},
    {"renameat2", PathChange::Kind::remove, 0, 1},
    {"renameat2", PathChange::Kind::replace, 2, 3},
});

constexpr std::array kWritingFlags{O_WRONLY, O_RDWR, O_CREAT, O_TRUNC};
constexpr int kAddressOfSendto = 4;
constexpr int kFlagsOfPwritev2 = 5;

/// The C library asks these services for the name and the home of a user.
constexpr std::array<std::string_view, 4> kUserServices{"/run/nscd/", "/run/nslcd/", "/run/systemd/userdb/",
                                                        "/lib/sss/pipes/"};

/// Returns nothing if the file is only read, or has no name.
std::optional<PathChange::Kind> change_by_opening(std::uint64_t flags) {
  const auto has = [flags](std::uint64_t wanted) { return (flags & wanted) == wanted; };
  if (has(O_TMPFILE) || std::ranges::none_of(kWritingFlags, has)) return std::nullopt;
  if (has(O_CREAT | O_EXCL)) return PathChange::Kind::create;
  return has(O_CREAT) ? PathChange::Kind::write : PathChange::Kind::modify;
}

template <class Address>
Address address_as(const sockaddr_storage& stored) {
  Address address{};
  std::memcpy(&address, &stored, sizeof address);
  return address;
}

/// Returns nothing for a harmless address.
std::optional<std::string> address_text(const sockaddr_storage& stored) {
  std::array<char, INET6_ADDRSTRLEN> host{};
  if (stored.ss_family == AF_INET) {
    const auto address = address_as<sockaddr_in>(stored);
    ::inet_ntop(AF_INET, &address.sin_addr, host.data(), host.size());
    return fmt::format("{}:{}", host.data(), ntohs(address.sin_port));
  }

  if (stored.ss_family == AF_INET6) {
    const auto address = address_as<sockaddr_in6>(stored);
    ::inet_ntop(AF_INET6, &address.sin6_addr, host.data(), host.size());
    return fmt::format("[{}]:{}", host.data(), ntohs(address.sin6_port));
  }

  if (stored.ss_family == AF_UNIX) {
    auto address = address_as<sockaddr_un>(stored);
    if (address.sun_path[0] == '\0') address.sun_path[0] = '@';  // an abstract name
    const std::string path(address.sun_path, ::strnlen(address.sun_path, sizeof address.sun_path));
    const auto is_in = [&](std::string_view folder) {
      return path.starts_with(folder) || path.starts_with(fmt::format("/var{}", folder));
    };
    return std::ranges::any_of(kUserServices, is_in) ? std::nullopt : std::optional(fmt::format("`{}`", path));
  }

  if (stored.ss_family == AF_NETLINK || stored.ss_family == AF_UNSPEC) return std::nullopt;
  return fmt::format("an address of the family {}", stored.ss_family);
}

iovec foreign_memory(std::uint64_t address, std::size_t bytes) {
  return {reinterpret_cast<void*>(address), bytes};  // NOLINT(performance-no-int-to-ptr): only the kernel follows it
}

}  // namespace

void add_leaving_calls(CallFilter& filter) {
  for (const PathArgument& argument : kPathArguments) {
    // A filter cannot read the flags of openat2(), which are in a structure.
    if (argument.open_flags == kNoArgument || std::string_view(argument.call) == "openat2") {
      filter.add(argument.call);
      continue;
    }

    const auto position = static_cast<unsigned>(argument.open_flags);
    for (const scmp_datum_t flag : kWritingFlags)
      filter.add(argument.call, scmp_arg_cmp{position, SCMP_CMP_MASKED_EQ, flag, flag});
  }

  for (const char* call : {"connect", "bind", "listen", "sendmsg", "sendmmsg", "execve"}) filter.add(call);
  for (const char* call : {"fsync", "fdatasync", "msync", "sync", "syncfs"}) filter.add(call);
  for (const scmp_datum_t flag : {RWF_DSYNC, RWF_SYNC})
    filter.add("pwritev2", scmp_arg_cmp{kFlagsOfPwritev2, SCMP_CMP_MASKED_EQ, flag, flag});
  filter.add("sendto", scmp_arg_cmp{kAddressOfSendto, SCMP_CMP_NE, 0, 0});
}

bool HeldCall::is(const char* call) const {
  return seccomp_syscall_resolve_name(call) == notification_.data.nr;
}

bool HeldCall::read(std::uint64_t address, void* to, std::size_t bytes) const {
  const iovec local{to, bytes};
  const iovec foreign = foreign_memory(address, bytes);
  return ::process_vm_readv(thread(), &local, 1, &foreign, 1, 0) == static_cast<ssize_t>(bytes);
}

bool HeldCall::write(std::uint64_t address, const void* from, std::size_t bytes) const {
  const iovec local{const_cast<void*>(from), bytes};
  const iovec foreign = foreign_memory(address, bytes);
  return ::process_vm_writev(thread(), &local, 1, &foreign, 1, 0) == static_cast<ssize_t>(bytes);
}

std::filesystem::path HeldCall::absolute(int folder, const std::filesystem::path& path) const {
  if (path.empty() || path.is_absolute()) return path;

  const std::filesystem::path base = file_of_descriptor(folder);
  return base.is_absolute() ? base / path : std::filesystem::path();
}

std::vector<PathChange> HeldCall::changes() const {
  std::vector<PathChange> found;
  for (const PathArgument& each : kPathArguments) {
    if (!is(each.call)) continue;

    std::optional<PathChange::Kind> kind = each.kind;
    if (each.open_flags != kNoArgument) {
      std::uint64_t flags = argument(each.open_flags);
      if (is("openat2") && !read(argument(each.open_flags), &flags, sizeof flags)) continue;
      kind = change_by_opening(flags);
    }

    const int folder = each.folder == kNoArgument ? AT_FDCWD : static_cast<int>(argument(each.folder));
    std::filesystem::path path = absolute(folder, text_at(argument(each.path)));
    if (kind && !path.empty()) found.push_back({*kind, std::move(path)});
  }
  return found;
}

std::optional<std::string> HeldCall::outside_contact() const {
  if (is("execve")) return fmt::format("started the program `{}`", text_at(argument(0)));
  if (is("listen")) return "listened on a real socket";
  if (is("connect")) return contact("connected a real socket to", argument(1), argument(2));
  if (is("bind")) return contact("bound a real socket to", argument(1), argument(2));
  if (is("sendto"))
    return contact("sent a real datagram to", argument(kAddressOfSendto), argument(kAddressOfSendto + 1));

  msghdr message{};
  if (!(is("sendmsg") || is("sendmmsg")) || !read(argument(1), &message, sizeof message)) return std::nullopt;
  return contact("sent a real datagram to", reinterpret_cast<std::uintptr_t>(message.msg_name), message.msg_namelen);
}

std::vector<SyncedPart> HeldCall::synced_parts() const {
  if (is("msync") && (argument(2) & MS_SYNC) != 0) return mapped_parts(argument(0), argument(1));
  if (is("sync") || is("syncfs")) return {SyncedPart{file_of_descriptor(AT_FDCWD)}};
  if (!is("fsync") && !is("fdatasync")) return {};

  std::error_code ignored;
  const std::filesystem::path file = file_of_descriptor(static_cast<int>(argument(0)));
  if (!std::filesystem::is_regular_file(file, ignored)) return {};
  return {SyncedPart{file}};
}

std::filesystem::path HeldCall::file_opened_for_synced_writes() const {
  // The filter holds this call only if one of its flags syncs the write.
  if (is("pwritev2")) return file_of_descriptor(static_cast<int>(argument(0)));

  std::uint64_t flags = 0;
  if (is("open")) flags = argument(1);
  if (is("openat")) flags = argument(2);
  if (is("openat2")) read(argument(2), &flags, sizeof flags);
  if ((flags & O_DSYNC) == 0) return {};

  const std::vector<PathChange> opened = changes();
  return opened.empty() ? std::filesystem::path() : opened.front().path;
}

std::filesystem::path HeldCall::removed_entry() const {
  const bool removes = is("unlink") || is("unlinkat");
  const bool replaces = is("rename") || is("renameat") || (is("renameat2") && argument(4) == 0);
  const std::vector<PathChange> paths = removes || replaces ? changes() : std::vector<PathChange>();
  if (paths.size() != (replaces ? 2U : 1U)) return {};
  if (removes) return paths.front().path;

  std::error_code ignored;
  const std::filesystem::file_status source = std::filesystem::symlink_status(paths.front().path, ignored);
  const bool moves_file = std::filesystem::exists(source) && !std::filesystem::is_directory(source) &&
                          !std::filesystem::equivalent(paths.front().path, paths.back().path, ignored);
  return moves_file ? paths.back().path : std::filesystem::path();
}

std::filesystem::path HeldCall::file_of_descriptor(int descriptor) const {
  const std::string link = descriptor == AT_FDCWD ? fmt::format("/proc/{}/cwd", thread())
                                                  : fmt::format("/proc/{}/fd/{}", thread(), descriptor);
  std::error_code failed;
  return std::filesystem::read_symlink(link, failed);
}

std::vector<SyncedPart> HeldCall::mapped_parts(std::uint64_t address, std::uint64_t bytes) const {
  constexpr int kHexadecimal = 16;
  const auto page_bytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  const std::uint64_t last_page_end = (address + bytes + page_bytes - 1) / page_bytes * page_bytes;
  std::vector<SyncedPart> parts;
  std::ifstream mappings(fmt::format("/proc/{}/maps", thread()));

  // A line begins with `START-END PERMISSIONS OFFSET`, and ends with the path if the mapping has a file.
  for (std::string line; std::getline(mappings, line);) {
    const auto number_at = [&](std::size_t at) -> std::uint64_t {
      return std::stoull(line.substr(at), nullptr, kHexadecimal);
    };
    const std::uint64_t start = number_at(0);
    const std::uint64_t from = std::max(start, address);
    const std::uint64_t to = std::min(number_at(line.find('-') + 1), last_page_end);
    const std::size_t path = line.find('/');
    if (from >= to || path == std::string::npos) continue;

    const std::uint64_t offset = number_at(line.find(' ', line.find(' ') + 1));
    parts.push_back({line.substr(path), offset + from - start, to - from});
  }
  return parts;
}

std::string HeldCall::text_at(std::uint64_t address) const {
  // No piece crosses the end of a page, because the next page may not exist.
  constexpr std::size_t kPieceBytes = 256;
  std::string text;
  while (text.size() < PATH_MAX) {
    std::array<char, kPieceBytes> piece{};
    const std::uint64_t next = address + text.size();
    const std::size_t bytes = kPieceBytes - next % kPieceBytes;
    if (!read(next, piece.data(), bytes)) break;

    const std::size_t length = ::strnlen(piece.data(), bytes);
    text.append(piece.data(), length);
    if (length < bytes) return text;
  }
  return {};
}

std::optional<std::string> HeldCall::contact(const char* action, std::uint64_t address, std::uint64_t bytes) const {
  sockaddr_storage stored{};
  if (!read(address, &stored, std::min<std::size_t>(static_cast<socklen_t>(bytes), sizeof stored))) return std::nullopt;

  const std::optional<std::string> peer = address_text(stored);
  return peer ? std::optional(fmt::format("{} {}", action, *peer)) : std::nullopt;
}

}  // namespace conclave
