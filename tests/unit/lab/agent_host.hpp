// One agent outside the engine: its stack, keys, random stream and timers. Both lab drivers run agents through it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "core/event.hpp"
#include "unit/lab/words.hpp"

namespace conclave::lab {

/// Records a behaviour of an agent in the roster, as the scenario loader does.
void mark_behaviour(Roster& roster, AgentId id, const Component& behaviour);

class AgentHost {
 public:
  /// Twins are two instances of one agent.
  using Instance = std::size_t;
  struct Timer {
    Time due;
    std::uint64_t serial;  ///< distinguishes it from earlier timers with the same key
  };

  /// Receives the effects of a step, in order, after the host has applied its own part of each.
  class Driver {
   public:
    virtual void stepped(AgentId, const Outbox&) {}
    virtual void send(AgentId from, Instance instance, const Send& send) = 0;
    virtual void timer_set(AgentId id, Instance instance, TimerKey key, const Timer& timer, bool replaced) = 0;
    virtual void timer_cancelled(AgentId, TimerKey) {}
    /// A Compute or a Transfer.
    virtual void start_work(AgentId id, const Effect& work) = 0;
    virtual void record(Event event) = 0;

   protected:
    ~Driver() = default;
  };

  AgentHost(const Roster& roster, const KeyRing& keys, std::uint64_t seed, AgentId id,
            std::vector<Component> components);

  std::vector<Component> stack;       ///< outermost first, the protocol last; may contain behaviours and a `disk`
  std::vector<Component> behaviours;  ///< outermost first; placed as the engine places a scenario's

  /// Builds the instances from `stack` and `behaviours`. Throws LabError.
  void build(std::size_t instances = 1);
  std::size_t instances() const { return instances_.size(); }

  void step(Instance instance, Time now, const Input& input, Driver& driver);
  /// Removes the timer and runs its step.
  void fire(Instance instance, Time now, TimerKey key, Driver& driver);
  /// Cancels all timers and tells every instance that it has restarted. With a disk, this is a power failure.
  void restart(Time now, Driver& driver);
  Request next_request(std::uint32_t payload_bytes) { return {++requests_, payload_bytes}; }

  const std::map<std::pair<Instance, TimerKey>, Timer>& timers() const { return timers_; }

 private:
  std::unique_ptr<Protocol> make_instance() const;

  const Roster& roster_;
  const std::uint64_t seed_;
  const AgentId id_;
  Random random_;
  Crypto crypto_;
  std::vector<std::unique_ptr<Protocol>> instances_;
  std::map<std::pair<Instance, TimerKey>, Timer> timers_;
  const std::shared_ptr<bool> rebooting_ = std::make_shared<bool>(false);  ///< read by the disk layer
  std::uint64_t timers_set_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t events_ = 0;
};

/// Configures a component of a catalog, or throws what is wrong with it.
template <class Catalog>
typename Catalog::Chosen choose(const Component& component, const typename Catalog::Context& context) {
  if (!Catalog::has(component.name))
    throw LabError("nothing is called `" + component.name + "`; " + suggestion(component.name, Catalog::names()));
  Diagnostics diagnostics;
  auto chosen = Catalog::configure(component.name, component.options, diagnostics);
  if (diagnostics.empty()) chosen.check(context, diagnostics);
  if (!diagnostics.empty()) throw LabError(diagnostics.text(component.name, {}));
  if constexpr (std::same_as<Catalog, ProtocolCatalog> || std::same_as<Catalog, LayerCatalog>) {
    std::vector<std::string> warnings;  // the network is ideal, so only rules between options apply
    Derivation(context, component.name, warnings).apply(component.name, chosen);
  }
  return chosen;
}

}  // namespace conclave::lab
