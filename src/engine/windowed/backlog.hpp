// What an agent's link will let through in later windows, in order. Where everybody speaks to everybody these are
// millions of messages. Most are of one size and come through one right after the other, so each takes four bytes, and
// more only if the time since the one before is another.
#pragma once

#include <cstdint>

#include "core/time.hpp"
#include "engine/windowed/agenda.hpp"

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
  void add(Time through, std::uint32_t slot, Words::Store& store) {
    const Duration gap = through - written_.through;
    if (gap != written_.gap) {
      const auto ns = static_cast<std::uint64_t>(gap.count());
      words_.add(store) = kNewGap;
      words_.add(store) = static_cast<std::uint32_t>(ns);
      words_.add(store) = static_cast<std::uint32_t>(ns >> 32);
    }
    words_.add(store) = slot;
    written_ = {through, gap};
  }

  /// Takes out what comes through before this time: visit(through, slot), in order.
  template <class Visit>
  void take(Time before, Words::Store& store, const Visit& visit) {
    if (empty()) return;
    End taken = taken_;  // what visit() writes might be where this is in memory
    std::size_t at = read_;
    for (const std::size_t size = words_.size(); at < size;) {
      const Read next = read(at, taken);
      if (next.end.through >= before) break;
      taken = next.end;
      at = next.at + 1;
      visit(taken.through, words_[next.at]);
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
  static constexpr std::uint32_t kNewGap = ~std::uint32_t{0};  ///< two words say which, the lower half first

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
  Read read(std::size_t at, const End& taken) const {
    if (words_[at] != kNewGap) return {{taken.through + taken.gap, taken.gap}, at};
    const Duration gap(static_cast<std::int64_t>(std::uint64_t{words_[at + 2]} << 32 | words_[at + 1]));
    return {{taken.through + gap, gap}, at + 3};
  }

  Words words_;
  std::size_t read_ = 0;  ///< the first that has not been taken
  End taken_;
  End written_;
};

}  // namespace conclave
