// Validates a line of a program's output as a message of Maelstrom's protocol.
#pragma once

#include <string>
#include <string_view>

#include "words/maelstrom/json_text.hpp"

namespace conclave {

struct OutputLine {
  std::string problem;  ///< empty if the line is a well-formed message
  std::string src{};
  std::string dest{};
  Json body{};  ///< an object
};

OutputLine parse_output_line(std::string_view line);

}  // namespace conclave
