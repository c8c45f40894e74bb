// The answer in a reply that `max_tokens` has ended. It is neither right nor wrong, and agrees with no other attempt.
// The number itself shows this, because an answer can reach the agent that accepts it through any message or text.
#pragma once

#include <algorithm>
#include <cstdint>

#include "words/models/answer_events.hpp"

namespace conclave {

/// The low bits of a truncated answer tell attempts apart. The others are a mark that depends only on the task.
inline constexpr int kTruncatedAttemptBits = 24;

/// The result is even and has 52 bits, whereas a model's whole answers have 53, and deliberately wrong ones are odd.
constexpr Answer truncated_answer(TaskKey task, std::uint64_t attempt) {
  constexpr Answer kHighestBit = Answer{1} << 51;
  constexpr Answer kAttemptMask = (Answer{1} << kTruncatedAttemptBits) - 1;
  const Answer mark = (mix(task) >> 12 | kHighestBit) & ~kAttemptMask;
  return mark | ((mix(attempt) << 1) & kAttemptMask);
}

constexpr bool is_truncated_answer(const TaskAnswer& given) {
  const Answer mark = truncated_answer(given.task, 0) >> kTruncatedAttemptBits;
  return given.answer % 2 == 0 && given.answer >> kTruncatedAttemptBits == mark;
}

/// True if the result's answer, or that of any of its parts, is truncated.
inline bool has_truncated_answer(const ResultAccepted& result) {
  return is_truncated_answer({result.task, result.answer}) || std::ranges::any_of(result.parts, is_truncated_answer);
}

}  // namespace conclave
