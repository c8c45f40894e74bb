// What every pair of hosts costs a message, in a table that does not grow with the pairs.
//
// Hosts of one zone mostly differ only in their access link, so a route is split into the sender's access link, a core
// that depends on the two zones, and the receiver's access link. The split is read off SimGrid's routes and then
// checked against them; hosts of a zone that cannot be split so become zones of their own. 10 000 hosts have 10^8
// pairs, but few zones. Where too many hosts are irregular, or some have no route, each host is a zone and a route is
// looked up when a message first takes it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// How long bytes take at a bandwidth, without dividing: nanoseconds per byte as a 32.32 fixed-point number.
class SerialisationRate {
 public:
  SerialisationRate() = default;
  /// Requires at least kBandwidthMin bits per second.
  explicit SerialisationRate(double bits_per_second);
  static SerialisationRate instant() { return {}; }
  Duration of(std::uint64_t bytes) const {
    std::uint64_t ns = 0;
    if (__builtin_mul_overflow(bytes, ns_per_byte_, &ns)) [[unlikely]]
      return of_many(bytes);
    return Duration(static_cast<std::int64_t>(((ns >> 31) + 1) >> 1));  // rounded
  }
  /// The time for what is left of a message, in parts of a byte, and how many of them pass in a time. Both round down.
  Duration of_parts(std::uint64_t parts) const {
    __extension__ using Wide = unsigned __int128;
    const Wide ns = static_cast<Wide>(parts) * ns_per_byte_ / kPartsOfByte >> 32;
    return ns < static_cast<Wide>(kLongestDuration.count()) ? Duration(static_cast<std::int64_t>(ns))
                                                            : kLongestDuration;
  }
  std::uint64_t parts_in(Duration time) const {
    __extension__ using Wide = unsigned __int128;
    if (ns_per_byte_ == 0) return ~std::uint64_t{0};
    const Wide parts = (static_cast<Wide>(time.count()) << 32) * kPartsOfByte / ns_per_byte_;
    return parts < ~std::uint64_t{0} ? static_cast<std::uint64_t>(parts) : ~std::uint64_t{0};
  }
  static constexpr std::uint64_t kPartsOfByte = std::uint64_t{1} << 20;

  /// Requires that it is not instant().
  double bytes_per_second() const { return 1e9 * 4294967296.0 / static_cast<double>(ns_per_byte_); }
  bool operator==(const SerialisationRate&) const = default;
  /// The slower of two.
  friend SerialisationRate slower(SerialisationRate a, SerialisationRate b) {
    return a.ns_per_byte_ < b.ns_per_byte_ ? b : a;
  }
  friend SerialisationRate faster(SerialisationRate a, SerialisationRate b) {
    return a.ns_per_byte_ < b.ns_per_byte_ ? a : b;
  }

 private:
  /// What does not fit into 64 bits on the way.
  [[gnu::noinline]] Duration of_many(std::uint64_t bytes) const {
    __extension__ using Wide = unsigned __int128;
    const Wide ns = (static_cast<Wide>(bytes) * ns_per_byte_ + (Wide{1} << 31)) >> 32;
    return ns < static_cast<Wide>(kLongestDuration.count()) ? Duration(static_cast<std::int64_t>(ns))
                                                            : kLongestDuration;
  }
  std::uint64_t ns_per_byte_ = 0;
};

/// A link slower than this is refused: its bytes would take more time than simulations last.
inline constexpr double kBandwidthMin = 8;

/// A host's own link, in both directions.
struct Access {
  Duration up_latency{};
  Duration down_latency{};
  SerialisationRate up;
  SerialisationRate down;
};

/// The links at which a host's routes begin, or those at which they end, if the table has whole routes for the host.
/// Its messages queue at an access link only if all those routes share one link. Otherwise they queue in their cores.
class EndLinks {
 public:
  /// Adds the link of one more route. `is_shared` is false for a fat pipe, and for a route without links.
  void add(const std::string& link, SerialisationRate rate, bool is_shared) {
    has_queue_ = has_queue_ && is_shared && (first_.empty() || first_ == link);
    if (first_.empty()) first_ = link;
    fastest_ = faster(fastest_, rate);
  }

  bool has_queue() const { return has_queue_; }
  SerialisationRate fastest() const { return fastest_; }
  /// The rate of the host's access link, which is instant if it has none.
  SerialisationRate access_rate() const { return has_queue_ ? fastest_ : SerialisationRate::instant(); }

 private:
  std::string first_;
  SerialisationRate fastest_{kBandwidthMin};
  bool has_queue_ = true;
};

/// Zones of a route table at most: it holds the square of that.
inline constexpr std::size_t kZonesMax = 2048;
/// Hosts without access links at most, until routes are looked up when needed: each has a route to each.
inline constexpr std::size_t kIrregularMax = 256;

