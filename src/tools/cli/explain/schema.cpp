// conclave schema: for editors, which then complete and check scenarios while they are written.

#include "simulator/scenario/schema/schema.hpp"

#include <fmt/format.h>

#include <memory>

#include "tools/cli/commands.hpp"
#include "tools/cli/explain/option_defaults.hpp"
#include "tools/sweep/design/design.hpp"

namespace conclave {

void add_schema(const Command& app) {
  auto of_sweeps = std::make_shared<bool>(false);
  const Command command = app.add("schema", "print the JSON Schema of scenarios, for editors");
  command.flag("--sweep", *of_sweeps, "that of sweep files instead");
  command.examples("conclave schema > scenario.schema.json\nconclave schema --sweep > sweep.schema.json");
  command.runs([of_sweeps] {
    fmt::print("{}\n", *of_sweeps ? sweep_schema() : scenario_schema(default_text));
    return kExitOk;
  });
}

}  // namespace conclave
