// A streamed value is, byte for byte, the text of its tree.

#include <doctest/doctest.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/text/json_sink.hpp"

namespace conclave {

TEST_CASE("streamed JSON equals the text of its tree, and comes in small pieces") {
  using Json = nlohmann::ordered_json;
  const Json values = Json::array({nullptr, true, -3, std::numeric_limits<std::uint64_t>::max(), 0.1, 1e21, -0.0, 5.0,
                                   std::numeric_limits<double>::infinity(), "", "a \"b\"\\\n\x7f", "Münster", "\xff",
                                   Json::object(), Json{{"z", 1}, {"a", Json::array({1, 2})}}});
  Json expected{{"empty", Json::array()}, {"a \"key\"", Json::array()}, {"z", 1}, {"a", Json::array({1, 2})}};
  for (int i = 0; i < 2000; i++)
    for (const Json& value : values) expected["a \"key\""].push_back(value);
  const JsonSource source = [&](JsonSink& sink) {
    sink.begin_object();
    sink.key("empty");
    sink.begin_array();
    sink.end();
    sink.key("a \"key\"");
    sink.begin_array();
    for (const Json& value : expected["a \"key\""]) sink.value(value);
    sink.end();
    sink.members(values.back());
    sink.end();
  };
  std::string text;
  std::size_t longest = 0;
  stream_json(source, [&](std::string_view piece) {
    text += piece;
    longest = std::max(longest, piece.size());
  });
  CHECK(text == json_line(expected));
  CHECK(json_line(json_tree(source)) == text);
  CHECK(longest < text.size() / 4);
}

TEST_CASE("streamed JSON escapes each byte that needs it, wherever it stands in a long text") {
  for (int byte = 0; byte < 256; byte++) {
    for (std::size_t position = 0; position < 19; position++) {
      std::string name(19, 'a');
      name[position] = static_cast<char>(byte);
      std::string text;
      stream_json([&](JsonSink& sink) { sink.value(name); }, [&](std::string_view piece) { text += piece; });
      REQUIRE(text == json_line(nlohmann::ordered_json(name)));
    }
  }
}

}  // namespace conclave
