#include "words/models/messages.hpp"

#include <iterator>

namespace conclave {

static_assert(std::size(Choices<CallResult>::kNames) == kCallResults);

std::string_view name(CallResult result) {
  return enumerator_name(result, "invalid");
}

CallResult call_result_named(std::string_view text) {
  for (const auto& [result, known] : Choices<CallResult>::kNames)
    if (known == text) return result;
  return CallResult::invalid;
}

}  // namespace conclave
