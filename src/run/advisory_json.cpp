#include "run/advisory_json.hpp"

#include <algorithm>
#include <map>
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

std::vector<AdvisoryTopic> advisory_topics(const std::vector<std::string>& texts,
                                           const nlohmann::ordered_json& advisories) {
  std::vector<AdvisoryTopic> topics;
  std::map<std::string, std::size_t> uses;
  for (const std::string& text : texts) {
    if (std::ranges::find(topics, text, &AdvisoryTopic::text) != topics.end()) continue;
    AdvisoryTopic& topic = topics.emplace_back(AdvisoryTopic{text, std::string(kOtherAdvisory), text});
    const auto found =
        std::find_if(advisories.begin(), advisories.end(), [&](const auto& one) { return one.at("text") == text; });
    if (found == advisories.end() || found->at("kind") == topic.kind) continue;
    topic.key = topic.kind = found->at("kind").get<std::string>();
    for (const auto& value : found->at("values"))
      if (value.is_string()) topic.key += " " + value.get<std::string>();
    if (const std::size_t use = ++uses[topic.key]; use > 1) topic.key += " " + std::to_string(use);
  }
  return topics;
}

}  // namespace conclave
