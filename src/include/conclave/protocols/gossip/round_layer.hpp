// The base of the layers that work in rounds. Round r begins when the agent's clock shows r × `round`, so agents with
// perfect clocks act together, as in the published analyses. A message that arrives in one round is passed on from the
// next. An agent without work sets no timer.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "core/derivation.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/timer_names.hpp"
#include "protocols/gossip/dissemination.hpp"

namespace conclave {

struct RoundOptions : DisseminationOptions {
  Duration round = std::chrono::milliseconds(100);
  std::optional<std::uint32_t> rounds;
  std::uint32_t buffer = 10'000;
};

/// `rounds_meaning` describes the option `rounds` and its default. Give `rounds_of_agent` if each agent computes that
/// default for itself.
template <class Options>
Params<Options> round_params(const char* rounds_meaning,
                             std::uint32_t (*rounds_of_agent)(const Options&, const Deployment&) = nullptr) {
  Params<Options> table = dissemination_params<Options>();
  table
      .add("round", &Options::round, "length of a round; by default at least twice the time of one exchange",
           {.least = std::chrono::microseconds(1)})
      .derived();

  table.add("rounds", &Options::rounds, rounds_meaning, {.least = 1}).derived().may_differ();
  if (rounds_of_agent) table.derived_for_each_agent(rounds_of_agent);

  return table
      .add("buffer", &Options::buffer,
           "messages that a peer spreads at the same time; the oldest is evicted. If not given, it is raised to hold "
           "all that the workloads offer",
           {.least = 1})
      .derived();
}

/// Raises the default length of a round, or warns about a given one, for an exchange that takes this long.
void derive_round(RoundOptions& options, Duration exchange, Derivation& derivation);
/// Raises the default `buffer` until it holds all that the run offers.
void derive_round_buffer(RoundOptions& options, const Deployment& deployment, const Derivation& derivation);

/// Returns the profile of a layer whose exchange takes this long, and whose members each send `copies` copies of a
/// message.
/// `directions` is 2 if an exchange passes messages both ways, which halves the rounds.
RelayProfile round_relay_profile(const RoundOptions& options, const Deployment& deployment, Duration exchange,
                                 std::uint32_t copies, std::uint32_t directions = 1);

class RoundLayer : public Dissemination {
 public:
  static std::vector<TimerName> timer_names() { return {{0, "round"}}; }

 protected:
  /// A message that the agent is spreading.
  struct Active {
    GossipCopy copy;
    std::int64_t arrived = 0;  ///< the round
    /// The rounds in which the agent still passes it on. It is kept until the end of the last one.
    std::uint32_t rounds_left = 0;
    std::uint32_t useless = 0;     ///< rumour mongering: consecutive contacts that count towards stopping
    std::uint32_t unanswered = 0;  ///< rumour mongering: contacts without feedback so far
  };
  struct OldestFirst {
    bool operator()(const GossipId& a, const GossipId& b) const {
      return std::tie(a.sequence, a.origin) < std::tie(b.sequence, b.origin);
    }
  };
  using ActiveMessages = std::map<GossipId, Active, OldestFirst>;

  RoundLayer(const RoundOptions& options, const Deployment& deployment);
  /// The number of rounds for which a message stays active.
  void set_rounds(std::uint32_t rounds) { rounds_ = rounds; }

  /// Called when a round begins, if the agent has a peer and its link has a backlog of at most one round.
  virtual void on_round(const View& view, Outbox& out) = 0;
  /// Whether the agent takes part in the next round although it has no active message.
  virtual bool polls(const View& /*view*/) const { return false; }

  ActiveMessages& active() { return active_; }
  std::int64_t round_of(const View& view) const { return nanoseconds(view.now) / round_.count(); }
  /// Returns false in the round in which the message arrived.
  bool passes_on(const View& view, const Active& message) const { return message.arrived != round_of(view); }
  bool congested(const View& view) const { return view.backlog() > round_; }
  /// The whole rounds for which a message would wait for the agent's link.
  std::int64_t backlog_rounds(const View& view) const { return view.backlog() / round_; }
  /// Requires a peer.
  AgentId random_peer() { return peers()[random().below(peers().size())]; }

  void on_start(const View& view, Outbox& out) final;
  void spread(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) final;

 private:
  void await_round(const View& view, Outbox& out);

  ActiveMessages active_;
  const Duration round_;
  /// Older messages are delivered but not passed on. Otherwise peers that keep losing their state would receive and
  /// spread a message for ever.
  const Duration age_max_;
  const std::uint32_t buffer_;
  std::uint32_t rounds_ = 1;
  bool waiting_ = false;  ///< the timer is set
};

}  // namespace conclave
