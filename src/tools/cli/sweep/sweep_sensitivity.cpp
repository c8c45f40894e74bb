// conclave sweep sensitivity SCENARIO: writes and runs a sweep that changes one setting at a time. Then it adds fresh
// seeds for the leading settings, runs the sweep again, and prints the ranking.

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/override.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/running/runner.hpp"
#include "tools/sweep/sensitivity/ranking.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kFreshSeedsPerSeed = 5;
/// The most fresh seeds per seed, for a rare effect. By default that makes 75 seeds, which confirm an effect on a
/// quarter of the seeds.
constexpr std::uint64_t kFreshSeedsPerSeedMax = 25;
constexpr std::string_view kSensitivityHead = "# `conclave sweep sensitivity` wrote this file, and may replace it.\n";

struct SensitivityCommand {
  std::string file, output, database, figure = "latency", factor = "4";
  Overrides overrides;
  std::vector<std::string> paths;
  std::uint64_t seeds = 3, confirm = 0;
  Duration time_limit{};
  unsigned jobs = 1;
  bool json = false, plan = false, retry = false;
};

std::filesystem::path default_sensitivity_file(const std::filesystem::path& scenario) {
  const std::string usual = fmt::format("results/{}_sensitivity.yaml", scenario.stem().string());
  const auto is_available = [&](const auto& name) { return is_free_or_sealed(name, origin_of(scenario)); };
  std::filesystem::path chosen = first_available_name(usual, is_available);
  note_other_name(usual, chosen);
  return chosen;
}

class SensitivityStudy {
 public:
  explicit SensitivityStudy(const SensitivityCommand& command) : command_(command), file_(command.output) {
    if (file_.empty()) file_ = default_sensitivity_file(command.file);
    options_ = {.database = command.database, .retry = command.retry, .jobs = command.jobs};
    if (command.database.empty()) options_.database = default_database(file_.stem().string());
  }

  int execute() {
    if (!prepare()) return kExitUsage;

    add_points(0, all_paths());
    const std::size_t changes = points_.items.size() - 1;
    fmt::print(command_.json ? stderr : stdout,
               "{}: {} runs, and at most {} more to confirm the leading effects, unless one is rare\n",
               counted(changes, "change"), (changes + 1) * command_.seeds,
               (std::min(changes, 2 * kLeadingSettingsMax) + 1) * command_.seeds * kFreshSeedsPerSeed);
    std::fflush(stdout);

    if (const int code = write_and_run(); code != kExitOk || command_.plan) return code;
    if (const int code = confirm_effects(); code != kExitOk) return code;

    const Store store(options_.database, Store::Access::read);
    if (command_.json)
      fmt::print("{}\n", json_line(ranking_json(store, plan_)));
    else
      fmt::print("{}sweep     {}\ndatabase  {}\n", sweep_answer_text(store, plan_, {}), file_.string(),
                 options_.database.string());
    return kExitOk;
  }

 private:
  SettingSelection selection() const { return select_settings(Store(options_.database, Store::Access::read), plan_); }

  /// All leading settings get the same seeds, so that their figures can be compared.
  int confirm_effects() {
    std::vector<std::string> leading = selection().leading;
    for (std::uint64_t block = 1; block <= kFreshSeedsPerSeed; block++) add_points(block, leading);
    if (const int code = write_and_run(); code != kExitOk) return code;

    if (const SettingSelection before = selection(); before.unusual_seed) {
      add_points((*before.unusual_seed - first_seed_) / command_.seeds, before.without_effect);
      if (const int code = run_added(fmt::format("seed {} is far worse than the first ones", *before.unusual_seed));
          code != kExitOk)
        return code;
      const std::vector<std::string> remaining = selection().without_effect;
      for (const std::string& path : before.without_effect)
        if (std::ranges::count(remaining, path) == 0) leading.push_back(path);
    }

    for (std::uint64_t blocks = kFreshSeedsPerSeed; blocks <= kFreshSeedsPerSeedMax; blocks += kFreshSeedsPerSeed) {
      for (std::uint64_t block = 1; block <= blocks; block++) add_points(block, leading);
      if (const int code = run_added("a change affects only some seeds"); code != kExitOk) return code;
      if (!selection().has_rare_effect) break;
    }
    return kExitOk;
  }

