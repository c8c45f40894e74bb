// Escapes a text, so that Markdown or LaTeX prints it as it is, on one line.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// The result must not begin a line, where further signs have a meaning.
std::string markdown_text(std::string_view text);

/// Common symbols and Greek letters become mathematics. Other scripts stay in UTF-8.
std::string latex_text(std::string_view text);

/// Returns the characters of a LaTeX source that pdflatex lacks without packages, separated by spaces.
std::string characters_beyond_pdflatex(std::string_view latex);

}  // namespace conclave
