// conclave sweep: many runs of one scenario over a design of its parameters.

#include "cli/sweep/sweep.hpp"

#include "cli/commands.hpp"
#include "core/user_error.hpp"

namespace conclave {

void add_sweep(const Command& app) {
  const Command sweep = app.add("sweep", "many runs of a scenario over a design of its parameters");
  sweep.asks_for_command();
  add_sweep_plan(sweep);
  add_sweep_run(sweep);
  add_sweep_status(sweep);
  add_sweep_export(sweep);
  add_sweep_merge(sweep);
  add_sweep_submit(sweep);
  add_sweep_cancel(sweep);
}

Where chosen_by(const std::string& written, const std::vector<std::string>& paths) {
  if (written.empty()) return {};
  std::string problem;
  std::optional<Where> where = Where::parse(written, paths, problem);
  if (!where) throw UserError("--where: " + problem);
  return *std::move(where);
}

}  // namespace conclave
