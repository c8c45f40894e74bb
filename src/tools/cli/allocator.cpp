// Replaces the global operator new and delete with per-thread free lists. It is linked together with `main`, so that
// programs that use Conclave as a library keep their own allocator.

#include "tools/cli/allocator.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

#include <malloc.h>
#include <unistd.h>

// These weak references are null unless the program is linked with the sanitizer's runtime.
extern "C" [[gnu::weak]] void address_sanitizer_entry() __asm__("__asan_init");
extern "C" [[gnu::weak]] void thread_sanitizer_entry() __asm__("__tsan_init");

namespace {

/// A user's project can have a sanitizer although this file was compiled without one. The sanitizer must see the exact
/// size and the release of every block, so none is rounded or cached.
bool has_sanitizer() {
  return &address_sanitizer_entry != nullptr || &thread_sanitizer_entry != nullptr;
}

/// One thread's free lists, by size class. A simulation constantly allocates and frees small blocks of a few sizes. All
/// blocks come from malloc, and return there if their list is full. With these lists, messages between two agents take
/// about 8% less time than with mimalloc or jemalloc, and 20% less than with malloc alone.
///
/// A list is an array of addresses, because its blocks have often left the cache. Links inside the blocks would make
/// each allocation wait for the one before.
struct Freed {
  static constexpr std::size_t kStep = 16, kLargest = 520, kKeptMost = 4096;
  /// The usable size of a glibc block is a multiple of kStep plus this many bytes.
  static constexpr std::size_t kSpare = 8;
  /// A block is prefetched this many allocations before its own. So many copies of the list's own address precede each
  /// list. Null addresses would be slower, because a prefetch of an unmapped page walks the page tables every time.
  static constexpr std::ptrdiff_t kLookahead = 3;
  /// All three are null until the first block is cached.
  struct Pieces {
    void** begin;
    void** end;
    void** end_of_room;
  };
  static constexpr std::size_t rank(std::size_t size) { return (size + kStep - 1 - kSpare) / kStep; }
  std::array<Pieces, kLargest / kStep + 1> by_rank;
  bool has_ended;  ///< The thread has ended, and caches no further blocks.
};
constinit thread_local Freed freed{};
/// True once the operator new below has allocated a small block, which shows that the program has not replaced it.
constinit std::atomic<bool> sizes_are_rounded = false;

/// Frees a thread's cached blocks when it ends.
struct GiveBack {
  ~GiveBack() {
    freed.has_ended = true;
    for (Freed::Pieces& pieces : freed.by_rank) {
      if (!pieces.begin) continue;
      while (pieces.end != pieces.begin) std::free(*--pieces.end);
      std::free(static_cast<void*>(pieces.begin - Freed::kLookahead));
      pieces = {};
    }
  }
};

void return_to_malloc(void* piece) {
  if (!conclave::is_about_to_exit) std::free(piece);
}

/// Takes a block whose list is full or does not exist yet.
[[gnu::noinline]] void keep_without_room(void* piece, Freed::Pieces& pieces) {
  if (pieces.begin || freed.has_ended) return return_to_malloc(piece);

  auto* const room = static_cast<void**>(std::malloc((Freed::kLookahead + Freed::kKeptMost) * sizeof(void*)));
  if (!room) return return_to_malloc(piece);
  void** const begin = std::fill_n(room, Freed::kLookahead, static_cast<void*>(room));
  *begin = piece;
  pieces = {begin, begin + 1, begin + Freed::kKeptMost};

  if (gettid() != getpid()) {  // the main thread's blocks are released when the process exits
    static thread_local GiveBack at_end;
    static_cast<void>(&at_end);
  }
}

/// The address need not be valid.
[[gnu::always_inline]] inline void prefetch_for_writing(std::uintptr_t address) {
  __builtin_prefetch(reinterpret_cast<const void*>(address), 1);  // NOLINT(performance-no-int-to-ptr)
}

/// Caches or frees a block. Requires that it is large enough for every size of the class `rank`.
[[gnu::always_inline]] inline void keep(void* piece, std::size_t rank) {
  if (rank >= freed.by_rank.size()) return return_to_malloc(piece);
  Freed::Pieces& pieces = freed.by_rank[rank];
  if (pieces.end == pieces.end_of_room) [[unlikely]]
    return keep_without_room(piece, pieces);
  *pieces.end++ = piece;
}

}  // namespace

// The operators are weak symbols, so a program's own definitions take precedence.

[[gnu::weak]] void* operator new(std::size_t size) {
  if (size <= Freed::kLargest) [[likely]] {
    Freed::Pieces& pieces = freed.by_rank[Freed::rank(size)];
    if (pieces.end != pieces.begin) [[likely]] {
      void** const last = --pieces.end;
      const auto coming = reinterpret_cast<std::uintptr_t>(*(last - Freed::kLookahead));
      prefetch_for_writing(coming);
      prefetch_for_writing(coming + size / 2);
      prefetch_for_writing(coming + size);
      return *last;
    }
    if (!has_sanitizer()) {
      size = Freed::rank(size) * Freed::kStep + Freed::kSpare;
      if (!sizes_are_rounded.load(std::memory_order_relaxed)) sizes_are_rounded.store(true, std::memory_order_relaxed);
    }
  }

  if (void* const piece = std::malloc(size)) [[likely]]
    return piece;
  throw std::bad_alloc();
}

/// A tool such as Valgrind replaces the standard library's form with one that does not round the size up. The sized
/// `delete` would then cache the block for a larger size class.
[[gnu::weak]] void* operator new(std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
  try {
    return operator new(size);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

[[gnu::weak]] void operator delete(void* piece, const std::nothrow_t& /*tag*/) noexcept {
  operator delete(piece);
}

/// Takes the size class from malloc's usable size, so it also works for blocks that were allocated elsewhere.
[[gnu::weak]] void operator delete(void* piece) noexcept {
  if (!piece) return;
  if (has_sanitizer()) return std::free(piece);
  const std::size_t size = malloc_usable_size(piece);
  if (size < Freed::kSpare) {
    std::free(piece);
  } else {
    keep(piece, (size - Freed::kSpare) / Freed::kStep);
  }
}

/// Many programs replace only `new` and the unsized `delete`. Their blocks must then go to their own `delete`.
[[gnu::weak]] void operator delete(void* piece, std::size_t size) noexcept {
  if (!piece || !sizes_are_rounded.load(std::memory_order_relaxed)) [[unlikely]]
    return operator delete(piece);
  keep(piece, Freed::rank(size));
}

#endif
