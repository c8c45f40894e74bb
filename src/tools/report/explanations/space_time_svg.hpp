// Draws an explanation as a space-time diagram: one line per agent, one arrow per message, and numbered steps.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "tools/report/explanations/down_periods.hpp"
#include "tools/report/explanations/explanation.hpp"

namespace conclave {

/// A drawing is laid out for its room, so that its texts stay readable. `column` leaves room for the steps beside it.
enum class DiagramWidth : std::uint16_t { phone = 500, column = 660, page = 1000 };

/// Returns an SVG drawing that follows the reader's light or dark theme. Long idle times are shortened, and marked. The
/// result is empty if the story has neither steps nor messages.
std::string draw(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down = {},
                 DiagramWidth width = DiagramWidth::page);
/// Like draw(), with the sentence above it and the steps in words below, followed by a counterexample's `causes`.
std::string draw_with_words(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down,
                            std::span<const std::string> causes);

/// Escapes a text for HTML and SVG.
std::string markup_text(std::string_view text);

}  // namespace conclave
