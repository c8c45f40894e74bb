#include "simulator/scenario/groups/stake_section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "core/distribution.hpp"
#include "core/hash.hpp"
#include "core/stake.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/datasets/stake_table.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/groups/stake_selection.hpp"

namespace conclave {

template <>
struct Choices<StakeLaw> {
  static constexpr std::pair<StakeLaw, std::string_view> kNames[] = {
      {StakeLaw::equal, "equal"},   {StakeLaw::uniform, "uniform"},     {StakeLaw::exponential, "exponential"},
      {StakeLaw::pareto, "pareto"}, {StakeLaw::lognormal, "lognormal"}, {StakeLaw::zipf, "zipf"}};
};
template <>
struct Choices<StakeRows> {
  static constexpr std::pair<StakeRows, std::string_view> kNames[] = {
      {StakeRows::all, "all"}, {StakeRows::first, "first"}, {StakeRows::largest, "largest"}};
};

namespace {

/// The weights of a distribution are scaled to this mean.
constexpr double kMeanSampledStake = 1e6;

void check_stake_keys(const StakeSection& stake, Diagnostics& diagnostics) {
  const Value& written = stake.written;
  if (stake.distribution.has_value() == stake.file.has_value())
    return diagnostics.error(written.at, "`stake` needs either `distribution` or `file`",
                             "or give a list with one amount per member, such as `[34, 22, 22, 22]`");

  const auto only_with = [&](std::string_view key, bool applies, std::string_view condition) {
    if (written.find(key) && !applies)
      diagnostics.error(place_of(written, key), fmt::format("`{}` has no effect here", key),
                        fmt::format("it applies only to {}", condition));
  };
  const StakeLaw law = stake.distribution.value_or(StakeLaw::equal);
  const bool shaped = law == StakeLaw::pareto || law == StakeLaw::lognormal || law == StakeLaw::zipf;
  only_with("shape", shaped, "the distributions `pareto`, `lognormal` and `zipf`");
  only_with("seed", law != StakeLaw::equal && law != StakeLaw::zipf, "random distributions");
  only_with("column", stake.file.has_value(), "`file`");
  only_with("host_column", stake.file.has_value(), "`file`");
  only_with("columns", stake.file.has_value(), "`file`");
  only_with("where", stake.file.has_value(), "`file`");
  only_with("rows", stake.file.has_value(), "`file`");
}

double sampled_amount(const StakeSection& stake, std::uint32_t rank, const Stream& draws) {
  const double shape = stake.shape.value_or(Factor{Factor::kOne}).value();
  switch (*stake.distribution) {
    case StakeLaw::equal: break;
    case StakeLaw::uniform: return unit_interval(draws.at(0));
    case StakeLaw::exponential: return draw_exponential(draws.at(0));
    case StakeLaw::pareto: return draw_pareto(draws.at(0), shape);
    case StakeLaw::lognormal: return exponential_of(shape * draw_normal(draws));
    case StakeLaw::zipf: return exponential_of(-shape * natural_log(rank + 1.0));
  }
  return 1;
}

std::vector<std::uint64_t> sampled_weights(const StakeSection& stake, const GroupSection& group, std::uint64_t seed) {
  const Stream draws(stake.seed.value_or(seed), "stake");
  std::vector<double> amounts(group.count);
  for (std::uint32_t rank = 0; rank < group.count; rank++)
    amounts[rank] = sampled_amount(stake, rank, draws.child(hash64(group.name, rank)));

  const double scale = kMeanSampledStake * group.count / std::accumulate(amounts.begin(), amounts.end(), 0.0);
  std::vector<std::uint64_t> weights;
  weights.reserve(amounts.size());
  for (const double amount : amounts)
    weights.push_back(static_cast<std::uint64_t>(std::max(std::llround(amount * scale), 1LL)));
  return weights;
}

/// Checks a row's place against the regions. On other platforms the loader does not know the hosts, so the engine
/// checks the names.
void check_stake_place(const StakeRow& row, const Scenario& scenario, const TableMessages& messages) {
  if (row.place.find('*') != std::string::npos)
    return messages.error(
        {row.place_at, fmt::format("`{}` is a pattern", row.place), "expected the name of one host or region"});

  const auto* regions = std::get_if<RegionsPlatform>(&scenario.platform);
  if (!regions || regions->names.empty() || contains(regions->names, row.place)) return;
  const std::size_t dash = row.place.find_last_not_of("0123456789");
  if (dash != std::string::npos && row.place[dash] == '-' && contains(regions->names, row.place.substr(0, dash)))
    return;
  messages.error(
      {row.place_at, fmt::format("the platform has no region `{}`", row.place), suggestion(row.place, regions->names)});
}

/// Reads the amounts of a table, and gives the group the hosts that the table names.
std::vector<StakeAmount> amounts_in_table(std::string_view text, const TableMessages& messages, GroupSection& group,
                                          Draft& draft) {
  const StakeSection& stake = *group.stake;
  std::vector<StakeRow> rows = read_stake_table(text, stake.column, stake.host_column, messages, stake.where);
  if (stake.rows == StakeRows::largest)
    std::ranges::stable_sort(rows, [](const StakeRow& a, const StakeRow& b) { return b.amount < a.amount; });
  if (stake.rows != StakeRows::all && rows.size() > group.count) {
    messages.report.drop(rows.size() - group.count, "beyond the group's `count`");
    rows.resize(group.count);
  }

  if (stake.host_column && !group.hosts.empty())
    draft.diagnostics.error(place_of(stake.written, "host_column"), "`host_column` and `hosts` both place the members",
                            "remove one of them");

  std::vector<StakeAmount> amounts;
  for (const StakeRow& row : rows) {
    amounts.push_back(row.amount);
    if (!stake.host_column) continue;
    check_stake_place(row, draft.scenario, messages);
    group.hosts.push_back(row.place);
  }
  return amounts;
}

/// Returns the weights of a list or a table, or none after an error. It also sets the exponent.
std::vector<std::uint64_t> written_weights(StakeSection& stake, GroupSection& group, Draft& draft) {
  const std::size_t errors_before = draft.diagnostics.count();
  std::vector<StakeAmount> amounts;
  if (stake.file) {
    draft.data.read(*stake.file, place_of(stake.written, "file"),
                    [&](std::string_view text, const TableMessages& messages) {
                      amounts = amounts_in_table(text, messages, group, draft);
                    });
  } else {
    amounts = read_stake_list(stake.written, draft.diagnostics);
  }
  if (draft.diagnostics.count() > errors_before) return {};

  if (amounts.size() != group.count) {
    draft.diagnostics.error(stake.written.at,
                            fmt::format("{} has {} amounts, but the group has {}", stake.file.value_or("`stake`"),
                                        amounts.size(), counted(group.count, "member")),
                            stake.file && amounts.size() > group.count
                                ? "change `count`, or choose rows with `where`, `rows: largest` or `rows: first`"
                                : "expected one amount per member");
    return {};
  }

  ScaledStake scaled = scaled_stake(amounts);
  if (std::ranges::max(scaled.weights) == 0) {
    draft.diagnostics.error(stake.written.at, "the total stake is 0", "expected at least one amount above 0");
    return {};
  }

  if (scaled.exponent != 0 || scaled.rounded)
    draft.diagnostics.note(
        "scaled_stake",
        fmt::format("the weights of `{}` are its amounts of stake times 1e{}{}{}", group.name, scaled.exponent,
                    scaled.rounded ? ", rounded" : "",
                    scaled.vanished > 0 ? fmt::format("; {} of them became 0", scaled.vanished) : ""),
        {{"group", group.name}, {"exponent", scaled.exponent}, {"vanished", scaled.vanished}});
  stake.exponent = scaled.exponent;
  return std::move(scaled.weights);
}

bool check_counts_stake(const GroupSection& group, Diagnostics& diagnostics) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol.name);
  if (!protocol) return false;  // the unknown protocol has been reported
  const ReplicaTraits& traits = protocol->traits.replica;
  if (traits.counts_stake) return true;

