#include "protocols/auction/cbba/options.hpp"

#include <algorithm>

#include "core/estimates/protocol_growth.hpp"
#include "core/overlay.hpp"
#include "protocols/auction/cbba/graph.hpp"
#include "protocols/auction/cbba/horizon.hpp"
#include "protocols/auction/cbba/witnesses.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/messages.hpp"

namespace conclave {

namespace {

/// For a workload, a board is taken to list twice the tasks that the group can hold.
MessageEstimate table_size(const CbbaOptions& options, const Deployment& deployment) {
  const AgentRange group = deployment.group.agents;
  if (!options.continuous(deployment)) {
    BundleTable table;
    table.bids.resize(options.tasks.count);
    table.winners.resize(options.tasks.count);
    table.heard.resize(group.count);
    if (options.quorum && estimated_graph(options.neighbours, deployment).diameter > 1)
      table.receipts = BundleWitnesses(group.count, 0).receipts();
    return {.bytes = table.encode().wire_bytes()};
  }

  const std::uint64_t arriving =
      std::min(deployment.estimate.of(group).requests, 2 * std::uint64_t{options.capacity} * group.count);
  const std::size_t tasks = std::min<std::uint64_t>(options.tasks.count + arriving, kBundleTasksMax);

  BundleBoard board;
  board.tasks.resize(tasks);
  board.bids.resize(tasks);
  board.winners.resize(tasks);
  board.claims.resize(tasks);
  board.heard.resize(group.count);
  board.issued.resize(group.count);
  if (options.quorum) board.receipts = BundleWitnesses(group.count, 0).receipts();
  return {.bytes = board.encode().wire_bytes()};
}

void warn_of_overlay(const Deployment& deployment, Derivation& derivation) {
  const Overlay* overlay = overlay_of(deployment.roster, deployment.group.agents.first);
  if (overlay && overlay->size() != deployment.group.agents.count)
    derivation.warn("tasks", "are shared only within this group, so the overlay's edges to other groups are unused");
}

void derive_failure_detection(CbbaOptions& options, const Deployment& deployment, Derivation& derivation) {
  const AgentRange group = deployment.group.agents;
  derivation.at_least("heartbeat", options.heartbeat, repeated(options.round, 10));

  const Duration beat = std::max(options.heartbeat, options.round);
  const Duration crossing =
      repeated(beat + options.board_delay(deployment), estimated_graph(options.neighbours, deployment).diameter);
  const Duration repair = deployment.estimate.between(group, group).repair();
  derivation.at_least("silence", options.silence, repeated(beat, 24) + repeated(crossing, 6) + repeated(repair, 32),
                      repeated(crossing + beat, 2), "news must cross the graph within half of it");
}

}  // namespace

const ParamTable& CbbaOptions::params() {
  using Options = CbbaOptions;
  static const auto table =
      Params<Options>()
          .add("tasks", &Options::tasks,
               "the tasks that all agents know at the start: their number, or a list. Each request of a workload "
               "adds a task, with the rows of the list in turn")
          .add("capacity", &Options::capacity,
               "maximum number of tasks for one agent; with a workload or `reallocate`, of unfinished tasks",
               {.least = 1})
          .add("value", &Options::value, "the value of a task")
          .add("cost_least", &Options::cost_least, "minimum of a task's cost, which is sampled for each agent")
          .only_if("costs is not given")
          .add("cost_most", &Options::cost_most, "maximum of a task's cost")
          .only_if("costs is not given")
          .add("members", &Options::members, "individual properties: one row for each agent of the group")
          .add("costs", &Options::costs, std::string(kCostsMeaning))
          .add("operations", &Options::operations, "work of a task on its agent's host, for example `2Gf`")
          .add("travel", &Options::travel,
               "none: no travel; shuttle: return home after each task; tour: travel from task to task")
          .add("crossing", &Options::given_crossing,
               "travel time per unit of distance. By default 10s for the longer side of the group's `places`; without "
               "those, random homes and tasks lie in the unit square")
          .only_if("travel is not none")
          .add("half_life", &Options::half_life,
               "a task that is reached this much later is worth half; the work of earlier tasks delays it too. By "
               "default longer if a winning bid could otherwise round to 0",
               {.least = Duration(1)})
          .only_if("travel is not none")
          .add("speed", &Options::speed,
               "the speed with which an agent estimates its work; by default the speed that its host guarantees",
               {.least = ComputeSpeed{1}})
          .only_if("travel is not none")
          .add("neighbours", &Options::neighbours,
               "communication graph: all to all, or each agent with its two neighbours in a ring; an `overlay` "
               "replaces it")
          .only_if("overlay is not given")
          .add("round", &Options::round,
               "time between two tables. By default at least twice the time to send a table to all neighbours or "
               "to process theirs, and at least a quarter of the one-way delay",
               {.least = Duration(1)})
          .derived()
          .add("pace", &Options::pace,
               "delay a table until the previous one has left the link; false lets tables pile up")
          .add("quiet", &Options::quiet,
               "rounds without a change after which an agent takes its bundle as agreed. By default twice the "
               "diameter plus two, each as long as the slowest table took to arrive")
          .add("quorum", &Options::quorum,
               "agree only while more than half of the group is reachable in both directions; this prevents conflicts "
               "during a "
               "partition, but no agent agrees if half of them have crashed")
          .add("reallocate", &Options::reallocate,
               "allocate the unfinished tasks of a silent agent again. By default only if the group has a workload")
          .add("heartbeat", &Options::heartbeat,
               "time between two tables while tasks are unfinished and nothing changes. By default at least 10 rounds",
               {.least = Duration(1)})
          .derived()
          .only_if("reallocate is true or workload is given")
          .add("silence", &Options::silence,
               "time without news of an agent after which the others proceed without it. By default at least 24 "
               "heartbeats and 6 crossings of the graph",
               {.least = Duration(1)})
          .derived()
          .only_if("reallocate is true or workload is given");
  return table;
}

void CbbaOptions::check(const CbbaOptions& options, const Deployment& deployment, const Value& written,
                        Diagnostics& diagnostics) {
  const Value* at = written.is_map() ? written.find("cost_least") : nullptr;
  if (options.cost_least > options.cost_most)
    diagnostics.error(at ? at->at : written.at, fmt::format("cost_least is {}, above cost_most, {}",
                                                            text(options.cost_least), text(options.cost_most)));

  check_one_each(options.members.size(), "members", deployment, written, diagnostics);
  check_costs(options.costs, deployment, written, diagnostics);
  for (const BundleTask& task : options.tasks.list) check_column(options.costs, task.name, written, diagnostics);

  const auto placed = [](const auto& each) { return each.x || each.y; };
  if (options.travel == Travel::none && (std::any_of(options.members.begin(), options.members.end(), placed) ||
                                         std::any_of(options.tasks.list.begin(), options.tasks.list.end(), placed)))
    diagnostics.error(written.at, "there are places, but nobody travels",
                      "expected `travel: shuttle` or `travel: tour`");
}

void CbbaOptions::derive(CbbaOptions& options, const Deployment& deployment, Derivation& derivation) {
  const AgentRange group = deployment.group.agents;
  const std::uint32_t neighbours = estimated_graph(options.neighbours, deployment).degree;
  const MessageEstimate size = table_size(options, deployment);
  const PathEstimate path = deployment.estimate.between(group, group).all_at_once();
  const Duration busy = std::max(path.broadcast(size, neighbours), path.fan_in(size, neighbours)) - path.worst;
  const Duration needed = std::max(busy, path.worst / kSilentRoundsMost);
  if (neighbours > 0)
    derivation.at_least("round", options.round, std::max(2 * busy, path.worst / 4), needed,
                        needed == busy ? "sending and processing the tables of one round takes that long"
                                       : "an agent waits at most 100 rounds for a table");

  if (options.continuous(deployment)) derive_failure_detection(options, deployment, derivation);
  derive_half_life(options, deployment, derivation);

  if (options.tasks.count == 0 && deployment.estimate.of(group).requests == 0)
    derivation.warn("tasks", "is 0 and the group has no `workload`, so there is nothing to allocate");
  warn_of_overlay(deployment, derivation);
  if (const double bytes = static_cast<double>(size.bytes) * group.count * neighbours; bytes >= kExpensiveRoundBytes)
    note_protocol_growth(derivation, "each round", group.count, bytes,
                         "Each agent sends all tasks and agents to each neighbour: give the group a sparse `overlay`, "
                         "such as `{ random_regular: { degree: 8 } }`, or use an `auctioneer`");
}

bool CbbaOptions::continuous(const Deployment& deployment) const {
  return reallocate.value_or(false) || deployment.estimate.of(deployment.group.agents).requests > 0;
}

Duration CbbaOptions::board_delay(const Deployment& deployment) const {
  const AgentRange group = deployment.group.agents;
  const std::uint32_t degree = std::max(1U, estimated_graph(neighbours, deployment).degree);
  return deployment.estimate.between(group, group).all_at_once().broadcast(table_size(*this, deployment), degree);
}

}  // namespace conclave