  int run_added(const std::string& reason) {
    const std::uint64_t runs = (points_.items.size() - plan_.points.size()) * command_.seeds;
    if (runs == 0) return kExitOk;
    fmt::print(stderr, "{}, because {}\n", counted(runs, "further run"), reason);
    return write_and_run();
  }

  std::vector<std::string> all_paths() const {
    std::vector<std::string> paths(section_.settings.size());
    std::ranges::transform(section_.settings, paths.begin(), &VariedSetting::path);
    return paths;
  }

  /// Returns false after printing the scenario's errors.
  bool prepare() {
    Factor factor;
    if (conclave::parse(command_.factor, factor) || factor.value() <= 1)
      throw UserError(fmt::format("--factor: found `{}`, expected a number above 1", command_.factor));

    require_scenario(command_.file);
    const InputRecord inputs;
    const std::string source = *read_input(command_.file, InputKind::yaml).text;
    const ScenarioText scenario(source, command_.file);
    const Loaded loaded = scenario.load(command_.overrides);
    fmt::print(stderr, "{}", loaded.errors);
    if (!loaded.scenario) return false;

    check_output(options_.database, OutputKind::database, paths_of(inputs), "--db");
    if (std::filesystem::exists(file_) && !read_input(file_).text->starts_with(kSensitivityHead))
      throw OutputError(file_, "exists, and this command did not write it\n      = name another file with -o");

    first_seed_ = loaded.scenario->seed;
    choose_figures(*loaded.scenario);

    Diagnostics ignored;  // the scenario has loaded
    Value written = read_document(source, command_.file, ignored).value_or(Value::map());
    for (const std::string& change : command_.overrides.set) apply_override(written, change, {}, ignored);
    const std::string resolved = in_child([&] {
                                   return write_yaml(PreparedRun(*loaded.scenario, RunPurpose::inspection).resolved());
                                 }).value_or("");
    const std::optional<Value> derived = parse_yaml(resolved, ignored);
    if (!derived) throw UserError("the scenario is too large for its settings to be listed");

    section_.settings = list_settings({&written, &loaded.scenario->resolved, &*derived}, factor.value());
    select_paths();
    for (VariedSetting& setting : section_.settings) confine_to_range(setting, scenario, command_.overrides);
    return true;
  }

  /// One run shows which main figures the scenario has, and how long a change may take.
  void choose_figures(const Scenario& scenario) {
    const auto job = [&] {
      nlohmann::json results;
      const RunVerdict verdict = run_trial(scenario, {.results = &results});
      return trial_output(verdict, verdict.has_result() ? main_figure_values(results) : std::vector<FigureValue>());
    };

    const bool limited = command_.time_limit > Duration();
    const JobResult ended =
        run_job(job, {.time_limit = limited ? command_.time_limit : kNoTimeLimit}).value_or(JobResult());
    const auto [verdict, figures] = read_trial<std::vector<FigureValue>>(ended);
    if (!verdict.has_result()) throw UserError("the unchanged scenario has no results: " + verdict.reason);
    time_limit_ = limited ? command_.time_limit : std::chrono::seconds(5 + static_cast<int>(30 * ended.wall_time_s));

    std::vector<std::string> names;
    for (const MainFigure& figure : figures) {
      names.push_back(figure.name);
      metrics_.set(figure.name, Value::scalar(figure.path));
      labels_.set(figure.name, Value::scalar(figure.label, true));
      if (figure.better == BetterIf::higher) section_.higher_is_better.push_back(figure.name);
      if (command_.figure == figure.name || command_.figure == figure.path) section_.metric = figure.name;
      // If the measured work has no latency, another kind or an outcome may. The ranking names the one that it takes.
      if (section_.metric.empty() && command_.figure == "latency" && figure.path.ends_with(".latency_ns.mean"))
        section_.metric = figure.name;
    }

    const auto labelled = std::ranges::find(figures, command_.figure, &MainFigure::label);
    if (section_.metric.empty() && labelled != figures.end()) section_.metric = labelled->name;
    if (section_.metric.empty())
      throw UserError(fmt::format("the scenario's run has no main figure `{}` to rank by (--figure)\n      = {}",
                                  command_.figure, suggestion(command_.figure, names)));
  }

