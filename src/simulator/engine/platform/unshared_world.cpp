#include "simulator/engine/platform/unshared_world.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

namespace conclave {

namespace {

class UnsharedWorld {
 public:
  UnsharedWorld(const Simulation& simulation, Executor& executor) : simulation_(simulation), executor_(executor) {}

  void run() {
    while (!executor_.interrupted()) {
      for (const WorldRequest& request : std::exchange(executor_.requests(), {}))
        std::visit([this](const auto& wanted) { carry_out(wanted); }, request);

      // An end is reported before anything else happens at its instant.
      const auto [end, ticket] = by_end_.empty() ? std::pair(kNever, Ticket()) : *by_end_.begin();
      executor_.run_until(end - Duration(1));
      if (!executor_.requests().empty()) continue;
      if (end > simulation_.ending.last_instant()) return;
      finish(ticket, end);
    }
  }

 private:
  struct Activity {
    Time end;
    double flops_per_second;  ///< 0 for a flow
  };

  void carry_out(const StartCompute& wanted) {
    const double speed = simulation_.topology.core_speeds[wanted.host] * wanted.threads;
    const double ns = static_cast<double>(wanted.flops) / speed * 1e9;
    begin(wanted.ticket,
          ns < static_cast<double>(kLongestDuration.count()) ? Duration(std::llround(ns)) : kLongestDuration, speed);
  }
  void carry_out(const StartFlow& wanted) {
    if (hosts_off_.contains(wanted.to)) return executor_.finished(wanted.ticket, executor_.now(), false, 0);
    const RouteTable& routes = simulation_.topology.routes;
    const SerialisationRate rate = slower(slower(routes.access[wanted.from].up, routes.access[wanted.to].down),
                                          routes.between(wanted.from, wanted.to).rate);
    begin(wanted.ticket, routes.latency(wanted.from, wanted.to) + crossing(wanted, rate), 0);
  }
  void carry_out(const StopActivity& wanted) { finish(wanted.ticket, executor_.now()); }
  void carry_out(const SwitchHost& wanted) {
    if (wanted.on) {
      hosts_off_.erase(wanted.host);
    } else {
      hosts_off_.insert(wanted.host);
    }
  }
  void carry_out(const SwitchLink&) {}
  void carry_out(const LimitLinks&) {}

  /// As in SimGrid, the limit of any agent on a host applies to the flows of that host.
  Duration crossing(const StartFlow& flow, SerialisationRate nominal) const {
    Duration takes = nominal.of(flow.bytes);
    if (!simulation_.network.link_faults.cuts()) return takes;

    for (const Agent& agent : simulation_.agents) {
      if (agent.host != flow.from && agent.host != flow.to) continue;
      const AccessDirection direction = agent.host == flow.from ? AccessDirection::up : AccessDirection::down;
      const LinkRate rate = simulation_.network.link_faults.rate_of(agent.id, direction, nominal);
      takes = std::max(takes, rate.crossing(flow.bytes, executor_.now()));
    }
    return takes;
  }

  void begin(Ticket ticket, Duration takes, double flops_per_second) {
    activities_[ticket] = {executor_.now() + takes, flops_per_second};
    by_end_.emplace(executor_.now() + takes, ticket);
  }

  void finish(Ticket ticket, Time at) {
    const Activity activity = activities_.extract(ticket).mapped();
    by_end_.erase({activity.end, ticket});
    const double flops_left = seconds(activity.end - at) * activity.flops_per_second;
    executor_.finished(ticket, at, at == activity.end, static_cast<std::uint64_t>(std::min(flops_left + 0.5, 1.8e19)));
  }

  const Simulation& simulation_;
  Executor& executor_;
  std::map<Ticket, Activity> activities_;
  std::set<std::pair<Time, Ticket>> by_end_;
  std::set<std::uint32_t> hosts_off_;
};

}  // namespace

void run_without_sharing(const Simulation& simulation, Executor& executor) {
  UnsharedWorld(simulation, executor).run();
}

}  // namespace conclave
