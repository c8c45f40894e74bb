// The content of a disk: durable records, followed by writes that are not synced yet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "core/record.hpp"

namespace conclave {

class DiskLog {
 public:
  /// Each returns the size of the write in bytes.
  std::uint64_t append(RecordPtr record);
  std::uint64_t replace(std::vector<RecordPtr> snapshot);
  /// A write to a file, which leaves no record. Requires a log without records.
  void write_file_data(std::uint64_t bytes);

  /// Makes the writes up to this number durable. Requires synced() <= through <= written().
  void sync(std::uint64_t through);
  /// Makes the first `keeps` unsynced writes durable and drops the others. Their numbers are not used again.
  void lose_power(std::uint64_t keeps);
  /// Drops the unsynced writes after the one with this number, as if they had never been made.
  void retract(std::uint64_t after);

  /// The number of the last write.
  std::uint64_t written() const { return synced_ + unsynced_.size(); }
  /// The number of the last write that is durable or lost.
  std::uint64_t synced() const { return synced_; }
  std::uint64_t unsynced() const { return unsynced_.size(); }
  std::uint64_t unsynced_bytes() const { return unsynced_bytes_; }
  /// All records that a reader sees, durable or not.
  std::vector<RecordPtr> read() const;
  /// The size of read().
  std::size_t size() const { return size_; }

 private:
  struct Write {
    RecordPtr record;  ///< null for a snapshot
    std::vector<RecordPtr> snapshot;
    std::uint64_t bytes = 0;

    void apply_to(std::vector<RecordPtr>& records) const;
  };

  std::uint64_t add(Write write);

  std::vector<RecordPtr> durable_;
  std::deque<Write> unsynced_;
  std::uint64_t synced_ = 0;
  std::uint64_t unsynced_bytes_ = 0;
  std::size_t size_ = 0;
};

}  // namespace conclave