  void select_paths() {
    const std::vector<std::string> known = all_paths();
    const auto contains_part = [](const std::string& path, const std::string& part) {
      const std::string whole = "." + path + ".";
      return whole.find("." + part + ".") != std::string::npos || whole.find("." + part + "[") != std::string::npos;
    };

    for (const std::string& part : command_.paths)
      if (std::ranges::none_of(known, [&](const std::string& path) { return contains_part(path, part); }))
        throw UserError(fmt::format("--path: `{}` names no setting that applies to this scenario\n      = {}", part,
                                    suggestion(part, known)));

    std::erase_if(section_.settings, [&](const VariedSetting& setting) {
      const auto selects = [&](const std::string& part) { return contains_part(setting.path, part); };
      return !command_.paths.empty() && std::ranges::none_of(command_.paths, selects);
    });
  }

  static Value yaml_value(const std::string& written) {
    Diagnostics ignored;
    return parse_yaml(written, ignored).value_or(Value());
  }

  /// Adds the unchanged scenario and the changes of some settings with a block of seeds, unless they have it already.
  void add_points(std::uint64_t block, const std::vector<std::string>& paths) {
    Value unchanged = Value::map();
    unchanged.set("seed", ParamType<std::uint64_t>::write(first_seed_ + block * command_.seeds));
    if (added_.emplace(block, "").second) points_.items.push_back(unchanged);

    for (const VariedSetting& setting : section_.settings) {
      if (std::ranges::count(paths, setting.path) == 0 || !added_.emplace(block, setting.path).second) continue;
      for (const std::string& value : setting.other_values)
        points_.items.emplace_back(unchanged).set(setting.path, yaml_value(value));
    }
  }

  std::string sweep_text() const {
    Value sweep = Value::map(), fixed = Value::map(), block = Value::map();
    const auto absolute = [](const std::filesystem::path& path) {
      return std::filesystem::absolute(path).lexically_normal();
    };
    sweep.set("scenario",
              Value::scalar(absolute(command_.file).lexically_relative(absolute(file_).parent_path()).string(), true));

    for (const std::string& change : command_.overrides.set) {
      const std::string path = change.substr(0, change.find('='));
      if (fixed.find(path)) throw UserError(fmt::format("--set: a sweep can set `{}` only once", path));
      if (path != kSeedPath) fixed.set(path, yaml_value(change.substr(path.size() + 1)));
    }
    sweep.set("set", fixed);

    sweep.set("repetitions", ParamType<std::uint64_t>::write(command_.seeds));
    sweep.set("time_limit", ParamType<Duration>::write(time_limit_));
    sweep.set("metrics", metrics_);
    Value labels = labels_;  // a parameter's short name can be that of a metric, as `latency` is
    for (const VariedSetting& setting : section_.settings)
      if (!setting.skipped) labels.set(setting.path, Value::scalar(setting.path));
    sweep.set("labels", labels);

    block.set("list", points_);
    sweep.set("parameters", Value::list({block}));
    sweep.set("sensitivity", SensitivitySection::params().write(&section_));
    return std::string(kSensitivityHead) + write_yaml(sweep);
  }

