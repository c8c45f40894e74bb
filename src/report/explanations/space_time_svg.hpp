// Draws an explanation as a space-time diagram: one line per agent, one arrow per message, and numbered steps.
#pragma once

#include <span>
#include <string>

#include "report/explanations/down_periods.hpp"
#include "report/explanations/explanation.hpp"

namespace conclave {

/// An SVG drawing, light or dark as its reader likes it. Long times in which nothing happens are cut short, and marked.
/// Empty when the story has neither steps nor messages.
std::string draw(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down = {});
/// The same at half the width, so that its texts stay readable on a narrow screen.
std::string draw_narrow(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down);
/// Like draw(), with the sentence above it and the steps in words below, followed by a counterexample's `causes`.
std::string draw_with_words(const CausalTrace& trace, const Explanation& story, std::span<const DownPeriod> down,
                            std::span<const std::string> causes);

/// A text for HTML and SVG.
std::string markup_text(std::string_view text);

}  // namespace conclave
