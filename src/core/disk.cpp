#include "core/disk.hpp"

#include "core/assert.hpp"
#include "core/hosting/disk_request.hpp"

namespace conclave {

namespace {

DiskRequest disk_request(DiskRequest::Operation operation, RecordPtr record = nullptr) {
  DiskRequest request;
  request.operation = operation;
  request.record = std::move(record);
  return request;
}

}  // namespace

void Disk::write(RecordPtr record) {
  CONCLAVE_ASSERT(record);
  if (state_) out_.emit(disk_request(DiskRequest::Operation::write, std::move(record)));
}

void Disk::compact(std::vector<RecordPtr> snapshot) {
  if (!state_) return;
  DiskRequest request = disk_request(DiskRequest::Operation::compact);
  request.snapshot = std::move(snapshot);
  out_.emit(std::move(request));
}

void Disk::barrier() {
  if (state_) out_.emit(disk_request(DiskRequest::Operation::barrier));
}

void Disk::send_unheld(Recipients to, RecordPtr body) {
  if (state_) out_.emit(disk_request(DiskRequest::Operation::send_unheld, body));
  out_.put(Send{std::move(to), std::move(body)});
}

void Disk::emit_held(RecordPtr event) {
  if (state_) return out_.emit(disk_request(DiskRequest::Operation::emit_held, std::move(event)));
  out_.put(Emit{std::move(event)});
}

void Disk::emit_with_writes(RecordPtr event) {
  if (state_) return out_.emit(disk_request(DiskRequest::Operation::emit_with_writes, std::move(event)));
  out_.put(Emit{std::move(event)});
}

bool Disk::sync(WorkKey key) {
  if (!state_) return false;
  DiskRequest request = disk_request(DiskRequest::Operation::sync);
  request.key = key;
  out_.emit(std::move(request));
  return true;
}

void Disk::sync() {
  if (state_) out_.emit(disk_request(DiskRequest::Operation::sync));
}

}  // namespace conclave
