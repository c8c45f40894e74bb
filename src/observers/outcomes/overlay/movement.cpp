// Distances travelled, transmissions, and the graph that the radio range forms over time.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/containers/plane_grid.hpp"
#include "core/groups/geography.hpp"
#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/movement_log.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {
namespace {

class MovementOutcome final : public Outcome {
 public:
  using Options = NoOptions;
  MovementOutcome(const Options&, const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  OrderedJson value(const RunEnd& end) const override {
    const MovementLog* log = logs_of(end).movement.get();
    return log ? results(*log, end.at) : OrderedJson();
  }

  std::string summary(const RunEnd& end) const override {
    const MovementLog* log = logs_of(end).movement.get();
    if (!log) return {};
    const OrderedJson& all = results(*log, end.at);
    std::string text = fmt::format("distance {:.7g} in {} · {} for {}", all["distance"]["total"].get<double>(),
                                   rounded(end.at - kStartOfRun), counted(log->transmissions, "transmission"),
                                   counted(all["copies"].get<std::uint64_t>(), "copy", "copies"));
    if (all.contains("degree"))
      text += fmt::format(" · mean degree {:.1f} · {:.1f}% of pairs connected (sampled)", all["degree"].get<double>(),
                          100 * all["connected_pairs"].get<double>());
    return text;
  }

  std::vector<Advisory> notes(const RunEnd& end) const override {
    const MovementLog* log = logs_of(end).movement.get();
    std::vector<Advisory> notes;
    for (const Group& group : roster_.groups()) {
      const GroupPlaces* places = log ? places_of(roster_, group.agents.first) : nullptr;
      const auto has_moved = [&](AgentId id) { return log->tracks[index(id)].length(end.at) > 0; };
      if (places && places->speed > 0 && std::none_of(group.agents.begin(), group.agents.end(), has_moved))
        notes.push_back({kNoEffect,
                         fmt::format("`{}` has a speed, but never moved; a protocol that does not steer needs "
                                     "`places.random_waypoints`",
                                     group.name),
                         {{"option", "speed"}}});
    }
    return notes;
  }

  std::vector<std::string> causes(const RunEnd& end) const override {
    const MovementLog* log = logs_of(end).movement.get();
    if (!log || log->out_of_range == 0) return {};
    return {fmt::format("`network.range` kept messages from {} of {}", log->out_of_range,
                        counted(log->addressed, "receiver"))};
  }

 private:
  static constexpr std::size_t kAgentsListed = 1000;
  /// There are fewer than kSamplesMax samples if together they would have more than kSampledItemsMax agents and links.
  static constexpr double kSamplesMax = 100, kSampledItemsMax = 2e7;

  struct RadioConnectivity {
    double degree = 0;
    double connected_pairs = 0;
  };

  const OrderedJson& results(const MovementLog& log, Time end) const {
    if (!results_.is_null()) return results_;

    std::vector<AgentId> placed;
    OrderedJson listed = OrderedJson::array();
    double total = 0, longest = 0;
    for (const AgentId id : AgentRange{agent(0), roster_.size()}) {
      if (!places_of(roster_, id)) continue;
      placed.push_back(id);
      const double distance = log.tracks[index(id)].length(end);
      total += distance;
      longest = std::max(longest, distance);
      if (listed.size() < result_detail().entries_most("agents", kAgentsListed))
        listed.push_back({{"agent", roster_.name(id)}, {"distance", distance}});
    }

    results_ = {
        {"period_ns", nanoseconds(end)},
        {"distance", {{"total", total}, {"mean", total / static_cast<double>(placed.size())}, {"max", longest}}},
        {"transmissions", log.transmissions},
        {"copies", log.addressed - log.out_of_range},
        {"out_of_range", log.out_of_range}};
    if (has_radio_range(roster_) && placed.size() > 1) add_connectivity(log, placed, end, total > 0);
    put_list(results_, "agents", std::move(listed), placed.size());
    return results_;
  }

  /// Samples the middle of equal parts of the run.
  void add_connectivity(const MovementLog& log, const std::vector<AgentId>& placed, Time end, bool moving) const {
    const double items = static_cast<double>(placed.size()) * (1 + connectivity(log, placed, kStartOfRun).degree);
    const int count = moving ? static_cast<int>(std::clamp(kSampledItemsMax / items, 1.0, kSamplesMax)) : 1;

    OrderedJson samples;
    RadioConnectivity sum;
    for (int i = 0; i < count; i++) {
      const Time time = kStartOfRun + (end - kStartOfRun) / (2 * count) * (2 * i + 1);
      const RadioConnectivity now = connectivity(log, placed, time);
      samples.push_back(
          {{"time_ns", nanoseconds(time)}, {"degree", now.degree}, {"connected_pairs", now.connected_pairs}});
      sum = {sum.degree + now.degree, sum.connected_pairs + now.connected_pairs};
    }

    results_["degree"] = sum.degree / count;
    results_["connected_pairs"] = sum.connected_pairs / count;
    results_["samples"] = std::move(samples);
  }

  /// Two agents are linked if each is in the other's range. Union-find counts the pairs that a path connects.
  RadioConnectivity connectivity(const MovementLog& log, const std::vector<AgentId>& placed, Time time) const {
    struct Node {
      Point2 place;
      double range;
      std::uint32_t parent;
      double size = 1;
    };
    std::vector<Node> nodes;
    const auto root = [&](std::uint32_t node) {
      while (nodes[node].parent != node) node = nodes[node].parent = nodes[nodes[node].parent].parent;
      return node;
    };

    PlaneGrid grid(placed.size(), roster_.geography()->range);
    double links = 0, pairs = 0;
    for (std::uint32_t i = 0; i < placed.size(); i++) {
      nodes.push_back({log.tracks[index(placed[i])].at(time), places_of(roster_, placed[i])->range, i});
      Node& added = nodes.back();
      grid.each_near(added.place, added.range, [&](std::uint32_t other) {
        const double range = std::min(added.range, nodes[other].range);
        if (added.place.squared_distance(nodes[other].place) > range * range) return;
        links++;
        if (Node& joined = nodes[root(other)]; &joined != &added) {
          pairs += added.size * joined.size;
          added.size += joined.size;
          joined.parent = i;
        }
      });
      grid.put(i, added.place);
    }

    const auto n = static_cast<double>(placed.size());
    return {2 * links / n, 2 * pairs / (n * (n - 1))};
  }

  const Roster& roster_;
  mutable OrderedJson results_;
};

const bool registered = OutcomeCatalog::add<MovementOutcome>(
    {.name = "movement",
     .family = "any",
     .summary = "distances, transmissions and connectivity of agents with positions",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
