// Validates a line of a program's output as a message of Maelstrom's protocol.
//
// A valid message has exactly the members `src`, `dest` and `body`, and optionally `id`. Both names must exist.
// Integers keep all their digits. In a reply, `null` counts as an empty list. `src` is delivered as written, so a
// follower can pass a client's request on unchanged, and the client accepts a reply from any node.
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
