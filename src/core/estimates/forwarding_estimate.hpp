// The base of an estimate that changes some facts of another one.
#pragma once

#include "core/clock_tolerance.hpp"
#include "core/estimate.hpp"
#include "core/offers.hpp"

namespace conclave {

class ForwardingEstimate : public NetworkEstimate {
 public:
  /// Borrows `inner`, which must not be relayed.
  explicit ForwardingEstimate(const NetworkEstimate& inner) : inner_(inner) {}

  AgentsEstimate of(AgentRange agents) const override { return inner_.of(agents); }
  PathEstimate between(AgentRange senders, AgentRange receivers) const override {
    return inner_.between(senders, receivers);
  }
  Duration latency(AgentId from, AgentId to) const override { return inner_.latency(from, to); }
  const Value* options(std::string_view group, std::string_view component) const override {
    return inner_.options(group, component);
  }
  OfferSchedule offers(AgentId id) const override { return inner_.offers(id); }
  const OfferedLoad* load(AgentId id) const override { return inner_.load(id); }
  ClockBounds clock_bounds(AgentId id) const override { return inner_.clock_bounds(id); }
  bool perfect_clocks() const override { return inner_.perfect_clocks(); }
  std::vector<const Group*> groups_naming(const Roster& roster, const Group& group) const override {
    return inner_.groups_naming(roster, group);
  }

 private:
  const NetworkEstimate& inner_;
};

}  // namespace conclave
