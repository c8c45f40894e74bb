// The data of a run's report: its results, and its trace as columns. The report of two runs has no trace, but compares
// their work and shows where they diverge.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <vector>

#include "core/component.hpp"
#include "core/params.hpp"
#include "core/results/result_units.hpp"
#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "core/user_error.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/run/results/verdicts/inapplicable_checks.hpp"
#include "simulator/run/results/verdicts/requirement.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "simulator/run/results/verdicts/shown_verdict.hpp"
#include "simulator/run/trials/unrepeatable_run.hpp"
#include "simulator/scenario/assumed_values.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/trace/format/trace_writer.hpp"
#include "simulator/trace/parting.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "simulator/trace/vote_sample.hpp"
#include "tools/report/causality/causal_trace.hpp"
#include "tools/report/causality/event_packer.hpp"
#include "tools/report/explanations/down_periods.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/explanation_faults.hpp"
#include "tools/report/explanations/fault_periods.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/explanations/space_time_svg.hpp"
#include "tools/report/page/columns.hpp"
#include "tools/report/page/map_data.hpp"
#include "tools/report/page/option_differences.hpp"
#include "tools/report/page/report_page.hpp"
#include "tools/report/page/run_setup.hpp"
#include "tools/report/page/work_plots.hpp"
#include "tools/report/record_fields.hpp"

