// The failure detector of continuous CBBA. An agent is suspected when no news of it has arrived for `silence`, directly
// or through others. Agents are ranks in the group.
//
// The tasks of a suspected agent are open again, unless `reallocate` is false, and an agent releases its own when it
// restarts. Without `quorum`, an agent that has lost its state and hears nobody for `silence` takes its earlier
// requests for finished. They are then lost, which fails `cbba_bundles`.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/time.hpp"

namespace conclave {

class BundlePeers {
 public:
  BundlePeers(std::uint32_t agents, std::uint32_t self, Duration silence)
      : self_(self), silence_(silence), peers_(agents) {}

  /// An agent that is absent or cut off for this long releases its tasks, before the others take them.
  Duration lease() const { return silence_ / 2; }
  bool suspected(std::uint32_t rank) const { return peers_[rank].suspected; }

  /// Returns true if the agent was suspected until now.
  bool on_news(std::uint32_t rank, Time now) { return std::exchange(peers_[rank], {now, false}).suspected; }
  /// Returns true if it has begun to suspect a further agent.
  bool suspect_silent(Time now) {
    peers_[self_].news = now;
    bool more = false;
    for (Peer& peer : peers_)
      if (!peer.suspected && now - peer.news > silence_) more = peer.suspected = true;
    return more;
  }
  /// Call this after a time without tasks, in which nobody sends.
  void restart_timeouts(Time now) {
    for (Peer& peer : peers_) peer.news = now;
  }
  /// Call this after a time in which this agent could not hear the others.
  void trust_all(Time now) { std::ranges::fill(peers_, Peer{now, false}); }

  bool hears_majority(Time now) const {
    const auto recent = [&](const Peer& peer) { return !peer.suspected && now - peer.news <= lease(); };
    return 2 * std::ranges::count_if(peers_, recent) > std::ssize(peers_);
  }

 private:
  struct Peer {
    Time news{};
    bool suspected = false;
  };

  std::uint32_t self_;
  Duration silence_;
  std::vector<Peer> peers_;
};

}  // namespace conclave
