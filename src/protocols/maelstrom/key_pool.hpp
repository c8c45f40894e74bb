// The keys of transactions and logs. A fixed number of keys is active, each twice as likely as the previous one. A key
// that has had all its writes is replaced by a new one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/random.hpp"
#include "core/time.hpp"

namespace conclave {

/// The keys of clients that share one object (WorkloadPlace::shared).
class ActiveKeys {
 public:
  /// The values of a key are 1, 2, 3, …
  struct Write {
    std::uint64_t key = 0;
    std::uint64_t value = 0;
  };

  /// Requires that both arguments are positive.
  ActiveKeys(std::uint32_t keys, std::uint32_t writes_per_key) : writes_per_key_(writes_per_key) {
    while (next_key_ < keys) last_writes_.push_back({next_key_++, 0});
  }

  std::uint64_t key_to_read(Random& draws) const { return last_writes_[choose(draws)].key; }

  Write next_write(Random& draws) {
    Write& last = last_writes_[choose(draws)];
    if (last.value == writes_per_key_) last = {next_key_++, 0};
    last.value++;
    return last;
  }

 private:
  std::size_t choose(Random& draws) const {
    std::size_t place = last_writes_.size() - 1;
    while (place > 0 && draws.below(2) == 0) place--;
    return place;
  }

  std::uint32_t writes_per_key_;
  std::uint64_t next_key_ = 0;
  std::vector<Write> last_writes_;
};

/// The keys of clients that share nothing. Keys are replaced by time, so the writes per key are only an average.
class KeyPool {
 public:
  /// All clients together write `rate` times a second.
  KeyPool(std::uint32_t keys, std::uint32_t writes_per_key, double rate)
      : keys_(keys), life_ns_(2e9 * writes_per_key / std::max(rate, 1e-6)) {}

  std::uint64_t draw(Random& draws, Time now) const {
    std::uint32_t rank = 0;  // 0 for the likeliest
    while (rank + 1 < keys_ && draws.below(2) == 0) rank++;

    const double life = std::min(life_ns_ * static_cast<double>(std::uint64_t{1} << std::min(rank, 40u)), 1e18);
    const auto generation = static_cast<std::uint64_t>(static_cast<double>(nanoseconds(now)) / std::max(life, 1.0));
    return keys_ - 1 - rank + generation * keys_;
  }

 private:
  std::uint32_t keys_;
  double life_ns_;  ///< the lifetime of the likeliest key, which takes half of all writes
};

}  // namespace conclave
