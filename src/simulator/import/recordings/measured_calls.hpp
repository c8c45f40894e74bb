// The calls of a file as it gives them, whatever its format. call_selection.hpp selects and checks them.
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
