#include "simulator/scenario/explore_section.hpp"

#include <fmt/format.h>

#include "core/text/wording.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

template <>
struct ParamType<CountsByGroup> {
  static std::string name() { return "map of groups to integers"; }
  static std::string schema() { return R"({"type":"object","additionalProperties":{"type":"integer","minimum":0}})"; }
  static std::optional<CountsByGroup> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_map()) params_detail::wrong_type(value, "a map such as `{ worker: 1 }`", diagnostics);
    CountsByGroup all;
    for (const Value::Entry& entry : value.entries)
      if (const auto count = ParamType<std::uint32_t>::read(entry.value, diagnostics))
        all.counts.emplace_back(entry.key, *count);
    return all;
  }
  static Value write(const CountsByGroup& all) {
    Value map = Value::map();
    for (const auto& [group, count] : all.counts) map.set(group, ParamType<std::uint32_t>::write(count));
    return map;
  }
};

namespace {

/// `written` is a name, a list of names, a map by names, or null.
void check_searched_names(const Value* written, std::string_view what, const std::vector<std::string>& known,
                          Diagnostics& diagnostics) {
  if (!written) return;
  const auto check = [&](const std::string& name, Location at) {
    if (!contains(known, name))
      diagnostics.error(at, fmt::format("unknown {} `{}`", what, name), suggestion(name, known));
  };

  if (written->is_scalar()) check(written->text, written->at);
  for (const Value& item : written->items) check(item.text, item.at);
  for (const Value::Entry& entry : written->entries) check(entry.key, entry.at);
}

void check_searched_groups(const ExploreSection& section, const Value& written, const Roster& roster,
                           Diagnostics& diagnostics) {
  std::vector<std::string> names;
  for (const Group& group : roster.groups()) names.push_back(group.name);
  for (const char* key : {"group", "crashes", "lost_state"})
    check_searched_names(written.find(key), "group", names, diagnostics);

  if (!section.correct.empty()) select_agents(*written.find("correct"), roster, diagnostics);
  for (const auto& [name, count] : section.crashes.counts)
    if (const Group* group = roster.find(name); group && count > group->agents.count)
      diagnostics.error(place_of(*written.find("crashes"), name),
                        fmt::format("found {}, but `{}` has {}", count, name, counted(group->agents.count, "member")),
                        fmt::format("expected at most {}", group->agents.count));
}

}  // namespace

const ParamTable& ExploreSection::params() {
  static const auto table =
      Params<ExploreSection>()
          .add("schedules", &ExploreSection::schedules, "number of schedules to execute", {.least = 1})
          .add("seed", &ExploreSection::seed, "seed of the search")
          .add("requests", &ExploreSection::requests, "maximum number of concurrent requests per client",
               {.least = 1, .most = 1000})
          .add("group", &ExploreSection::group, "the group to attack; by default the one that runs the protocol")
          .add("byzantine", &ExploreSection::byzantine,
               "maximum number of Byzantine agents; by default the protocol's f, less the scenario's faulty agents")
          .add("crashes", &ExploreSection::crashes,
               "members that each group may lose for good, as in `{ worker: 1 }`; by default f if its protocol "
               "declares a quorum")
          .add("correct", &ExploreSection::correct,
               "agents that are never Byzantine and never crash for good, such as a fixed leader")
          .add("lost_state", &ExploreSection::lost_state, "groups whose restarts lose their memory")
          .add("reliable", &ExploreSection::reliable, "delay messages instead of dropping them")
          .add("lossy", &ExploreSection::lossy, "drop messages even if the protocol assumes reliable or timely links")
          .add("without", &ExploreSection::without,
               "kinds of faults that the protocol need not tolerate, such as `pauses`; `conclave explore --help` lists "
               "them")
          .add("method", &ExploreSection::method, "a single search method, such as `random`")
          .add("without_generator", &ExploreSection::without_generator, "generators of schedules to leave out")
          .add("step_seconds", &ExploreSection::step_seconds,
               "seconds of CPU time after which a step counts as endless", {.least = 1})
          .add("strict", &ExploreSection::strict, "fail on every warning of the search and of Python code");
  return table;
}

std::string ParamType<ExploreSection>::schema() {
  return R"({"anyOf":[{"type":"boolean"},)" + ExploreSection::params().schema() + "]}";
}

std::optional<ExploreSection> ParamType<ExploreSection>::read(const Value& value, Diagnostics& diagnostics) {
  ExploreSection section;
  const std::size_t errors_before = diagnostics.count();
  if (Diagnostics none; const std::optional<bool> enabled = ParamType<bool>::read(value, none)) {
    section.enabled = *enabled;
  } else if (value.is_map()) {
    for (const char* flag : {"jobs", "seconds"})
      if (value.find(flag))
        diagnostics.error(place_of(value, flag),
                          fmt::format("`{}` depends on the machine, so a scenario cannot state it", flag),
                          fmt::format("limit the search with `schedules`, or give `explore` the option --{}", flag));
    if (diagnostics.count() == errors_before) ExploreSection::params().read(value, &section, diagnostics);
  } else {
    params_detail::wrong_type(value, "a map such as `{ schedules: 500 }`, `true` or `false`", diagnostics);
  }

  return diagnostics.count() == errors_before ? std::optional(std::move(section)) : std::nullopt;
}

void check_explore(Draft& draft) {
  const Value* written = draft.document.find(kExploreKey);
  if (!draft.section.explore || !written->is_map()) return;
  const ExploreSection& section = *draft.section.explore;
  Diagnostics& diagnostics = draft.diagnostics;

  check_searched_names(written->find("method"), "method", {kSearchMethods.begin(), kSearchMethods.end()}, diagnostics);
  check_searched_names(written->find("without"), "kind of fault", {kSearchedFaults.begin(), kSearchedFaults.end()},
                       diagnostics);
  check_searched_names(written->find("without_generator"), "generator",
                       {kSearchGenerators.begin(), kSearchGenerators.end()}, diagnostics);
  if (draft.roster_complete) check_searched_groups(section, *written, draft.scenario.roster, diagnostics);

  const auto refuse_both = [&](std::string_view key, std::string_view other) {
    diagnostics.error(place_of(*written, key), fmt::format("`{}` and `{}` exclude each other", key, other),
                      "remove one of them");
  };
  if (section.reliable && section.lossy) refuse_both("reliable", "lossy");
  if (!section.crashes.counts.empty() && contains(section.without, "permanent_crashes"))
    refuse_both("crashes", "without: [permanent_crashes]");
  if (!section.lost_state.empty() && contains(section.without, "lost_state"))
    refuse_both("lost_state", "without: [lost_state]");
}

std::optional<ExploreSection> explore_in(const Value& document) {
  const Value* written = document.is_map() ? document.find(kExploreKey) : nullptr;
  Diagnostics none;
  const auto section = written ? ParamType<ExploreSection>::read(*written, none) : std::nullopt;
  return section && section->enabled ? section : std::nullopt;
}

}  // namespace conclave
