#include "simulator/engine/agents/reconnection_notifier.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/clock.hpp"
#include "core/reconnections.hpp"
#include "core/verifying_absorber.hpp"

namespace conclave {

namespace {

class ReconnectionNotifier : public Protocol {
 public:
  /// Requires a ReconnectionListener.
  ReconnectionNotifier(std::unique_ptr<Protocol> replica, std::vector<Time> times)
      : replica_(std::move(replica)), times_(std::move(times)) {}

  void step(const View& view, const Input& input, Outbox& out) final {
    if (const auto* fired = std::get_if<TimerFired>(&input); fired && fired->key == kTimer) return on_timer(view, out);
    if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) await_next(view, out);
    replica_->step(view, input, out);
  }

 protected:
  template <class Interface>
  Interface& replica_as() {
    return dynamic_cast<Interface&>(*replica_);
  }

 private:
  static constexpr TimerKey kTimer{.name = kReconnectionNotice};
  /// The timer runs on the agent's clock. On a fast one, ever shorter waits would never reach the true time.
  static constexpr Duration kRepeatedWaitLeast = std::chrono::milliseconds(1);

  void await_next(const View& view, Outbox& out) {
    const auto next = std::ranges::upper_bound(times_, true_time(view));
    if (next == times_.end()) return;

    awaited_ = *next;
    out.set_timer(kTimer, awaited_ - true_time(view));
  }

  void on_timer(const View& view, Outbox& out) {
    if (const Duration left = awaited_ - true_time(view); left > Duration::zero())
      return out.set_timer(kTimer, std::max(left, kRepeatedWaitLeast));

    await_next(view, out);
    replica_as<ReconnectionListener>().on_reconnected(view, out);
  }

  const std::unique_ptr<Protocol> replica_;
  const std::vector<Time> times_;
  Time awaited_{};
};

/// `Interface` is the kind of Absorber that the replica is.
template <class Interface>
class AbsorbingNotifier : public ReconnectionNotifier, public Interface {
 public:
  using ReconnectionNotifier::ReconnectionNotifier;

  std::uint32_t tally_of(const Message& message) const final { return absorber_.tally_of(message); }
  std::size_t absorb(std::span<const Ballot> run) final { return absorber_.absorb(run); }

 protected:
  const Interface& absorber() const { return absorber_; }

 private:
  Interface& absorber_ = replica_as<Interface>();
};

class VerifyingNotifier final : public AbsorbingNotifier<VerifyingAbsorber> {
 public:
  using AbsorbingNotifier::AbsorbingNotifier;

  std::uint32_t verifications(std::uint32_t tally) const override { return absorber().verifications(tally); }
};

}  // namespace

std::unique_ptr<Protocol> with_reconnections(std::unique_ptr<Protocol> protocol, std::vector<Time> times) {
  if (!dynamic_cast<ReconnectionListener*>(protocol.get())) return protocol;
  if (dynamic_cast<VerifyingAbsorber*>(protocol.get()))
    return std::make_unique<VerifyingNotifier>(std::move(protocol), std::move(times));
  if (dynamic_cast<Absorber*>(protocol.get()))
    return std::make_unique<AbsorbingNotifier<Absorber>>(std::move(protocol), std::move(times));
  return std::make_unique<ReconnectionNotifier>(std::move(protocol), std::move(times));
}

}  // namespace conclave
