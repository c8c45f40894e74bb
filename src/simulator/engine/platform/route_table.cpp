// Reads the route table off SimGrid: see routes.hpp for its shape.

#include "simulator/engine/platform/route_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <simgrid/s4u.hpp>
#include <span>

#include "core/random.hpp"
#include "simulator/engine/platform/graph_platform.hpp"
#include "simulator/engine/platform/wifi_rates.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

Duration to_duration(double seconds) {
  if (!(seconds >= 0 && seconds * 1e9 <= static_cast<double>(kLongestDuration.count()))) {
    throw PlatformError(fmt::format("a latency of {} s is out of range", seconds));
  }
  return Duration(std::llround(seconds * 1e9));
}

/// A route as SimGrid gives it. It may be a latency without links.
struct Route {
  std::vector<sg::Link*> links;
  Duration latency{};
};

/// The access link of a host with whole routes, until the first of them is read.
const Access kNoAccessLink{{}, {}, SerialisationRate(kBandwidthMin), SerialisationRate(kBandwidthMin)};

/// Thrown where the hosts that are used have no table of all their routes.
struct NoTable {};

/// A split-duplex link `x` has the halves `x_UP` and `x_DOWN`.
bool same_link(const sg::Link* link, const std::string& name) {
  const std::string& full = link->get_name();
  return full == name || full == name + "_UP" || full == name + "_DOWN";
}

/// The entries of `uses` whose names same_link() accepts for this link.
std::vector<LinkUse*> uses_of(const sg::Link& link, std::map<std::string, LinkUse>& uses) {
  const std::string& full = link.get_name();
  std::vector<LinkUse*> found;
  for (const std::string_view half : {"", "_UP", "_DOWN"}) {
    if (!full.ends_with(half)) continue;
    const auto use = uses.find(full.substr(0, full.size() - half.size()));
    if (use != uses.end()) found.push_back(&use->second);
  }
  return found;
}

bool is_fat_pipe(const sg::Link* link) {
  return link->get_sharing_policy() == sg::Link::SharingPolicy::FATPIPE;
}

/// Reads routes off SimGrid, with links that change at their best.
class RouteReader {
 public:
  explicit RouteReader(const ChangingLinks& changing) : changing_(changing) {}

  double bandwidth_of(const sg::Link& link) const {
    return changing_.most_bandwidth(link.get_name(), nominal_bandwidth(link));
  }
  bool changes_rate(const sg::Link& link) const { return changing_.changes_rate(trunk_of(link, Trunk::kShared)); }
  double latency_of(const sg::Link& link) const { return changing_.least_latency(link.get_name(), link.get_latency()); }
  SerialisationRate rate_of(const sg::Link& link) const {
    const double bits_per_second = bandwidth_of(link) * 8;
    if (!(bits_per_second >= kBandwidthMin)) {
      throw PlatformError(fmt::format("link `{}` has a bandwidth of {} bit/s: at least {} are needed", link.get_name(),
                                      bits_per_second, kBandwidthMin));
    }
    return SerialisationRate(bits_per_second);
  }
  /// The link between two regions has a negative latency if they are closer to each other than their own hosts are.
  Trunk trunk_of(const sg::Link& link, std::uint32_t host) const {
    return {.link = link.get_name(),
            .bytes_per_second = bandwidth_of(link),
            .host = host,
            .latency = to_duration(std::max(latency_of(link), 0.0)),
            .rate = SerialisationRate(std::max(8 * bandwidth_of(link), kBandwidthMin))};
  }
  SerialisationRate slowest(const std::vector<sg::Link*>& links) const {
    SerialisationRate rate = SerialisationRate::instant();
    for (const sg::Link* link : links) rate = slower(rate, rate_of(*link));
    return rate;
  }

