// A compact FIFO queue of the broadcasts that will pass an agent's link in later windows. All-to-all traffic queues
// millions of them. Most have the same size and pass back to back, so an entry is only the broadcast's slot, in 4
// bytes. The gap to the previous entry is stored only when it changes. Broadcasts that wait for a busy agent use the
// same queue.
//
// A broadcast that waits for its receiver's link is not scheduled a second time. That would copy its pointer, and write
// twice to a reference count that all receivers share. The executor merges this queue with the agent's other inputs
// instead, and releases a broadcast only when all links have passed it.
#pragma once

#include <cstdint>
#include <span>

#include "core/time.hpp"
#include "simulator/engine/windowed/agenda.hpp"
#include "simulator/engine/windowed/pending_arrivals.hpp"

namespace conclave {

class Backlog {
 public:
  using Words = Blocks<std::uint32_t, 256>;

  bool empty() const { return read_ == words_.size(); }
  /// When the last message will have passed the link.
  Time last() const { return written_.through; }
  /// When the first message will have passed the link. Requires !empty().
  Time next() const { return read(read_, taken_).end.through; }

  /// Appends the broadcast in `slot`, which passes the link at `through`. Requires ascending times and a slot below
  /// 2^31.
  [[gnu::always_inline]] void add(Time through, std::uint32_t slot, Words::Store& store) {
    const Duration gap = through - written_.through;
    if (gap != written_.gap) add_gap(gap, store);
    words_.add(store) = slot;
    written_ = {through, gap};
  }

  /// Removes the messages that pass before `before`, and calls visit(through, slot) for each in order.
  template <class Visit>
  void take(Time before, Words::Store& store, const Visit& visit) {
    take_while(
        store, [&](Time through, std::uint32_t slot) __attribute__((always_inline)) {
          if (through >= before) return false;
          visit(through, slot);
          return true;
        });
  }

  /// Fills `first` with the first messages without removing them. Requires at least first.size() messages.
  void peek(std::span<PendingArrival> first) const {
    Read next{taken_, read_};
    for (PendingArrival& message : first) {
      next = read(next.at, next.end);
      message = {next.end.through, words_[next.at++]};
    }
  }

  /// Removes messages in order as long as accept(through, slot) returns true.
  template <class Accept>
  [[gnu::always_inline]] void take_while(Words::Store& store, const Accept& accept) {
    if (empty()) return;

    End taken = taken_;  // a local copy, because the compiler must assume that accept() writes to the member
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
  /// The word is this value plus the gap in nanoseconds.
  static constexpr std::uint32_t kShortGap = std::uint32_t{1} << 31;
  static constexpr std::uint32_t kLongGap = ~std::uint32_t{0};  ///< the gap follows in two words, low half first

  /// The state of the encoding after a message: when it has passed the link, and its gap to the previous one.
  struct End {
    Time through{};
    Duration gap{};
  };
  struct Read {
    End end;
    std::size_t at;  ///< the position of the message's slot in `words_`
  };
  /// Decodes the message at position `at`. `taken` is the state after the previous message.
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
  std::size_t read_ = 0;  ///< the position of the first unread word
  End taken_;
  End written_;
};

}  // namespace conclave
