#include "simulator/scenario/groups/program_group.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/component.hpp"
#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace {

constexpr const char* kExample = "expected a file and its arguments, as in [./node, --flag]";

bool is_short(std::string_view key) {
  return std::find(kProgramKeys.begin(), kProgramKeys.end(), key) != kProgramKeys.end();
}

/// Returns the names of the protocols that run an external program.
std::vector<std::string> protocols_of_programs() {
  std::vector<std::string> names;
  for (const ComponentInfo& component : all_components()) {
    const std::vector<std::string> options = component.params->names();
    if (component.kind == ProtocolKind::kName && std::find(options.begin(), options.end(), "program") != options.end())
      names.emplace_back(component.name);
  }
  return names;
}

/// Makes the path of the program absolute. A name without `/` stays, and is looked for where the shell would look.
Value from_folder(Value program, const std::filesystem::path& folder) {
  std::string& file = program.items.front().text;
  if (file.find('/') == std::string::npos) return program;
  std::error_code failed;
  const std::filesystem::path whole = std::filesystem::absolute(or_shipped(folder, file), failed);
  if (!failed) file = whole.lexically_normal().native();
  return program;
}

}  // namespace

Value in_full(const Value& entry, const std::filesystem::path& folder, Diagnostics& diagnostics) {
  const Value* program = entry.find("program");
  const Value* speaks = entry.find("speaks");
  if (!program && !speaks && !entry.find("environment")) return entry;

  Value full = Value::map(entry.at);
  for (const Value::Entry& key : entry.entries)
    if (!is_short(key.key)) full.entries.push_back(key);

  const std::vector<std::string> protocols = protocols_of_programs();
  std::string protocol = speaks ? speaks->text : "maelstrom";
  if (std::find(protocols.begin(), protocols.end(), protocol) == protocols.end()) {
    diagnostics.error(speaks->at, fmt::format("no program can speak {}", speaks->describe()),
                      suggestion(protocol, protocols));
    protocol = protocols.front();
  }

  Value stack = entry.find("stack") ? *entry.find("stack") : Value::list();
  if (!stack.is_list()) return entry;  // the reader of the stack reports that
  if (!entry.find("stack")) stack.at = speaks ? speaks->at : program ? program->at : entry.at;
  stack.items.push_back(Value::scalar(protocol, false, stack.at));
  full.set("stack", stack);

  Value options = entry.find(protocol) ? *entry.find(protocol) : Value::map(program ? program->at : entry.at);
  if (program && program->is_scalar())
    options.set("program", from_folder(Value::list({*program}, program->at), folder));
  if (program && !program->is_scalar()) {
    const bool good = program->is_list() && !program->items.empty() && program->items.front().is_scalar();
    if (good) {
      options.set("program", from_folder(*program, folder));
    } else {
      diagnostics.error(program->at, fmt::format("`program` is {}", program->describe()), kExample);
      options.set("program", Value::list({Value::scalar("none")}, program->at));
    }
  }

  if (const Value* environment = entry.find("environment")) options.set("environment", *environment);
  full.set(protocol, options);
  return full;
}

}  // namespace conclave
