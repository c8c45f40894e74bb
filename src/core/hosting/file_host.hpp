// How a protocol with files of its own tells its host of their changes (core/hosting/file_changes.hpp).
#pragma once

#include <cstdint>

#include "core/disk.hpp"

namespace conclave {

/// The disk in the View of an agent that the engine runs.
class FileHost : public DiskView {
 public:
  struct Change {
    std::uint64_t write;  ///< changes are numbered from 1, over all incarnations of the agent
    bool is_last;         ///< the process stops when this step ends, and must do nothing more
  };

  /// Whether a stop of the agent has `after_write`. It does not change during a run.
  virtual bool counts_writes() const = 0;
  virtual Change count_change() const = 0;

 protected:
  FileHost() = default;
  ~FileHost() = default;
};

}  // namespace conclave
