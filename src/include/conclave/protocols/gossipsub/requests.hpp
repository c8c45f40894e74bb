// The messages that a peer has asked for with IWANT and not yet received.
//
// Only the first advertiser is asked. After each timeout, twice as many advertisers are asked as before, starting with
// those that were asked least often. Advertisers that do not serve therefore cost a logarithmic number of timeouts.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/time.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

class GossipSubRequests {
 public:
  /// Outstanding requests that one advertiser can start. Its further ids are ignored until some of them end.
  static constexpr std::uint32_t kPerAdvertiserMax = 5000;
  /// Advertisers that are remembered for one message.
  static constexpr std::size_t kAdvertisersMax = 64;

  bool empty() const { return requests_.empty(); }
  enum class Reaction { ask, wait, too_many_requests, too_many_advertisers };
  /// Notes an advertisement of an unseen message. With `ask`, `peer` is to be asked now, with this deadline.
  Reaction advertised(const GossipId& id, AgentId peer, Time deadline);
  /// Ends the request for a message that has arrived. Returns the peers that were asked for it.
  std::vector<AgentId> complete(const GossipId& id);
  /// Returns the ids to ask each peer for, from the requests whose deadline has come. These requests get `deadline` as
  /// their next one. A request ends when each of its advertisers has been asked `attempts` times.
  std::map<AgentId, std::vector<GossipId>> retry(Time now, Time deadline, std::uint32_t attempts);
  /// Requires !empty().
  Time next_deadline() const;

 private:
  struct Advertiser {
    AgentId peer;
    std::uint32_t asked;
  };
  struct Request {
    AgentId started_by;
    std::uint32_t fanout;  ///< advertisers to ask at the next timeout
    Time deadline;
    std::vector<Advertiser> advertisers;
  };
  using Table = std::map<GossipId, Request>;
  Table::iterator end(Table::iterator request);

  Table requests_;
  std::map<AgentId, std::uint32_t> started_;  ///< outstanding requests, by their first advertiser
};

}  // namespace conclave
