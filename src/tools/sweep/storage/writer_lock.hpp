// Allows one process at a time to write to a sweep's database, under whatever name it opens the file. SQLite's own
// locks are not enough, because it holds them only during a transaction.
#pragma once

#include <filesystem>

namespace conclave {

class WriterLock {
 public:
  /// Creates an empty database file if there is none. Throws StoreError if another process has the lock. The lock must
  /// outlive the process's connections to the database: closing the file releases their locks too.
  explicit WriterLock(const std::filesystem::path& database);

 private:
  struct Descriptor {
    int number = -1;
    Descriptor() = default;
    ~Descriptor();
    Descriptor(const Descriptor&) = delete;
    Descriptor& operator=(const Descriptor&) = delete;
  };

  Descriptor file_;  ///< the database itself, which all its links share
};

}  // namespace conclave
