// Fuzzes the readers of tables, workflows and recordings. The seeds are in imports/, the dictionary is imports.dict.

#include <fmt/format.h>

#include <cstdint>
#include <cstdlib>

#include "campaigns/fuzz/import_properties.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string violation = conclave::fuzz::check_imports({reinterpret_cast<const char*>(data), size}).violation;
  if (violation.empty()) return 0;
  fmt::print(stderr, "{}\n", violation);
  std::abort();
}
