#include "simulator/engine/network/scheduled_cuts.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/groups/geography.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/movement_log.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {
namespace {

class ScheduledCuts final : public CutSchedule {
 public:
  ScheduledCuts(const Simulation& simulation, std::vector<LinkScope> partitions)
      : partitions_(std::move(partitions)),
        outages_(simulation.topology.outages),
        loopback_(simulation.topology.routes.loopback) {
    if (has_radio_range(simulation.scenario.roster)) movement_ = simulation.network.mobility->log();

    std::map<std::uint32_t, std::uint32_t> residents;
    for (const Agent& placed : simulation.agents) residents[placed.host]++;

    // Agents with the same key are cut off in the same way, and form one side.
    std::map<std::vector<std::uint32_t>, std::uint32_t> sides;
    for (const Agent& placed : simulation.agents) {
      const std::uint32_t host = placed.host, zone = simulation.topology.routes.zone[host];
      const bool own_outage = outages_.uplinks.contains(host) || outages_.downlinks.contains(host);
      std::vector<std::uint32_t> key{own_outage ? host + 1 : 0, outages_.core_links.empty() ? 0 : zone};
      for (const LinkScope& partition : partitions_)
        key.insert(key.end(), {partition.directions_from(placed.id), partition.directions_to(placed.id)});
      const GroupPlaces* located = movement_ ? places_of(simulation.scenario.roster, placed.id) : nullptr;
      if (located) key.push_back(index(placed.id));

      const auto next = static_cast<std::uint32_t>(sides.size());
      const auto& access = simulation.topology.routes.access[host];
      // A profile may lower any latency.
      const bool fixed = !simulation.topology.changing_links.any();
      places_.push_back({host, zone, sides.try_emplace(std::move(key), next).first->second, residents[host] > 1,
                         fixed ? access.up_latency : Duration{}, fixed ? access.down_latency : Duration{},
                         located ? located->range : 0});
      least_up_ = std::min(least_up_, places_.back().up);
    }
  }

  bool cut(AgentId from, AgentId to, TimeWindow during) const override {
    return !cuts(from, to, during).empty() || out_of_range(from, to, during);
  }

  bool limits_range() const override { return movement_ != nullptr; }
  bool out_of_range(AgentId from, AgentId to, TimeWindow during) const override {
    const double range = places_[index(from)].range;
    return range > 0 && places_[index(to)].range > 0 &&
           movement_->tracks[index(from)].strays_from(movement_->tracks[index(to)], range, during);
  }

  std::optional<Reach> reach(AgentId id, Time at) const override {
    const double range = places_[index(id)].range;
    if (range <= 0) return std::nullopt;
    const Point2 place = movement_->tracks[index(id)].at(at);
    return Reach{place.x, place.y, range};
  }

  std::vector<Cut> cuts(AgentId from, AgentId to, TimeWindow during) const override {
    std::vector<Cut> found;
    for (std::uint32_t i = 0; i < partitions_.size(); i++) {
      const TimeWindow window{partitions_[i].from(), partitions_[i].until()};
      if (during.overlaps(window) && partitions_[i].covers_link(from, to)) found.push_back({i + 1, window});
    }

    const Place &sender = places_[index(from)], &receiver = places_[index(to)];
    if (sender.host == receiver.host) return found;
    const auto add = [&](const auto& lists, const auto& key) {
      const auto list = lists.find(key);
      if (list == lists.end()) return;
      auto next = std::ranges::upper_bound(list->second, during.from, {}, &Outage::until);
      for (; next != list->second.end() && next->from < during.until; ++next)
        found.push_back({0, {next->from, next->until}});
    };
    add(outages_.uplinks, sender.host);
    add(outages_.downlinks, receiver.host);
    add(outages_.core_links, std::pair(sender.zone, receiver.zone));
    return found;
  }

  Duration least_latency(AgentId from, AgentId to) const override {
    const Place &sender = places_[index(from)], &receiver = places_[index(to)];
    return sender.host == receiver.host ? loopback_ : sender.up + receiver.down;
  }

  Duration least_latency(AgentId to) const override {
    const Place& receiver = places_[index(to)];
    return std::min(least_up_ + receiver.down, receiver.shares_host ? loopback_ : kLongestDuration);
  }

