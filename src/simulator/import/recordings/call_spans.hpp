// Turns the spans of calls to language models into rows. A span follows OpenTelemetry's conventions for generative AI
// or those of OpenInference. It is in OTLP's JSON encoding, in Jaeger's, in Phoenix's, or in the form that the Python
// SDK's ConsoleSpanExporter prints. Langfuse's observations count as spans too.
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
