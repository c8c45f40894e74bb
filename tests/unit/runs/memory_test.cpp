// The program's own lists of freed memory (src/simulator/engine/system/memory.cpp).

#ifdef __GLIBC__
#include <malloc.h>
#endif

#include <doctest/doctest.h>

#include <thread>
#include <vector>

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

namespace {

void use_and_free(std::size_t pieces) {
  std::vector<void*> taken;
  for (std::size_t i = 0; i < pieces; i++) taken.push_back(::operator new(500));
  for (void* piece : taken) ::operator delete(piece);
}

std::size_t bytes_in_use() {
  return mallinfo2().uordblks;
}

}  // namespace

TEST_CASE("a thread keeps some of the memory that it has freed, until it ends") {
  std::thread([] {
    const std::size_t before = bytes_in_use();
    use_and_free(1000);
    CHECK(bytes_in_use() >= before + 400'000);
  }).join();
  const std::size_t before = bytes_in_use();
  for (int i = 0; i < 20; i++) std::thread(use_and_free, 1000).join();
  CHECK(bytes_in_use() < before + 400'000);
}

#endif
