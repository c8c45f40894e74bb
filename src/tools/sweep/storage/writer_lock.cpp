#include "tools/sweep/storage/writer_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace {

/// A writer locks the database from this byte. SQLite locks the 512 bytes from 0x40000000.
constexpr off_t kWriterByte = 0x5000'0000;

struct flock writer_range(off_t bytes) {
  struct flock range {};
  range.l_type = F_WRLCK;
  range.l_whence = SEEK_SET;
  range.l_start = kWriterByte;
  range.l_len = bytes;
  return range;
}

/// The kernel names no holder for this kind of lock, so its length is the holder's process ID. Releases up to 0.15 lock
/// one byte.
std::string holder_of_lock(int descriptor) {
  struct flock range = writer_range(1);
  const bool is_known = ::fcntl(descriptor, F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK && range.l_len > 1;
  return is_known ? fmt::format(", number {}", range.l_len) : "";
}

}  // namespace

/// The lock belongs to the open file description, so SQLite's unlocking of the whole file leaves it in place.
WriterLock::WriterLock(const std::filesystem::path& database) {
  file_.number = ::open(database.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (file_.number < 0)
    throw StoreError(fmt::format("{}: cannot write there: {}", database.string(), std::strerror(errno)));

  struct flock range = writer_range(::getpid());
  if (::fcntl(file_.number, F_OFD_SETLK, &range) == 0) return;
  if (errno == EAGAIN || errno == EACCES)
    throw StoreError(fmt::format("{}: another process{} is writing to this database", database.string(),
                                 holder_of_lock(file_.number)));
  throw StoreError(
      fmt::format("{}: files cannot be locked there ({}), so a database would not be safe: choose one "
                  "on another file system with --db",
                  database.string(), std::strerror(errno)));
}

WriterLock::Descriptor::~Descriptor() {
  if (number >= 0) ::close(number);
}

}  // namespace conclave
