// The calls of a file as it gives them, whatever its format. call_selection.hpp selects and checks them.
//
// A duration may be written as `0:00:01.5`. If a column `span_kind` or `type` has the value `LLM` or `GENERATION`, as
// in Phoenix and Langfuse, only those rows are calls. In LLMPerf's records, every `error_code` other than `null` and
// 429 is a failure.
//
// A call's input includes the tokens that are read from the cache or written to it, and recorded writes count as plain
// input. Some services report these tokens apart from the input, so they are added to it in two cases:
//
//   - A table or record has `cache_read_input_tokens` or `cache_creation_input_tokens` beside `input_tokens`, as
//     Anthropic and Bedrock write them.
//   - They exceed the input in any call of the same model.
//
// Neither applies to OpenAI's `cached_tokens`, or if an option names the cached tokens.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/import/recordings/call_columns.hpp"

namespace conclave {

struct MeasuredCall {
  std::optional<Duration> duration{}, first_token{};
  std::optional<std::uint32_t> input{}, cached{}, output{};  ///< the input includes reads and writes of the cache
  std::uint32_t row = 0;
  std::uint32_t model = 0;  ///< position in MeasuredCalls::models
  RecordedCall::Status status = RecordedCall::Status::answered;
};

struct MeasuredCalls {
  std::vector<MeasuredCall> calls;  ///< there is at least one call
  std::vector<std::string> models;  ///< the empty name stands for calls without one
  std::string first_failure;        ///< the error of the first call that has one
};

/// The table must have the columns of call_columns(). Throws TableError.
MeasuredCalls read_measured_calls(Table& table, const CallRequest& request, FileReport& report);

}  // namespace conclave