  /// The latency is 0 where there is neither a route nor a latency.
  Route route(const sg::Host* from, const sg::Host* to) const {
    Route found;
    double latency = 0;
    find_route(*from, *to, found.links, latency);
    double longer = 0;
    for (const sg::Link* link : found.links) longer += link->get_latency() - latency_of(*link);
    found.latency = to_duration(longer > 0 ? std::max(0.0, latency - longer) : latency);
    return found;
  }
  /// Adds the first or last link of a route, which is null if the route has none. Returns the rate of the access link.
  SerialisationRate add_end(EndLinks& ends, const sg::Link* link) const {
    if (link) {
      ends.add(link->get_name(), rate_of(*link), !is_fat_pipe(link));
    } else {
      ends.add({}, SerialisationRate::instant(), false);
    }
    return ends.access_rate();
  }
  /// One whose first and last link are there.
  Route linked_route(const sg::Host* from, const sg::Host* to) const {
    Route found = route(from, to);
    if (found.links.empty()) throw NoTable();
    return found;
  }

 private:
  const ChangingLinks& changing_;
};

/// Adds the name of a Wi-Fi link with an unknown rate that is one of these.
void note_wireless(const std::vector<sg::Link*>& links, RouteTable& table) {
  for (const sg::Link* link : links)
    if (link && has_unknown_rate(*link)) table.wireless = link->get_name();
}

class Builder {
 public:
  Builder(const std::vector<sg::Host*>& hosts, const std::vector<char>& used, const ChangingLinks& changing,
          ZoneRegularity regularity)
      : hosts_(hosts),
        reader_(changing),
        checks_hosts_(regularity == ZoneRegularity::unknown),
        zone_per_host_(regularity == ZoneRegularity::none) {
    for (std::uint32_t host = 0; host < hosts.size(); host++)
      if (used[host]) used_.push_back(host);
    table_.access.resize(hosts.size());
    table_.one_link.resize(hosts.size());
    table_.zone.resize(hosts.size());
    up_.resize(hosts.size());
    down_.resize(hosts.size());
  }

  RouteTable build(std::map<std::string, LinkUse>& uses, const SharedCards& shared) {
    if (used_.size() == 1) {
      table_.zones = 1;
      table_.core.resize(1);
      table_.slowest_core.resize(1);
      table_.smallest_latency = Duration::max();  // no two hosts: the loopback is all there is
      return std::move(table_);
    }
    group_by_zone();
    read_access_links();
    if (checks_hosts_) find_shared_ends();
    split_irregular_zones();
    do {
      read_core();
    } while (checks_hosts_ && split_where_wrong());
    note_link_uses(uses);
    note_trunks();
    note_wireless(up_, table_);
    note_wireless(down_, table_);
    find_smallest_latency();
    table_.own_link.resize(hosts_.size());
    for (const std::uint32_t host : used_) {
      table_.own_link[host] = zones_[table_.zone[host]].has_access_links;
      if (table_.own_link[host] && has_fat_pipe(host)) table_.queued_fat_pipes.push_back(hosts_[host]->get_name());
    }
    add_cards(shared);
    return std::move(table_);
  }

 private:
  struct Zone {
    std::vector<std::uint32_t> hosts;
    bool has_access_links = true;  ///< its hosts have links of their own that all their routes share
    bool is_exact = false;         ///< It has one host, of which all routes were examined.
  };

  bool has_fat_pipe(std::uint32_t host) const { return is_fat_pipe(up_[host]) || is_fat_pipe(down_[host]); }
  /// True if the table could give every host whole routes.
  bool has_room_for_whole_routes() const { return used_.size() <= kIrregularMax; }

  void group_by_zone() {
    if (zone_per_host_ && used_.size() > kIrregularMax) throw NoTable();
    std::map<std::string, std::uint32_t> names;
    for (const std::uint32_t host : used_) {
      const std::string& name =
          zone_per_host_ ? hosts_[host]->get_name() : hosts_[host]->get_englobing_zone()->get_name();
      const auto [zone, fresh] = names.try_emplace(name, static_cast<std::uint32_t>(zones_.size()));
      if (fresh) zones_.emplace_back();
      zones_[zone->second].hosts.push_back(host);
      table_.zone[host] = zone->second;
    }
  }

  /// A host that is not `host`: of another zone if there is one, for routes within a zone can be special.
  std::uint32_t far_from(std::uint32_t host) const {
    if (zones_.size() > 1) return zones_[table_.zone[host] == 0 ? 1 : 0].hosts.front();
    return used_[used_[0] == host ? 1 : 0];
  }

