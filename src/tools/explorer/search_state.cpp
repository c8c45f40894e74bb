#include "tools/explorer/search_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/record_names.hpp"
#include "core/text/json.hpp"

namespace conclave {

namespace {

using StateJson = nlohmann::json;

/// Format 8 adds `earlier_schedules`, `inherited` and `ahead`.
constexpr int kStateFormat = 8;

StateJson written(const Deviation& deviation) {
  return {static_cast<int>(deviation.act),
          index(deviation.agent),
          deviation.others,
          deviation.kind ? selecting_name(*deviation.kind) : std::string(),
          deviation.view.number,
          deviation.further_views,
          deviation.slot.number,
          deviation.nth.number,
          deviation.by.count(),
          (deviation.at - kStartOfRun).count(),
          std::string(deviation.field.text()),
          std::string(deviation.says),
          deviation.until.time_since_epoch().count(),
          deviation.percent,
          deviation.opposite};
}

StateJson written(const Schedule& schedule) {
  StateJson deviations = StateJson::array();
  for (const Deviation& deviation : schedule) deviations.push_back(written(deviation));
  return deviations;
}

/// Returns the word from kFalseWords. Deviations borrow it, so it must live as long as the program.
std::string_view lasting_word(const std::string& word) {
  const auto found = std::find(kFalseWords.begin(), kFalseWords.end(), word);
  if (found == kFalseWords.end()) throw std::runtime_error("unknown word `" + word + "`");
  return *found;
}

Deviation read_deviation(const StateJson& json) {
  Deviation deviation{.act = static_cast<Deviation::Act>(json.at(0).get<int>()),
                      .agent = AgentId{json.at(1).get<std::uint32_t>()},
                      .others = json.at(2),
                      .view = {json.at(4)},
                      .further_views = json.at(5),
                      .slot = {json.at(6)},
                      .nth = {json.at(7)},
                      .at = kStartOfRun + Duration(json.at(9).get<Duration::rep>()),
                      .by = Duration(json.at(8).get<Duration::rep>())};

  const std::string kind = json.at(3), field = json.at(10), says = json.at(11);
  if (!kind.empty()) deviation.kind = find_record_type(kind);
  if (!kind.empty() && !deviation.kind) throw std::runtime_error("unknown kind of message `" + kind + "`");
  deviation.field = FieldPath(field);
  if (!says.empty()) deviation.says = lasting_word(says);

  if (json.size() > 12) {  // from format 2 on
    deviation.until = Time(Duration(json.at(12).get<Duration::rep>()));
    deviation.percent = json.at(13);
  }
  if (json.size() > 14) deviation.opposite = json.at(14);  // from format 6 on

  if (static_cast<std::size_t>(deviation.act) >= kActTraits.size() || deviation.percent > 100)
    throw std::runtime_error("unknown deviation");
  return deviation;
}

Schedule read_schedule(const StateJson& json, std::uint32_t agents) {
  Schedule schedule;
  for (const StateJson& deviation : json) schedule.push_back(read_deviation(deviation));

  const auto outside = [agents](const Deviation& each) { return each.agent != kNobody && index(each.agent) >= agents; };
  if (schedule.size() > kDeviationsMax || std::ranges::any_of(schedule, outside))
    throw std::runtime_error("it belongs to another search");
  return schedule;
}

SearchWorkload read_saved_workload(const StateJson& json) {
  const int number = json.get<int>();  // this also converts a boolean
  if (number < 0 || number >= static_cast<int>(kSearchWorkloads)) throw std::runtime_error("unknown workload");
  return static_cast<SearchWorkload>(number);
}

SearchState::Entry read_entry(const StateJson& json, std::uint32_t agents) {
  SearchState::Entry entry{.schedule = read_schedule(json.at(3), agents),
                           .kind = json.at(0),
                           .fitness = json.at(1),
                           .chosen = json.at(2),
                           .workload = read_saved_workload(json.at(4)),
                           .conflict = json.at(5)};
  json.at(6).get_to(entry.features);

  if (std::max(entry.fitness, entry.conflict) > kFitnessMax ||
      std::ranges::any_of(entry.features, [](StateFeature feature) { return feature >= kStateFeatures; }))
    throw std::runtime_error("it belongs to another search");
  return entry;
}

/// Returns a new search with only what the state holds of still earlier versions.
SearchState read_inheritance(const StateJson& json, std::uint32_t agents) {
  SearchState state;
  if (!json.contains("inherited")) return state;  // before format 8

  json.at("earlier_schedules").get_to(state.earlier_schedules);
  for (const StateJson& each : json.at("inherited"))
    state.inherited.push_back({read_schedule(each.at(0), agents), read_saved_workload(each.at(1))});
  return state;
}

SearchState read_own_state(const StateJson& json, std::uint32_t agents) {
  SearchState state = read_inheritance(json, agents);
  json.at("instances").get_to(state.instances);
  state.ahead = json.value("ahead", std::uint64_t{0});
  if (state.ahead > json.at("schedules").get<std::uint64_t>()) throw std::runtime_error("it is damaged");
  state.schedules = json.at("schedules").get<std::uint64_t>() - state.ahead;
  json.at("single").get_to(state.single);
  json.at("directed").get_to(state.directed);
  json.at("next_single").get_to(state.next_single);
  json.at("next_attack").get_to(state.next_attack);
  json.at("all_single").get_to(state.all_single);
  json.at("tried").get_to(state.tried);
  json.at("hits").get_to(state.hits);
  json.at("generation").get_to(state.generation);
  json.at("situations").get_to(state.situations);
  state.note_workload(read_saved_workload(json.at("largest_workload")));
  state.longest_outage = Duration(json.at("longest_outage_ns").get<Duration::rep>());

  for (const StateJson& entry : json.at("entries")) state.entries.push_back(read_entry(entry, agents));
  for (const StateJson& entry : json.at("reached"))
    state.reached.merge({entry.at(0).get<std::string>(), entry.at(1).get<std::uint64_t>(),
                         entry.at(2).get<std::uint64_t>(), entry.at(3).get<bool>()});
  return state;
}

/// Returns a new search that inherits the corpus of a state of another version.
SearchState read_earlier_state(const StateJson& json, const std::string& version, std::uint32_t agents) {
  SearchState state = read_inheritance(json, agents);
  state.earlier_schedules[version] += json.at("schedules").get<std::uint64_t>();

  for (const StateJson& entry : json.at("entries")) {
    Schedule schedule = read_schedule(entry.at(3), agents);
    if (schedule.empty()) continue;  // every search begins with it

    const bool has_workload = entry.size() > 4;  // from format 2 on
    state.inherited.push_back(
        {std::move(schedule), has_workload ? read_saved_workload(entry.at(4)) : SearchWorkload::concurrent});
  }
  return state;
}

std::string full_name(const SearchName& search, const std::string& hash) {
  return fmt::format("{} {} liars, seed {}, {}", search.version, search.byzantine, search.seed, hash);
}

}  // namespace

void SearchState::note_workload(SearchWorkload workload) {
  if (workload == SearchWorkload::long_paced) workload = SearchWorkload::paced;
  if (workload <= SearchWorkload::sustained) largest_workload = std::max(largest_workload, workload);
}

std::string write_state(const SearchState& state, const SearchName& search) {
  StateJson entries = StateJson::array();
  for (const SearchState::Entry& entry : state.entries)
    entries.push_back({entry.kind, entry.fitness, entry.chosen, written(entry.schedule), index(entry.workload),
                       entry.conflict, entry.features});

  StateJson inherited = StateJson::array();
  for (const auto& [schedule, workload] : state.inherited)
    inherited.push_back(StateJson::array({written(schedule), index(workload)}));

  StateJson reached = StateJson::array();
  for (const auto& [name, executions, count, is_counter] : state.reached.all)
    reached.push_back(StateJson::array({name, executions, count, is_counter}));

  return json_line(StateJson{{"conclave_search", kStateFormat},
                             {"search", full_name(search, search.hash)},
                             {"instances", state.instances},
                             {"schedules", state.schedules + state.ahead},
                             {"ahead", state.ahead},
                             {"single", state.single},
                             {"directed", state.directed},
                             {"largest_workload", index(state.largest_workload)},
                             {"next_single", state.next_single},
                             {"next_attack", state.next_attack},
                             {"all_single", state.all_single},
                             {"tried", state.tried},
                             {"hits", state.hits},
                             {"reached", std::move(reached)},
                             {"longest_outage_ns", state.longest_outage.count()},
                             {"generation", state.generation},
                             {"situations", state.situations},
                             {"earlier_schedules", state.earlier_schedules},
                             {"inherited", std::move(inherited)},
                             {"entries", std::move(entries)}});
}

SavedSearch read_state(const std::string& text, const SearchName& search, std::uint32_t agents) try {
  const StateJson json = parse_json<StateJson>(text);
  const int format = json.at("conclave_search");
  if (format > kStateFormat)
    throw std::runtime_error(fmt::format("it has format {}, and this version reads up to {}", format, kStateFormat));

  const std::string name = json.at("search"), version = name.substr(0, name.find(' '));
  const bool comparable = version == search.version && format == kStateFormat;
  if (comparable ? name != full_name(search, search.hash) && name != full_name(search, search.first_hash)
                 : name.find(fmt::format(" liars, seed {}, ", search.seed)) == std::string::npos)
    throw std::runtime_error("it belongs to another search");

  return {comparable ? read_own_state(json, agents) : read_earlier_state(json, version, agents), version, comparable};
} catch (const StateJson::exception&) {
  throw std::runtime_error("it is not what `conclave explore --state` writes");
}

}  // namespace conclave
