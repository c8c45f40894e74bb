// Vote batching (core/absorber.hpp): offers consecutive votes to a protocol in one call, and computes when the step
// for each of them would have begun.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <span>

#include "core/estimate.hpp"
#include "core/verifying_absorber.hpp"
#include "simulator/engine/agents/message_sizes.hpp"
#include "simulator/engine/windowed/pending_arrivals.hpp"
#include "simulator/engine/windowed/window_state.hpp"

namespace conclave {

class VoteBatch {
 public:
  static constexpr std::size_t kOfferedMost = 128;

  explicit VoteBatch(WindowState& state) : state_(state), verify_(state.simulation.scenario.crypto.verify) {}

  /// Records the tally of a broadcast that `reader` has just handled in a step. Several workers may do so at the same
  /// time, and all find the same tally.
  void learn(const Agent& reader, std::uint32_t slot) {
    const std::atomic_ref known(state_.notices[slot].tally);
    if (known.load(std::memory_order_relaxed) != 0) return;
    const Broadcast& broadcast = state_.broadcasts[slot];
    if (const std::uint32_t tally = reader.absorber->tally_of({broadcast.id.from, broadcast.body}))
      known.store(tally, std::memory_order_relaxed);
  }

  /// How many votes are worth offering to an agent whose steps must begin before `until`. Only speed depends on it.
  std::size_t room(const Agent& to, Time until) const {
    const Duration usual = to.handling + verify_;
    if (usual == Duration::zero()) return offered_most_;
    return std::min(offered_most_, static_cast<std::size_t>((until - to.busy_until) / usual) + 1);
  }

  /// Offers the agent's next inputs, as far as they are votes that arrive before `arrived_before` and whose steps begin
  /// before `until`. Returns how many the protocol has counted, and charges the agent their time. Requires an absorber.
  std::size_t offer(Agent& to, std::span<const PendingArrival> next, Time arrived_before, Time until) {
    const std::size_t most = std::min(offered_most_, next.size());
    Notice* const notices = state_.notices.data();
    std::size_t offered = 0;
    Time free = to.busy_until;
    std::uint32_t priced = 0;  // the tally whose steps take `cost`
    std::uint64_t priced_bytes = 0;
    Duration cost{};
    const bool handles_bytes = to.handles_bytes;

    for (; offered < most && next[offered].at < arrived_before; offered++) {
      const Time begins = std::max(next[offered].at, free);
      Notice& notice = notices[next[offered].broadcast];
      const std::uint32_t tally = std::atomic_ref(notice.tally).load(std::memory_order_relaxed);
      if (begins >= until || tally == 0) break;
      if (tally != priced || (handles_bytes && notice.bytes != priced_bytes)) {
        priced = tally;
        priced_bytes = notice.bytes;
        cost = cost_of(to, tally);
        if (handles_bytes) cost += time_for_vote_bytes(to, next[offered].broadcast);
      }
      free = begins + cost;
      ballots_[offered] = {notice.from, tally};
      begins_[offered] = begins;
      costs_[offered] = cost;
    }

    const std::size_t taken = offered == 0 ? 0 : to.absorber->absorb({ballots_.data(), offered});
    // A protocol that has taken all is offered twice as many the next time.
    offered_most_ = taken < offered || taken == 0 ? kOfferedLeast : std::min(2 * offered_most_, kOfferedMost);
    if (taken > 0) charge(to, next.first(taken));
    return taken;
  }

  /// When the steps for the votes of the last offer begin.
  const Time* begins() const { return begins_.data(); }

 private:
  static constexpr std::size_t kOfferedLeast = 4;

  Duration cost_of(const Agent& agent, std::uint32_t tally) const {
    if (verify_ == Duration::zero()) return agent.handling;
    return agent.handling + verify_ * static_cast<const VerifyingAbsorber*>(agent.absorber)->verifications(tally);
  }

  /// A Notice has the size on the wire, which includes the headers of the network or of TCP.
  [[gnu::noinline]] Duration time_for_vote_bytes(const Agent& agent, std::uint32_t slot) {
    const Broadcast& vote = state_.broadcasts[slot];
    return time_for_bytes(state_.simulation.scenario.groups[agent.group].handling_per_mb,
                          sizes_.bytes_of(vote.id, *vote.body));
  }

  void charge(Agent& agent, std::span<const PendingArrival> taken) const {
    Use use = agent.stepping;
    for (std::size_t i = 0; i < taken.size(); i++) {
      use.busy += costs_[i];
      use.waited += begins_[i] - taken[i].at;
    }
    agent.stepping = use;
    agent.busy_until = begins_[taken.size() - 1] + costs_[taken.size() - 1];
  }

  WindowState& state_;
  const Duration verify_;
  std::size_t offered_most_ = kOfferedLeast;
  std::array<Ballot, kOfferedMost> ballots_{};
  std::array<Time, kOfferedMost> begins_{};
  std::array<Duration, kOfferedMost> costs_{};
  MessageSizes sizes_;
};

}  // namespace conclave
