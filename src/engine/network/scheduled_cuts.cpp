#include "engine/network/scheduled_cuts.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "engine/simulation.hpp"
#include "observe/link_cuts.hpp"

namespace conclave {
namespace {

class ScheduledCuts final : public LinkCuts {
 public:
  ScheduledCuts(const Simulation& simulation, std::vector<LinkScope> partitions)
      : partitions_(std::move(partitions)), outages_(simulation.outages) {
    std::map<std::vector<std::uint32_t>, std::uint32_t> sides;
    for (const Agent& placed : simulation.agents) {
      const std::uint32_t host = placed.host, zone = simulation.routes.zone[host];
      const bool own_outage = outages_.uplinks.contains(host) || outages_.downlinks.contains(host);
      std::vector<std::uint32_t> key{own_outage ? host + 1 : 0, outages_.core_links.empty() ? 0 : zone};
      for (const LinkScope& partition : partitions_)
        key.insert(key.end(), {partition.directions_from(placed.id), partition.directions_to(placed.id)});
      const auto next = static_cast<std::uint32_t>(sides.size());
      places_.push_back({host, zone, sides.try_emplace(std::move(key), next).first->second});
    }
  }

  bool cut(AgentId from, AgentId to, TimeWindow during) const override {
    const auto separates = [&](const LinkScope& partition) {
      return during.overlaps({partition.from(), partition.until()}) && partition.covers_link(from, to);
    };
    if (std::ranges::any_of(partitions_, separates)) return true;
    const Place &sender = places_[index(from)], &receiver = places_[index(to)];
    const auto off = [&](const auto& lists, const auto& key) {
      const auto found = lists.find(key);
      return found != lists.end() && off_during(found->second, during.from, during.until - Duration(1));
    };
    return sender.host != receiver.host &&
           (off(outages_.uplinks, sender.host) || off(outages_.downlinks, receiver.host) ||
            off(outages_.core_links, std::pair(sender.zone, receiver.zone)));
  }

  std::uint32_t side(AgentId id) const override { return places_[index(id)].side; }

 private:
  struct Place {
    std::uint32_t host;
    std::uint32_t zone;
    std::uint32_t side;
  };

  const std::vector<LinkScope> partitions_;
  const OutageSchedule outages_;
  std::vector<Place> places_;  ///< by agent
};

}  // namespace

void share_link_cuts(const Simulation& simulation, std::span<Observer* const> observers) {
  std::shared_ptr<const LinkCuts> cuts;
  for (Observer* observer : observers) {
    auto* reader = dynamic_cast<LinkCutsReader*>(observer);
    if (!reader) continue;
    if (!cuts) {
      std::vector<LinkScope> partitions = simulation.link_faults.complete_partitions();
      if (partitions.empty() && simulation.outages.links.empty()) return;
      cuts = std::make_shared<const ScheduledCuts>(simulation, std::move(partitions));
    }
    reader->set_link_cuts(cuts);
  }
}

}  // namespace conclave
