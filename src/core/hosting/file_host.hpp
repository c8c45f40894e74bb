// How a protocol with files of its own tells its host of their changes (core/hosting/file_changes.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "core/disk.hpp"

namespace conclave {

/// The writes to a protocol's own files that no sync has covered, in their order.
class UnsyncedFiles {
 public:
  virtual ~UnsyncedFiles() = default;
  virtual std::uint64_t writes() = 0;
  /// Makes the first `keeps` writes durable, and undoes the others.
  virtual void lose_power(std::uint64_t keeps) = 0;
};

/// Writing it to the disk stores nothing and is no event, but the next sync takes the time for these bytes.
struct FileData : RecordOf<FileData> {
  static constexpr std::string_view kName = "file_data";
  std::uint64_t bytes = 0;
  static void fields(auto&, auto&) {}
};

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

  /// Whether a stop or an outage of the host can cut the power. It does not change during a run.
  virtual bool can_lose_power() const = 0;
  /// False if a sync that began now would end at once.
  virtual bool syncs_take_time() const = 0;
  /// From now on, a power failure applies to these files instead of the records.
  virtual void attach(std::unique_ptr<UnsyncedFiles> files) const = 0;

 protected:
  FileHost() = default;
  ~FileHost() = default;
};

}  // namespace conclave
