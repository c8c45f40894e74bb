#include "tools/regression/foreign_yaml.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <vector>

#include "core/text/byte_order_mark.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// Returns the keys of the top-level map. Other tools use tags, templates and several documents, which the parser
/// rejects. For those, and for a list, each line without indentation gives its first word.
std::vector<std::string> top_level_keys(const std::string& text) {
  std::vector<std::string> keys;
  Diagnostics ignored;
  if (const std::optional<Value> document = parse_yaml(text, ignored); document && document->is_map()) {
    for (const Value::Entry& entry : document->entries) keys.push_back(entry.key);
    return keys;
  }

  bool has_colon = false;
  std::istringstream lines{std::string(without_byte_order_mark(text))};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("- ")) line.erase(0, 2);
    if (line.empty() || std::isalpha(static_cast<unsigned char>(line.front())) == 0) continue;
    has_colon = has_colon || line.find(':') != std::string::npos;
    keys.push_back(line.substr(0, line.find_first_of(":= \t")));
  }
  if (!has_colon) keys.clear();
  return keys;
}

}  // namespace

bool is_foreign_yaml(const std::string& text) {
  if (text.find("stop_at") != std::string::npos) return false;  // at any depth, because the indentation can be wrong

  std::vector<std::string> scenario_keys, keys = top_level_keys(text);
  for (const ParamTable::Param& param : ScenarioSection::params().params()) scenario_keys.emplace_back(param.name);
  // Docker Compose, GitLab CI and Dart's analyser have an `include` too.
  for (const char* mark : {"services", "stages", "linter", "analyzer"})
    if (std::ranges::count(keys, std::string(mark)) > 0) std::erase(keys, "include");

  std::size_t familiar = 0;
  for (std::string& key : keys) {
    for (char& letter : key) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    if (!nearest(key, {"include", "agents", "stop_at", "scenario", "designs"}).empty()) return false;
    if (!nearest(key, scenario_keys).empty()) familiar++;
  }
  return !keys.empty() && 2 * familiar <= keys.size();
}

}  // namespace conclave
