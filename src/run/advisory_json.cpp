#include "run/advisory_json.hpp"

#include <nlohmann/json.hpp>

namespace conclave {

nlohmann::ordered_json named_values_json(const NamedValues& values) {
  auto object = nlohmann::ordered_json::object();
  for (const NamedValue& value : values)
    std::visit([&](const auto& content) { object[value.name] = content; }, value.content);
  return object;
}

nlohmann::ordered_json advisories_json(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes) {
  auto list = nlohmann::ordered_json::array();
  const auto add = [&list](const char* level, const std::vector<Advisory>& advisories) {
    for (const Advisory& advisory : advisories)
      list.push_back({{"level", level},
                      {"kind", advisory.kind},
                      {"text", advisory.text},
                      {"values", named_values_json(advisory.values)}});
  };
  add("warning", warnings);
  add("note", notes);
  return list;
}

}  // namespace conclave
