#include "core/text/json.hpp"

#include <nlohmann/json.hpp>
#include <sstream>

namespace conclave {

template <class AnyJson>
std::string json_line(const AnyJson& value) {
  return value.dump(-1, ' ', false, AnyJson::error_handler_t::replace);
}

std::string json_ascii_line(const nlohmann::json& value) {
  return value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

std::string json_page(const nlohmann::ordered_json& value) {
  return value.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class AnyJson>
AnyJson parse_json(std::string_view text, BadJson bad) {
  return AnyJson::parse(text, nullptr, bad == BadJson::throws);
}

template <class AnyJson>
AnyJson parse_json(std::istream& stream, BadJson bad) {
  std::ostringstream text;
  text << stream.rdbuf();
  return parse_json<AnyJson>(text.view(), bad);
}

bool is_json(std::string_view text) {
  return nlohmann::json::accept(text);
}

template std::string json_line(const nlohmann::json&);
template std::string json_line(const nlohmann::ordered_json&);
template nlohmann::json parse_json(std::string_view, BadJson);
template nlohmann::ordered_json parse_json(std::string_view, BadJson);
template nlohmann::json parse_json(std::istream&, BadJson);
template nlohmann::ordered_json parse_json(std::istream&, BadJson);

}  // namespace conclave
