#include "simulator/scenario/schema/example_inputs.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <utility>

#include "core/component.hpp"
#include "core/text/utf8.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace {

/// The file's opening comment precedes its first separator.
std::vector<ExampleInput> read_example_inputs() {
  constexpr std::string_view kSeparator = "---\n";
  const std::string all = starter_text("sections");

  std::vector<ExampleInput> inputs;
  for (std::size_t from = all.find(kSeparator); from != all.npos;) {
    const std::size_t begin = from + kSeparator.size();
    from = all.find(kSeparator, begin);
    std::string text = all.substr(begin, from - begin);
    Diagnostics ignored;
    Value document = parse_yaml(text, ignored).value_or(Value::map());
    inputs.push_back({std::move(text), std::move(document)});
  }
  return inputs;
}

}  // namespace

std::string starter_text(std::string_view name) {
  const std::filesystem::path file = shipped_path(fmt::format("docs/templates/starters/{}.yaml", name));
  return file.empty() ? "" : *read_input(file, InputKind::yaml).text;
}

const std::vector<ExampleInput>& example_inputs() {
  static const std::vector<ExampleInput> inputs = read_example_inputs();
  return inputs;
}

std::set<std::string> stacked_names(const Value& document) {
  std::set<std::string> names;
  const Value* groups = document.find("agents");
  if (!groups) return names;

  for (const Value& group : groups->items)
    if (const Value* stack = group.find("stack"))
      for (const Value& name : stack->items) names.insert(name.text);
  return names;
}

std::set<std::string> families_in_use(const Value& document) {
  std::set<std::string> families{"any"};
  for (const std::string& name : stacked_names(document))
    for (const std::string_view kind : {ProtocolKind::kName, LayerKind::kName})
      if (const ComponentInfo* component = find_component(kind, name)) families.emplace(component->family);
  return families;
}

std::set<std::string> names_in_text(std::string_view text) {
  std::set<std::string> names;
  std::string name;
  for (const char each : std::string(text) + ' ') {
    if (is_letter(each) || is_digit(each) || each == '_' || each == '-') {
      name += each;
      continue;
    }
    if (!name.empty() && is_letter(name.front())) names.insert(name);
    name.clear();
  }
  return names;
}

}  // namespace conclave
