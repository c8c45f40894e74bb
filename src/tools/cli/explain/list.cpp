// conclave list [KIND]: the components that a scenario can name; all, or those of one kind or family.

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/explain/component_text.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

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

std::vector<std::string> kinds_and_families() {
  std::vector<std::string> names = component_kinds();
  for (std::string& family : family_names()) names.push_back(std::move(family));
  return names;
}

int list(const std::string& wanted, bool json) {
  const std::string family = family_named(wanted);
  std::vector<ComponentInfo> rows = components_in_order(family);
  if (family.empty() && !wanted.empty()) {
    // `list protocols` is understood too.
    const std::string kind = wanted.ends_with('s') ? wanted.substr(0, wanted.size() - 1) : wanted;
    if (std::ranges::count(component_kinds(), kind) == 0) {
      const std::string near = nearest(wanted, kinds_and_families());
      fmt::print(stderr, "conclave: error: unknown kind `{}`\n      = {}\n", wanted,
                 near.empty() ? fmt::format("{}; or a family: {}", suggestion(wanted, component_kinds()),
                                            join_text(family_names(), ", "))
                              : fmt::format("did you mean `{}`?", near));
      return kExitUsage;
    }
    std::erase_if(rows, [&kind](const ComponentInfo& row) { return row.kind != kind; });
  }
  if (!json && !family_description(family).empty()) fmt::print("{}\n\n", paragraph(family_description(family)));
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
              "criterion, context, scheduler or job_model; or a family, such as auction (default: all)")
      .such_as(kinds_and_families);
  command.flag("--json", wanted->json, "print one JSON array");
  command.option("--python", wanted->python, "also list the components of these Python files").of("FILE");
  command.examples("conclave list protocol\nconclave list auction\nconclave list checker --json");
  command.runs([wanted] {
    import_python_files(wanted->python);
    return list(wanted->kind, wanted->json);
  });
}

}  // namespace conclave
