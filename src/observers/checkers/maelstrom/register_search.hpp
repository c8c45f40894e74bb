// Whether a history of one register is linearizable: whether its operations can be put into one order, each at an
// instant between its beginning and its end, in which every read returns what was written last.
//
// Wing and Gong, "Testing and verifying concurrent objects" (1993), with Lowe's just-in-time order ("Testing for
// linearizability", 2017): an operation is only placed when one that has ended needs a place. After each end, the
// possible states are a set of configurations: the register's value, and the open operations that have had their
// effect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace conclave {

struct RegisterOperation {
  enum class Kind : std::uint8_t { read, write, compare_and_set };
  Kind kind{};
  std::uint32_t value = 0;     ///< the value read, written or set; values are numbered, and 0 is the empty register
  std::uint32_t expected = 0;  ///< used only by compare_and_set
  Time begun;
  Time ended = kNever;  ///< with kNever it may have its effect at any time from its beginning on, or not at all
};

struct RegisterVerdict {
  bool linearizable = true;
  bool gave_up = false;               ///< there were too many configurations to decide
  std::size_t operation = 0;          ///< the first operation that fits no order
  std::vector<std::uint32_t> values;  ///< the values that the register could hold then
};

/// The most configurations that one step of the search visits.
inline constexpr std::size_t kConfigurationsMax = 200'000;

RegisterVerdict search_register(const std::vector<RegisterOperation>& operations);

}  // namespace conclave
