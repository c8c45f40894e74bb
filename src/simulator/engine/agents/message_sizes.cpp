#include "simulator/engine/agents/message_sizes.hpp"

#include <cstddef>

#include "core/assert.hpp"
#include "core/faults/raw_bytes.hpp"

namespace conclave {

void MessageSizes::add_transfer(const CopyId& id, std::uint64_t bytes) {
  const bool is_new = transfers_.try_emplace({id.from, id.number}, bytes).second;
  CONCLAVE_ASSERT(is_new);
}

void MessageSizes::remove_transfer(const CopyId& id) {
  transfers_.erase({id.from, id.number});
}

std::uint64_t MessageSizes::bytes_of(const CopyId& id, const Record& body) {
  constexpr std::size_t kSlots = 4096, kStride = 61;
  if (const auto transfer = transfers_.find({id.from, id.number}); transfer != transfers_.end())
    return transfer->second;

  cache_.resize(kSlots);
  Cached& cached = cache_[(index(id.from) * kStride + id.number) % kSlots];
  if (cached.from == id.from && cached.number == id.number) return cached.bytes;

  scratch_.bytes.clear();
  scratch_.filler = 0;
  body.type->encode(body, scratch_);
  cached = {id.from, id.number, wire_bytes(body, scratch_)};
  return cached.bytes;
}

}  // namespace conclave
