#include "tools/explorer/shrinking/counterexample_file.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/text/byte_order_mark.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/override.hpp"
#include "simulator/scenario/document/replaced_stack.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/explore_section.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// The number of variations of its faults that a regression test runs.
constexpr int kKeptVariations = 24;

void rename_file(Value& value, const std::string& name, const std::string& path) {
  if (value.is_scalar() && value.text == name) value = Value::scalar(path, true);
  for (Value& item : value.items) rename_file(item, name, path);
  for (Value::Entry& entry : value.entries)
    if (entry.key != "group" && entry.key != "stack") rename_file(entry.value, name, path);
}

/// The program that the entry of a group names with a folder, or nullptr.
Value* program_path(Value& group) {
  Value* program = group.is_map() ? group.find("program") : nullptr;
  if (program && !program->items.empty()) program = &program->items.front();
  return program && program->text.find('/') != std::string::npos ? program : nullptr;
}

/// Returns a section `expect` that still accepts the document's warnings, if any of them is a mistake in code. The
/// faults of a search can add those about themselves and about open work.
Value accepted_warnings_of(const Value& document) {
  std::vector<std::string> kinds = stated_warning_kinds(expect_in(document).value_or(Expect()));
  const auto is_mistake = [](const std::string& kind) {
    return effect_of_warning_kind(kind) == WarningEffect::mistake;
  };
  Value expect = Value::map();
  if (std::ranges::none_of(kinds, is_mistake)) return expect;

  for (const char* kind : {"idle_behaviour", "idle_link_fault", "incomplete_work"})
    if (!contains(kinds, kind)) kinds.emplace_back(kind);
  Value entries = Value::list();
  for (const std::string& kind : kinds) entries.items.push_back(Value::scalar(std::string(kOptionalWarning) + kind));
  expect.set("warnings", std::move(entries));
  return expect;
}

}  // namespace

Value overridden_document(const fs::path& file, const std::vector<std::string>& set) {
  const std::string text(without_byte_order_mark(text_of_file(file)));
  Diagnostics none;  // the loader reports them
  Value document = parse_scenario(text, none).value_or(Value::map());

  for (const std::string& change : set)
    if (overrides_include(change)) apply_override(document, change, {}, none);
  OtherFiles files(file.parent_path());
  document = with_included(document, files, none);
  for (const std::string& change : set)
    if (!overrides_include(change)) apply_override(document, change, {}, none);
  restore_application_options(document, none);
  return document;
}

Value own_document(const fs::path& file, const std::vector<std::string>& set) {
  Value document = overridden_document(file, set);
  std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == kExploreKey; });
  return document;
}

void move_document(Value& document, const Scenario& scenario, const InputRecord& inputs, const fs::path& out) {
  const fs::path folder = fs::weakly_canonical(fs::absolute(out).parent_path());
  Value& groups = *document.find("agents");
  for (std::size_t i = 0; i < groups.items.size() && i < scenario.groups.size(); i++) {
    Value* written = program_path(groups.items[i]);
    const Value* program = scenario.groups[i].protocol.options.find("program");
    if (!written || !program || program->items.empty()) continue;
    const std::string path = fs::path(program->items.front().text).lexically_proximate(folder);
    *written = Value::scalar(path.find('/') == std::string::npos ? "./" + path : path, true);
  }

  for (const InputFile& file : inputs.files()) {
    if (file.kind == InputKind::yaml) continue;  // includes are part of the document
    for (Value::Entry& section : document.entries)
      for (const std::string& name : {file.name, file.path.string()})
        if (section.key != "title") rename_file(section.value, name, file.path.lexically_proximate(folder));
  }

  for (std::size_t i = 0; i < groups.items.size() && i < scenario.groups.size(); i++)
    move_application(groups.items[i], scenario.groups[i].protocol.options, folder);
}

std::vector<Value> faults_in(const Value& document) {
  const Value* written = document.find("faults");
  return written ? written->items : std::vector<Value>();
}

void expect_no_violation(Value& document, const std::string& check) {
  Value expect = accepted_warnings_of(document);
  Value checks = Value::map();
  checks.set(check, Value::scalar("untested"));
  if (check != kMistakeCheck) expect.set("checks", std::move(checks));

  // The key also tells a run that these faults need not act.
  const Value cause = Value::scalar("The run passes with this fault.", true);
  if (const std::size_t faults = faults_in(document).size(); faults > 0)
    expect.set("causes", Value::list(std::vector(faults, cause)));
  document.set("expect", std::move(expect));
}

void expect_failure(Value& document, const std::string& check, const std::string& detail,
                    const std::vector<std::vector<std::string>>& causes) {
  Value checks = Value::map();
  checks.set(check, Value::scalar("fail"));
  Value expect = accepted_warnings_of(document);
  expect.set("verdict", Value::scalar("fail"));
  expect.set("because", Value::scalar(detail, true));
  expect.set("checks", std::move(checks));

  Value texts = Value::list();
  for (const std::vector<std::string>& sentences : causes)
    texts.items.push_back(Value::scalar(join_text(sentences, " "), true));
  if (!causes.empty()) expect.set("causes", std::move(texts));

  document.set("expect", std::move(expect));
}

Value expect_pass(Value document) {
  // Faults that no longer trigger are a warning, and a repaired protocol may rightly decide nothing.
  std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == "strict"; });

  Value may_be_vacuous = Value::map();
  if (const Value* checks = document.find("checks"))
    for (const Value& check : checks->items)
      may_be_vacuous.set(check.is_map() ? check.entries.front().key : check.text, Value::scalar("untested"));

  Value& expect = *document.find("expect");
  std::erase_if(expect.entries, [](const Value::Entry& entry) {
    return entry.key != "verdict" && entry.key != "causes" && entry.key != "warnings";
  });
  expect.set("verdict", Value::scalar("pass"));
  if (!may_be_vacuous.entries.empty()) expect.set("checks", std::move(may_be_vacuous));
  if (!faults_in(document).empty()) expect.set("variations", Value::scalar(std::to_string(kKeptVariations)));
  return document;
}

void write_counterexample(const fs::path& file, const std::string& comment, const Value& document) {
  const std::string content = fmt::format("# {}\n{}", comment, write_yaml(document));
  try {
    write_file(file, content);
  } catch (const OutputError&) {
    fmt::print(stderr, "# This counterexample cannot be written to {}.\n{}\n", file.string(), content);
    throw;
  }
}

}  // namespace conclave
