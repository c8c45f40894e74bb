#include "simulator/run/results/verdicts/advisory_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"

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

std::vector<RunAdvisory> stored_advisories(const std::vector<std::string>& warnings,
                                           const std::vector<std::string>& notes, std::string_view list) {
  std::vector<RunAdvisory> advisories;
  if (warnings.empty() && notes.empty()) return advisories;

  const auto stored = parse_json<nlohmann::ordered_json>(list.empty() ? std::string_view("[]") : list);
  const auto add = [&](AdvisoryLevel level, const std::string& text) {
    Advisory advisory(text);
    const auto found =
        std::find_if(stored.begin(), stored.end(), [&](const auto& one) { return one.at("text") == text; });
    if (found != stored.end()) {
      advisory.kind = found->at("kind").get<std::string>();
      for (const auto& value : found->at("values").items())
        if (value.value().is_string()) advisory.values.emplace_back(value.key(), value.value().get<std::string>());
    }
    add_advisory(advisories, level, advisory);
  };

  for (const std::string& text : warnings) add(AdvisoryLevel::warning, text);
  for (const std::string& text : notes) add(AdvisoryLevel::note, text);
  return advisories;
}

}  // namespace conclave
