#include "protocols/programs/envelope.hpp"

#include <fmt/format.h>

#include <utility>

namespace conclave {

OutputLine parse_output_line(std::string_view line) {
  Json message = parse_exact_json(line);
  if (message.is_discarded()) return {"it wrote a line that is no JSON"};

  const auto malformed = [](std::string_view why) {
    return OutputLine{fmt::format("it wrote JSON that is no message: {}", why)};
  };
  if (!message.is_object()) return malformed("expected an object with `src`, `dest` and `body`");
  for (const auto& [key, value] : message.items())
    if (key != "src" && key != "dest" && key != "body" && key != "id")
      return malformed(fmt::format("unknown member `{}`; only `src`, `dest`, `body` and `id` are allowed", key));
  for (const char* key : {"src", "dest"})
    if (!message[key].is_string()) return malformed(fmt::format("`{}` is missing or is not a string", key));
  if (message.contains("id") && !message["id"].is_number_integer()) return malformed("`id` is not an integer");
  if (!message["body"].is_object()) return malformed("`body` is missing or is not an object");

  return {{}, message["src"].get<std::string>(), message["dest"].get<std::string>(), std::move(message["body"])};
}

}  // namespace conclave
