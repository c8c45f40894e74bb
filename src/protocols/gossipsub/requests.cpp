#include "protocols/gossipsub/requests.hpp"

#include <algorithm>

namespace conclave {

GossipSubRequests::Reaction GossipSubRequests::advertised(const GossipId& id, AgentId peer, Time deadline) {
  if (const auto request = requests_.find(id); request != requests_.end()) {
    std::vector<Advertiser>& known = request->second.advertisers;
    if (std::ranges::find(known, peer, &Advertiser::peer) != known.end()) return Reaction::wait;
    if (known.size() == kAdvertisersMax) return Reaction::too_many_advertisers;
    known.push_back({peer, 0});
    return Reaction::wait;
  }

  std::uint32_t& started = started_[peer];
  if (started == kPerAdvertiserMax) return Reaction::too_many_requests;
  started++;
  requests_.emplace(id, Request{.started_by = peer, .fanout = 2, .deadline = deadline, .advertisers = {{peer, 1}}});
  return Reaction::ask;
}

std::vector<AgentId> GossipSubRequests::complete(const GossipId& id) {
  std::vector<AgentId> asked;
  const auto request = requests_.find(id);
  if (request == requests_.end()) return asked;

  for (const Advertiser& advertiser : request->second.advertisers)
    if (advertiser.asked > 0) asked.push_back(advertiser.peer);
  end(request);
  return asked;
}

std::map<AgentId, std::vector<GossipId>> GossipSubRequests::retry(Time now, Time deadline, std::uint32_t attempts) {
  std::map<AgentId, std::vector<GossipId>> wanted;
  for (auto entry = requests_.begin(); entry != requests_.end();) {
    Request& request = entry->second;
    if (request.deadline > now) {
      ++entry;
      continue;
    }

    std::ranges::stable_sort(request.advertisers, {}, &Advertiser::asked);
    std::uint32_t asked = 0;
    for (Advertiser& advertiser : request.advertisers) {
      if (asked == request.fanout || advertiser.asked >= attempts) break;
      asked++;
      advertiser.asked++;
      wanted[advertiser.peer].push_back(entry->first);
    }

    request.fanout = std::min<std::uint32_t>(2 * request.fanout, kAdvertisersMax);
    request.deadline = deadline;
    entry = asked > 0 ? std::next(entry) : end(entry);
  }
  return wanted;
}

Time GossipSubRequests::next_deadline() const {
  Time next = kNever;
  for (const auto& [id, request] : requests_) next = std::min(next, request.deadline);
  return next;
}

GossipSubRequests::Table::iterator GossipSubRequests::end(Table::iterator request) {
  const auto started = started_.find(request->second.started_by);
  if (--started->second == 0) started_.erase(started);
  return requests_.erase(request);
}

}  // namespace conclave
