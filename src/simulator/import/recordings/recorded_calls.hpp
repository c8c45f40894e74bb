// Reads a recording of model calls: a table, LLMPerf's individual responses or other JSON records, or the spans of
// OpenTelemetry, OpenInference or Langfuse.
// The format follows from the content, which can be compressed with gzip.
#pragma once

#include <string_view>

#include "core/options/recording.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

/// The calls that `option` selects, with the fields that `use` requires. Reports a problem at one place in `messages`
/// and then returns no rows. Throws TableError for a problem of the whole file.
RecordedCalls read_recorded_calls(std::string_view text, const CallRecording& option, RecordingUse use,
                                  const TableMessages& messages);

}  // namespace conclave
