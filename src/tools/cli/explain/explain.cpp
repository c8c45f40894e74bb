// conclave explain NAME: what a component, a section of the scenario or one of its keys means and takes. With `--all`
// or
// `--reference` it prints Markdown (reference.hpp).

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "core/component.hpp"
#include "core/main_figures.hpp"
#include "core/record.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/setting_scope.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/text/utf8.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/expectations/advisory_kinds.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/explain/component_text.hpp"
#include "tools/cli/explain/everyday_terms.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/cli/explain/metric_text.hpp"
#include "tools/cli/explain/option_defaults.hpp"
#include "tools/cli/explain/option_paths.hpp"
#include "tools/cli/explain/reference.hpp"
#include "tools/cli/explain/result_topics.hpp"
#include "tools/cli/new/starters.hpp"
#include "tools/cli/style.hpp"
#include "tools/report/record_fields.hpp"
#include "tools/sweep/design/blocks.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "words/delivery/contracts.hpp"

namespace conclave {

namespace {

using Param = ParamTable::Param;

/// Not a component: the matrix of what delivery layers promise.
constexpr const char* kContracts = "contracts";
/// Nor this: what a sweep can keep of a run.
constexpr const char* kMetrics = "metrics";
constexpr const char* kMainFigures = "main_figures";
constexpr const char* kRecordKinds = "record_kinds";
constexpr const char* kAdvisoriesPart = "advisories";

/// "duration, default 500ms, at most 1s".
std::string facts(const Param& param) {
  std::string out = param.type;
  if (param.required) {
    out += ", required";
  } else {
    out += default_text(param).empty() ? ", optional" : ", " + default_text(param);
  }
  if (!param.limits.empty()) out += ", " + param.limits;
  return out;
}

void print_param(const Param& param, const Style& style) {
  fmt::print("  {}  {}\n      {}\n", style.bold(param.name), style.dim(facts(param)), param.meaning);
  if (!param.condition.empty()) fmt::print("      only if {}\n", condition_text(param));
  if (param.may_differ) fmt::print("      may differ within a group, by `per_agent`\n");
  if (param.section) fmt::print("      {}\n", style.dim(fmt::format("see `conclave explain {}`", param.name)));
}

void print_table(const ParamTable& table, const Style& style) {
  for (const Param& param : table.params()) print_param(param, style);
  if (table.params().empty()) fmt::print("  {}\n", style.dim("no options"));
}

void print_component(const ComponentInfo& component, const Style& style) {
  if (!component.about.empty()) fmt::print("{}\n\n", paragraph(component.about));
  const auto traits = trait_texts(component);
  for (const auto& [label, text] : traits) fmt::print("  {} {}\n", style.dim(fmt::format("{}:", label)), text);
  if (!traits.empty()) fmt::print("\n");
  const bool link = component.kind == LinkKind::kName;
  if (!link || !component.params->params().empty()) print_table(*component.params, style);
  if (link) {
    fmt::print("{}  {}\n", component.params->params().empty() ? "" : "\n", style.dim("keys of every link fault:"));
    print_table(LinkFaultSection::params(), style);
  }
  if (!component.example.empty()) fmt::print("\n  {}\n  {}\n", style.dim("example:"), component.example);
}

void print_input(const std::string& input, const Style& style) {
  if (!input.empty()) fmt::print("\n  {}\n", style.dim("a complete input:"));
  std::istringstream lines(input);
  for (std::string line; std::getline(lines, line);) fmt::print("    {}\n", line);
}

void print_platforms(const Style& style) {
  fmt::print("\n  {}\n", style.dim("shipped platforms, for `platform: { file: NAME }`:"));
  for (const std::string& name : shipped_platforms()) fmt::print("  - {}\n", name);
}

void print_family(const std::string& family, const Style& style) {
  if (!family_description(family).empty()) fmt::print("{}\n\n", paragraph(family_description(family)));
  const std::vector<ComponentInfo> components = components_in_order(family);
  for (const std::string& kind : component_kinds()) {
    std::vector<std::string_view> names;
    for (const ComponentInfo& component : components)
      if (component.kind == kind) names.push_back(component.name);
    if (!names.empty()) fmt::print("{}\n", paragraph(fmt::format("{}: {}", style.bold(kind), join_text(names, ", "))));
  }
  fmt::print("\n  {}\n", style.dim(fmt::format("`conclave list {}` summarises each of them", family)));
  const std::string starter = starter_text(family);
  print_input(starter.empty() && family == "any" ? example_input(FaultSection::params(), "faults") : starter, style);
  print_platforms(style);
}

void print_topic(const ResultTopic& topic) {
  fmt::print("{}\n\n", paragraph(topic.answer));
  for (const std::string_view key : topic.keys) fmt::print("  {}\n", topic.path_of(key));
}

/// Those of scenarios, then those of sweep files.
std::vector<SectionInfo> known_sections() {
  std::vector<SectionInfo> all = all_sections();
  all.push_back({"sweep", "keys of a sweep file, which runs one scenario over many parameter values (docs/sweeps.md)",
                 &sweep_params()});
  for (const Param& param : sweep_params().params())
    if (param.section) all.push_back({param.name, "in a sweep file, " + param.meaning, param.section});
  all.push_back({"axis", "in a sweep file, the `x` or a `y` of a figure", &AxisSection::params()});
  return all;
}

using PrintTitle = std::function<void(const std::string&)>;

void print_sections_named(const std::string& name, const PrintTitle& title, const Style& style) {
  for (const SectionInfo& section : known_sections()) {
    if (section.name != name) continue;
    title("section: " + section.meaning);
    print_table(*section.params, style);
    const bool is_axis = section.params == &AxisSection::params();
    print_input(is_axis ? example_input(FigureSection::params(), "y") : example_input(*section.params, name), style);
    if (section.params == &PlatformSection::params() || section.params == &ScenarioSection::params())
      print_platforms(style);
  }
}

/// Returns the section's name. If other sections have it too, the component that has this one precedes it.
std::string distinct_section_name(const SectionInfo& section) {
  if (std::ranges::count(known_sections(), section.name, &SectionInfo::name) == 1) return section.name;
  for (const ComponentInfo& component : all_components())
    for (const Param& param : component.params->params())
      if (param.section == section.params && param.name == section.name)
        return fmt::format("{}.{}", component.name, section.name);
  return section.name;
}

/// Keys that only take a text come last, because most of them are the titles of an imported table's columns.
void print_keys_named(const std::string& name, const PrintTitle& title, const Style& style) {
  for (const bool texts : {false, true})
    for (const SectionInfo& section : known_sections())
      for (const Param& param : section.params->params()) {
        if (param.name != name || param.section || (param.type == "text") != texts) continue;
        title(fmt::format("key of `{}`", distinct_section_name(section)));
        print_param(param, style);
        if (section.params == &ScenarioSection::params() || section.params == &sweep_params())
          print_input(example_input(*section.params, section.name, name), style);
      }
}

/// If the name has another meaning too, many options are only listed, and sections have been printed already.
void print_options_named(const std::string& name, bool has_other_meaning, const PrintTitle& title, const Style& style) {
  constexpr std::size_t kDescribedMax = 3;
  std::vector<std::pair<const ComponentInfo*, const Param*>> options;
  for (const ComponentInfo& component : all_components())
    for (const Param& param : component.params->params())
      if (param.name == name && !(has_other_meaning && param.section)) options.emplace_back(&component, &param);

  if (has_other_meaning && options.size() > kDescribedMax) {
    std::vector<std::string> paths;
    paths.reserve(options.size());
    for (const auto& [component, param] : options) paths.push_back(fmt::format("{}.{}", component->name, name));
    title("option of components, which `conclave explain PATH` describes");
    return fmt::print("{}\n", paragraph(join_text(paths, ", ")));
  }

  for (const auto& [component, param] : options) {
    title(fmt::format("option of the {} `{}`", component->kind, component->name));
    print_param(*param, style);
  }
}

/// The names in a run's summary that are neither components nor options. Spaces can stand for underscores.
void print_summary_terms(const std::string& name, const PrintTitle& title) {
  std::string key = name;
  std::ranges::replace(key, ' ', '_');
  if (const std::string figures = main_figures_text(key == kMainFigures ? "" : name);
      !figures.empty() && !name.empty()) {
    title(key == kMainFigures ? "the results that runs, tests, sweeps and reports compare" : "main figure");
    fmt::print("{}", figures);
  }
  if (const std::string outcome = outcome_of_work(key); !outcome.empty()) {
    title(fmt::format("kind of work of the outcome `{}`", outcome));
    fmt::print("{}\n", work_kind_text(key));
    for (const MainFigure& figure : figures_of_work(key)) fmt::print("  {:<50} {}\n", figure.path, figure.label);
  }
  for (const AdvisoryKind& kind : advisory_kinds()) {
    if (kind.name != key && kind.name != key + "_check") continue;
    title(fmt::format("kind of {}", kind.level_text()));
    fmt::print("{}\n", paragraph(kind.description()));
  }
}

void print_options_at(const std::string& path, const PrintTitle& title, const Style& style) {
  for (const auto& [owner, param] : options_at(keys_of_option_path(path), known_sections())) {
    title(owner);
    param->section ? print_table(*param->section, style) : print_param(*param, style);
  }
}

/// A choice of an option.
void print_values_named(const std::string& name, const PrintTitle& title, const Style& style) {
  for (const ComponentInfo& component : all_components())
    for (const Param& param : component.params->params()) {
      if (param.type == name || ("| " + param.type + " |").find("| " + name + " |") == std::string::npos) continue;
      title(fmt::format("value of an option of the {} `{}`", component.kind, component.name));
      print_param(param, style);
    }
}

/// Prints everything that has this name; false if nothing has.
bool explain_name(const std::string& name) {
  const Style style(colour_allowed(stdout));
  bool found = false;
  const auto title = [&](const std::string& what) {
    fmt::print("{}{}, {}\n\n", found ? "\n" : "", style.bold(name), what);
    found = true;
  };
  if (const std::string family = family_named(name); !family.empty()) {
    title("family of components");
    print_family(family, style);
  }
  for (const ComponentInfo& component : all_components()) {
    if (component.name != name) continue;
    title(fmt::format("{} ({}): {}", component.kind, component.family, component.summary));
    print_component(component, style);
  }
  if (name == kRecordKinds) {
    title("the kinds of messages and events; `conclave explain KIND` lists the fields of one");
    fmt::print("{}\n", paragraph(join_text(record_type_names(), ", ")));
  }
  if (name == kMetrics) {
    title("metrics of a run, for use in sweeps and `expect`");
    fmt::print("{}", metric_overview());
  }
  for (const BlockKind& kind : block_kinds()) {
    if (kind.name != name) continue;
    title(fmt::format("design of a sweep: {}", kind.points));
    fmt::print("  - {}: {}\n", kind.name, kind.example);
  }
  print_sections_named(name, title, style);
  print_keys_named(name, title, style);
  if (name.find('.') != name.npos) print_options_at(name, title, style);
  const std::string metrics = name == kMetrics ? "" : metrics_named(name, !found);
  print_options_named(name, found, title, style);
  if (!found && name.find('.') == name.npos) print_options_at(name, title, style);
  print_summary_terms(name, title);
  for (const ResultTopic* topic : result_topics_named(name)) {
    const std::string owner = topic->outcome.empty() ? "every family" : fmt::format("the family {}", topic->outcome);
    title(fmt::format("result of {}: {}", owner, topic->terms.front()));
    print_topic(*topic);
  }
  // A metric can match by a mere word of its meaning, which must not hide the value of an option.
  if (!found) print_values_named(name, title, style);
  if (!metrics.empty()) {
    title("metric of a run");
    fmt::print("{}", metrics);
  }
  if (const RecordType* type = find_record_type(name)) {
    title("kind of message or event, with these fields in the trace");
    fmt::print("{}", record_fields_text(*type));
  }
  return found;
}

std::vector<std::string> all_names() {
  std::set<std::string> names{kContracts, kMetrics, kMainFigures, kRecordKinds};
  for (std::string& kind : record_type_names()) names.insert(std::move(kind));
  for (const AdvisoryKind& kind : advisory_kinds()) names.emplace(kind.name);
  for (const MainFigure& figure : all_main_figures()) names.insert(figure.name);
  for (std::string& family : family_names()) names.insert(std::move(family));
  for (const MetricInfo& metric : all_metrics()) names.insert(metric.path);
  for (const BlockKind& kind : block_kinds()) names.emplace(kind.name);
  // With underscores, a suggested or completed term needs no quotes.
  const auto add_term = [&names](std::string_view words) {
    std::string term(words);
    std::ranges::replace(term, ' ', '_');
    names.insert(std::move(term));
  };
  for (const ResultTopic& topic : result_topics()) add_term(topic.terms.front());
  for (const EverydayTerm& term : everyday_terms()) add_term(term.spellings.front());
  for (const ComponentInfo& component : all_components()) names.emplace(component.name);
  for (const SectionInfo& section : known_sections()) {
    names.insert(section.name);
    for (const std::string& key : section.params->names()) names.insert(key);
  }
  return {names.begin(), names.end()};
}

/// The path with the nearest key of the component or section that it ends in, or else the nearest of all names.
std::string nearest_explained_name(const std::string& name) {
  const std::vector<std::string> keys = keys_of_option_path(name);
  std::vector<std::string> options;
  const auto add = [&](std::string_view owner, const ParamTable& table) {
    if (keys.size() > 1 && owner == keys[keys.size() - 2])
      for (const std::string& option : table.names()) options.push_back(option);
  };
  for (const ComponentInfo& component : all_components()) add(component.name, *component.params);
  for (const SectionInfo& section : known_sections()) add(section.name, *section.params);

  const std::string option = options.empty() ? "" : nearest(keys.back(), options);
  if (option.empty()) return nearest(name, all_names());

  // If the option is spelled correctly, then the start of the path is what is unknown.
  if (option == keys.back()) return fmt::format("{}.{}", keys[keys.size() - 2], option);
  return name.substr(0, name.rfind('.') + 1) + option;
}

/// False if the name is no such term.
bool explain_everyday_term(const std::string& name) {
  const EverydayTerm* term = everyday_term_named(name);
  if (!term) return false;
  fmt::print("{}, common term\n\n{}\n", Style(colour_allowed(stdout)).bold(name), paragraph(term->answer));
  if (!term->same_as.empty() || !result_topics_named(name).empty()) fmt::print("\n");
  return term->same_as.empty() || explain_name(std::string(term->same_as));
}

/// The names whose own words or description contain every word of `wanted`. Matches in the name alone come first.
std::vector<std::string> names_described_by(const std::string& wanted) {
  const auto words_in = [](std::string_view text) {
    std::string words = fmt::format(" {} ", as_topic_term(text));
    std::ranges::replace_if(
        words, [](char letter) { return !is_letter(letter) && !is_digit(letter); }, ' ');
    return words;
  };
  std::vector<std::string> words, by_name, by_description;
  std::istringstream stream(words_in(wanted));
  for (std::string word; stream >> word;) words.push_back(fmt::format(" {} ", word));
  if (words.empty()) return {};
  const auto has_all = [&](const std::string& text) {
    return std::ranges::all_of(words, [&](const std::string& word) { return text.find(word) != std::string::npos; });
  };
  const auto consider = [&](const std::string& name, std::string_view description) {
    if (has_all(words_in(name.substr(name.rfind('.') + 1))))
      by_name.push_back(name);
    else if (has_all(words_in(name) + words_in(description)))
      by_description.push_back(name);
  };
  const auto consider_options = [&](std::string_view owner, const ParamTable& table) {
    if (has_all(words_in(owner))) return;  // The owner itself is listed.
    for (const Param& param : table.params())
      consider(&table == &ScenarioSection::params() ? param.name : fmt::format("{}.{}", owner, param.name),
               param.meaning);
  };
  for (const ComponentInfo& component : all_components())
    consider(std::string(component.name), fmt::format("{} {}", component.summary, component.about));
  for (const SectionInfo& section : known_sections()) consider_options(section.name, *section.params);
  for (const ComponentInfo& component : all_components()) consider_options(component.name, *component.params);
  by_name.insert(by_name.end(), by_description.begin(), by_description.end());
  return by_name;
}

void report_unknown_name(const std::string& name) {
  constexpr std::size_t kListedMax = 8;
  fmt::print(stderr, "conclave: error: unknown name `{}`\n", name);
  std::string near = nearest_explained_name(name);
  std::vector<std::string> described = names_described_by(name);
  if (near.empty() && described.size() == 1) near = described.front();
  if (!near.empty()) fmt::print(stderr, "      = did you mean `{}`?\n", near);
  if (near.empty() && described.empty()) fmt::print(stderr, "      = see `conclave list`\n");
  std::erase(described, near);
  if (described.empty()) return;
  const std::string more =
      described.size() > kListedMax ? fmt::format(" and {} more", described.size() - kListedMax) : "";
  described.resize(std::min(described.size(), kListedMax));
  fmt::print(stderr, "      = it occurs in the name or description of: {}{}\n", join_text(described, ", "), more);
}

int explain(const std::string& name) {
  if (name == kContracts) {
    fmt::print("{}", contracts_text());
    return kExitOk;
  }
  const bool is_term = explain_everyday_term(name);
  if (explain_name(name) || is_term) return kExitOk;
  // Such as `faults[2]`, `agents.replica` or `agents.replica.pbft`.
  const std::vector<std::string> keys = keys_of_option_path(name);
  const bool names_entry = !keys.empty() && std::ranges::count(ScenarioSection::params().names(), keys.front()) > 0 &&
                           (keys.size() == 1 || (keys.size() == 2 && std::ranges::count(all_components(), keys[1],
                                                                                        &ComponentInfo::name) > 0));
  if (names_entry && explain_name(keys.back())) return kExitOk;
  report_unknown_name(name);
  return kExitUsage;
}

/// Prints the components of that name or family; all of them for an empty name.
int explain_as_json(const std::string& name) {
  const std::string family = family_named(name);
  nlohmann::ordered_json found = nlohmann::ordered_json::array();
  std::vector<std::string> names = family_names();
  for (const ComponentInfo& component : all_components()) {
    names.emplace_back(component.name);
    if (name.empty() || component.name == name || component.family == family)
      found.push_back(component_value(component));
  }
  if (found.empty()) {
    const std::string near = nearest(name, names);
    throw UserError(fmt::format("--json describes components and families, and `{}` is neither\n      = {}", name,
                                near.empty() ? "see `conclave list`, or `conclave schema` for the keys of a scenario"
                                             : fmt::format("did you mean `{}`?", near)));
  }
  fmt::print("{}\n", json_line(found));
  return kExitOk;
}

}  // namespace

void add_explain(const Command& app) {
  auto name = std::make_shared<std::string>("scenario");
  auto all = std::make_shared<bool>(false);
  auto json = std::make_shared<bool>(false);
  auto part = std::make_shared<std::string>();
  auto python = std::make_shared<std::vector<std::string>>();
  const Command command =
      app.add("explain", "describe a component, a family, an option, a metric, or a kind of warning");
  command
      .option(
          "NAME", *name,
          "name to describe, such as pbft, auction, network, stop_at, sweep, metrics or contracts (default: scenario)")
      .such_as(all_names);
  command.flag("--all", *all, "print the whole scenario reference, in Markdown");
  command.flag("--json", *json, "print a component, a family, or with --all every component as one JSON array");
  command
      .option("--reference", *part,
              "print one part of the reference, in Markdown: scenario, any, a family, results, or advisories")
      .of("PART")
      .such_as(reference_parts);
  command.option("--python", *python, "also know the components of these Python files").of("FILE");
  command.examples(R"(conclave explain pbft                       the options of a component
conclave explain platform.star.latency      an option, by the path that a run prints
conclave explain incomplete_work            a kind of warning or note
conclave explain contract_ended             the fields of a message or event; record_kinds lists all
conclave explain metrics                    the numbers in results
conclave explain 'winning bid'              where the results answer a question
conclave explain --reference consensus      a page of the reference)");
  command.runs([name, all, json, part, python] {
    if (*name == kPythonApplication) python->push_back(application_module().string());
    import_python_files(*python);
    if (*json && !part->empty()) throw UserError("--reference prints Markdown, so it cannot be combined with --json");
    if (*json) return explain_as_json(*all ? "" : *name);
    if (!*all && part->empty()) return explain(*name);
    fmt::print("{}", part->empty()              ? whole_reference()
                     : *part == kAdvisoriesPart ? advisory_kinds_reference()
                                                : reference_part(*part));
    return kExitOk;
  });
}

}  // namespace conclave