  void read_access_links() {
    for (const std::uint32_t host : used_) {
      const Route out = reader_.linked_route(hosts_[host], hosts_[far_from(host)]);
      const Route in = reader_.linked_route(hosts_[far_from(host)], hosts_[host]);
      up_[host] = out.links.front();
      down_[host] = in.links.back();
      table_.one_link[host] = up_[host] == down_[host] && !is_fat_pipe(up_[host]);
      table_.access[host] = {to_duration(reader_.latency_of(*up_[host])), to_duration(reader_.latency_of(*down_[host])),
                             reader_.rate_of(*up_[host]), reader_.rate_of(*down_[host])};
    }
  }

  /// Finds the hosts whose first or last link is also that of another host.
  void find_shared_ends() {
    for (const std::uint32_t host : used_) {
      for (const sg::Link* link : {up_[host], down_[host]}) {
        const auto [owner, is_new] = owners_.try_emplace(link->get_name(), host);
        if (owner->second != host) sharing_ends_.insert({host, owner->second});
      }
    }
  }

  /// What is left of a route between two hosts when their access links are taken off.
  struct Middle {
    Duration latency{};
    std::vector<sg::Link*> links;
  };

  /// Returns false if the route does not begin and end with the access links of its hosts.
  bool core_of(std::uint32_t from, std::uint32_t to, Middle& core) const {
    const Route whole = reader_.linked_route(hosts_[from], hosts_[to]);
    if (whole.links.size() < 2 || whole.links.front() != up_[from] || whole.links.back() != down_[to]) return false;
    core.latency = whole.latency - table_.access[from].up_latency - table_.access[to].down_latency;
    core.links.assign(whole.links.begin() + 1, whole.links.end() - 1);
    return core.latency >= Duration::zero() || (!checks_hosts_ && !zone_per_host_);  // see trunk_of
  }

  /// Nobody waits for others at a fat pipe, so one can stand for another of the same constant rate.
  bool same_links(std::span<sg::Link* const> some, std::span<sg::Link* const> others) const {
    return std::ranges::equal(some, others, [this](const sg::Link* a, const sg::Link* b) {
      return a == b || (is_fat_pipe(a) && is_fat_pipe(b) && reader_.rate_of(*a) == reader_.rate_of(*b) &&
                        !reader_.changes_rate(*a) && !reader_.changes_rate(*b));
    });
  }

  bool same_core(std::uint32_t from, std::uint32_t to, const Middle& expected) const {
    Middle core;
    if (!core_of(from, to, core)) return false;
    const Duration difference = core.latency - expected.latency;
    return difference >= -kRounding && difference <= kRounding && same_links(core.links, expected.links);
  }

  /// Every host is held against a representative of its own zone and of another: if the split does not give the same
  /// core, the hosts of that zone become zones of their own, whose cores are whole routes.
  void split_irregular_zones() {
    std::vector<Zone> regular;
    for (const Zone& zone : zones_) {
      const bool has_fat_pipes = std::ranges::any_of(zone.hosts, [this](auto host) { return has_fat_pipe(host); });
      const bool shares_ends = std::ranges::any_of(
          zone.hosts, [this](auto host) { return sharing_ends_.contains(host) && !has_fat_pipe(host); });
      if (!shares_ends && is_regular(zone) && !(has_fat_pipes && has_room_for_whole_routes())) {
        regular.push_back(zone);
      } else {
        for (const std::uint32_t host : zone.hosts) regular.push_back(zone_of_one(host));
      }
    }
    renumber(std::move(regular));
  }