  bool any() const { return !partitions_.empty() || !outages_.links.empty() || limits_range(); }
  std::uint32_t side(AgentId id) const override { return places_[index(id)].side; }

 private:
  struct Place {
    std::uint32_t host;
    std::uint32_t zone;
    std::uint32_t side;
    bool shares_host;
    Duration up;  ///< the latency of its access link
    Duration down;
    double range;  ///< The agent's radio range, or 0 if none applies.
  };

  const std::vector<LinkScope> partitions_;
  const OutageSchedule outages_;
  const Duration loopback_;
  std::shared_ptr<const MovementLog> movement_;  ///< null without `network.range`
  Duration least_up_ = kLongestDuration;
  std::vector<Place> places_;  ///< The place of each agent.
};

/// True for a fault that is no partition, but loses every message on its links.
bool is_total_loss(const LinkFault& fault, const Scenario& scenario) {
  if (!fault.kinds.empty() || fault.when || fault.probability.value() < 1) return false;
  if (!find_component(LinkKind::kName, fault.rule.name)->built_in) return false;  // a user's rule is made only once
  const auto rule = fault.rule.make({scenario.roster, Stream(scenario.seed, "link")});
  const auto* plain = dynamic_cast<const PlainRule*>(rule.get());
  return plain && !rule->interrupts() && plain->plainly().value_or(PlainFate()).lost.has_value();
}

bool is_partial_loss(const LinkFault& fault, const Scenario& scenario) {
  const FaultTraits& traits = traits_of(LinkKind::kName, fault.rule.name).fault;
  if (!traits.loses_messages || !fault.kinds.empty() || fault.when || fault.probability.value() == 0) return false;
  return fault.probability.value() < 1 || (traits.kind != BenignFault::isolation && !is_total_loss(fault, scenario));
}

}  // namespace

std::vector<LinkScope> blocked_links(const Simulation& simulation, const std::vector<std::string>& hosts,
                                     const std::vector<std::uint32_t>& placed) {
  std::vector<LinkScope> scopes = simulation.network.link_faults.complete_partitions();
  std::shared_ptr<const std::vector<std::uint32_t>> shared;
  for (const LinkFault& fault : simulation.scenario.link_faults) {
    if (!is_total_loss(fault, simulation.scenario)) continue;
    if (!shared) shared = std::make_shared<const std::vector<std::uint32_t>>(placed);
    scopes.emplace_back(fault, false, simulation.scenario.roster.size(), hosts, shared);
  }
  return scopes;
}

std::vector<LinkScope> lossy_links(const Simulation& simulation, const std::vector<std::string>& hosts,
                                   const std::vector<std::uint32_t>& placed) {
  const Scenario& scenario = simulation.scenario;
  if (scenario.network.tcp()) return {};

  std::vector<LinkScope> scopes;
  const auto shared = std::make_shared<const std::vector<std::uint32_t>>(placed);
  for (const LinkFault& fault : scenario.link_faults)
    if (is_partial_loss(fault, scenario)) scopes.emplace_back(fault, false, scenario.roster.size(), hosts, shared);
  return scopes;
}

void share_link_cuts(Simulation& simulation, const std::vector<std::string>& hosts, FaultRecorder& recorder) {
  if (recorder.records_cuts() || recorder.keeps_schedule()) {
    const auto cuts =
        std::make_shared<const ScheduledCuts>(simulation, simulation.network.link_faults.complete_partitions());
    if (recorder.records_cuts()) recorder.cuts().set_schedule(cuts);
    if (cuts->any()) recorder.set_schedule(cuts);
  }

  std::vector<std::uint32_t> placed;
  placed.reserve(simulation.agents.size());
  for (const Agent& each : simulation.agents) placed.push_back(each.host);
  std::vector<LinkScope> blocked = blocked_links(simulation, hosts, placed);
  if (!blocked.empty() || !simulation.topology.outages.links.empty() || has_radio_range(simulation.scenario.roster))
    recorder.connectivity().set_schedule(std::make_shared<const ScheduledCuts>(simulation, std::move(blocked)));
}

}  // namespace conclave
