#include "protocols/auction/bidder_options.hpp"

#include <fmt/format.h>

#include "core/derivation.hpp"
#include "core/text/wording.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

namespace {

void check_bidder_model(const CallerOptions& caller, const Deployment& deployment, const Value& written,
                        Diagnostics& diagnostics) {
  caller.check(deployment, written, "caller", diagnostics);
  const Group* group = deployment.roster.find(caller.provider);
  const std::optional<ProviderOptions> provider = group ? provider_options(deployment.estimate, *group) : std::nullopt;
  const ModelOptions* model = provider ? provider->find(caller.model.value_or("")) : nullptr;
  if (model && !model->prices)
    diagnostics.error(written.find("caller")->at,
                      fmt::format("a bid needs prices, but the model `{}` has none", model->name),
                      "add `prices: { input: ..., output: ... }` to the model; a free model has the prices 0");
}

}  // namespace

std::optional<StrategyChoice> ParamType<StrategyChoice>::read(const Value& value, Diagnostics& diagnostics) {
  std::optional<NameIn<StrategyCatalog>> chosen = ParamType<NameIn<StrategyCatalog>>::read(value, diagnostics);
  if (!chosen) return std::nullopt;
  StrategyChoice choice;
  choice.chosen = std::move(*chosen);
  return choice;
}

const ParamTable& BidderMember::params() {
  static const auto table =
      Params<BidderMember>()
          .add("capacity", &BidderMember::capacity, "auctions and contracts that it serves at once", {.least = 1})
          .add("cost", &BidderMember::cost, "its cost for every task")
          .only_if("caller is not given")
          .add("cost_least", &BidderMember::cost_least, "minimum of its cost, if that is sampled for each task")
          .only_if("costs is not given and caller is not given")
          .add("cost_most", &BidderMember::cost_most, "maximum of its cost, if that is sampled for each task")
          .only_if("costs is not given and caller is not given")
          .add("quality", &BidderMember::quality, "the quality that it delivers")
          .only_if("qualities is not given and caller is not given")
          .add("speed", &BidderMember::speed, "the speed that its promises assume; `host_speed` sets the real one",
               {.least = ComputeSpeed{1}})
          .add("x", &BidderMember::x, "its x coordinate; the distance to a task costs `way_cost` per unit")
          .add("y", &BidderMember::y, "its y coordinate");
  return table;
}

const ParamTable& BidderOptions::params() {
  static const auto table =
      Params<BidderOptions>()
          .add("capacity", &BidderOptions::capacity,
               "auctions and contracts that it serves at once; by default its `cores`, or 1 with `caller`",
               {.least = 1})
          .derived()
          .add("cost_least", &BidderOptions::cost_least,
               "minimum of its cost, which is sampled uniformly for each task")
          .only_if("costs is not given and caller is not given")
          .add("cost_most", &BidderOptions::cost_most, "maximum of its cost")
          .only_if("costs is not given and caller is not given")
          .add("quality_least", &BidderOptions::quality_least,
               "minimum of its quality, which is sampled uniformly, once")
          .only_if("qualities is not given and caller is not given")
          .add("quality_most", &BidderOptions::quality_most, "maximum of its quality")
          .only_if("qualities is not given and caller is not given")
          .add("members", &BidderOptions::members, "individual properties: one row for each agent of the group")
          .add("costs", &BidderOptions::costs, std::string(kCostsMeaning))
          .only_if("caller is not given")
          .add("qualities", &BidderOptions::qualities,
               "its quality at each task, in a table like `costs`, instead of one quality for all tasks")
          .only_if("caller is not given")
          .add("caller", &BidderOptions::caller,
               "its language model; it then bids only for tasks with `calls`, and the model gives its cost, quality "
               "and time")
          .add("way_cost", &BidderOptions::way_cost,
               "additional cost per unit of distance, if both bidder and task have a location")
          .only_if("members.x is given and caller is not given or members.y is given and caller is not given")
          .add("time_cost", &BidderOptions::time_cost,
               "price of its host; the share of a task's core time replaces the sampled cost. By default the group's "
               "`host_price`, unless costs are stated")
          .derived()
          .only_if("caller is not given")
          .add("speed", &BidderOptions::speed,
               "the speed per computation that its promises assume; by default the speed that its host guarantees",
               {.least = ComputeSpeed{1}})
          .add("cores", &BidderOptions::cores,
               "tasks that it computes at once, while others wait; by default the cores that its host guarantees",
               {.least = 1})
          .only_if("caller is not given")
          .add("memory", &BidderOptions::memory,
               "limit on the `memory` of the job tasks that it holds at once, which `auctioned` sells; by default none")
          .only_if("caller is not given")
          .add("slack", &BidderOptions::slack, "it promises the expected computing time multiplied by this factor")
          .only_if("caller is not given")
          .add("margin", &BidderOptions::margin,
               "time added to each promise for messages. By default at least twice the one-way delay, including "
               "queueing behind another auction and consensus on the award")
          .derived()
          .add("thinking", &BidderOptions::thinking, "maximum of the random delay before each bid")
          .may_differ()
          .add("patience", &BidderOptions::patience,
               "time for which it reserves capacity after accepting an award. By default at least twice the round "
               "trip, including the same delays as `margin`")
          .derived()
          .add("strategy", &BidderOptions::strategy,
               "the rule that chooses its prices: a name from `conclave list strategy`, or `{ NAME: { OPTIONS } }`");
  return table;
}

