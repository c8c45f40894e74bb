// Replaces the global operator new and delete with per-thread free lists. It is linked together with `main`, so that
// programs that use Conclave as a library keep their own allocator.

#include <array>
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
  static constexpr std::size_t kStep = 16, kLargest = 512, kKeptMost = 1024;
  struct Piece {
    Piece* next;
  };
  struct Pieces {
    Piece* first;
    std::size_t count;
  };
  static constexpr std::size_t rank(std::size_t size) { return (size + kStep - 1) / kStep; }
  std::array<Pieces, kLargest / kStep + 1> by_rank;
  bool some;  ///< was ever kept
};
constinit thread_local Freed freed{};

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

}  // namespace

// Weak: a program that has its own keeps it.

[[gnu::weak]] void* operator new(std::size_t size) {
  if (size <= Freed::kLargest) [[likely]] {
    Freed::Pieces& pieces = freed.by_rank[Freed::rank(size)];
    if (Freed::Piece* const piece = pieces.first) [[likely]] {
      pieces.first = piece->next;
      pieces.count--;
      return piece;
    }
    size = Freed::rank(size) * Freed::kStep;
  }
  if (void* const piece = std::malloc(size)) [[likely]]
    return piece;
  throw std::bad_alloc();
}

/// What was allocated elsewhere comes here, too: malloc knows the size, at least what was asked for.
[[gnu::weak]] void operator delete(void* piece) noexcept {
  if (!piece) return;
  const std::size_t rank = malloc_usable_size(piece) / Freed::kStep;
  if (rank == 0 || rank >= freed.by_rank.size()) return std::free(piece);
  Freed::Pieces& pieces = freed.by_rank[rank];
  if (pieces.count == Freed::kKeptMost) return std::free(piece);
  if (!freed.some) [[unlikely]]
    return keep_first(piece);
  pieces.first = new (piece) Freed::Piece{pieces.first};
  pieces.count++;
}

/// Many programs replace only the one above: theirs must get what their `new` has given.
[[gnu::weak]] void operator delete(void* piece, std::size_t) noexcept {
  operator delete(piece);
}

#endif
