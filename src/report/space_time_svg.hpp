// A story as a space-time picture: a line for each agent that has a part in it, time to the right, an arrow for each
// message, and the numbers of the steps where they happened.
#pragma once

#include <string>

#include "report/explanation.hpp"

namespace conclave {

/// An SVG drawing, light or dark as its reader likes it. Long times in which nothing happens are cut short, and marked.
/// Empty when the story has neither steps nor messages.
std::string draw(const CausalTrace& trace, const Explanation& story);
/// The same with the sentence above it and the steps in words below.
std::string draw_with_words(const CausalTrace& trace, const Explanation& story);

/// A text for HTML and SVG.
std::string markup_text(std::string_view text);

}  // namespace conclave
