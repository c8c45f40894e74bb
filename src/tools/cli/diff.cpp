// conclave diff A B: the first event at which two runs part, and what led to it on either side. A and B are folders of
// runs, or scenarios, which are run. If the events of a folder cannot be had, the stored results are compared.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/results/files/divergence_watch.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/parting.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_sources.hpp"
#include "tools/cli/style.hpp"
#include "tools/regression/stored_difference.hpp"

namespace conclave {

namespace {

struct DiffCommand {
  RunSourceOptions runs;
  bool json = false;
};

nlohmann::ordered_json side_json(const PartingSide& side) {
  nlohmann::ordered_json causes = nlohmann::ordered_json::array();
  for (const TraceEvent& cause : side.causes) causes.emplace_back(cause.fields);
  nlohmann::ordered_json effects = nlohmann::ordered_json::array();
  for (const TraceEvent& effect : side.effects) effects.emplace_back(effect.fields);
  return {{"event", side.event ? nlohmann::ordered_json(side.event->fields) : nullptr},
          {"causes", std::move(causes)},
          {"effects", std::move(effects)}};
}

void print_side(const char* name, const std::string& given, const PartingSide& side, const Style& style) {
  fmt::print("{}\n", style.bold(fmt::format("{}  {}", name, given)));
  for (const TraceEvent& cause : side.causes) fmt::print("    {}\n", describe(cause, side.roster));
  const std::string event = side.event ? describe(*side.event, side.roster) : "              the run has ended";
  fmt::print("  {} {}\n", style.red(">"), event);
  for (const TraceEvent& effect : side.effects) fmt::print("  + {}\n", describe(effect, side.roster));
}

nlohmann::ordered_json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(text);
}

nlohmann::ordered_json versions_json(const RecordedRun& a, const RecordedRun& b) {
  return {{"a", text_or_null(release_of_run(a.folder))}, {"b", text_or_null(release_of_run(b.folder))}};
}

void print_two_releases(const RecordedRun& a, const RecordedRun& b) {
  const std::string sentence = two_releases_sentence(a.folder, b.folder);
  if (!sentence.empty()) fmt::print("{}\n", sentence);
}

void add_verdicts_json(const std::vector<ChangedVerdict>& verdicts, nlohmann::ordered_json& out) {
  out["verdicts_agree"] = verdicts_agree(verdicts);
  out["verdicts"] = nlohmann::ordered_json::array();
  for (const ChangedVerdict& each : verdicts)
    out["verdicts"].push_back(
        {{"check", text_or_null(each.check)}, {"a", text_or_null(each.a)}, {"b", text_or_null(each.b)}});
}

void print_changed_verdicts(const DiffCommand& command, const std::vector<ChangedVerdict>& verdicts) {
  fmt::print("\nA → B: {} → {}\n", command.runs.first, command.runs.second);

  const auto shown = [](const std::string& verdict) { return verdict.empty() ? "not checked" : verdict; };
  for (const ChangedVerdict& each : verdicts)
    fmt::print("  {}: {} → {}\n", each.check.empty() ? "verdict" : "check " + each.check, shown(each.a), shown(each.b));
}

/// `evidence` says how the events are known to be equal.
void print_equal_events(const DiffCommand& command, const RecordedRun& a, const RecordedRun& b,
                        std::string_view evidence, const std::vector<ChangedVerdict>& verdicts) {
  if (verdicts.empty()) {
    fmt::print("the two runs are equal, {}\n", evidence);
    return;
  }

  print_two_releases(a, b);
  fmt::print("the two runs are equal, {}, but their {} differ\n", evidence,
             verdicts_agree(verdicts) ? "checks" : "verdicts");
  print_changed_verdicts(command, verdicts);
}

int compare_events(const DiffCommand& command, const RecordedRun& a, const RecordedRun& b,
                   const Comparison& comparison) {
  const auto& [from, compared, parting] = comparison;
  const std::vector<ChangedVerdict> verdicts = compare_stored_verdicts(a.folder, b.folder);
  if (command.json) {
    nlohmann::ordered_json out{
        {"equal", !parting}, {"versions", versions_json(a, b)}, {"compared_from", from}, {"compared", compared}};
    add_verdicts_json(verdicts, out);
    if (parting) out["number"] = parting->number, out["a"] = side_json(parting->a), out["b"] = side_json(parting->b);
    fmt::print("{}\n", json_line(out));
  } else if (!parting) {
    print_equal_events(command, a, b, "event by event", verdicts);
  } else {
    const Style style(colour_allowed(stdout));
    print_two_releases(a, b);
    fmt::print("the runs diverge at event {}; the {} before are equal{}\n\n", parting->number, parting->number,
               from > 0 ? fmt::format(" (the first {} by their hashes)", from) : "");
    print_side("A", command.runs.first, parting->a, style);
    fmt::print("\n");
    print_side("B", command.runs.second, parting->b, style);
  }
  return parting || !verdicts_agree(verdicts) ? kExitCheckFailed : kExitOk;
}

nlohmann::ordered_json stored_difference_json(const StoredDifference& difference, const RecordedRun& a,
                                              const RecordedRun& b) {
  nlohmann::ordered_json out{{"equal", difference.equal}, {"versions", versions_json(a, b)}};
  add_verdicts_json(difference.verdicts, out);
  if (difference.equal) return out;

  const auto number = [](std::optional<double> value) {
    return value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json();
  };
  out["figures"] = nlohmann::ordered_json::array();
  for (const FigureChange& each : difference.figures)
    out["figures"].push_back({{"path", each.figure.path}, {"a", number(each.before)}, {"b", number(each.after)}});
  return out;
}

void print_stored_difference(const DiffCommand& command, const StoredDifference& difference) {
  fmt::print("the fingerprints differ; the first event that differs is unknown\n");
  print_changed_verdicts(command, difference.verdicts);
  for (const FigureChange& each : difference.figures) {
    const auto [of_a, of_b] = each.shown_values();
    fmt::print("  {}: {} → {}\n", each.label(), of_a, of_b);
  }
  if (difference.verdicts.empty() && difference.figures.empty())
    fmt::print("  the verdicts and the main figures are equal\n");
}

int compare_stored_results(const DiffCommand& command, const RecordedRun& a, const RecordedRun& b) {
  const StoredDifference difference = compare_stored_runs(a.folder, b.folder);
  if (command.json) {
    fmt::print("{}\n", json_line(stored_difference_json(difference, a, b)));
  } else if (difference.equal) {
    print_equal_events(command, a, b, "by their stored fingerprints", difference.verdicts);
  } else {
    print_two_releases(a, b);
    print_stored_difference(command, difference);
  }
  if (difference.equal) return verdicts_agree(difference.verdicts) ? kExitOk : kExitCheckFailed;

  static_cast<void>(std::fflush(stdout));  // so that the notes follow the list in a pipe too
  for (const RecordedRun* run : {&a, &b})
    if (run->unrepeatable) fmt::print(stderr, "conclave: note: {}\n", run->unrepeatable->message());
  return kExitCheckFailed;
}

int compare_sources(const DiffCommand& command, std::vector<RunSource> sources) {
  const Scratch scratch;
  const std::vector<RecordedRun> runs = recorded_runs(sources, scratch.path(), command.runs.time_limit);
  const RecordedRun &a = runs.front(), &b = runs.back();
  if (a.unrepeatable || b.unrepeatable) return compare_stored_results(command, a, b);

  // The hashes cover bytes that a trace abbreviates, so the traces can have ended before a difference that they show.
  const Comparison comparison = compare_runs(a.folder, b.folder);
  const bool shows_difference = comparison.parting && comparison.parting->a.event && comparison.parting->b.event;
  if (!shows_difference && sources.front().gives_up != AfterDivergence::nothing &&
      DivergenceWatch::may_have_reported(a.folder, b.folder)) {
    for (RunSource& source : sources) source.gives_up = AfterDivergence::nothing;
    return compare_sources(command, std::move(sources));
  }
  return compare_events(command, a, b, comparison);
}

int compare(const DiffCommand& command) {
  std::vector<RunSource> sources = command.runs.sources();
  // A folder's run must be repeated to its end, where its fingerprint is checked. Only JSON has the verdicts of runs
  // that diverge.
  const bool are_scenarios = std::ranges::none_of(sources, &RunSource::is_folder);
  if (are_scenarios)
    for (RunSource& source : sources) source.gives_up = command.json ? AfterDivergence::trace : AfterDivergence::run;

  if (record_requested_source(sources.back())) return kExitOk;
  // Two forks share their addresses, and would hide an order that depends on them.
  sources.back().in_new_process = are_scenarios;

  hear_interrupts();
  return compare_sources(command, std::move(sources));
}

}  // namespace

void add_diff(const Command& app) {
  auto command = std::make_shared<DiffCommand>();
  const Command diff = app.add("diff", "show the first event at which two runs diverge, and its causes");
  diff.option("A", command->runs.first, "the first run: a run folder, or a scenario to run").shipped().required();
  diff.option("B", command->runs.second, "the second run: a run folder, or a scenario to run").shipped().required();
  command->runs.declare(diff);
  diff.flag("--json", command->json, "print one JSON object");
  diff.examples(R"(conclave diff results/pbft_4-7 results/pbft_4-8      compare two finished runs
conclave diff a.yaml a.yaml --set-b seed=8           compare a scenario with a variant of it)");
  diff.runs([command] { return compare(*command); });
}

}  // namespace conclave
