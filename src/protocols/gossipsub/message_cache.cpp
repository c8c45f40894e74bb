#include "protocols/gossipsub/message_cache.hpp"

#include <algorithm>

namespace conclave {

std::vector<GossipId> GossipSubCache::recent_ids(std::uint32_t windows, GossipSubLimits& limits, Outbox& out) const {
  std::size_t first = entries_.size();
  for (; first > 0 && entries_[first - 1].window + windows > window_; first--) {
    if (entries_.size() - first < kAdvertisedMax) continue;
    limits.reached(GossipSubLimit::ihave_ids, out);
    break;
  }

  std::vector<GossipId> ids;
  ids.reserve(entries_.size() - first);
  for (; first < entries_.size(); first++) ids.push_back(entries_[first].id);
  return ids;
}

std::vector<GossipCopy> GossipSubCache::answer(AgentId peer, std::vector<GossipId> ids, GossipSubLimits& limits,
                                               Outbox& out) {
  std::ranges::sort(ids);
  std::vector<GossipCopy> copies;
  for (const Entry& entry : entries_) {
    if (!std::ranges::binary_search(ids, entry.id)) continue;
    std::uint32_t& answers = answers_[{entry.id, peer}];
    if (answers == kAnswersMax) {
      limits.reached(GossipSubLimit::answers, out);
      continue;
    }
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
