// The two sizes of a test. `make test` runs a generator with a small count, and `make test-slow` with the full one.
// Each file of unit tests that includes this header is run a second time, with CONCLAVE_TEST_SIZE=full.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace conclave {

inline std::uint64_t test_size(std::uint64_t small, std::uint64_t full) {
  const char* size = std::getenv("CONCLAVE_TEST_SIZE");
  return size && std::string_view(size) == "full" ? full : small;
}

}  // namespace conclave