  /// A host of an irregular zone gets whole routes, with a queue at the best rate of its link. If that rate changes,
  /// only an access link can queue correctly, so the host keeps its own if all its routes have it.
  Zone zone_of_one(std::uint32_t host) const {
    const auto shares_ends = [&](std::uint32_t other) {
      if (other == host) return true;
      const Route out = reader_.linked_route(hosts_[host], hosts_[other]);
      const Route in = reader_.linked_route(hosts_[other], hosts_[host]);
      return out.links.size() > 1 && in.links.size() > 1 && out.links.front() == up_[host] &&
             in.links.back() == down_[host];
    };

    const bool changes = reader_.changes_rate(*up_[host]) || reader_.changes_rate(*down_[host]);
    const bool keeps_links = changes && !has_fat_pipe(host) && !sharing_ends_.contains(host) &&
                             has_room_for_whole_routes() && std::ranges::all_of(used_, shares_ends);
    return {{host}, keeps_links, keeps_links};
  }

  void renumber(std::vector<Zone> regular) {
    const auto irregular =
        std::count_if(regular.begin(), regular.end(), [](const Zone& zone) { return !zone.has_access_links; });
    if (regular.size() > kZonesMax || static_cast<std::size_t>(irregular) > kIrregularMax) throw NoTable();
    zones_ = std::move(regular);
    for (std::uint32_t zone = 0; zone < zones_.size(); zone++) {
      for (const std::uint32_t host : zones_[zone].hosts) {
        table_.zone[host] = zone;
        if (zones_[zone].has_access_links) continue;
        table_.access[host] = kNoAccessLink;  // see read_core
        table_.one_link[host] = false;
      }
    }
  }

  /// Holds the table against SimGrid's routes, all of them if they are few and otherwise some of every host. Zones with
  /// a route that the table gets wrong are split; true if there were any.
  bool split_where_wrong() {
    constexpr std::size_t kAllPairs = 128;
    constexpr std::uint64_t kSampled = 8;
    std::vector<char> wrong(zones_.size(), false);
    const auto hold = [&](std::uint32_t from, std::uint32_t to) {
      if (from == to) return;
      const Route whole = reader_.linked_route(hosts_[from], hosts_[to]);
      if (!is_right(from, to, whole)) wrong[table_.zone[from]] = wrong[table_.zone[to]] = true;

      // A second link of a host may have the same rate and latency as the first.
      if (whole.links.front() != up_[from]) wrong[table_.zone[from]] = true;
      if (whole.links.back() != down_[to]) wrong[table_.zone[to]] = true;
    };
    for (const std::uint32_t from : used_) {
      if (used_.size() <= kAllPairs) {
        for (const std::uint32_t to : used_) hold(from, to);
      } else {
        for (std::uint64_t i = 0; i < kSampled; i++) hold(from, used_[mix(from * kSampled + i) % used_.size()]);
      }
    }
    for (const std::uint32_t host : hosts_with_links_in_cores()) {
      wrong[table_.zone[host]] = true;
      zones_[table_.zone[host]].is_exact = false;
      sharing_ends_.insert(host);
    }

    std::vector<Zone> zones;
    bool split = false;
    for (std::size_t zone = 0; zone < zones_.size(); zone++) {
      if (!wrong[zone] || !zones_[zone].has_access_links || zones_[zone].is_exact) {
        zones.push_back(zones_[zone]);
        continue;
      }
      split = true;
      for (const std::uint32_t host : zones_[zone].hosts) zones.push_back(zone_of_one(host));
    }
    if (split) renumber(std::move(zones));
    return split;
  }

  /// The hosts with an access link that other routes cross too.
  std::set<std::uint32_t> hosts_with_links_in_cores() const {
    std::set<std::uint32_t> hosts;
    for (const CoreLinks& core : core_links_)
      for (const sg::Link* link : core.links)
        if (const auto owner = owners_.find(link->get_name()); owner != owners_.end() && !is_fat_pipe(link))
          hosts.insert(owner->second);
    return hosts;
  }

  bool is_right(std::uint32_t from, std::uint32_t to, const Route& whole) const {
    const Duration difference = whole.latency - table_.latency(from, to);
    if (difference < -kRounding || difference > kRounding) return false;

    const std::size_t first = zones_[table_.zone[from]].has_access_links ? 1 : 0;
    const std::size_t ends = first + (zones_[table_.zone[to]].has_access_links ? 1 : 0);
    const CoreLinks& core =
        *std::ranges::lower_bound(core_links_, std::pair(table_.zone[from], table_.zone[to]), {},
                                  [](const CoreLinks& each) { return std::pair(each.from, each.to); });
    return whole.links.size() >= ends &&
           same_links(std::span(whole.links).subspan(first, whole.links.size() - ends), core.links);
  }

