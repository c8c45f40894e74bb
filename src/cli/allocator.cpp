// Replaces the global operator new and delete with per-thread free lists. It is linked together with `main`, so that
// programs that use Conclave as a library keep their own allocator.

#include <array>
#include <atomic>
#include <cstdlib>
#include <new>
#include <utility>

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

#include <malloc.h>
#include <unistd.h>

namespace {

/// Memory that this thread has freed, to be used again: a simulation takes and gives back small pieces all the time, of
/// a few sizes. All of it comes from malloc, and what is too much goes back there. Messages between two agents take a
/// twelfth less time so than with mimalloc or jemalloc, and a fifth less than with malloc alone.
struct Freed {
  static constexpr std::size_t kStep = 16, kLargest = 520, kKeptMost = 4096;
  /// The pieces of glibc have 8 bytes more than a multiple of the step.
  static constexpr std::size_t kSpare = 8;
  struct Piece {
    Piece* next;
  };
  struct Pieces {
    Piece* first;
    std::size_t count;
  };
  static constexpr std::size_t rank(std::size_t size) { return (size + kStep - 1 - kSpare) / kStep; }
  std::array<Pieces, kLargest / kStep + 1> by_rank;
  bool some;  ///< was ever kept
};
constinit thread_local Freed freed{};
/// True once the operator new below has been called: the program has none of its own.
constinit std::atomic<bool> sizes_are_rounded = false;

/// When a thread ends, malloc gets back what it has kept, and what it frees from then on.
struct GiveBack {
  ~GiveBack() {
    for (Freed::Pieces& pieces : freed.by_rank) {
      while (pieces.first) std::free(std::exchange(pieces.first, pieces.first->next));
      pieces.count = Freed::kKeptMost;
    }
  }
};
[[gnu::noinline]] void keep_first(void* piece) {
  freed.some = true;
  if (gettid() != getpid()) {  // what the first thread keeps goes with the program
    static thread_local GiveBack at_end;
    static_cast<void>(&at_end);
  }
  operator delete(piece);
}

/// Requires that the piece has room for any size of this rank.
[[gnu::always_inline]] inline void keep(void* piece, std::size_t rank) {
  if (rank >= freed.by_rank.size()) return std::free(piece);
  Freed::Pieces& pieces = freed.by_rank[rank];
  if (pieces.count == Freed::kKeptMost) return std::free(piece);
  if (!freed.some) [[unlikely]]
    return keep_first(piece);
  pieces.first = new (piece) Freed::Piece{pieces.first};
  pieces.count++;
}

}  // namespace

// Weak: a program that has its own keeps it.

[[gnu::weak]] void* operator new(std::size_t size) {
  if (size <= Freed::kLargest) [[likely]] {
    Freed::Pieces& pieces = freed.by_rank[Freed::rank(size)];
    if (Freed::Piece* const piece = pieces.first) [[likely]] {
      pieces.first = piece->next;
      __builtin_prefetch(pieces.first, 1);  // it may have been freed long ago
      pieces.count--;
      return piece;
    }
    size = Freed::rank(size) * Freed::kStep + Freed::kSpare;
    if (!sizes_are_rounded.load(std::memory_order_relaxed)) sizes_are_rounded.store(true, std::memory_order_relaxed);
  }
  if (void* const piece = std::malloc(size)) [[likely]]
    return piece;
  throw std::bad_alloc();
}

/// What was allocated elsewhere comes here, too: malloc knows the size, at least what was asked for.
[[gnu::weak]] void operator delete(void* piece) noexcept {
  if (!piece) return;
  const std::size_t size = malloc_usable_size(piece);
  size < Freed::kSpare ? std::free(piece) : keep(piece, (size - Freed::kSpare) / Freed::kStep);
}

/// Many programs replace only `new` and the `delete` above: theirs must get what their `new` has given.
[[gnu::weak]] void operator delete(void* piece, std::size_t size) noexcept {
  if (!piece || !sizes_are_rounded.load(std::memory_order_relaxed)) [[unlikely]]
    return operator delete(piece);
  keep(piece, Freed::rank(size));
}

#endif
