// conclave list [KIND]: the components that a scenario can name.

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "scenario/python_files.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/bidding_strategy.hpp"
#include "words/auction/rules.hpp"
#include "words/consensus/data_context.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

namespace {

constexpr std::array kKinds = {ProtocolKind::kName, LayerKind::kName,     BehaviourKind::kName,   LinkKind::kName,
                               CheckerKind::kName,  OutcomeKind::kName,   ScoringKind::kName,     MechanismKind::kName,
                               StrategyKind::kName, CriterionKind::kName, DataContextKind::kName, SchedulerKind::kName};

void print_table(const std::vector<ComponentInfo>& rows) {
  const Style style(colour_allowed(stdout));
  std::size_t name_width = 4, family_width = 6;
  for (const ComponentInfo& row : rows) {
    name_width = std::max(name_width, row.name.size());
    family_width = std::max(family_width, row.family.size());
  }
  const auto line = [&](std::string_view kind, std::string_view name, std::string_view family) {
    return fmt::format("{:<9}  {:<{}}  {:<{}}  ", kind, name, name_width, family, family_width);
  };
  fmt::print("{}\n", style.dim(line("kind", "name", "family") + "summary"));
  for (const ComponentInfo& row : rows) fmt::print("{}{}\n", line(row.kind, row.name, row.family), row.summary);
}

void print_json(const std::vector<ComponentInfo>& rows) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const ComponentInfo& row : rows)
    list.push_back({{"kind", row.kind}, {"name", row.name}, {"family", row.family}, {"summary", row.summary}});
  fmt::print("{}\n", json_line(list));
}

int list(const std::string& wanted, bool json) {
  // `list protocols` is understood too.
  const std::string kind = wanted.ends_with('s') ? wanted.substr(0, wanted.size() - 1) : wanted;
  if (!kind.empty() && std::find(kKinds.begin(), kKinds.end(), kind) == kKinds.end()) {
    fmt::print(stderr, "conclave: error: unknown kind `{}`\n      = {}\n", wanted,
               suggestion(wanted, {kKinds.begin(), kKinds.end()}));
    return kExitUsage;
  }
  std::vector<ComponentInfo> rows;
  for (const std::string_view each : kKinds)
    for (const ComponentInfo& component : all_components())
      if (component.kind == each && (kind.empty() || kind == each)) rows.push_back(component);
  json ? print_json(rows) : print_table(rows);
  return kExitOk;
}

}  // namespace

void add_list(const Command& app) {
  struct ListCommand {
    std::string kind;
    bool json = false;
    std::vector<std::string> python;
  };
  auto wanted = std::make_shared<ListCommand>();
  const Command command = app.add("list", "list the available components");
  command
      .option("KIND", wanted->kind,
              "kind of component: protocol, layer, behaviour, link, checker, outcome, scoring, mechanism, strategy, "
              "criterion, context or scheduler "
              "(default: all)")
      .such_as([] { return std::vector<std::string>(kKinds.begin(), kKinds.end()); });
  command.flag("--json", wanted->json, "print one JSON array");
  command.option("--python", wanted->python, "also list the components of these Python files").of("FILE");
  command.examples("conclave list protocol\nconclave list checker --json");
  command.runs([wanted] {
    import_python_files(wanted->python);
    return list(wanted->kind, wanted->json);
  });
}

}  // namespace conclave