  bool is_regular(const Zone& zone) const {
    if (zone.hosts.size() == 1) {
      Middle core;
      return core_of(zone.hosts[0], far_from(zone.hosts[0]), core);
    }
    const std::uint32_t first = zone.hosts[0];
    const std::uint32_t second = zone.hosts[1];
    Middle inside, outside;
    if (!core_of(first, second, inside)) return false;
    const std::uint32_t other = zones_.size() > 1 ? far_from(first) : second;
    if (!core_of(first, other, outside)) return false;
    if (!checks_hosts_) return true;
    return std::all_of(zone.hosts.begin(), zone.hosts.end(), [&](std::uint32_t host) {
      const std::uint32_t mate = host == first ? second : first;
      return same_core(host, mate, inside) && same_core(mate, host, inside) &&
             (host == other || same_core(host, other, outside));
    });
  }

  void read_core() {
    table_.zones = static_cast<std::uint32_t>(zones_.size());
    table_.core.assign(zones_.size() * zones_.size(), {});
    table_.slowest_core.assign(zones_.size(), SerialisationRate::instant());
    core_links_.clear();
    for (std::uint32_t a = 0; a < zones_.size(); a++) {
      for (std::uint32_t b = 0; b < zones_.size(); b++) {
        if (a == b && zones_[a].hosts.size() == 1) continue;  // nobody to send to
        const std::uint32_t from = zones_[a].hosts.front();
        const std::uint32_t to = a == b ? zones_[a].hosts[1] : zones_[b].hosts.front();
        table_.core[a * zones_.size() + b] = read_core(from, to);
        table_.slowest_core[a] = slower(table_.slowest_core[a], table_.core[a * zones_.size() + b].rate);
      }
    }
  }

  RouteTable::Core read_core(std::uint32_t from, std::uint32_t to) {
    const Route whole = reader_.linked_route(hosts_[from], hosts_[to]);
    // The core of a zone without access links begins at the host itself.
    const auto first = whole.links.begin() + zones_[table_.zone[from]].has_access_links;
    const auto last = std::max(first, whole.links.end() - zones_[table_.zone[to]].has_access_links);
    core_links_.push_back({table_.zone[from], table_.zone[to], std::vector<sg::Link*>(first, last)});
    Access& out = table_.access[from];
    Access& in = table_.access[to];
    if (!zones_[table_.zone[from]].has_access_links)
      out.up = reader_.add_end(table_.ends[from].up, whole.links.front());
    if (!zones_[table_.zone[to]].has_access_links) in.down = reader_.add_end(table_.ends[to].down, whole.links.back());
    const Duration access = out.up_latency + in.down_latency;
    return {whole.latency - access, reader_.slowest(core_links_.back().links)};
  }

  void note_link_uses(std::map<std::string, LinkUse>& uses) const {
    if (uses.empty()) return;
    for (const std::uint32_t host : used_) {
      if (!zones_[table_.zone[host]].has_access_links) continue;
      for (LinkUse* use : uses_of(*up_[host], uses)) use->up.push_back(host);
      for (LinkUse* use : uses_of(*down_[host], uses)) use->down.push_back(host);
    }
    for (const CoreLinks& core : core_links_) {
      const std::pair zones(core.from, core.to);
      for (const sg::Link* link : core.links)
        for (LinkUse* use : uses_of(*link, uses))
          if (use->zone_pairs.empty() || use->zone_pairs.back() != zones) use->zone_pairs.push_back(zones);
    }
  }

  /// A fat pipe gives each what it asks for: it is no trunk.
  void note_trunks() {
    for (const CoreLinks& core : core_links_) {
      note_wireless(core.links, table_);
      for (const sg::Link* link : core.links) {
        if (is_fat_pipe(link)) continue;
        const auto [trunk, fresh] =
            table_.trunk_places.try_emplace(link->get_name(), static_cast<std::uint32_t>(table_.trunks.size()));
        if (fresh) table_.trunks.push_back(reader_.trunk_of(*link, Trunk::kShared));
        table_.trunks_between.resize(table_.core.size());
        table_.trunks_between[core.from * table_.zones + core.to].push_back(trunk->second);
      }
    }
  }

