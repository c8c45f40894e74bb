#include "simulator/engine/system/memory.hpp"

#include <cstdint>
#include <cstdlib>

#ifdef __GLIBC__  // known from here on
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>
#endif

namespace conclave {

#ifdef __GLIBC__
namespace {

constexpr int kMebi = 1 << 20;
constexpr std::uintptr_t kLargePage = 2 * kMebi;

std::uintptr_t end_of_heap() {
  return reinterpret_cast<std::uintptr_t>(sbrk(0));
}

/// Some kernels give large pages only to who asks for them. One that has none refuses, and nothing is lost. Short runs,
/// of which a sweep has many, end before the first of them, which would take longer to clear than what they need.
void grow_heap_in_large_pages() {
  const std::uintptr_t begin = (end_of_heap() / kLargePage + 2) * kLargePage;
  void* volatile grown = std::malloc(16 * kMebi);  // more than there is: the heap grows by that and its padding
  std::free(grown);
  const std::uintptr_t end = end_of_heap() / kLargePage * kLargePage;
  if (end > begin) madvise(reinterpret_cast<void*>(begin), end - begin, MADV_HUGEPAGE);
}

}  // namespace
#endif

void prepare_memory() {
#ifdef __GLIBC__
  // Address space costs nothing, only what is touched does.
  mallopt(M_TRIM_THRESHOLD, 1024 * kMebi);
  mallopt(M_MMAP_THRESHOLD, 32 * kMebi);  // no more is allowed
  mallopt(M_TOP_PAD, 512 * kMebi);
  grow_heap_in_large_pages();
  mallopt(M_TOP_PAD, 64 * kMebi);
  mallopt(M_ARENA_MAX, 1);  // threads share it: heaps of their own would have small pages
#endif
}

HugePageAdvisor::HugePageAdvisor() {
#ifdef __GLIBC__
  covered_ = end_of_heap() / kLargePage * kLargePage;
#endif
}

void HugePageAdvisor::cover_growth() {
#ifdef __GLIBC__
  const std::uintptr_t end = end_of_heap() / kLargePage * kLargePage;
  if (end > covered_) madvise(reinterpret_cast<void*>(covered_), end - covered_, MADV_HUGEPAGE);
  covered_ = end;
#endif
}

}  // namespace conclave
