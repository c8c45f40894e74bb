// Baseline (c) for a decision: PBFT's three phases, each copy of a message lost or late by chance.

#include "core/random.hpp"
#include "performance/bench/flights.hpp"

namespace conclave::bench {

namespace {

class DecisionLoop {
 public:
  DecisionLoop(const Star& star, const Weather& weather)
      : star_(star),
        weather_(weather),
        flights_(star, weather.late_most_ns),
        words_((star.agents + 63) / 64),
        quorum_(2 * ((star.agents - 1) / 3) + 1),
        replicas_(star.agents),
        voted_(std::size_t{star.agents} * kPhases * words_) {}

  std::uint64_t run() {
    flights_.send(0, 0, kProposal);
    while (flights_.next_window())
      for (std::uint32_t to = 0; to < star_.agents; to++) run_receiver(to);
    return delivered_;
  }

 private:
  /// A flight's round.
  enum Phase : std::uint32_t { kProposal, kPrepare, kCommit, kPhases };

  struct Replica {
    std::uint32_t votes[kPhases] = {};
  };

  /// What is late is drawn again in the next window: nothing is stored for a copy.
  void run_receiver(std::uint32_t to) {
    keys_.clear();
    const std::vector<Flight>& flying = flights_.flying();
    const std::int64_t begins = flights_.begins(), window = flights_.window_ns();
    const std::int64_t way = star_.leg_ns(to) + std::int64_t{to} * star_.serialisation_ns;
    const std::int64_t earliest = begins - way - weather_.late_most_ns;
    const std::int64_t latest = begins + window - way + star_.serialisation_ns;
    const auto first = std::lower_bound(flying.begin(), flying.end(), earliest,
                                        [](const Flight& flight, std::int64_t head) { return flight.head < head; });
    for (auto flight = first; flight != flying.end() && flight->head < latest; ++flight) {
      if (flight->from == to) continue;
      const std::uint64_t word = mix(std::uint64_t{flight->from} << 34 | std::uint64_t{to} << 4 | flight->round);
      // A proposal that is lost would be sent again, so that all vote.
      if (flight->round != kProposal && word % 1024 < weather_.lost_in_1024) continue;
      const auto late =
          static_cast<std::int64_t>((word >> 32) * static_cast<std::uint64_t>(weather_.late_most_ns) >> 32);
      const auto offset = static_cast<std::uint64_t>(flights_.arrival(*flight, to) + late - begins);
      const auto place = static_cast<std::uint32_t>(flight - flying.begin());
      if (offset < static_cast<std::uint64_t>(window)) keys_.push_back(offset << 32 | place);
    }
    sort_evenly_spread(keys_, static_cast<std::uint64_t>(window) << 32, scratch_, ends_);
    delivered_ += keys_.size();
    for (const std::uint64_t key : keys_)
      deliver(to, flying[static_cast<std::uint32_t>(key)], begins + static_cast<std::int64_t>(key >> 32));
  }

  void deliver(std::uint32_t to, const Flight& flight, std::int64_t now) {
    if (flight.round == kProposal) return flights_.send(now, to, kPrepare);
    std::uint64_t& word = voted_[(std::size_t{to} * kPhases + flight.round) * words_ + flight.from / 64];
    const std::uint64_t bit = std::uint64_t{1} << flight.from % 64;
    if (word & bit) return;
    word |= bit;
    if (++replicas_[to].votes[flight.round] == quorum_ && flight.round == kPrepare) flights_.send(now, to, kCommit);
  }

  const Star star_;
  const Weather weather_;
  Flights flights_;
  const std::size_t words_;
  const std::uint32_t quorum_;
  std::vector<Replica> replicas_;
  std::vector<std::uint64_t> voted_;  ///< by receiver and phase: a bit for each sender
  std::vector<std::uint64_t> keys_, scratch_;
  std::vector<std::uint32_t> ends_;
  std::uint64_t delivered_ = 0;
};

}  // namespace

Measurement decision_by_windows(const Star& star, const Weather& weather) {
  const Stopwatch loop;
  const std::uint64_t delivered = DecisionLoop(star, weather).run();
  return {loop.seconds(), static_cast<double>(delivered)};
}

}  // namespace conclave::bench