  /// The links of a host with whole routes are trunks already.
  void add_cards(const SharedCards& shared) {
    const auto add_trunk = [this](const sg::Link& link, std::uint32_t host) {
      table_.trunks.push_back(reader_.trunk_of(link, host));
      return static_cast<std::uint32_t>(table_.trunks.size() - 1);
    };

    for (const std::uint32_t host : used_) {
      const bool is_shared =
          (!shared.hosts.empty() && shared.hosts[host]) || (shared.if_half_duplex && table_.one_link[host]);
      if (!is_shared || !table_.own_link[host] || has_fat_pipe(host)) continue;
      table_.cards.resize(hosts_.size());
      const std::uint32_t up = add_trunk(*up_[host], host);
      table_.cards[host] = {up, table_.one_link[host] ? up : add_trunk(*down_[host], host)};
    }
  }

  void find_smallest_latency() {
    Duration smallest = Duration::max();
    std::vector<Duration> up(zones_.size(), Duration::max()), down(zones_.size(), Duration::max());
    for (const std::uint32_t host : used_) {
      const std::uint32_t zone = table_.zone[host];
      up[zone] = std::min(up[zone], table_.access[host].up_latency);
      down[zone] = std::min(down[zone], table_.access[host].down_latency);
    }
    for (std::uint32_t a = 0; a < zones_.size(); a++) {
      for (std::uint32_t b = 0; b < zones_.size(); b++) {
        if (a == b && zones_[a].hosts.size() == 1) continue;
        smallest = std::min(smallest, up[a] + table_.core[a * zones_.size() + b].latency + down[b]);
      }
    }
    table_.smallest_latency = smallest;
  }

  struct CoreLinks {
    std::uint32_t from;
    std::uint32_t to;
    std::vector<sg::Link*> links;
  };

  /// Sums of latencies differ in their last bits; each is rounded to a nanosecond.
  static constexpr Duration kRounding{2};

  const std::vector<sg::Host*>& hosts_;
  const RouteReader reader_;
  const bool checks_hosts_;
  const bool zone_per_host_;
  std::vector<std::uint32_t> used_;
  std::vector<Zone> zones_;
  std::vector<sg::Link*> up_;
  std::vector<sg::Link*> down_;
  std::map<std::string, std::uint32_t> owners_;  ///< The first host whose routes begin or end with each link.
  std::set<std::uint32_t> sharing_ends_;         ///< The hosts whose first or last link is not theirs alone.
  std::vector<CoreLinks> core_links_;            ///< The list is in the order of the pairs of zones.
  RouteTable table_;
};

}  // namespace

SerialisationRate::SerialisationRate(double bits_per_second)
    : ns_per_byte_(static_cast<std::uint64_t>(std::llround(8e9 / bits_per_second * 4294967296.0))) {}

RouteTable read_routes(const std::vector<sg::Host*>& hosts, const std::vector<char>& used,
                       const ChangingLinks& changing, std::map<std::string, LinkUse>& uses, ZoneRegularity regularity,
                       const SharedCards& shared) {
  try {
    return Builder(hosts, used, changing, regularity).build(uses, shared);
  } catch (const NoTable&) {
    RouteTable table;
    table.zones = static_cast<std::uint32_t>(hosts.size());
    table.one_link.resize(hosts.size());
    table.zone.resize(hosts.size());
    std::iota(table.zone.begin(), table.zone.end(), 0);
    table.access.assign(hosts.size(), kNoAccessLink);
    return table;
  }
}

