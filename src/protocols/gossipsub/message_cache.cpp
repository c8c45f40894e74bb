#include "protocols/gossipsub/message_cache.hpp"

#include <algorithm>

namespace conclave {

std::vector<GossipId> GossipSubCache::recent_ids(std::uint32_t windows) const {
  std::size_t first = entries_.size();
  while (first > 0 && entries_[first - 1].window + windows > window_ && entries_.size() - first < kAdvertisedMax)
    first--;
  std::vector<GossipId> ids;
  ids.reserve(entries_.size() - first);
  for (; first < entries_.size(); first++) ids.push_back(entries_[first].id);
  return ids;
}

std::vector<GossipCopy> GossipSubCache::answer(AgentId peer, std::vector<GossipId> ids) {
  std::ranges::sort(ids);
  std::vector<GossipCopy> copies;
  for (const Entry& entry : entries_) {
    if (!std::ranges::binary_search(ids, entry.id)) continue;
    std::uint32_t& answers = answers_[{entry.id, peer}];
    if (answers == kAnswersMax) continue;
    answers++;
    copies.push_back(entry.copy);
  }
  return copies;
}

void GossipSubCache::shift(std::uint32_t windows) {
  window_++;
  auto kept = entries_.begin();
  for (; kept != entries_.end() && kept->window + windows <= window_; ++kept)
    answers_.erase(answers_.lower_bound({kept->id, AgentId{}}), answers_.upper_bound({kept->id, kNobody}));
  entries_.erase(entries_.begin(), kept);
}

}  // namespace conclave
