// What an agent's link will let through in later windows, in order. Where everybody speaks to everybody these are
// millions of messages. Most are of one size and come through one right after the other, so each takes four bytes, and
// four more if the time since the one before is another. Broadcasts that wait for a busy agent are stored the same way.
#pragma once

#include <cstdint>
#include <span>

#include "core/time.hpp"
#include "engine/windowed/agenda.hpp"
#include "engine/windowed/pending_arrivals.hpp"

namespace conclave {

class Backlog {
 public:
  using Words = Blocks<std::uint32_t, 256>;

  bool empty() const { return read_ == words_.size(); }
  /// When the last one is through.
  Time last() const { return written_.through; }
  /// When the next one is. Requires that there is one.
  Time next() const { return read(read_, taken_).end.through; }

  /// The broadcast of this slot, below 2^31, comes through then. Requires that times ascend.
  [[gnu::always_inline]] void add(Time through, std::uint32_t slot, Words::Store& store) {
    const Duration gap = through - written_.through;
    if (gap != written_.gap) add_gap(gap, store);
    words_.add(store) = slot;
    written_ = {through, gap};
  }

  /// Takes out what comes through before this time: visit(through, slot), in order.
  template <class Visit>
  void take(Time before, Words::Store& store, const Visit& visit) {
    take_while(
        store, [&](Time through, std::uint32_t slot) __attribute__((always_inline)) {
          if (through >= before) return false;
          visit(through, slot);
          return true;
        });
  }

  /// Copies the first messages, and takes out nothing. Requires that there are as many as `first` has room for.
  void peek(std::span<PendingArrival> first) const {
    Read next{taken_, read_};
    for (PendingArrival& message : first) {
      next = read(next.at, next.end);
      message = {next.end.through, words_[next.at++]};
    }
  }

  /// Takes out messages in order as long as accept(through, slot) returns true.
  template <class Accept>
  [[gnu::always_inline]] void take_while(Words::Store& store, const Accept& accept) {
    if (empty()) return;
    End taken = taken_;  // what accept() writes might be where this is in memory
    std::size_t at = read_;
    for (const std::size_t size = words_.size(); at < size;) {
      const Read next = read(at, taken);
      if (!accept(next.end.through, words_[next.at])) break;
      taken = next.end;
      at = next.at + 1;
    }
    taken_ = taken;
    read_ = at;
    if (empty()) {
      words_.clear(store);
      *this = {};
    } else {
      read_ -= words_.forget_before(read_, store);
    }
  }

 private:
  // Words that announce a new gap.
  static constexpr std::uint32_t kShortGap = std::uint32_t{1} << 31;  ///< plus the gap in nanoseconds
  static constexpr std::uint32_t kLongGap = ~std::uint32_t{0};        ///< two words say which, the lower half first

  /// Up to a message: when it is through, and how long after the one before.
  struct End {
    Time through{};
    Duration gap{};
  };
  struct Read {
    End end;
    std::size_t at;  ///< where its slot stands
  };
  /// The one that stands there, behind `taken`.
  [[gnu::always_inline]] Read read(std::size_t at, const End& taken) const {
    const std::uint32_t word = words_[at];
    if (word < kShortGap) return {{taken.through + taken.gap, taken.gap}, at};
    if (word != kLongGap) return {{taken.through + Duration(word - kShortGap), Duration(word - kShortGap)}, at + 1};
    const Duration gap(static_cast<std::int64_t>(std::uint64_t{words_[at + 2]} << 32 | words_[at + 1]));
    return {{taken.through + gap, gap}, at + 3};
  }

  void add_gap(Duration gap, Words::Store& store) {
    const auto ns = static_cast<std::uint64_t>(gap.count());
    if (ns < kLongGap - kShortGap) {
      words_.add(store) = kShortGap + static_cast<std::uint32_t>(ns);
    } else {
      words_.add(store) = kLongGap;
      words_.add(store) = static_cast<std::uint32_t>(ns);
      words_.add(store) = static_cast<std::uint32_t>(ns >> 32);
    }
  }

  Words words_;
  std::size_t read_ = 0;  ///< the first that has not been taken
  End taken_;
  End written_;
};

}  // namespace conclave
