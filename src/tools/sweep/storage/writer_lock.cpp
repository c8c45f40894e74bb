#include "tools/sweep/storage/writer_lock.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace {

/// The byte of the database that a writer locks. SQLite locks the 512 bytes from 0x40000000.
constexpr off_t kWriterByte = 0x5000'0000;

int open_for_lock(const std::filesystem::path& file, mode_t mode, const std::filesystem::path& database) {
  const int number = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, mode);
  if (number < 0) throw StoreError(fmt::format("{}: cannot write there: {}", database.string(), std::strerror(errno)));
  return number;
}

[[noreturn]] void reject_second_writer(const std::filesystem::path& database, std::string_view process) {
  throw StoreError(fmt::format("{}: another process{}{} is writing to this database", database.string(),
                               process.empty() ? "" : ", number ", process));
}

[[noreturn]] void reject_file_system(const std::filesystem::path& database, int error) {
  throw StoreError(
      fmt::format("{}: files cannot be locked there ({}), so a database would not be safe: choose one "
                  "on another file system with --db",
                  database.string(), std::strerror(error)));
}

}  // namespace

WriterLock::WriterLock(const std::filesystem::path& database) {
  lock_name(database);
  lock_file(database);
}

WriterLock::Descriptor::~Descriptor() {
  if (number >= 0) ::close(number);
}

void WriterLock::lock_name(const std::filesystem::path& database) {
  std::error_code failed;
  std::filesystem::path real = std::filesystem::weakly_canonical(database, failed);
  if (failed) real = database;

  name_.number = open_for_lock(real.parent_path() / fmt::format(".{}.lock", real.filename().string()), 0666, database);
  if (::flock(name_.number, LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) reject_file_system(database, errno);
    std::array<char, 32> process{};
    static_cast<void>(!::read(name_.number, process.data(), process.size() - 1));
    reject_second_writer(database, process.data());
  }

  const std::string own = fmt::format("{}", ::getpid());
  static_cast<void>(!::ftruncate(name_.number, 0));
  static_cast<void>(!::write(name_.number, own.data(), own.size()));
}

/// The lock belongs to the open file description, so SQLite's unlocking of the whole file leaves it in place.
void WriterLock::lock_file(const std::filesystem::path& database) {
  file_.number = open_for_lock(database, 0644, database);
  struct flock range {};
  range.l_type = F_WRLCK;
  range.l_whence = SEEK_SET;
  range.l_start = kWriterByte;
  range.l_len = 1;

  if (::fcntl(file_.number, F_OFD_SETLK, &range) == 0) return;
  if (errno == EAGAIN || errno == EACCES) reject_second_writer(database, {});
  reject_file_system(database, errno);
}

}  // namespace conclave
