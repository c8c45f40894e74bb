// Finds the rates at which shared links let sets of agents exchange messages.
//
// An exchange is as slow as its busiest link, so the messages that cross each link are counted. Hosts of one zone
// differ only in their own links. So three hosts stand for a zone, and the time does not grow with the pairs of hosts.
// Three are the fewest that tell a host's own link from a link of its zone.
//
// The three are the fullest hosts of the zone. Beyond 64 zones, neighbouring ones are sampled together, and on a large
// platform with irregular routes the whole estimate comes from a sample of each group's hosts.
//
// A leader's proposal or an auction's call has the links to itself. Votes, bids or requests for one receiver share them
// with each other. The whole group shares them for votes among all replicas, gossip, relays, SWIM, CBBA, a hierarchy's
// heartbeats, delivery layers and several auctioneers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "core/estimate.hpp"

namespace conclave {

/// A link whose bandwidth all its users share.
struct CrossedLink {
  std::uint32_t number;  ///< It is the same on all routes that have the link.
  double bits_per_second;
};

/// Returns the links between two different hosts. There are none if the hosts have no route.
using CrossedLinks = std::function<std::vector<CrossedLink>(std::uint32_t from, std::uint32_t to)>;

/// It is not thread-safe, because it caches where the agents of a range are.
class LinkSharing {
 public:
  /// `placed` gives each agent's host, and `zones` each host's zone. Beyond `areas_max` zones, neighbouring ones are
  /// sampled together. `shards` are groups that work independently of each other, and all at the same time.
  LinkSharing(std::vector<std::uint32_t> placed, const std::vector<std::uint32_t>& zones, std::uint32_t areas_max,
              const std::vector<AgentRange>& shards, CrossedLinks links);

  PathEstimate::SharedRates between(AgentRange senders, AgentRange receivers);
  /// The smallest share of a link that other shards leave to this one. It is 0 if they use none of its links.
  Bandwidth left_by_shards(AgentRange shard) const;

 private:
  struct Occupied {
    std::uint32_t host;
    double agents;
  };
  /// The agents of a range in one zone, or in several that are sampled together.
  struct Area {
    double agents = 0;
    std::vector<Occupied> hosts;   ///< ordered by host
    std::vector<Occupied> sample;  ///< the hosts with the most agents

    double agents_on(std::uint32_t host) const;
  };
  using Areas = std::map<std::uint32_t, Area>;
  using RangeKey = std::pair<std::uint32_t, std::uint32_t>;
  struct Loads;

  static RangeKey key_of(AgentRange agents) { return {index(agents.first), agents.count}; }
  const Areas& areas_of(AgentRange agents);
  std::map<std::uint32_t, double> links_within(AgentRange agents);
  void add_messages(const Area& from, const Area& to, bool is_of_shard, Loads& loads) const;

  const std::vector<std::uint32_t> placed_;
  std::vector<std::uint32_t> area_of_host_;
  const CrossedLinks links_;
  std::map<RangeKey, Areas> areas_;
  std::map<std::uint32_t, double> shards_on_link_;
  std::map<RangeKey, Bandwidth> left_by_shards_;
};

}  // namespace conclave
