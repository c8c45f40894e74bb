#include "words/models/messages.hpp"

#include <algorithm>
#include <array>

namespace conclave {
namespace {

constexpr std::array<std::string_view, kCallResults> kCallResultNames{
    "replied",        "requests", "input_tokens", "output_tokens", "concurrency", "error",     "too_large",
    "spending_limit", "invalid",  "unknown_key",  "budget",        "timeout",     "cancelled", "tokens"};

}  // namespace

std::string_view name(CallResult result) {
  const auto position = static_cast<std::size_t>(result);
  return kCallResultNames[position < kCallResults ? position : static_cast<std::size_t>(CallResult::invalid)];
}

CallResult call_result_named(std::string_view text) {
  const auto* found = std::ranges::find(kCallResultNames, text);
  return found == kCallResultNames.end() ? CallResult::invalid
                                         : static_cast<CallResult>(found - kCallResultNames.begin());
}

}  // namespace conclave
