#include "protocols/coded/buffer.hpp"

#include <algorithm>

namespace conclave {

BufferedBroadcast* CodedBuffer::find(const CodedKey& key) {
  const auto origin = origins_.find(key.id.origin);
  if (origin == origins_.end()) return nullptr;
  const auto found = origin->second.broadcasts.find(key);
  return found == origin->second.broadcasts.end() ? nullptr : &found->second;
}

bool CodedBuffer::is_stale(const GossipId& id) const {
  const auto origin = origins_.find(id.origin);
  return origin != origins_.end() && origin->second.evicted >= id.sequence;
}

BufferedBroadcast& CodedBuffer::insert(const CodedKey& key, const CodedRootPtr& root) {
  return origins_[key.id.origin].broadcasts.try_emplace(key, root).first->second;
}

std::optional<std::pair<CodedKey, BufferedBroadcast>> CodedBuffer::evict(AgentId origin) {
  Origin& own = origins_[origin];
  if (own.broadcasts.size() <= per_origin_) return std::nullopt;

  auto oldest = own.broadcasts.extract(own.broadcasts.begin());
  own.evicted = std::max(own.evicted.value_or(0), oldest.key().id.sequence);
  return std::pair(oldest.key(), std::move(oldest.mapped()));
}

void CodedBuffer::release_payloads(AgentId origin, Time now) {
  Origin& own = origins_[origin];
  for (auto next = own.broadcasts.upper_bound(own.released); next != own.broadcasts.end(); ++next) {
    auto& [key, broadcast] = *next;
    if (broadcast.served_until >= now) return;
    own.released = key;
    broadcast.answers.clear();
    if (!broadcast.assembly.is_open()) broadcast.assembly.release();
  }
}

}  // namespace conclave