namespace conclave {

namespace fs = std::filesystem;
using Json = nlohmann::ordered_json;

namespace {

/// The most rows of a trace that a page shows. Beyond that, it shows a share of the messages.
constexpr std::size_t kRowsMax = 600'000;
/// Emitted records that a page holds in whole kinds, the rarest kinds first. Only such kinds are plotted.
constexpr std::size_t kWholeRecordsMax = 300'000;
/// The most messages in a drawing.
constexpr std::size_t kPictureArrowsMax = 2000;
constexpr std::uint32_t kHidden = ~std::uint32_t{0};

std::string read_text(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return text.str();
}

/// By position in the trace's names: the kinds of records that a page has only a share of.
std::vector<bool> sampled_records(const CausalTrace& trace, std::size_t share) {
  std::vector<bool> sampled(trace.names().size());
  if (share == 1) return sampled;

  std::vector<std::pair<std::size_t, std::size_t>> counts(sampled.size());
  for (std::size_t name = 0; name < counts.size(); name++) counts[name].second = name;
  for (const CausalTraceRow& row : trace.rows()) counts[row.subject].first += row.kind == EventKind::emitted;
  std::ranges::sort(counts);
  std::size_t total = 0;
  for (const auto& [count, name] : counts) sampled[name] = (total += count) > kWholeRecordsMax;
  return sampled;
}

/// The rows that the page shows: all of them, or one in `share` messages with all their arrivals, and as large a share
/// of the inputs and the sampled records. Requires at least the trace's share of votes.
std::vector<std::uint32_t> choose_rows(const CausalTrace& trace, std::size_t share, const std::vector<bool>& sampled,
                                       const Explanation& story) {
  const CausalRows& rows = trace.rows();
  std::vector<std::uint32_t> chosen;
  std::size_t sent = 0, others = 0;
  const VoteSample with_all_arrivals(share);
  std::vector<char> shown(rows.size());
  for (std::size_t i = 0; i < rows.size(); i++) {
    const EventKind kind = rows[i].kind;
    if (kind == EventKind::stopped || kind == EventKind::restarted ||
        (kind == EventKind::emitted && !sampled[rows[i].subject])) {
      shown[i] = 1;
    } else if (kind == EventKind::sent && trace.vote_share() > 1) {
      shown[i] = with_all_arrivals.contains(agent(rows[i].agent), rows[i].message);
    } else if (!rows[i].arrival()) {
      std::size_t& count = kind == EventKind::sent ? sent : others;
      shown[i] = count++ % share == 0;
    }
  }

  for (const ExplanationStep& step : story.steps) shown[step.row] = shown[rows[step.row].cause] = 1;
  for (std::size_t i = 0; i < rows.size(); i++)
    if (shown[i] || shown[rows[i].arrival() ? rows[i].cause : i]) chosen.push_back(static_cast<std::uint32_t>(i));
  return chosen;
}

/// The position of each row of the trace among those that are shown; kHidden for the others.
std::vector<std::uint32_t> places_of(const CausalTrace& trace, const std::vector<std::uint32_t>& chosen) {
  std::vector<std::uint32_t> places(trace.rows().size(), kHidden);
  for (std::size_t i = 0; i < chosen.size(); i++) places[chosen[i]] = static_cast<std::uint32_t>(i);
  return places;
}

/// The columns borrow the trace and `chosen`.
void add_rows(Columns& columns, const CausalTrace& trace, const std::vector<std::uint32_t>& chosen,
              const std::vector<std::uint32_t>& places) {
  constexpr std::array kNames{"time",   "agent",   "number", "kind", "peer",      "message",
                              "amount", "subject", "reason", "copy", "text_size", "cause"};
  std::array<WholeColumn, kNames.size()> numbers;
  std::size_t text_bytes = 0;
  for (const std::uint32_t at : chosen) {
    const CausalTraceRow row = trace.rows()[at];
    // If a row's cause is not shown, the row becomes its own cause.
    const std::uint32_t cause = places[places[row.cause] == kHidden ? at : row.cause];
    const std::array<std::uint64_t, kNames.size()> values{static_cast<std::uint64_t>(row.time_ns),
                                                          row.agent,
                                                          row.number,
                                                          static_cast<std::uint64_t>(row.kind),
                                                          row.peer,
                                                          row.message,
                                                          row.amount,
                                                          row.subject,
                                                          row.reason,
                                                          row.copy,
                                                          row.text_size,
                                                          cause};
    // Unrolled, each column has its own branches, which are far easier to predict.
#pragma GCC unroll 12
    for (std::size_t i = 0; i < values.size(); i++) numbers[i].add(values[i]);
    if (!row.arrival()) text_bytes += row.text_size;
  }

  for (std::size_t i = 0; i < kNames.size(); i++) columns.add(kNames[i], std::move(numbers[i]));
  const auto write_texts = [&trace, &chosen](const Columns::Sink& sink) {
    for (const std::uint32_t at : chosen)
      if (trace.rows()[at].text_size > 0 && !trace.rows()[at].arrival()) sink(trace.glance(trace.rows()[at]));
  };
  columns.add_text("texts", {text_bytes, write_texts});
}

/// For a page with a sample of the rows: how many effects each has in the whole trace, and whether it has a cause
/// there.
void add_true_links(Columns& columns, const CausalTrace& trace, const std::vector<std::uint32_t>& chosen,
                    const std::vector<std::uint32_t>& places) {
  std::vector<std::uint32_t> counts(chosen.size());
  for (std::size_t i = 0; i < trace.rows().size(); i++)
    if (const std::uint32_t cause = trace.rows()[i].cause; cause != i && places[cause] != kHidden)
      counts[places[cause]]++;

  // A message that is shown only for the explanation can lack most of its arrivals.
  const VoteSample with_all_arrivals(trace.vote_share());
  for (const auto& [row, receivers] : trace.broadcasts())
    if (places[row] != kHidden &&
        !with_all_arrivals.contains(agent(trace.rows()[row].agent), trace.rows()[row].message))
      counts[places[row]] = std::max(counts[places[row]], receivers);

  WholeColumn effect_count, has_cause;
  for (std::size_t i = 0; i < chosen.size(); i++) {
    effect_count.add(counts[i]);
    has_cause.add(trace.rows()[chosen[i]].cause != chosen[i]);
  }
  columns.add("effect_count", std::move(effect_count));
  columns.add("has_cause", std::move(has_cause));
}

/// The formats of the fields of every kind of record, because any kind can lie inside a message.
Json field_formats_json() {
  Json formats = Json::object();
  for (const std::string& kind : record_type_names())
    if (const RecordType* type = find_record_type(kind)) formats[kind] = record_field_formats(*type);
  return formats;
}

/// Requires a file of one line, whose end is left out.
Columns::Stream line_of_file(const fs::path& file) {
  const auto write = [file](const Columns::Sink& sink) {
    std::ifstream in(file, std::ios::binary);
    std::string room(Output::kReserveMax, '\0');
    while (in.read(room.data(), std::ssize(room)).gcount() > 0) {
      const std::string_view piece(room.data(), static_cast<std::size_t>(in.gcount()));
      sink(piece.substr(0, piece.find('\n')));
    }
  };
  return {fs::file_size(file) - 1, write};
}

/// `byzantine` is null if the trace has no fault classes.
Json roster_json(const CausalTrace& trace) {
  const Roster& roster = trace.roster();
  Json groups = Json::array(), faulty = Json::array(), byzantine = Json::array(), since = Json::array();
  for (const Group& group : roster.groups()) {
    groups.push_back({{"name", group.name}, {"first", index(group.agents.first)}, {"count", group.agents.count}});
    const std::string_view protocol = group.agents.count > 0 ? trace.protocol_of(group.agents.first) : "";
    if (traits_of(ProtocolKind::kName, protocol).replica.quorum != QuorumRule::undeclared)
      groups.back()["view_word"] = view_word(protocol);
  }

  for (const AgentId id : AgentRange{agent(0), roster.size()}) {
    if (!roster.honest(id)) faulty.push_back(index(id));
    if (!roster.truthful(id)) byzantine.push_back(index(id));
    if (!roster.truthful(id) && roster.truthful_at(id, kStartOfRun))
      since.push_back(Json::array({index(id), nanoseconds(roster.byzantine_since(id))}));
  }

  if (!trace.has_fault_classes()) byzantine = nullptr;
  return {{"groups", std::move(groups)},
          {"faulty", std::move(faulty)},
          {"byzantine", std::move(byzantine)},
          {"byzantine_since", std::move(since)}};
}

/// The run must have a trace.
CausalTrace required_trace(const RunResults& run) {
  CausalTrace trace = run.packed ? packed_trace(run.folder) : CausalTrace(find_trace(run.folder));
  Diagnostics none;  // it has been read before
  trace.name_protocols(parse_yaml(read_text(run.folder / "scenario.yaml"), none).value_or(Value()));
  return trace;
}

/// The trace, or nothing when the run was made without one.
std::optional<CausalTrace> trace_of(const RunResults& run) {
  std::error_code ignored;
  for (const std::string_view name : {kTraceFile, kCompressedTraceFile})
    if (run.packed || fs::is_regular_file(run.folder / name, ignored)) return required_trace(run);
  return std::nullopt;
}

bool is_applicable_check(const Json& check, const Value& resolved) {
  const Json cases = check.value("cases", Json::object());
  const bool is_idle = check.value("kind", "") == "vacuous" &&
                       std::all_of(cases.begin(), cases.end(), [](const Json& count) { return count == 0; });
  return !is_idle || !could_not_apply(check.value("name", ""), resolved);
}

/// The checks of a passing run, without those that could not apply.
Json applicable_checks(const Json& verdict, const std::string& scenario) {
  Diagnostics none;  // it has been read before
  const Value resolved = parse_yaml(scenario, none).value_or(Value());
  Json checks = Json::array();
  for (const Json& check : verdict.at("checks"))
    if (is_applicable_check(check, resolved)) checks.push_back(check);
  return checks;
}

/// The page's sentence for a run in which no check failed.
std::string sentence_of_pass(const Json& checks) {
  if (checks.empty()) return "The scenario has no checks.";
  std::size_t untested = 0;

  for (const Json& check : checks) untested += check.value("kind", "") == "vacuous";
  const std::size_t held = checks.size() - untested;
  if (held == 0) return "No check was tested.";
  std::string text = held == 1 ? "The one check passes" : fmt::format("All {} checks pass", held);
  if (untested > 0) text = fmt::format("{} of {} checks {}", held, checks.size(), held == 1 ? "passes" : "pass");
  if (untested > 0) text += fmt::format("; {} {} untested", untested, untested == 1 ? "was" : "were");
  return text + ".";
}

/// A check's message as the console shows it. A folder of an earlier release can have that text in `reworded`.
std::string shown_detail(const Json& check) {
  return shown_verdict(check.at("name").get<std::string>(),
                       check.value("reworded", check.at("detail").get<std::string>()));
}

/// The check with its subject in terms of the trace.
TracedFailure traced_check(const Json& check, const CausalTrace& trace, const KnownFaults& faults) {
  TracedFailure failed{.detail = shown_detail(check), .name = check.at("name"), .faults = faults};

  const Json subject = check.value("subject", Json::object());
  for (const Json& event : subject.value("events", Json::array())) {
    const std::size_t row = trace.find(event.at("t"), event.at("agent"), event.at("n"));
    if (row != CausalTrace::kNone) failed.evidence.push_back(row);
  }
  for (const Json& name : subject.value("agents", Json::array()))
    if (const auto id = name.is_string() ? trace.roster().agent_called(name.get<std::string>()) : std::nullopt)
      failed.agents.push_back(index(*id));
  for (const auto& [thing, number] : subject.items())
    if (number.is_number_unsigned()) failed.things.emplace(thing, number.get<std::uint64_t>());

  if (check.contains("kind")) failed.kind = check.at("kind").get<std::string>();
  const Json values = check.value("values", Json::object());
  for (const auto& [key, value] : values.items())
    for (const Json& name : value) {  // a scalar is its own only element
      const auto id = name.is_string() ? trace.roster().agent_called(name.get<std::string>()) : std::nullopt;
      if (id) failed.mentioned.push_back(index(*id));
      if (id && key == "receiver") failed.receiver = index(*id);
    }
  return failed;
}

/// The failed check that is explained: the first that shows events, else the first that is violated, else the first
/// with undecided cases; nullptr when none failed.
const Json* failed_check(const Json& checks) {
  const Json* found = nullptr;
  int best = 0;
  for (const Json& check : checks) {
    if (check.at("verdict") == "pass") continue;
    const bool shows = !check.value("subject", Json::object()).value("events", Json::array()).empty();
    const bool is_undecided = check.value("cases", Json::object()).value("undecided", std::uint64_t{0}) > 0;
    const int worth = shows ? 4 : stored_check_state(check) == CheckState::violated ? 3 : is_undecided ? 2 : 1;
    if (worth > best) {
      found = &check;
      best = worth;
    }
  }
  return found;
}

struct ExplainedRun {
  Explanation story;
  std::vector<DownPeriod> down;
  std::vector<FaultPeriods> faults{};
  std::string check{};  ///< the name of the check that is explained
};

/// A pause can begin before its event.
void date_steps_of_pauses(ExplainedRun& run, const CausalTrace& trace) {
  bool has_moved = false;
  for (ExplanationStep& step : run.story.steps) {
    const auto down = std::ranges::find(run.down, step.row, &DownPeriod::row);
    if (down == run.down.end() || down->from_ns >= step.time_in(trace)) continue;
    step.time_ns = down->from_ns;
    has_moved = true;
  }
  if (has_moved) run.story.sort_steps(trace);
}

/// Explains a check that failed, or else one unit of work. `metrics` and `trace` may be null.
ExplainedRun explain_run(const Json& verdict, const Json& metrics, const std::string& scenario,
                         const CausalTrace* trace) {
  const Json* check = failed_check(verdict.at("checks"));
  ExplainedRun run;
  if (trace) {
    Diagnostics none;  // it has been read before
    const Value resolved = parse_yaml(scenario, none).value_or(Value());
    const KnownFaults faults(*trace, resolved, verdict.value("cause_test", Json()),
                             check ? check->value("name", "") : "");
    run.down = down_periods(*trace, faults);
    run.faults = fault_periods(*trace, metrics, faults, run.down);
    const bool has_faults = !std::ranges::all_of(run.faults, [](const auto& fault) { return fault.periods.empty(); });
    run.story = check ? tell(*trace, traced_check(*check, *trace, faults))
                      : tell_of_passing_run(*trace, faults, verdict, has_faults);
    date_steps_of_pauses(run, *trace);
  } else if (check) {
    run.story.sentence = shown_detail(*check);
  }

  if (check) run.check = check->value("name", "");
  if (check && stored_check_state(*check) == CheckState::vacuous)
    run.story.sentence = fmt::format("The check `{}` is untested: {}", run.check, run.story.sentence);
  if (!check) run.story.sentence = sentence_of_pass(applicable_checks(verdict, scenario));
  return run;
}

Json stall_json(const Stall& stall) {
  Json waits = Json::array();
  for (const Stall::Wait& wait : stall.waits)
    waits.push_back({{"for", wait.waits_for},
                     {"from", wait.from_ns},
                     {"length", wait.length_ns},
                     {"open", wait.open},
                     {"has_obstacle", wait.has_obstacle}});
  return {{"unit", stall.unit},
          {"from", stall.from_ns},
          {"until", stall.until_ns ? Json(*stall.until_ns) : Json()},
          {"waits", std::move(waits)}};
}

/// `places` are those of the trace's rows on the page.
Json story_json(const ExplainedRun& run, const std::optional<CausalTrace>& trace,
                const std::vector<std::uint32_t>& places) {
  const Explanation& story = run.story;
  Json steps = Json::array();
  for (const ExplanationStep& step : story.steps)
    steps.push_back(
        {{"time", step.time_in(*trace)}, {"text", step.text}, {"fault", step.fault}, {"row", places[step.row]}});
  Json values = Json::array();
  for (const auto& [name, meaning] : story.values) values.push_back({name, meaning});
  return {{"sentence", story.sentence},
          {"check", run.check},
          {"work", story.work},
          {"which", story.is_slowest ? "slowest" : "first"},
          {"lacks_path", story.lacks_path},
          {"steps", std::move(steps)},
          {"values", std::move(values)},
          {"agents", story.agents},
          {"stuck", story.stall ? stall_json(*story.stall) : Json()},
          {"picture", trace ? draw(*trace, story, run.down) : ""},
          {"column_picture", trace ? draw(*trace, story, run.down, DiagramWidth::column) : ""},
          {"narrow_picture", trace ? draw(*trace, story, run.down, DiagramWidth::phone) : ""}};
}

/// Each period is the agent, the beginning, and the end or null.
Json down_json(const std::vector<DownPeriod>& periods) {
  Json out = Json::array();
  for (const DownPeriod& down : periods)
    out.push_back({down.agent, down.from_ns, down.until_ns == nanoseconds(kNever) ? Json() : Json(down.until_ns)});
  return out;
}

/// Each period is the beginning, and the end or null.
Json fault_timeline_json(const std::vector<FaultPeriods>& faults, const Roster& roster) {
  Json out = Json::array();
  for (const auto& [fault, kind, windows, entry, effects] : faults) {
    Json periods = Json::array();
    for (const TimeWindow& window : windows)
      periods.push_back({nanoseconds(window.from), window.until == kNever ? Json() : Json(nanoseconds(window.until))});
    out.push_back({{"fault", fault}, {"kind", kind}, {"entry", entry}, {"periods", std::move(periods)}});
    out.back()["effects"] = {{"stopped", effects.stopped},     {"lost", effects.lost},
                             {"delivered", effects.delivered}, {"duplicates", effects.duplicates},
                             {"reports", effects.reports},     {"lost_jointly", effects.lost_jointly},
                             {"limited", effects.limited},     {"slowest_limited_ns", effects.slowest_limited_ns},
                             {"actions", effects.actions},     {"agents", agents_text(effects.agents, roster)}};
  }
  return out;
}

/// Gives each check the texts of the console: `shown`, and `required` if it failed or `applies` if it did not. Also
/// corrects the other plurals.
void add_console_texts(Json& verdict, const Value& resolved) {
  Json& checks = verdict.at("checks");
  for (std::size_t i = 0; i < checks.size(); i++) {
    checks[i]["shown"] = shown_detail(checks[i]);
    if (checks[i].at("verdict") != "pass")
      checks[i]["required"] = requirement_text(resolved, i);
    else
      checks[i]["applies"] = is_applicable_check(checks[i], resolved);
  }
}

/// The agents that proposed a value, were elected or were a hierarchy's root, in that order. The page may have only a
/// sample of these records.
Json leaders_json(const CausalTrace& trace) {
  Json leaders = Json::array();
  std::vector<bool> listed(trace.roster().size());
  for (const CausalTraceRow& row : trace.rows()) {
    if (row.kind != EventKind::emitted || listed[row.agent]) continue;
    const std::string& record = trace.subject(row);
    listed[row.agent] = record == "proposed" || record == "leader_elected" || record == "structure_designed";
    if (listed[row.agent]) leaders.push_back(row.agent);
  }
  return leaders;
}

/// A key of the scenario's `expect`; nullptr if it is not there.
const Value* expected(const Value& resolved, std::string_view key) {
  const Value* expect = resolved.is_map() ? resolved.find("expect") : nullptr;
  return expect && expect->is_map() ? expect->find(key) : nullptr;
}

/// What a search has written about each fault of its counterexample.
std::vector<std::string> fault_effects(const Value& resolved) {
  std::vector<std::string> effects;
  if (const Value* causes = expected(resolved, "causes"))
    for (const Value& cause : causes->items) effects.push_back(cause.text);
  return effects;
}

/// The point of no return, if the scenario states it; otherwise null.
Json lost_json(const Json& about, const Value& resolved, const CausalTrace& trace) {
  Diagnostics none;  // it has been read before
  const Value* from = expected(resolved, "lost_from");
  const std::optional<Duration> since = from ? ParamType<Duration>::read(*from, none) : std::nullopt;
  if (!since) return nullptr;
  Json lost{{"time", since->count()}, {"sentences", what_happened(trace, since->count())}};
  if (const Value* good = expected(resolved, "good"); good && !good->text.empty()) {
    const fs::path file = about["verdict"].value("scenario", "");
    lost["compare"] = fmt::format("{} report {} {}", program_name(), shell_word(file.string()),
                                  shell_word((file.parent_path() / good->text).string()));
  }
  return lost;
}

/// Reads the results in a run's folder. A packed run's outcome needs no check, and is left to be copied.
Json results_json(const RunResults& run) {
  if (!fs::exists(run.folder / kVerdictFile))
    throw UserError(fmt::format("{}: not the folder of a run: it has no {}", run.folder.native(), kVerdictFile));
  return {{"command", fmt::format("{} run {}", program_name(), run.scenario)},
          {"smaller", fmt::format("{} shrink {}", program_name(), run.scenario)},
          {"test_causes", fmt::format("{} report {}", program_name(), run.scenario)},
          {"verdict", read_result_file(run.folder / kVerdictFile)},
          {"metrics", read_result_file(run.folder / "metrics.json")},
          {"outcome", run.packed ? Json() : read_result_file(run.folder / "outcome.json")},
          {"scenario", read_text(run.folder / "scenario.yaml")}};
}

/// The totals of `over_time` by kind, if the run has a warm-up.
Json totals_after_warm_up(const fs::path& folder) {
  const fs::path file = folder / "over_time.json";
  Json totals = Json::object();
  if (!fs::exists(file)) return totals;
  Json all = read_result_file(file);
  for (const auto& [kind, series] : all.items()) {
    if (const Json& steps = series.at("steps"); !steps.empty() && steps.front().at("at_s") == 0) continue;
    series.erase("steps");
    totals[kind] = series;
  }
  return totals;
}

/// Adds the plots of the run's work, and the list of its main figures. `trace` may be null.
void add_work_data(Json& about, const fs::path& folder, const CausalTrace* trace) {
  about["work_plots"] = work_plots(folder, about["verdict"], trace);
  if (about["verdict"].contains("work_timing")) about["after_warm_up"] = totals_after_warm_up(folder);
  for (const MainFigure& figure : known_main_figures(about["verdict"])) {
    about["main_figures"].push_back(main_figure_json(figure));
    about["main_figures"].back()["unit"] = unit_of_path(figure.path);
  }
}

/// The fields in which two events differ, each with its `name` and its two `values` as texts. An absent one is null.
Json differing_fields(const TraceEvent& a, const TraceEvent& b) {
  const nlohmann::json of_a = a.fields.flatten(), of_b = b.fields.flatten();
  nlohmann::json of_both = of_a;
  of_both.update(of_b);

  Json fields = Json::array();
  for (const auto& field : of_both.items()) {
    const auto text_in = [&](const nlohmann::json& own) {
      return own.contains(field.key()) ? Json(json_line(own.at(field.key()))) : Json();
    };
    if (text_in(of_a) != text_in(of_b))
      fields.push_back({{"name", field.key().substr(1)}, {"values", Json::array({text_in(of_a), text_in(of_b)})}});
  }
  return fields;
}

/// The number and the time of the first event that differs, and its fields that do.
Json divergence_json(const Parting& parting) {
  Time time = kNever;
  for (const PartingSide* side : {&parting.a, &parting.b})
    if (side->event) time = std::min(time, side->event->time);
  return {
      {"number", parting.number},
      {"time", nanoseconds(time)},
      {"fields", parting.a.event && parting.b.event ? differing_fields(*parting.a.event, *parting.b.event) : Json()}};
}

std::string divergence_sentence(const std::optional<Parting>& parting) {
  if (!parting) return "The two runs are equal, event by event.";
  if (parting->number == 0) return "The runs diverge at their first event.";
  return fmt::format("The runs diverge at event {0}; the {0} before are equal.", parting->number);
}

/// The words of an explanation for a fault's report, such as `replica[0] crashes`, and else those of the event.
std::string parting_words(const CausalTrace& trace, std::size_t row, bool is_fault) {
  if (!is_fault) return in_words(trace, trace.rows()[row]);
  std::vector<Relevance> relevance(row + 1);
  relevance[row] = Relevance::direct;
  return fault_steps(trace, relevance).at(0).text;
}

/// One side of a divergence. The `role` of an event is `cause`, `effect`, or for the one that only this run has,
/// `fault` or `event`.
Json side_json(const PartingSide& side, const CausalTrace& trace) {
  Json events = Json::array();
  const auto add = [&](const TraceEvent& event, std::string_view role) {
    const std::size_t row = trace.find(nanoseconds(event.time), index(event.agent), event.number);
    const bool is_fault = event.kind == EventKind::emitted && event.subject == FaultInjected::kName;
    events.push_back(
        {{"time", nanoseconds(event.time)}, {"text", parting_words(trace, row, is_fault)}, {"role", role}});
  };

  // The timer that begins a fault says nothing, so the fault takes its place.
  const TraceEvent* fault = side.event && side.event->kind == EventKind::timer ? side.fault() : nullptr;
  for (const TraceEvent& cause : side.causes) add(cause, "cause");
  if (side.event && !fault) add(*side.event, "event");
  for (const TraceEvent& effect : side.effects) add(effect, &effect == fault ? "fault" : "effect");
  return events;
}

}  // namespace

std::uint64_t vote_share_for_page(const fs::path& folder) {
  const fs::path metrics = folder / "metrics.json";
  const Json checks = read_result_file(folder / kVerdictFile).value("checks", Json::array());
  if (!fs::exists(metrics) || failed_check(checks) != nullptr) return 1;
  return read_result_file(metrics).value("messages_delivered", std::uint64_t{0}) / kRowsMax + 1;
}

ReportPage report_of_run(const RunResults& run) {
  Json about = results_json(run);
  about["of"] = "run";
  about["seed"] = json_line(about["verdict"].value("seed", Json()));  // A number in JavaScript has only 53 bits.
  Diagnostics none;                                                   // it has been read before
  const Value resolved = parse_yaml(about["scenario"].get_ref<const std::string&>(), none).value_or(Value());
  const std::optional<CausalTrace> trace = trace_of(run);
  const ExplainedRun explained =
      explain_run(about["verdict"], about["metrics"], about["scenario"], trace ? &*trace : nullptr);
  const Explanation& story = explained.story;

  Columns columns;
  if (run.packed) columns.substitute("outcome", line_of_file(run.folder / "outcome.json"));
  std::vector<std::uint32_t> chosen, places;
  if (trace) {
    const std::size_t share = std::max<std::size_t>(trace->rows().size() / kRowsMax + 1, trace->vote_share());
    const std::vector<bool> sampled = sampled_records(*trace, share);
    chosen = choose_rows(*trace, share, sampled, story);
    places = places_of(*trace, chosen);
    add_rows(columns, *trace, chosen, places);
    if (share > 1) add_true_links(columns, *trace, chosen, places);
    about["field_formats"] = field_formats_json();
    about["has_python"] = resolved.is_map() && resolved.find("python") != nullptr;
    about["down"] = down_json(explained.down);
    about["faults"] = fault_timeline_json(explained.faults, trace->roster());
    about["leaders"] = leaders_json(*trace);
    about["roster"] = roster_json(*trace);
    about["names"] = trace->names();
    about["lost"] = lost_json(about, resolved, *trace);
    about["rows"] = {{"shown", chosen.size()}, {"share", share}, {"sampled", sampled}};
  } else {
    about["no_trace"] = {{"reason", run.not_repeated}, {"command", command_for_new_run(run.folder, run.not_repeated)}};
  }

  add_work_data(about, run.folder, trace ? &*trace : nullptr);
  about["story"] = story_json(explained, trace, places);
  about["setup"] = run_setup(resolved);
  about["map"] = map_data(run.folder);
  about["effects"] = fault_effects(resolved);
  add_console_texts(about["verdict"], resolved);
  return {about["verdict"].at("title"), story.sentence, columns.pack(std::move(about))};
}

std::string picture_of_run(const RunResults& run, const std::optional<TimeFrame>& frame) {
  const CausalTrace trace = required_trace(run);
  const std::string scenario = read_text(run.folder / "scenario.yaml");
  auto [story, down, faults, check] = explain_run(
      frame ? Json{{"checks", Json::array()}} : read_result_file(run.folder / kVerdictFile), Json(), scenario, &trace);
  if (frame) story = tell_of_time(trace, frame->from.count(), frame->until.count());
  if (frame && story.arrows.size() > kPictureArrowsMax)
    throw UserError(
        fmt::format("{} sent in that interval, and at most {} can be drawn\n      = narrow it with --from and --until",
                    counted(story.arrows.size(), "message was", "messages were"), kPictureArrowsMax));

  Diagnostics none;  // it has been read before
  const std::vector<std::string> causes = fault_effects(parse_yaml(scenario, none).value_or(Value()));
  std::string picture = frame ? draw(trace, story, down) : draw_with_words(trace, story, down, causes);
  if (picture.empty())
    throw UserError(frame ? "there is nothing to draw: no message was sent in that interval"
                          : "there is nothing to draw: the explanation of this run has no events\n      = draw the "
                            "messages of an interval with --from and --until");
  return picture;
}

ReportPage report_of_two(const RunResults& a, const RunResults& b) {
  std::uint64_t compared = 0;
  const std::optional<Parting> parting = find_parting(find_trace(a.folder), find_trace(b.folder), 0, compared);
  Json about{{"of", "two"}, {"runs", Json::array()}};
  Diagnostics none;  // they have been read before
  const auto resolved = [&](const RunResults& run) {
    return parse_yaml(read_text(run.folder / "scenario.yaml"), none).value_or(Value());
  };

  std::set<std::string> assumed;
  for (const RunResults* run : {&a, &b}) {
    const std::optional<CausalTrace> trace = trace_of(*run);
    Json side = results_json(*run);
    for (const Json& note : side["verdict"].value("advisories", Json::array()))
      if (note.value("kind", "") == kAssumedValues)
        assumed.merge(note.value(Json::json_pointer("/values/options"), std::set<std::string>()));

    const ExplainedRun story = explain_run(side["verdict"], side["metrics"], side["scenario"], &*trace);
    side["story"] = story_json(story, trace, std::vector<std::uint32_t>(trace->rows().size()));
    side["faults"] = fault_timeline_json(story.faults, trace->roster());
    add_work_data(side, run->folder, nullptr);
    if (parting) side["parting"] = side_json(run == &a ? parting->a : parting->b, *trace);
    add_console_texts(side["verdict"], resolved(*run));
    about["runs"].push_back(std::move(side));
  }

  about["options"] = option_differences(resolved(a), resolved(b), std::array{a.stated, b.stated}, assumed);

  const std::string sentence = divergence_sentence(parting);
  if (parting) about["divergence"] = divergence_json(*parting);
  about["sentence"] = sentence;

  const std::string releases = parting ? two_releases_sentence(a.folder, b.folder) : "";
  if (!releases.empty()) about["releases"] = releases + ".";
  return {"two runs", releases.empty() ? sentence : fmt::format("{}. {}", releases, sentence),
          Columns().pack(std::move(about))};
}

}  // namespace conclave