  int write_and_run() {
    const bool has_default_name = command_.output.empty();
    if (has_default_name && !is_free_or_sealed(file_, origin_of(command_.file)))
      throw OutputError(file_, "was edited during the study\n      = run the command again, which takes another name");

    prepare_output(file_);
    Output out(file_);
    out.write(sweep_text());
    out.close();
    if (has_default_name) seal_file(file_, origin_of(command_.file));

    const std::optional<Campaign> campaign = open_campaign(file_.string(), SweepUse::run);
    if (campaign && command_.plan) {
      fmt::print("sweep     {}\n", file_.string());
      return kExitOk;
    }
    if (!campaign || (plan_.points.empty() && !is_confirmed(campaign->sweep, command_.confirm))) return kExitUsage;
    plan_ = campaign->plan;

    hear_interrupts();
    Progress progress;
    const auto show = [&](const SweepRunState& state) {
      progress.show([&] { return sweep_progress_text(state, progress.seconds()); });
    };
    const auto ignore = [](const auto&...) {};  // the ranking marks the runs that lack results or the figure
    const bool interrupted = run_sweep(*campaign, options_, {ignore, ignore, show, print_sweep_note}).interrupted;
    progress.clear();

    if (interrupted) fmt::print(stderr, "interrupted: run it again to go on\n");
    return interrupted ? kExitInterrupted : kExitOk;
  }

  const SensitivityCommand& command_;
  std::filesystem::path file_;
  SweepRunOptions options_;
  std::uint64_t first_seed_ = 0;
  Duration time_limit_{};
  SensitivitySection section_;
  Value metrics_ = Value::map(), labels_ = Value::map(), points_ = Value::list();
  std::set<std::pair<std::uint64_t, std::string>> added_;  ///< the blocks and paths in `points_`
  SweepPlan plan_;                                         ///< The plan of the sweep that ran last.
};

}  // namespace

void add_sweep_sensitivity(const Command& sweep) {
  auto command = std::make_shared<SensitivityCommand>();
  const Command rank = sweep.add("sensitivity", "change one setting of a scenario at a time, and rank the effects");
  rank.option("SCENARIO", command->file, "the scenario file").shipped().required();
  rank.option("--figure", command->figure,
              "the main figure to rank by, such as throughput (default: latency, the mean)");
  rank.changes("--path", command->paths,
               "vary only the settings whose path has this part, such as raft; can be repeated")
      .of("PART");
  rank.option("--factor", command->factor, "divide and multiply each setting by this number (default: 4)");
  rank.option("--seeds", command->seeds,
              "seeds for each change; the leading ones get 5 to 25 times as many fresh seeds (default: 3)")
      .between(1, 1000);
  rank.seed(command->overrides.seed, "the first seed (default: the scenario's)");
  rank.changes("--set", command->overrides.set, "override a value of the scenario in all runs");

  rank.option("-o,--output", command->output, "the sweep file to write (default: results/NAME_sensitivity.yaml)");
  rank.flag("--plan", command->plan, "only write the sweep file, for example for `sweep submit`");
  rank.option("--db", command->database, "database for the results (default: that of the sweep file)");
  rank.jobs(command->jobs);
  rank.time_limit(command->time_limit);
  rank.option("--confirm", command->confirm, "the number of runs; required for more than 10,000");
  rank.flag("--retry", command->retry, "repeat the runs that ended without results");
  rank.flag("--json", command->json, "print the ranking as one JSON object");

  rank.examples(
      "conclave sweep sensitivity raft.yaml                                   rank by the mean latency\n"
      "conclave sweep sensitivity raft.yaml --figure bytes_sent --path raft   rank Raft's options by traffic\n"
      "conclave report results/raft_sensitivity.yaml -o tornado.svg           draw the ranking");
  rank.runs([command] { return SensitivityStudy(*command).execute(); });
}

}  // namespace conclave
