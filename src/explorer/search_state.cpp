#include "explorer/search_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/record_names.hpp"
#include "core/text/json.hpp"

namespace conclave {

namespace {

using StateJson = nlohmann::json;

/// Format 7 has the keys of format 6, and a position in the list of single deviations that names their receivers.
constexpr int kStateFormat = 7;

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

SearchState::Entry read_entry(const StateJson& json, std::uint32_t agents) {
  SearchState::Entry entry{.schedule = {}, .kind = json.at(0), .fitness = json.at(1), .chosen = json.at(2)};
  for (const StateJson& deviation : json.at(3)) entry.schedule.push_back(read_deviation(deviation));
  if (json.size() > 4) {                                                  // from format 2 on
    entry.workload = static_cast<SearchWorkload>(json.at(4).get<int>());  // this also converts a boolean
    entry.conflict = json.at(5);
    json.at(6).get_to(entry.features);
  }

  const auto outside = [agents](const Deviation& each) { return each.agent != kNobody && index(each.agent) >= agents; };
  if (std::max(entry.fitness, entry.conflict) > kFitnessMax || index(entry.workload) >= kSearchWorkloads ||
      std::ranges::any_of(entry.schedule, outside) ||
      std::ranges::any_of(entry.features, [](StateFeature feature) { return feature >= kStateFeatures; }))
    throw std::runtime_error("it belongs to another search");
  return entry;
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
  for (const SearchState::Entry& entry : state.entries) {
    StateJson schedule = StateJson::array();
    for (const Deviation& deviation : entry.schedule) schedule.push_back(written(deviation));
    entries.push_back({entry.kind, entry.fitness, entry.chosen, std::move(schedule), index(entry.workload),
                       entry.conflict, entry.features});
  }

  StateJson reached = StateJson::array();
  for (const auto& [name, executions, count, is_counter] : state.reached.all)
    reached.push_back(StateJson::array({name, executions, count, is_counter}));

  return json_line(StateJson{{"conclave_search", kStateFormat},
                             {"search", full_name(search, search.hash)},
                             {"instances", state.instances},
                             {"schedules", state.schedules},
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

  SearchState state{.schedules = json.at("schedules"),
                    .single = json.at("single"),
                    .generation = json.at("generation"),
                    .situations = json.at("situations"),
                    .entries = {}};
  for (const StateJson& entry : json.at("entries")) state.entries.push_back(read_entry(entry, agents));
  if (comparable) {
    state.next_single = json.at("next_single");
    state.all_single = json.at("all_single");
  }
  if (format >= 2) {
    const StateJson& tried = json.at("tried");  // earlier formats have fewer kinds
    for (std::size_t i = 0; i < std::min(tried.size(), state.tried.size()); i++) state.tried[i] = tried[i];
    json.at("hits").get_to(state.hits);
  }

  state.instances = json.value("instances", std::uint64_t{1});
  state.directed = json.value("directed", std::uint64_t{0});
  state.next_attack = json.value("next_attack", std::uint64_t{0});

  // A state without this key shows its workloads only in its corpus.
  state.note_workload(static_cast<SearchWorkload>(json.value("largest_workload", std::uint8_t{0})));
  for (const SearchState::Entry& entry : state.entries) state.note_workload(entry.workload);

  state.longest_outage = Duration(json.value("longest_outage_ns", Duration::rep{0}));
  for (const StateJson& entry : json.value("reached", StateJson::array()))
    state.reached.merge({entry.at(0).get<std::string>(), entry.at(1).get<std::uint64_t>(),
                         entry.at(2).get<std::uint64_t>(), entry.at(3).get<bool>()});
  return {std::move(state), version, comparable};
} catch (const StateJson::exception&) {
  throw std::runtime_error("it is not what `conclave explore --state` writes");
}

}  // namespace conclave