void BidderOptions::check(const BidderOptions& options, const Deployment& deployment, const Value& written,
                          Diagnostics& diagnostics) {
  const auto ordered = [&](const Value& map, const char* key, Factor least, Factor most) {
    const Value* at = map.is_map() ? map.find(key) : nullptr;
    if (least > most)
      diagnostics.error(at ? at->at : map.at, fmt::format("{} is {}, above {}", key, text(least), text(most)));
  };
  ordered(written, "cost_least", options.cost_least, options.cost_most);
  ordered(written, "quality_least", options.quality_least, options.quality_most);
  check_one_each(options.members.size(), "members", deployment, written, diagnostics);
  const Value* members = written.is_map() ? written.find("members") : nullptr;
  for (std::size_t i = 0; i < options.members.size(); i++) {
    const BidderTraits own = options.traits_of(i);
    ordered(members && i < members->items.size() ? members->items[i] : written, "cost_least", own.cost_least,
            own.cost_most);
  }
  if (options.caller) check_bidder_model(*options.caller, deployment, written, diagnostics);
  check_costs(options.costs, deployment, written, diagnostics);
  if (options.qualities) check_qualities(*options.qualities, deployment, written, diagnostics);
  const Value* strategy = written.is_map() ? written.find("strategy") : nullptr;
  if (const auto choice = strategy && diagnostics.empty() ? read_choice(*strategy, {}, diagnostics) : std::nullopt)
    StrategyCatalog::configure(choice->name, choice->options, diagnostics).check(deployment, diagnostics);
}

BidderTraits BidderOptions::traits_of(std::size_t rank) const {
  BidderTraits own = *this;
  if (rank >= members.size()) return own;
  const BidderMember& member = members[rank];
  own.capacity = member.capacity.value_or(capacity);
  own.cost_least = member.cost_least.value_or(member.cost.value_or(cost_least));
  own.cost_most = member.cost_most.value_or(member.cost.value_or(cost_most));
  own.quality_least = member.quality.value_or(quality_least);
  own.quality_most = member.quality.value_or(quality_most);
  if (member.speed) own.speed = member.speed;
  own.place = place_at(member.x, member.y);
  return own;
}

void note_promised_speeds(const BidderOptions& options, const Deployment& deployment, Derivation& derivation) {
  if (options.caller) return;  // It computes nothing.
  std::string first;
  std::string_view option;
  std::uint32_t differing = 0;
  for (const AgentId id : deployment.group.agents) {
    const std::size_t rank = deployment.group.agents.rank(id);
    const bool is_individual = rank < options.members.size() && options.members[rank].speed;
    const std::optional<ComputeSpeed> promised = is_individual ? options.members[rank].speed : options.speed;
    if (!promised) continue;
    const ComputeSpeed host = deployment.estimate.of({id, 1}).speed;
    if (host.flops == 0 || host == *promised) continue;
    if (differing++ > 0) continue;
    option = is_individual ? "members.speed" : "speed";
    first = fmt::format("{} promises {} on a host of {}", deployment.roster.name(id), text(*promised), text(host));
  }
  if (differing == 0) return;
  if (differing > 1) first += fmt::format(", and {} too", counted(differing - 1, "other differs", "others differ"));
  derivation.note("promised_speed", option,
                  fmt::format("is only a promise: {}; the group's `host_speed` sets the real speed", first),
                  {{"bidders", differing}});
}

}  // namespace conclave
