// When hosts and links are off. The whole schedule is known before the run, so each agent can look up its own part of
// it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// Off from `from` up to and excluding `until`.
struct Outage {
  Time from;
  Time until;
};

/// Ascending and disjoint.
using OutageList = std::vector<Outage>;

/// Sorts, and joins what overlaps.
OutageList tidy(OutageList outages);

/// The first outage that ends after this time, or nullptr.
inline const Outage* first_ending_after(const OutageList& outages, Time time) {
  const auto found =
      std::partition_point(outages.begin(), outages.end(), [&](const Outage& outage) { return outage.until <= time; });
  return found == outages.end() ? nullptr : &*found;
}

/// True if the list has an outage at any instant of [from, until].
inline bool off_during(const OutageList& outages, Time from, Time until) {
  const Outage* next = first_ending_after(outages, from);
  return next && next->from <= until;
}

/// True if an outage of the list ends after `from`, and no later than `until`.
inline bool ends_during(const OutageList& outages, Time from, Time until) {
  const Outage* next = first_ending_after(outages, from);
  return next && next->until <= until;
}

/// When the first outage in a host's list ends after this time, or kNever.
inline Time end_of_outage(const std::map<std::uint32_t, OutageList>& lists, std::uint32_t host, Time after) {
  const auto outages = lists.find(host);
  const Outage* next = outages == lists.end() ? nullptr : first_ending_after(outages->second, after);
  return next ? next->until : kNever;
}

struct OutageSchedule {
  std::map<std::uint32_t, OutageList> hosts;      ///< by host
  std::map<std::string, OutageList> links;        ///< by SimGrid's name of the link
  std::map<std::uint32_t, OutageList> uplinks;    ///< by host: of its access link, outwards
  std::map<std::uint32_t, OutageList> downlinks;  ///< and inwards
  /// By pair of zones of the route table: outages of the links between them.
  std::map<std::pair<std::uint32_t, std::uint32_t>, OutageList> core_links;

  const OutageList& of_host(std::uint32_t host) const {
    static const OutageList kNone;
    const auto found = hosts.find(host);
    return found == hosts.end() ? kNone : found->second;
  }
  bool any() const { return !hosts.empty() || !links.empty(); }
};

/// The first outage of a link that ends after this time, or nullptr. An outage names the link, or the pair that it is a
/// half of.
inline const Outage* next_link_outage(const OutageSchedule& outages, const std::string& link, Time time) {
  if (outages.links.empty()) return nullptr;
  const auto next_of = [&](const std::string& name) {
    const auto found = outages.links.find(name);
    return found == outages.links.end() ? nullptr : first_ending_after(found->second, time);
  };

  const bool is_half = link.ends_with("_UP") || link.ends_with("_DOWN");
  const Outage* own = next_of(link);
  const Outage* of_pair = is_half ? next_of(link.substr(0, link.rfind('_'))) : nullptr;
  return !own || (of_pair && of_pair->from < own->from) ? of_pair : own;
}

/// True if a link is off at any instant of [from, until].
inline bool is_link_off(const OutageSchedule& outages, const std::string& link, Time from, Time until) {
  const Outage* next = next_link_outage(outages, link, from);
  return next && next->from <= until;
}

}  // namespace conclave