  // A layer can use the weights too, unless the protocol has quorums that would ignore them.
  const auto reads_stake = [](const LayerCatalog::Chosen& layer) {
    return traits_of(LayerKind::kName, layer.name).replica.counts_stake;
  };
  const bool has_quorums = traits.quorum != QuorumRule::undeclared || !traits.why_no_stake.empty();
  if (!has_quorums && std::ranges::any_of(group.layers, reads_stake)) return true;

  std::vector<std::string_view> names;
  for (const ComponentInfo& component : all_components())
    if (component.kind == ProtocolKind::kName && component.traits.replica.counts_stake) names.push_back(component.name);
  diagnostics.error(group.stake->written.at,
                    fmt::format("`{}` cannot use `stake`: {}", protocol->name,
                                traits.why_no_stake.empty() ? "it has no weighted votes" : traits.why_no_stake),
                    fmt::format("protocols that declare `counts_stake`: {}", join_text(names, ", ")));
  return false;
}

}  // namespace

const ParamTable& StakeColumnsSection::params() {
  static const auto table = Params<StakeColumnsSection>()
                                .add("stake", &StakeColumnsSection::stake, "title or number of the amounts")
                                .add("host", &StakeColumnsSection::host, "title or number of the hosts or regions");
  return table;
}

const ParamTable& StakeSection::params() {
  static const auto table =
      Params<StakeSection>()
          .add("distribution", &StakeSection::distribution,
               "distribution of the weights, which are scaled to a mean of 1,000,000; `zipf` is not random, and gives "
               "rank r a weight in proportion to 1 / (r + 1)^shape")
          .add("shape", &StakeSection::shape,
               "tail index of `pareto`, deviation of the logarithm of `lognormal`, or exponent of `zipf`; 1 by default",
               {.least = Factor::of(0.1), .most = Factor::of(10)})
          .add("seed", &StakeSection::seed, "seed of the weights; by default that of the run")
          .add("file", &StakeSection::file, "table or JSON records with one entry per member, relative to the scenario")
          .add("column", &StakeSection::column,
               "title of the column with the amounts, or its number from 1; by default the one called `stake`, "
               "`weight`, `power` or `voting power`, or else the only column of numbers")
          .add("host_column", &StakeSection::host_column,
               "title or number of the column with each member's host or region; it replaces the group's `hosts`")
          .add("columns", &StakeSection::columns, "`column` and `host_column` in the form that all tables share")
          .add("where", &StakeSection::where, "only the rows with these values are members, as in `{ jailed: false }`")
          .add("rows", &StakeSection::rows,
               "all: the table has exactly `count` rows; first: the first `count` rows; largest: the `count` largest "
               "amounts, in descending order");
  return table;
}

