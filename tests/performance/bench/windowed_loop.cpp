#include "performance/bench/flights.hpp"

namespace conclave::bench {

namespace {

class WindowedLoop {
 public:
  WindowedLoop(const Star& star, std::uint32_t rounds)
      : star_(star),
        rounds_(rounds),
        flights_(star),
        words_((star.agents + 63) / 64),
        voters_(star.agents),
        voted_(std::size_t{star.agents} * 2 * words_) {}

  std::uint64_t run() {
    for (std::uint32_t i = 0; i < star_.agents; i++) flights_.send(0, i, 0);
    while (flights_.next_window())
      for (std::uint32_t to = 0; to < star_.agents; to++) run_receiver(to);
    return delivered_;
  }

 private:
  struct Voter {
    std::uint32_t round = 0;
    std::uint32_t votes[2] = {0, 0};
  };

  void run_receiver(std::uint32_t to) {
    keys_.clear();
    const std::vector<Flight>& flying = flights_.flying();
    const std::int64_t begins = flights_.begins(), window = flights_.window_ns();
    const std::int64_t latest_head =
        begins + window - star_.leg_ns(to) - (std::int64_t{to} - 1) * star_.serialisation_ns;
    for (std::uint32_t i = 0; i < flying.size() && flying[i].head < latest_head; i++) {
      const auto offset = static_cast<std::uint64_t>(flights_.arrival(flying[i], to) - begins);
      if (offset < static_cast<std::uint64_t>(window) && flying[i].from != to) keys_.push_back(offset << 32 | i);
    }
    sort_evenly_spread(keys_, static_cast<std::uint64_t>(window) << 32, scratch_, ends_);
    delivered_ += keys_.size();
    for (const std::uint64_t key : keys_) {
      deliver(to, flying[static_cast<std::uint32_t>(key)], begins + static_cast<std::int64_t>(key >> 32));
    }
  }

  void deliver(std::uint32_t to, const Flight& flight, std::int64_t now) {
    Voter& voter = voters_[to];
    const std::uint32_t parity = flight.round % 2;
    std::uint64_t& word = voted_[(to * 2 + parity) * words_ + flight.from / 64];
    const std::uint64_t bit = std::uint64_t{1} << flight.from % 64;
    if (word & bit) return;
    word |= bit;
    voter.votes[parity]++;
    const std::uint32_t own = voter.round % 2;
    if (voter.votes[own] < star_.agents - 1) return;
    voter.votes[own] = 0;
    std::fill_n(voted_.begin() + static_cast<std::ptrdiff_t>((to * 2 + own) * words_), words_, 0);
    if (++voter.round < rounds_) flights_.send(now, to, voter.round);
  }

  const Star star_;
  const std::uint32_t rounds_;
  Flights flights_;
  const std::size_t words_;
  std::vector<Voter> voters_;
  std::vector<std::uint64_t> voted_;  ///< by receiver and parity of the round: a bit for each sender
  std::vector<std::uint64_t> keys_, scratch_;
  std::vector<std::uint32_t> ends_;
  std::uint64_t delivered_ = 0;
};

}  // namespace

void sort_evenly_spread(std::vector<std::uint64_t>& keys, std::uint64_t span, std::vector<std::uint64_t>& scratch,
                        std::vector<std::uint32_t>& ends) {
  constexpr std::uint64_t kBucketsMost = 4096;
  int shift = 0;
  while (span >> shift >= std::min<std::uint64_t>(kBucketsMost, 2 * keys.size() + 2)) shift++;
  ends.assign((span >> shift) + 2, 0);
  for (const std::uint64_t key : keys) ends[(key >> shift) + 1]++;
  for (std::size_t i = 1; i < ends.size(); i++) ends[i] += ends[i - 1];
  scratch.resize(keys.size());
  for (const std::uint64_t key : keys) scratch[ends[key >> shift]++] = key;
  for (std::size_t i = 1; i < scratch.size(); i++) {
    const std::uint64_t key = scratch[i];
    std::size_t hole = i;
    for (; hole > 0 && scratch[hole - 1] > key; hole--) scratch[hole] = scratch[hole - 1];
    scratch[hole] = key;
  }
  keys.swap(scratch);
}

Measurement rounds_by_windows(const Star& star, std::uint32_t rounds) {
  const Stopwatch loop;
  const std::uint64_t delivered = WindowedLoop(star, rounds).run();
  return {loop.seconds(), static_cast<double>(delivered)};
}

}  // namespace conclave::bench
