// Links whose latency or bandwidth follows a profile of the platform file. The route table holds each link's best
// values. This class gives the extra latency and the current rate for a message that is sent at a given time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/engine/network/link_rate.hpp"

namespace conclave {

struct LinkUse;
struct Profiles;

class ChangingLinks {
 public:
  ChangingLinks() = default;
  explicit ChangingLinks(const Profiles& profiles);

  /// The link's lowest latency in seconds, or the value `now` if its latency never changes.
  double least_latency(const std::string& link, double now) const;
  /// The link's highest bandwidth in bytes per second, or the value `now` if its bandwidth never changes.
  double most_bandwidth(const std::string& link, double now) const;
  /// The rate of a trunk over time. It borrows from this object.
  LinkRate rate_of(const Trunk& trunk) const;
  bool changes_rate(const Trunk& trunk) const {
    const Link* known = find(trunk.link);
    return known && !known->rates.empty();
  }

  bool changes_latencies() const { return !latency_changes_.empty(); }
  /// True if a profile sets a latency at some instant from `first` to `last`, other than the start of the run.
  bool changes_latency_between(Time first, Time last) const {
    const auto next = latency_changes_.lower_bound(first);
    return next != latency_changes_.end() && *next <= last;
  }

  /// Records which hosts and pairs of zones use each link. For access links only the latency is handled here, because
  /// LinkFaults limits their bandwidth.
  void carry(const std::map<std::string, LinkUse>& uses);
  /// False if the route table alone is correct for every message.
  bool any() const { return !up_.empty() || !down_.empty() || !between_.empty(); }
  /// The lowest rate that any changing link on a route from this zone ever has.
  SerialisationRate slowest_from(std::uint32_t zone) const;

  struct Way {
    Duration longer{};  ///< latency in addition to that of the route table
    SerialisationRate rate = SerialisationRate::instant();
  };
  struct Ends {
    std::uint32_t from;
    std::uint32_t from_zone;
    std::uint32_t to;
    std::uint32_t to_zone;
  };
  Way way(const Ends& hosts, Time at) const;
  /// Replaces `rates` by those of the changing core links between two zones. They borrow from this object.
  void read_rates_between(std::uint32_t from_zone, std::uint32_t to_zone, std::vector<LinkRate>& rates) const;

  /// True if a fat pipe between two zones changes its rate.
  bool changes_fat_pipe(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone) const;
  /// How long the slowest of those pipes takes for bytes that begin to cross at this time; 0 if there is none.
  Duration crossing_of_fat_pipes(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone,
                                 std::uint64_t bytes, Time begins) const;

 private:
  /// A step function: each value applies from its time on. The times ascend from 0.
  template <class Value>
  using Steps = std::vector<std::pair<Time, Value>>;
  struct Link {
    std::string name;
    double least_latency = -1;  ///< the lowest latency in seconds; negative if the latency does not change
    double most_bandwidth = 0;  ///< the highest bandwidth in bytes per second; 0 if the bandwidth does not change
    Steps<Duration> longer;
    std::vector<BandwidthCut> rates;  ///< The periods follow each other from time 0 on.
  };
  using Places = std::vector<std::uint32_t>;  ///< a list of indices into `links_`

  template <class Value>
  static Value value_at(const Steps<Value>& steps, Time at);
  const Link* find(const std::string& link) const;
  template <class Visit>
  void each_fat_pipe(const RouteTable& routes, std::uint32_t from_zone, std::uint32_t to_zone,
                     const Visit& visit) const;

  std::vector<Link> links_;
  std::set<Time> latency_changes_;
  std::map<std::string, std::uint32_t> names_;
  std::map<std::uint32_t, Places> up_, down_;  ///< each host's access links whose latency changes
  std::map<std::uint64_t, Places> between_;    ///< the changing links on each route, by RouteTable::pair()
};

}  // namespace conclave
