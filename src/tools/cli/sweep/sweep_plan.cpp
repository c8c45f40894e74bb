// conclave sweep plan FILE: the points of a sweep, and how many runs they are. Runs nothing.

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/running/progress_tally.hpp"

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
  Json inputs = Json::array();
  for (const InputFile& file : campaign.inputs->files())
    inputs.push_back({{"path", file.path.string()}, {"hash", file.hash}});
  const Json plan{{"sweep", campaign.sweep.name},
                  {"scenario", campaign.sweep.scenario.string()},
                  {"campaign", campaign.plan.provenance.campaign()},
                  {"first_seed", campaign.plan.provenance.first_seed},
                  {"repetitions", campaign.sweep.repetitions},
                  {"repetitions_max", campaign.sweep.repetitions_max()},
                  {"runs_max", campaign.sweep.runs_max()},
                  {"inputs", std::move(inputs)},
                  {"points", std::move(points)}};
  fmt::print("{}\n", json_line(plan));
}

int execute(const SweepPlanCommand& command) {
  const auto campaign = open_campaign(command.file, SweepUse::run);
  if (!campaign) return kExitUsage;
  const Where where = points_chosen_by(command.where, campaign->plan);
  const auto validated = [&] {
    std::fflush(stdout);
    return has_valid_points(*campaign, where) ? kExitOk : kExitUsage;
  };
  if (command.json) return print_json(*campaign, where), validated();
  const Sweep& sweep = campaign->sweep;
  std::size_t points = 0;
  bool own_seeds = false;
  for (std::size_t i = 0; i < sweep.points.size(); i++) {
    if (!where.has(sweep.points[i], i)) continue;
    fmt::print("{:>6}  {}\n", i, sweep.points[i].text());
    points++;
    own_seeds = own_seeds || sweep.points[i].find(kSeedPath);
  }
  print_plan_notes(campaign->plan);
  if (sweep.limit) {
    fmt::print("{} points, of which the search tries some with {} each: {} runs at most\n", points,
               counted(sweep.repetitions, "repetition"), ProgressTally().total(campaign->plan, where).planned);
    return validated();
  }
  fmt::print("{}, {} {} each from {}: {}{}\n", counted(points, "point"), sweep.until ? "at most" : "of",
             counted(sweep.repetitions_max(), "repetition"),
             own_seeds ? "the point's seed" : fmt::format("seed {}", campaign->plan.provenance.first_seed),
             counted(points * sweep.repetitions_max(), "run"), sweep.until ? " at most" : "");
  return validated();
}

}  // namespace

void add_sweep_plan(const Command& sweep) {
  auto command = std::make_shared<SweepPlanCommand>();
  const Command plan =
      sweep.add("plan", "list the points of a sweep and validate them and its metrics, without running");
  plan.option("FILE", command->file, "the sweep file").shipped().required();
  plan.option("--where", command->where, "select points, for example 'count >= 7 and latency = 1ms'");
  plan.flag("--json", command->json, "print one JSON object, with the input files and the campaign's hash");
  plan.examples(
      "conclave sweep plan loss.yaml                        list all points\n"
      "conclave sweep plan loss.yaml --where 'count >= 5'   list some of them");
  plan.runs([command] { return execute(*command); });
}

}  // namespace conclave