namespace {

/// Links of a route that is looked up, by their places among the trunks. Its first and its last are access links until
/// they turn up at another host, or in the middle of a route.
std::vector<std::uint32_t> trunks_of(RouteTable& table, const RouteReader& reader, const Route& route,
                                     std::uint32_t from, std::uint32_t to) {
  std::vector<std::uint32_t> found;
  for (std::size_t i = 0; i < route.links.size(); i++) {
    const sg::Link* link = route.links[i];
    if (is_fat_pipe(link)) continue;
    std::uint32_t host = Trunk::kShared;
    if (route.links.size() > 1 && i == 0) host = from;
    if (route.links.size() > 1 && i + 1 == route.links.size()) host = to;
    const auto [known, fresh] =
        table.trunk_places.try_emplace(link->get_name(), static_cast<std::uint32_t>(table.trunks.size()));
    if (fresh) table.trunks.push_back(reader.trunk_of(*link, host));
    Trunk& trunk = table.trunks[known->second];
    if (trunk.host != host) {
      if (trunk.host != Trunk::kShared) table.one_link[trunk.host] = false;
      trunk.host = Trunk::kShared;
    }
    if (host == from) trunk.leaves = true;
    if (host == to) trunk.comes = true;
    if (host != Trunk::kShared) table.trunks_at[host].insert(known->second);
    found.push_back(known->second);
  }
  return found;
}

/// What the links at the end of a host's routes are to it, as far as the routes that were looked up tell. Of several in
/// one direction none is its access link.
void judge_ends(RouteTable& table, std::uint32_t host) {
  const std::set<std::uint32_t>& ends = table.trunks_at[host];
  const RouteTable::HostEnds& links = table.ends[host];
  for (const bool Trunk::*direction : {&Trunk::leaves, &Trunk::comes}) {
    const auto taken = [&](std::uint32_t trunk) { return table.trunks[trunk].*direction; };
    if ((direction == &Trunk::leaves ? links.up : links.down).has_queue()) continue;
    for (const std::uint32_t trunk : ends)
      if (taken(trunk)) table.trunks[trunk].host = Trunk::kShared;
  }
  table.one_link[host] = std::any_of(ends.begin(), ends.end(), [&](std::uint32_t end) {
    const Trunk& trunk = table.trunks[end];
    return trunk.host == host && trunk.leaves && trunk.comes;
  });
}

}  // namespace

std::optional<SampledRoute> sample_route(const sg::Host& from, const sg::Host& to, const ChangingLinks& changing) {
  const RouteReader reader(changing);
  try {
    const Route route = reader.route(&from, &to);
    if (route.links.empty() && route.latency == Duration::zero()) return std::nullopt;
    return SampledRoute{{route.latency, reader.slowest(route.links)},
                        route.links.empty() ? SerialisationRate::instant() : reader.rate_of(*route.links.front())};
  } catch (const std::exception&) {
    return std::nullopt;  // a broken route is an error only when a message takes it
  }
}

void look_up_route(RouteTable& table, const std::vector<sg::Host*>& hosts, std::uint32_t from, std::uint32_t to,
                   const ChangingLinks& changing, std::map<std::string, LinkUse>& uses) {
  const RouteReader reader(changing);
  const Route whole = reader.route(hosts[from], hosts[to]);
  const bool linked = !whole.links.empty();
  if (!linked && whole.latency == Duration::zero())
    throw PlatformError(fmt::format("the platform has no route from host `{}` to host `{}`", hosts[from]->get_name(),
                                    hosts[to]->get_name()));
  note_wireless(whole.links, table);
  table.access[from].up = reader.add_end(table.ends[from].up, linked ? whole.links.front() : nullptr);
  table.access[to].down = reader.add_end(table.ends[to].down, linked ? whole.links.back() : nullptr);
  table.looked_up[RouteTable::pair(from, to)] = {whole.latency, reader.slowest(whole.links)};
  table.trunks_found[RouteTable::pair(from, to)] = trunks_of(table, reader, whole, from, to);
  judge_ends(table, from);
  judge_ends(table, to);
  for (auto& [link_name, use] : uses) {
    const std::string& name = link_name;  // clang 14 captures no structured binding
    if (std::any_of(whole.links.begin(), whole.links.end(),
                    [&](const sg::Link* link) { return same_link(link, name); }))
      use.zone_pairs.emplace_back(from, to);
  }
}

}  // namespace conclave
