// One value that a process shares with the processes that it forks afterwards.
#pragma once

#include <sys/mman.h>

#include <new>
#include <type_traits>

namespace conclave {

template <class T>
class SharedMemory {
  static_assert(std::is_trivially_destructible_v<T>, "the value must own no memory of a single process");

 public:
  /// Value-initialises the shared value. Throws std::bad_alloc.
  SharedMemory() {
    void* memory = ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    value_ = new (memory) T();
  }
  ~SharedMemory() { ::munmap(value_, sizeof(T)); }
  SharedMemory(const SharedMemory&) = delete;
  SharedMemory& operator=(const SharedMemory&) = delete;

  T& operator*() const { return *value_; }

 private:
  T* value_ = nullptr;
};

}  // namespace conclave
