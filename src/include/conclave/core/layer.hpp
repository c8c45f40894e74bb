// A layer is a protocol around a protocol: it sees what comes in and what the inner one wants to do, and may drop,
// change or add to both. Delivery guarantees and Byzantine behaviours are both layers, so either goes around any
// protocol.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/protocol.hpp"

namespace conclave {

class ChangeWatch;
class FirstChange;

/// Decides during the run whether a layer takes part in a step.
class LayerGate {
 public:
  virtual ~LayerGate() = default;
  /// Once it has returned true for an agent, it must do so for the rest of the run.
  virtual bool bypasses(const View& view) const = 0;
};

class Layer : public Protocol {
 public:
  /// Makes an instance of what is inside a layer. The first is number 0; others draw from streams of their own.
  using MakeInner = std::function<std::unique_ptr<Protocol>(std::uint64_t instance)>;

  /// Puts this layer around what `make` makes. `depth` counts from 1, just above the innermost protocol, and keeps
  /// timers apart.
  void wrap(MakeInner make, std::uint32_t depth);

  /// While the gate bypasses this layer, inputs go straight to the inner protocol. The gate must outlive the layer.
  void set_gate(const LayerGate& gate) { gate_ = &gate; }
  /// Names the source of the FaultInjected events of this behaviour.
  void set_fault(std::uint32_t entry) { fault_ = entry; }
  /// Notes when this behaviour first changes anything. Requires set_fault(), and `result` must outlive the layer.
  void watch_for_change(FirstChange& result);

  void step(const View& view, const Input& input, Outbox& out) final;
  /// Null before wrap(). It is valid until the layer's next step.
  const Protocol* inner_protocol() const { return inner_.get(); }

 protected:
  /// What arrives, before the inner protocol sees it. Call forward() to let it through, or swallow it.
  virtual void on_input(const View& view, const Input& input, Outbox& out) { forward(view, input, out); }
  /// What the inner protocol wants done. Call out.put() to let it happen, or drop it.
  virtual void on_effect(const View& view, const Effect& wanted, Outbox& out);
  /// One of this layer's own timers has fired.
  virtual void on_timer(const View& view, TimerKey key, Outbox& out) {
    static_cast<void>(view), static_cast<void>(key), static_cast<void>(out);
  }
  /// Work that this layer asked for has ended.
  virtual void on_work(const View& view, const WorkFinished& work, Outbox& out) {
    static_cast<void>(view), static_cast<void>(work), static_cast<void>(out);
  }

  /// Lets the inner protocol handle an input, its effects passing through on_effect().
  void forward(const View& view, const Input& input, Outbox& out) { forward(*inner_, view, input, out); }
  /// The same for another instance of it, which this layer keeps.
  void forward(Protocol& inner, const View& view, const Input& input, Outbox& out);
  /// One more instance of what is inside, as it was before its Start. Requires wrap().
  std::unique_ptr<Protocol> another_inner() { return make_(++instances_); }
  void replace_inner(std::unique_ptr<Protocol> inner) { inner_ = std::move(inner); }
  std::uint32_t depth() const { return depth_; }
  /// True if the layer may yet be bypassed, as that of a fault for whoever will lead.
  bool has_gate() const { return gate_ != nullptr; }
  /// Keys of this layer's own.
  TimerKey timer(std::uint32_t name, std::uint64_t id = 0) const { return {.name = name, .layer = depth_, .id = id}; }
  WorkKey work(std::uint32_t name, std::uint64_t id = 0) const { return {.name = name, .layer = depth_, .id = id}; }

 private:
  void step_of_fault(const View& view, const Input& input, Outbox& out);
  void dispatch_input(const View& view, const Input& input, Outbox& out);

  MakeInner make_;
  std::unique_ptr<Protocol> inner_;
  const LayerGate* gate_ = nullptr;
  std::uint32_t depth_ = 0;
  std::optional<std::uint32_t> fault_;
  std::shared_ptr<ChangeWatch> watch_;  ///< It is null once a change has been found.
  std::uint64_t instances_ = 0;  ///< made besides the first
};

}  // namespace conclave
