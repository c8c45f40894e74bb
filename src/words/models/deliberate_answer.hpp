// The wrong answers of Byzantine agents. An agent that calls a model through a gateway gets no ModelReply that could be
// altered, so its request asks the gateway to replace the answer.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/faults/stream_interceptor.hpp"
#include "words/models/answers.hpp"

namespace conclave {

enum class DeliberateAnswer : std::uint8_t { shared, own, common };
template <>
struct Choices<DeliberateAnswer> {
  static constexpr std::pair<DeliberateAnswer, std::string_view> kNames[] = {
      {DeliberateAnswer::shared, "shared"}, {DeliberateAnswer::own, "own"}, {DeliberateAnswer::common, "common"}};
};

/// Returns a wrong answer. Except for the common one it is odd, and no model gives an odd answer.
inline Answer deliberate_answer(DeliberateAnswer kind, const AnswerKey& key, AgentId liar, TaskKey task) {
  if (kind == DeliberateAnswer::common) return AnswerKey::common_wrong(key.faultless(task, {}));
  return mix(mix(task) + (kind == DeliberateAnswer::own ? index(liar) + 1 : 0)) >> 11 | 1;
}

class GatewayCallInterceptor : public StreamInterceptor {
 public:
  using StreamInterceptor::StreamInterceptor;
  /// Called once for each request to a gateway that gets an answer. Returns nothing if that answer is to stay.
  virtual std::optional<DeliberateAnswer> replaces_answer(AgentId gateway) = 0;
};

}  // namespace conclave