/// A link that several agents can share: one between access links, or the card of a host.
struct Trunk {
  static constexpr std::uint32_t kShared = ~std::uint32_t{0};
  std::string link;
  double bytes_per_second;
  /// The host that it is the access link of, as far as the routes that were looked up tell.
  std::uint32_t host = kShared;
  bool leaves = false;  ///< the routes that it is on begin with it
  bool comes = false;   ///< or end with it
  Duration latency{};
  SerialisationRate rate{};
  bool has_queue = true;  ///< False if the links that feed it cannot fill it. TCP queues at every trunk.
};

struct RouteTable {
  struct Core {
    Duration latency{};
    SerialisationRate rate;
  };

  std::vector<Access> access;       ///< by host
  std::vector<char> one_link{};     ///< by host: true if its access link carries both directions together
  std::vector<std::uint32_t> zone;  ///< by host
  std::uint32_t zones = 0;
  std::vector<Core> core;  ///< by [from zone * zones + to zone]; empty if routes are looked up when needed
  std::map<std::uint64_t, Core> looked_up{};      ///< then, by both zones: those that messages have taken
  std::string wireless{};                         ///< a Wi-Fi link on a route whose rate is unknown; or empty
  std::vector<SerialisationRate> slowest_core{};  ///< by zone, of its ways out
  std::vector<Trunk> trunks{};
  std::map<std::string, std::uint32_t> trunk_places{};                 ///< by name of the link
  std::vector<std::vector<std::uint32_t>> trunks_between{};            ///< as core; empty if no route has a trunk
  std::map<std::uint64_t, std::vector<std::uint32_t>> trunks_found{};  ///< as looked_up
  std::map<std::uint32_t, std::set<std::uint32_t>> trunks_at{};        ///< by host, those that it is at the end of
  Duration loopback{};                                                 ///< the least between agents of one host
  Duration smallest_latency{};  ///< of any two hosts, loopback included: the lookahead
  Duration remote_lookahead{};  ///< The lookahead between agents on different hosts.

  /// By host; empty if no host has one. A host without an access link has all links of its routes in their cores.
  std::vector<char> own_link{};

  /// The trunks that stand for the two directions of an access link. A half-duplex link has one for both.
  struct Card {
    std::uint32_t up = Trunk::kShared;
    std::uint32_t down = Trunk::kShared;
  };
  std::vector<Card> cards{};  ///< The index is the host. The list is empty if no access link is shared.
  /// True for each host whose messages can meet a shared queue or a changing link.
  std::vector<char> meets_shared_queue{};
  std::vector<Duration> least_down_latency{};  ///< The index is the zone.

  struct HostEnds {
    EndLinks up;
    EndLinks down;
  };
  std::map<std::uint32_t, HostEnds> ends{};  ///< The key is a host without an access link of its own.
  /// The hosts whose fat pipes count as ordinary access links, because the table cannot hold so many whole routes.
  std::vector<std::string> queued_fat_pipes{};

  /// The rates of a host's access link, or of its fastest links if it has no such link.
  SerialisationRate fastest_up(std::uint32_t host) const {
    const auto known = ends.find(host);
    return known == ends.end() ? access[host].up : known->second.up.fastest();
  }
  SerialisationRate fastest_down(std::uint32_t host) const {
    const auto known = ends.find(host);
    return known == ends.end() ? access[host].down : known->second.down.fastest();
  }
  bool has_access_link(std::uint32_t host) const { return !own_link.empty() && own_link[host]; }
  bool has_card(std::uint32_t host) const { return !cards.empty() && cards[host].up != Trunk::kShared; }
  bool is_card(std::uint32_t trunk) const { return !cards.empty() && trunks[trunk].host != Trunk::kShared; }
  bool on_demand() const { return core.empty(); }
  static std::uint64_t pair(std::uint32_t from_zone, std::uint32_t to_zone) {
    return std::uint64_t{from_zone} << 32 | to_zone;
  }
  const Core& between_zones(std::uint32_t from, std::uint32_t to) const {
    return on_demand() ? found_between(from, to) : core[std::size_t{from} * zones + to];
  }
  [[gnu::noinline]] const Core& found_between(std::uint32_t from, std::uint32_t to) const {
    return looked_up.at(pair(from, to));
  }
  const std::vector<std::uint32_t>& trunks_on_the_way(std::uint32_t from, std::uint32_t to) const {
    static const std::vector<std::uint32_t> kNone;
    if (!on_demand()) return trunks_between[std::size_t{from} * zones + to];
    const auto found = trunks_found.find(pair(from, to));  // agents of one host need no route
    return found == trunks_found.end() ? kNone : found->second;
  }
  /// True if a sender's access link can be faster than what lies behind it: then messages queue there.
  bool narrow(std::uint32_t host) const {
    return on_demand() || slower(access[host].up, slowest_core[zone[host]]) != access[host].up;
  }
  const Core& between(std::uint32_t from, std::uint32_t to) const { return between_zones(zone[from], zone[to]); }
  /// One-way latency between two hosts.
  Duration latency(std::uint32_t from, std::uint32_t to) const {
    if (from == to) return loopback;
    return access[from].up_latency + between(from, to).latency + access[to].down_latency;
  }
};

}  // namespace conclave
