#include "simulator/scenario/load.hpp"

#include <fmt/format.h>

#include "core/text/utf8.hpp"
#include "core/work/derived_end.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/override.hpp"
#include "simulator/scenario/document/replaced_stack.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/expect.hpp"
#include "simulator/scenario/expectations/known_results.hpp"
#include "simulator/scenario/faults/fault_period.hpp"
#include "simulator/scenario/faults/swarm.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/files/yaml_name_hint.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/groups/gossip_stacks.hpp"
#include "simulator/scenario/groups/messages_section.hpp"
#include "simulator/scenario/groups/overlay_section.hpp"
#include "simulator/scenario/groups/places.hpp"
#include "simulator/scenario/planned_times.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/scenario/scenario_text.hpp"
#include "simulator/scenario/schema/error_examples.hpp"
#include "simulator/scenario/schema/remedies.hpp"
#include "simulator/scenario/schema/removed_keys.hpp"
#include "simulator/scenario/schema/unused_settings.hpp"
#include "simulator/scenario/shadowed_components.hpp"

namespace conclave {

namespace {

/// Applies either the overrides of `include` or all others.
Value overridden(Value document, const Overrides& overrides, bool of_include, Diagnostics& diagnostics) {
  for (std::size_t i = 0; i < overrides.set.size(); i++)
    if (overrides_include(overrides.set[i]) == of_include)
      apply_override(document, overrides.set[i], {0, static_cast<std::uint32_t>(i + 1)}, diagnostics);
  if (overrides.seed && !of_include) document.set("seed", Value::scalar(std::to_string(*overrides.seed)));
  return document;
}

void fill_in(Draft& draft, const std::filesystem::path& file) {
  ScenarioSection& section = draft.section;
  Scenario& scenario = draft.scenario;
  scenario.file = file;
  scenario.name = file.stem().string();
  if (section.title.empty()) section.title = scenario.name;
  scenario.title = section.title;
  scenario.seed = section.seed;
  scenario.network = section.network;
  scenario.crypto = section.crypto;
  scenario.processors = section.processors;
  scenario.executor = section.executor;
  scenario.outages = section.outages;
  scenario.heal_at = section.heal_at;
  scenario.strict = section.strict.value_or(false);
  scenario.over_time = section.over_time;
  scenario.stop_at = section.stop_at;
  scenario.stop_after_work = section.stop_after_work;
  scenario.stop_early = section.stop_early && draft.document.find("stop_at") && !section.stop_after_work;
  scenario.results = section.results;
  // The module of applications follows the files that the scenario lists.
  if (section.python)
    std::copy_n(scenario.python.begin(), std::min(section.python->size(), scenario.python.size()),
                section.python->begin());
  // The groups can hold large tables, so they are moved and not copied.
  Value groups = std::exchange(section.agents.written, Value::list());
  scenario.resolved = ScenarioSection::params().write(&section);
  scenario.resolved.set("agents", std::move(groups));
  if (!draft.document.find("stop_at"))
    std::erase_if(scenario.resolved.entries, [](const Value::Entry& entry) { return entry.key == "stop_at"; });
  // An empty list of `sizes` is no part of the resolved scenario, because it would count as stated.
  if (Value* regions = scenario.resolved.find("platform")->find("regions"))
    std::erase_if(regions->entries,
                  [](const Value::Entry& entry) { return entry.key == "sizes" && entry.value.items.empty(); });
}

Scenario read_scenario(const Value& written, const std::filesystem::path& file, bool swarm, OtherFiles& files,
                       Diagnostics& diagnostics, std::vector<FileReading>& readings, AssumedValues assumed = {}) {
  Value document = with_declared_outage_periods(written, diagnostics);
  assumed.complete_document(document);
  Draft draft{.document = document, .files = files, .diagnostics = diagnostics, .assumed = std::move(assumed)};
  if (!read_python(draft)) return {};  // or else every name that the files declare would be reported as unknown
  drop_removed_keys(document, diagnostics);
  restore_application_options(document, diagnostics);
  ScenarioSection::params().read(document, &draft.section, diagnostics);
  if (!document.find("stop_at")) draft.section.stop_at = kNoStopAt;
  read_platform(draft);
  check_network(draft);
  read_agents(draft);
  draft.assumed.count_hosts(draft);
  read_places(draft);
  read_overlays(draft);
  check_gossip_stacks(draft);
  check_message_rules(draft);
  read_swarm(draft, swarm);
  read_faults(draft);
  check_groups(draft);
  check_times(draft);
  read_checks(draft);
  add_exception_check(draft);
  check_measure(draft);
  check_expect(draft);
  check_explore(draft);
  if (draft.roster_complete)
    for (const auto& check : draft.checks_of_components) check();
  fill_in(draft, file);
  Scenario& scenario = draft.scenario;
  note_shadowed_components(scenario, diagnostics);
  draft.assumed.report(diagnostics);
  if (diagnostics.empty()) check_derived_end(scenario, document, diagnostics);
  if (diagnostics.empty()) report_unused_settings(scenario, diagnostics);
  scenario.advisories.add(diagnostics.advisories());
  readings = draft.data.readings();
  return std::move(draft.scenario);
}

/// Groups are chosen for clients only after an error, because a valid scenario uses no default that names no group.
Scenario read_addressed(const Value& written, const std::filesystem::path& file, bool swarm, OtherFiles& files,
                        Diagnostics& diagnostics, std::vector<FileReading>& readings) {
  const Diagnostics of_document = diagnostics;
  Scenario scenario = read_scenario(written, file, swarm, files, diagnostics, readings);
  if (diagnostics.empty()) return scenario;
  Value addressed = written;
  AssumedValues assumed;
  if (!assumed.address_groups(addressed)) return scenario;
  diagnostics = of_document;
  return read_scenario(addressed, file, swarm, files, diagnostics, readings, std::move(assumed));
}

}  // namespace

Location place_of(const Value& map, std::string_view key) {
  const Value* value = map.find(key);
  return value ? value->at : map.at;
}

bool check_name(std::string_view name, std::string_view what, Location at, Diagnostics& diagnostics) {
  bool good = !name.empty() && is_letter(name[0]);
  for (const char c : name) good = good && (is_letter(c) || is_digit(c) || c == '_' || c == '-');
  if (!good)
    diagnostics.error(at, fmt::format("`{}` is not a name for a {}", name, what),
                      "a name is a letter, then letters, digits, `_` and `-`");
  return good;
}

Loaded load_scenario(const std::filesystem::path& file, const Overrides& overrides) {
  try {
    return load_scenario_text(*read_input(file, InputKind::yaml).text, file, overrides);
  } catch (const InputError& error) {
    std::error_code unknown;
    const std::string hint = std::filesystem::exists(file, unknown) ? "" : yaml_name_hint(file);
    return {std::nullopt, fmt::format("{}: error: {}{}\n", file.string(), error.problem(), hint), {}};
  }
}

ScenarioText::ScenarioText(std::string text, std::filesystem::path file)
    : text_(std::move(text)), file_(std::move(file)), document_(parse_scenario(text_, diagnostics_)) {}

Loaded ScenarioText::load(const Overrides& overrides) const {
  std::vector<FileReading> readings;
  return load(overrides, readings);
}

Loaded ScenarioText::load(const Overrides& overrides, std::vector<FileReading>& readings) const {
  const InputRecord read_once;
  const CachedLoad parsed_once;
  Diagnostics diagnostics = diagnostics_;
  std::optional<Diagnostics> with_examples;  // Only the text for people has them.
  Loaded loaded;
  if (document_) {
    if (document_->is_map()) {
      OtherFiles files(file_.parent_path());
      Value document = with_included(overridden(*document_, overrides, true, diagnostics), files, diagnostics);
      if (diagnostics.empty()) {  // or else much would seem to be missing
        document = overridden(std::move(document), overrides, false, diagnostics);
        loaded.scenario = read_addressed(document, file_, overrides.swarm, files, diagnostics, readings);
        const auto try_load = [&](const Value& edited, Diagnostics& errors) {
          OtherFiles named = files;
          std::vector<FileReading> unused;
          read_addressed(edited, file_, overrides.swarm, named, errors, unused);
        };
        if (!diagnostics.empty())
          diagnostics =
              with_task_time_remedies(with_key_remedies(diagnostics, document, ScenarioSection::params(), try_load),
                                      document, *loaded.scenario);
        for (const InputFile& file : read_once.files()) loaded.scenario->files_read.insert(file.path);
        if (!diagnostics.empty())
          with_examples = files.told(with_example_inputs(diagnostics, document, ScenarioSection::params(), try_load));
      }
      diagnostics = files.told(diagnostics);
    } else {
      params_detail::wrong_type(*document_, "a scenario: a map of sections", diagnostics);
    }
  }
  if (diagnostics.empty()) return loaded;
  const Diagnostics shown = with_typing_remedies(with_examples.value_or(diagnostics), text_);
  return {std::nullopt, shown.text(file_.string(), text_, overrides.set),
          with_typing_remedies(diagnostics, text_).all()};
}

Value ScenarioText::stated(const Overrides& overrides) const {
  Diagnostics none;
  OtherFiles files(file_.parent_path());
  Value document = with_included(overridden(document_.value_or(Value::map()), overrides, true, none), files, none);
  document = overridden(std::move(document), overrides, false, none);
  restore_application_options(document, none);
  return document;
}

Loaded load_scenario_text(std::string_view text, const std::filesystem::path& file, const Overrides& overrides) {
  return ScenarioText(std::string(text), file).load(overrides);
}

}  // namespace conclave
