// An agent whose host is off at time 0 has no `stopped` event, and its first event is `started`. Observers that follow
// outages but not starts see `stopped` at time 0 and `restarted` instead. Traces and fingerprints are not affected.
#pragma once

#include <deque>
#include <span>
#include <vector>

#include "core/event.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

class LateStarts {
 public:
  /// Subscribes the observers to the simulation's events. Must outlive the delivery of the last event.
  LateStarts(Simulation& simulation, std::span<Observer* const> observers) {
    std::vector<AgentId> late;
    if (simulation.topology.outages.any())
      for (const Agent& agent : simulation.agents)
        if (off_during(simulation.topology.outages.of_host(agent.host), kStartOfRun, kStartOfRun))
          late.push_back(agent.id);

    for (Observer* observer : observers) {
      const EventKinds interests = observer->interests();
      const bool adapt =
          !late.empty() && interests.contains(EventKind::stopped) && !interests.contains(EventKind::started);
      simulation.meters.stream.subscribe(adapt ? adapters_.emplace_back(*observer, late) : *observer);
    }

    // TCP keeps the delay of each message until its event is built.
    if (!simulation.network.tcp) simulation.meters.stream.route_steps(simulation.agents.size());
  }

 private:
  class Adapter final : public Observer {
   public:
    Adapter(Observer& inner, std::span<const AgentId> late) : inner_(&inner) {
      for (const AgentId id : late) inner.observe(event_of(id, kStartOfRun, EventKind::stopped));
    }
    EventKinds interests() const override { return inner_->interests() | EventKinds{EventKind::started}; }
    bool reads_record(const RecordType& kind) const override { return inner_->reads_record(kind); }
    bool follows_agent(AgentId agent) const override { return inner_->follows_agent(agent); }
    void observe(const Event& event) override {
      if (event.kind != EventKind::started) return inner_->observe(event);
      if (event.time > kStartOfRun && inner_->interests().contains(EventKind::restarted))
        inner_->observe(event_of(event.agent, event.time, EventKind::restarted));
    }

   private:
    static Event event_of(AgentId id, Time time, EventKind kind) {
      Event event{};
      event.time = time;
      event.agent = id;
      event.kind = kind;
      return event;
    }

    Observer* inner_;
  };

  std::deque<Adapter> adapters_;
};

}  // namespace conclave
