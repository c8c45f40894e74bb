// conclave sweep plan FILE: the points of a sweep, and how many runs they are. Runs nothing.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/json.hpp"
#include "sweep/sweep_campaign.hpp"
#include "sweep/where.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

struct SweepPlanCommand {
  std::string file;
  std::string where;
  bool json = false;
};

void print_json(const Campaign& campaign, const Where& where) {
  Json points = Json::array();
  for (std::size_t i = 0; i < campaign.sweep.points.size(); i++) {
    const Point& point = campaign.sweep.points[i];
    if (!where.has(point, i)) continue;
    Json parameters = Json::object();
    for (const Point::Parameter& parameter : point.parameters) parameters[parameter.path] = parameter.value;
    points.push_back({{"point", i}, {"parameters", std::move(parameters)}});
  }
  const Json plan{{"sweep", campaign.sweep.name},
                  {"scenario", campaign.sweep.scenario.string()},
                  {"first_seed", campaign.seed(0)},
                  {"repetitions", campaign.sweep.repetitions},
                  {"repetitions_max", campaign.sweep.repetitions_max()},
                  {"runs_max", campaign.sweep.runs_max()},
                  {"points", std::move(points)}};
  fmt::print("{}\n", json_line(plan));
}

int execute(const SweepPlanCommand& command) {
  const auto campaign = load_campaign(command.file);
  if (!campaign) return kExitUsage;
  const Where where = chosen_by(command.where, campaign->sweep.paths);
  if (command.json) return print_json(*campaign, where), kExitOk;
  for (std::size_t i = 0; i < campaign->sweep.points.size(); i++)
    if (where.has(campaign->sweep.points[i], i)) fmt::print("{:>6}  {}\n", i, campaign->sweep.points[i].text());
  const Sweep& sweep = campaign->sweep;
  fmt::print("{} points, {} {} repetitions each from seed {}: {} runs{}\n", sweep.points.size(),
             sweep.until ? "at most" : "of", sweep.repetitions_max(), campaign->seed(0), sweep.runs_max(),
             sweep.until ? " at most" : "");
  return kExitOk;
}

}  // namespace

void add_sweep_plan(const Command& sweep) {
  auto command = std::make_shared<SweepPlanCommand>();
  const Command plan = sweep.add("plan", "list the points of a sweep");
  plan.option("FILE", command->file, "sweep in YAML").shipped().required();
  plan.option("--where", command->where, "only points such as 'count >= 7 and latency = 1ms'");
  plan.flag("--json", command->json, "print one JSON object");
  plan.runs([command] { return execute(*command); });
}

}  // namespace conclave
