#include "core/host/disk_log.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

void DiskLog::Write::apply_to(std::vector<RecordPtr>& records) const {
  if (record) {
    records.push_back(record);
  } else {
    records = snapshot;
  }
}

std::uint64_t DiskLog::append(RecordPtr record) {
  size_++;
  const std::uint64_t bytes = record->encode().wire_bytes();
  return add({std::move(record), {}, bytes});
}

std::uint64_t DiskLog::replace(std::vector<RecordPtr> snapshot) {
  size_ = snapshot.size();
  std::uint64_t bytes = 0;
  for (const RecordPtr& record : snapshot) bytes += record->encode().wire_bytes();
  return add({nullptr, std::move(snapshot), bytes});
}

void DiskLog::write_file_data(std::uint64_t bytes) {
  CONCLAVE_ASSERT(size_ == 0);
  add({nullptr, {}, bytes});
}

std::uint64_t DiskLog::add(Write write) {
  unsynced_bytes_ += write.bytes;
  return unsynced_.emplace_back(std::move(write)).bytes;
}

void DiskLog::sync(std::uint64_t through) {
  CONCLAVE_ASSERT(synced_ <= through && through <= written());
  for (; synced_ < through; synced_++) {
    unsynced_.front().apply_to(durable_);
    unsynced_bytes_ -= unsynced_.front().bytes;
    unsynced_.pop_front();
  }
}

void DiskLog::lose_power(std::uint64_t keeps) {
  sync(synced_ + std::min(keeps, unsynced()));
  synced_ = written();
  unsynced_.clear();
  unsynced_bytes_ = 0;
  size_ = durable_.size();
}

void DiskLog::retract(std::uint64_t after) {
  for (; !unsynced_.empty() && written() > after; unsynced_.pop_back()) unsynced_bytes_ -= unsynced_.back().bytes;
  size_ = durable_.size();
  for (const Write& write : unsynced_) size_ = write.record ? size_ + 1 : write.snapshot.size();
}

std::vector<RecordPtr> DiskLog::read() const {
  std::vector<RecordPtr> records = durable_;
  for (const Write& write : unsynced_) write.apply_to(records);
  return records;
}

}  // namespace conclave