std::string ParamType<std::shared_ptr<const StakeSection>>::schema() {
  return R"({"anyOf":[{"type":"array","items":{"type":["number","string"],"minimum":0},"minItems":1},)" +
         StakeSection::params().schema() + "]}";
}

std::optional<std::shared_ptr<const StakeSection>> ParamType<std::shared_ptr<const StakeSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  StakeSection stake;
  stake.written = value;
  if (value.is_map()) {
    StakeSection::params().read(value, &stake, diagnostics);
    if (const auto& columns = stake.columns) {
      take_column(stake.column, columns->stake, "stake", place_of(value, "columns"), diagnostics);
      take_column(stake.host_column, columns->host, "host", place_of(value, "columns"), diagnostics);
    }
    if (diagnostics.count() == errors_before) check_stake_keys(stake, diagnostics);
  } else if (!value.is_list()) {
    params_detail::wrong_type(value, "a list of amounts, `{ distribution: NAME }` or `{ file: NAME }`", diagnostics);
  }
  if (diagnostics.count() > errors_before) return std::nullopt;
  return std::make_shared<const StakeSection>(std::move(stake));
}

void complete_stake(GroupSection& group, Draft& draft) {
  if (!group.stake || !check_counts_stake(group, draft.diagnostics)) return;

  auto stake = std::make_shared<StakeSection>(*group.stake);
  stake->weights =
      stake->distribution ? sampled_weights(*stake, group, draft.section.seed) : written_weights(*stake, group, draft);
  if (stake->weights.empty()) return;

  Roster& roster = draft.scenario.roster;
  roster.set_stake(roster.groups().size() - 1, std::make_shared<const Stake>(stake->weights));
  group.stake = std::move(stake);
}

void pin_stake(Value& document, const Scenario& scenario) {
  Value& groups = *document.find("agents");
  for (std::size_t i = 0; i < groups.items.size() && i < scenario.groups.size(); i++)
    if (const auto& stake = scenario.groups[i].stake; stake && stake->distribution)
      groups.items[i].set("stake", ParamType<std::vector<std::uint64_t>>::write(stake->weights));
  if (const Value* faults = document.find("faults");
      faults && (selects_by_stake(*faults) || std::ranges::any_of(faults->items, has_agent_count)))
    document.set("faults", *scenario.resolved.find("faults"));
}

}  // namespace conclave
