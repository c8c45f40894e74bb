// Links whose latency or bandwidth changes while a run goes on, as the profiles of a platform file say. The route table
// has each of them at its best; here is what a message finds that sets out at a given time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "engine/network/routes.hpp"

namespace conclave {

struct LinkUse;
struct Profiles;

class ChangingLinks {
 public:
  ChangingLinks() = default;
  explicit ChangingLinks(const Profiles& profiles);

  /// In seconds; `now` for a link that does not change.
  double least_latency(const std::string& link, double now) const;
  /// In bytes a second; `now` for a link that does not change.
  double most_bandwidth(const std::string& link, double now) const;

  /// Takes in who sends over the links. Of access links only the latency counts here: LinkFaults cuts their bandwidth.
  void carry(const std::map<std::string, LinkUse>& uses);
  /// False if every message finds what the route table says.
  bool any() const { return !up_.empty() || !down_.empty() || !between_.empty(); }
  /// The slowest that links from this zone to others ever are.
  SerialisationRate slowest_from(std::uint32_t zone) const;

  struct Way {
    Duration longer{};  ///< than in the route table
    SerialisationRate rate = SerialisationRate::instant();
  };
  struct Ends {
    std::uint32_t from;
    std::uint32_t from_zone;
    std::uint32_t to;
    std::uint32_t to_zone;
  };
  Way way(const Ends& hosts, Time at) const;

 private:
  /// What holds from each time on; ascending, the first from the start.
  template <class Value>
  using Steps = std::vector<std::pair<Time, Value>>;
  struct Link {
    double least_latency = -1;  ///< s; below 0 if it does not change
    double most_bandwidth = 0;  ///< bytes a second; 0 if it does not change
    Steps<Duration> longer;
    Steps<SerialisationRate> rates;
  };
  using Places = std::vector<std::uint32_t>;  ///< in links_

  template <class Value>
  static Value value_at(const Steps<Value>& steps, Time at);
  const Link* find(const std::string& link) const;

  std::vector<Link> links_;
  std::map<std::string, std::uint32_t> names_;
  std::map<std::uint32_t, Places> up_, down_;  ///< by host: those that change their latency
  std::map<std::uint64_t, Places> between_;    ///< by RouteTable::pair
};

}  // namespace conclave
