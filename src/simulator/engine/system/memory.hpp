// How the program gets its memory from the system.
#pragma once

#include <cstdint>

namespace conclave {

/// For a process that is about to run a simulation, which takes much memory in small pieces and gives little back
/// before its end. Lets the heap grow by large steps, and keep what is freed: the kernel can then back it with large
/// pages. On a virtual machine, where the first touch of a page takes microseconds, that is most of the time of some
/// short runs.
void prepare_memory();

/// Asks for huge pages for the heap's growth beyond the part that prepare_memory() has covered. Agents that are spread
/// over hundreds of megabytes of small pages miss the TLB at every step.
class HugePageAdvisor {
 public:
  HugePageAdvisor();
  /// Makes no system call unless the heap has grown.
  void cover_growth();

 private:
  std::uintptr_t covered_ = 0;  ///< the end of the heap at the previous call
};

}  // namespace conclave
