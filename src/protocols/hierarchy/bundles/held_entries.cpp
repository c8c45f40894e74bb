#include "protocols/hierarchy/bundles/held_entries.hpp"

#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/bundles/bundle_messages.hpp"

namespace conclave {

std::uint64_t MergedTransfers::add(std::vector<WorkKey> keys) {
  keys_.emplace(++last_id_, std::move(keys));
  return last_id_;
}

std::vector<WorkKey> MergedTransfers::finish(std::uint64_t id) {
  auto ended = keys_.extract(id);
  return ended ? std::move(ended.mapped()) : std::vector<WorkKey>();
}

void HeldEntries::add(RecordPtr message) {
  CONCLAVE_ASSERT(message != nullptr);
  messages_.push_back(std::move(message));
}

void HeldEntries::add(Transfer transfer) {
  CONCLAVE_ASSERT(transfers_.empty() || transfers_.front().to == transfer.to);
  transfers_.push_back(std::move(transfer));
}

void HeldEntries::send(AgentId to, std::uint32_t layer, MergedTransfers& merged, Outbox& out) {
  if (messages_.size() == 1) out.send(to, messages_.front());
  if (messages_.size() > 1) out.send(to, share(HierarchyBundle{.entries = std::move(messages_)}));
  messages_.clear();

  if (transfers_.size() == 1) out.put(transfers_.front());
  if (transfers_.size() > 1) {
    HierarchyBundle bundle;
    std::vector<WorkKey> keys;
    std::uint64_t bytes = 0;
    for (const Transfer& transfer : transfers_) {
      bundle.entries.push_back(transfer.body);
      keys.push_back(transfer.key);
      bytes += transfer.bytes;
    }
    out.transfer({.layer = layer, .id = merged.add(std::move(keys))}, to, bytes, share(std::move(bundle)));
  }
  transfers_.clear();
}

}  // namespace conclave
