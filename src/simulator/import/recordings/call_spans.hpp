// Turns the spans of calls to language models into rows. A span follows OpenTelemetry's conventions for generative AI
// or those of OpenInference. It is in OTLP's JSON encoding, in Jaeger's, in Phoenix's, or in the form that the Python
// SDK's ConsoleSpanExporter prints. Langfuse's observations count as spans too.
//
// The first of these that a span has decides whether it is a call:
//
//   - `gen_ai.operation.name`, which must be `chat`, `text_completion`, `generate_content`, `completion` or `call_llm`.
//   - A model or input tokens under `gen_ai`.
//   - `openinference.span.kind`, which must be `LLM`.
//   - A model or a token count that `columns` names.
//
// The parent of another call is skipped, because two instrumentations have recorded that call. So is a call without the
// token counts that others have, as streamed calls often are. The time to the first chunk is in seconds. An error comes
// from `error.type`, `http.response.status_code` or the span's status.
//
// In Langfuse's export of a trace, a page of its API or a list of observations, each `GENERATION` counts as a span.
// `startTime`, `completionStartTime` and `endTime` give the times. The input is the sum of all `usageDetails` with
// `input` in their name, and likewise the output. If `total` equals `input` plus `output`, the others are parts of
// those two. The `level` `ERROR` is a failure, or a refusal if `statusMessage` names a rate limit.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/tables/table_rows.hpp"

namespace conclave {

/// The attributes that give a CallField, in the order of precedence.
std::vector<std::string> span_titles(std::size_t field);

/// True if the text has spans. `json` says whether it begins with JSON, because a console can have other output before
/// the first span.
bool holds_spans(std::string_view text, bool json);

/// Throws TableError for JSON that is easily mistaken for a recording.
void reject_other_exports(std::string_view text);

/// Returns a row for each call that wraps no other, and notes all that is skipped. Throws TableError, also if there is
/// no call.
TableRows read_span_rows(std::string_view text, std::span<const Column> columns, FileReport& report);

}  // namespace conclave
