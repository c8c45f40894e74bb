// Faults that the sanitizers must report. run.sh selects one by PLANTED_FAULT.

#include <cstdlib>
#include <limits>
#include <string_view>
#include <vector>

namespace {

int commit_planted_fault() {
  const char* const chosen = std::getenv("PLANTED_FAULT");
  if (chosen == nullptr) return 0;
  const std::string_view fault = chosen;
  std::vector<int> numbers(4);
  const volatile int* const first = numbers.data();
  if (fault == "heap-buffer-overflow") return first[numbers.size()];
  if (fault == "heap-use-after-free") {
    std::vector<int>().swap(numbers);
    return *first;
  }
  return std::numeric_limits<int>::max() + (*first + 1);  // signed overflow
}

const volatile int kPlantedResult = commit_planted_fault();

}  // namespace
