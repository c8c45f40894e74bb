#include "tools/cli/new/new_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <memory>
#include <optional>

#include "core/faults/fault_options.hpp"
#include "core/main_figures.hpp"
#include "core/options/quantity.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/expectations/known_results.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/explain/families.hpp"
#include "tools/cli/new/starters.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct NewInputCommand {
  std::string subject;
  std::string out;
};

int write_new_input(const fs::path& target, const std::string& content, std::string_view what, std::string_view next) {
  if (content.empty()) throw UserError("the templates are missing: expected share/conclave/docs/templates");
  std::error_code failed;
  if (fs::exists(fs::symlink_status(target, failed)))
    throw UserError(fmt::format("{} exists already\n      = name another file with --out", target.string()));
  check_output(target, OutputKind::scenario, {}, "--out");

  prepare_output(target);
  Output file(target);
  file.write(content);
  file.close();
  fmt::print("{} holds {}\n\n  {} {} {}\n", target.string(), what, program_name(), next, shell_word(target.string()));
  return kExitOk;
}

int create_scenario(const NewInputCommand& command) {
  const std::string family = family_named(command.subject);
  const std::string name = family.empty() ? command.subject : family;
  const std::string starter = family.empty() ? starter_with_component(name) : starter_text(family);
  if (const std::vector<std::string> names = starter_names(); starter.empty() && !names.empty())
    throw UserError(fmt::format("there is no scenario for the family or protocol `{}`\n      = {}", command.subject,
                                suggestion(command.subject, names)));
  return write_new_input(command.out.empty() ? name + ".yaml" : command.out, starter,
                         "a scenario with the usual faults of its family", "run");
}

struct SuggestedParameter {
  std::string path;
  std::vector<std::string> values;
  bool has_baseline = false;  ///< The first value switches a fault off.
};

/// Returns the quantity times each factor, or no values if there is no quantity.
SuggestedParameter scaled_parameter(const std::string& path, const std::optional<Quantity>& quantity,
                                    const std::vector<double>& factors) {
  SuggestedParameter parameter{path, {}};
  if (!quantity || quantity->steps == 0) return parameter;
  for (const double factor : factors) {
    const auto steps = static_cast<std::uint64_t>(std::llround(static_cast<double>(quantity->steps) * factor));
    parameter.values.push_back(text(Quantity{quantity->kind, steps}));
  }

  // Rounding can make small integers equal.
  parameter.values.erase(std::unique(parameter.values.begin(), parameter.values.end()), parameter.values.end());
  return parameter;
}

std::optional<Quantity> written_quantity(const Value* map, std::string_view key) {
  const Value* written = map && map->is_map() ? map->find(key) : nullptr;
  return written ? parse_quantity(written->text) : std::nullopt;
}

/// The first value is `off`, the baseline without the fault. A rare fault changes a latency by less than the seeds do,
/// so probabilities go up to at least 10%.
SuggestedParameter amounts_from(const std::string& path, Quantity off, Quantity stated) {
  constexpr double kHighestLeast = 0.1, kStepsOfCertainty = 1e8;
  constexpr std::uint64_t kUsualDurationNs = 10'000'000;
  if (off.kind == Quantity::Kind::probability) {
    const double highest = std::round(std::max(stated.number(), kHighestLeast) * kStepsOfCertainty);
    const Quantity most{off.kind, static_cast<std::uint64_t>(highest)};
    return {path, scaled_parameter(path, most, {0, 0.1, 0.2, 0.5, 1}).values, true};
  }

  // A fault that is switched off gives no scale for its amount.
  const bool is_zero_duration = off.kind == Quantity::Kind::duration && off.steps == 0;
  if (stated.number() <= off.number())
    stated = {off.kind, is_zero_duration ? kUsualDurationNs : std::max<std::uint64_t>(2 * off.steps, 2)};

  std::vector<std::string> values = scaled_parameter(path, stated, {0.5, 1, 2}).values;
  if (stated.number() <= 2 * off.number()) values.erase(values.begin());
  values.insert(values.begin(), is_zero_duration ? "0s" : text(off));
  return {path, values, true};
}

/// Returns the quantity of the test `OPTION is QUANTITY` in a fault's condition `off_if`, if there is such a test.
std::optional<Quantity> switching_off_value(const std::string& off_if, const std::string& option) {
  const std::string condition = " " + off_if, test = " " + option + " is ";
  const std::size_t at = condition.find(test);
  if (at == std::string::npos) return std::nullopt;

  const std::string rest = condition.substr(at + test.size());
  return parse_quantity(rest.substr(0, rest.find(' ')));
}

/// True for the keys that say when or how often any fault acts.
bool is_fault_schedule_key(std::string_view key) {
  return key == "at" || key == "from" || key == "until" || key == "lasts" || key == "probability";
}

/// An amount is a quantity that can switch the fault off, or else one that the fault requires. The amounts that the
/// entry states are preferred to those that it switches off, and those to the defaults.
std::vector<SuggestedParameter> fault_amounts(const std::string& prefix, const Value& fault) {
  const Value *link = fault.find("link"), *name = link ? link : fault.find("behaviour");
  const std::string_view kind = link ? LinkKind::kName : BehaviourKind::kName;
  const ComponentInfo* component = name ? find_component(kind, name->text) : nullptr;
  if (!component) return {};

  std::vector<SuggestedParameter> stated, switched_off, by_default, required;
  for (const ParamTable::Param& option : component->params->params()) {
    const std::string path = prefix + option.name;
    const std::optional<Quantity> off = switching_off_value(fault_options_of(kind, name->text).off_if, option.name);
    const std::optional<Quantity> written = written_quantity(&fault, option.name);
    const std::optional<Quantity> usual = parse_quantity(option.default_value);

    if (off && written) {
      std::vector<SuggestedParameter>& amounts = written->number() > off->number() ? stated : switched_off;
      amounts.push_back(amounts_from(path, *off, *written));
    } else if (off && usual && usual->number() > off->number()) {
      by_default.push_back(amounts_from(path, *off, *usual));
    } else if (written && option.required && !is_fault_schedule_key(option.name)) {
      required.push_back(scaled_parameter(path, written, {0.5, 1, 2}));
    }
  }

  if (!stated.empty()) return stated;
  if (!switched_off.empty()) return switched_off;
  return by_default.empty() ? required : by_default;
}

/// The counts go from 0 to the stated one, and at least to 3. The caller removes those that exceed the fault's agents.
SuggestedParameter victim_counts(const std::string& prefix, const Value& fault) {
  Quantity most = written_quantity(&fault, "count").value_or(Quantity());
  if (most.kind != Quantity::Kind::integer) return scaled_parameter(prefix + "count", most, {0, 0.5, 1});

  most.steps = std::max<std::uint64_t>(most.steps, 3);
  return scaled_parameter(prefix + "count", most, {0, 1.0 / 3, 2.0 / 3, 1});
}

/// Returns the probabilities of the faults, then their other amounts, and then their numbers of victims.
std::vector<SuggestedParameter> fault_parameters(const std::vector<Value>& faults) {
  constexpr std::size_t kFaultsMax = 12;  // Each value needs a load of the scenario.
  std::vector<SuggestedParameter> all, amounts, counts;
  for (std::size_t i = 0; i < std::min(faults.size(), kFaultsMax); i++) {
    const std::string prefix = fmt::format("faults[{}].", i);
    const std::optional<Quantity> probability = written_quantity(&faults[i], "probability");
    if (probability)
      all.push_back(amounts_from(prefix + "probability", {Quantity::Kind::probability, 0}, *probability));

    const std::vector<SuggestedParameter> own = fault_amounts(prefix, faults[i]);
    amounts.insert(amounts.end(), own.begin(), own.end());

    // A count of 0 is the baseline of a fault that nothing else switches off.
    const bool has_baseline = probability || std::ranges::any_of(own, &SuggestedParameter::has_baseline);
    if (has_agent_count(faults[i]) || !has_baseline) counts.push_back(victim_counts(prefix, faults[i]));
  }

  all.insert(all.end(), amounts.begin(), amounts.end());
  all.insert(all.end(), counts.begin(), counts.end());
  return all;
}

/// A small group grows, and a large one shrinks, so that no run takes much longer than a small or the given one.
SuggestedParameter group_sizes(const std::string& path, const Value& group) {
  constexpr std::uint64_t kGrownMax = 25;
  const std::optional<Quantity> count = written_quantity(&group, "count");
  if (!count || count->steps == 1) return {};
  return scaled_parameter(path + ".count", count,
                          count->steps <= kGrownMax ? std::vector{1.0, 2.0, 4.0} : std::vector{0.25, 0.5, 1.0});
}

/// Amounts of faults, sizes of groups and loads with which the scenario loads. The order is that of their usual
/// effect: a light load can change a lot before a latency does.
std::vector<SuggestedParameter> suggested_parameters(const fs::path& file) {
  constexpr std::size_t kOfGroupsMax = 4;
  Diagnostics ignored;
  const Value document = read_document(*read_input(file, InputKind::yaml).text, file, ignored).value_or(Value());
  const auto items = [&](const char* key) { return document.find(key) ? document.find(key)->items : Value().items; };

  std::vector<SuggestedParameter> all = fault_parameters(items("faults")), loads, valid;
  const std::size_t suggested_max = all.size() + kOfGroupsMax;
  for (const Value& group : items("agents")) {
    const std::string path = "agents." + group.find("group")->text;
    all.push_back(group_sizes(path, group));
    loads.push_back(
        scaled_parameter(path + ".workload.rate", written_quantity(group.find("workload"), "rate"), {1, 2, 4}));
  }
  all.insert(all.end(), loads.begin(), loads.end());

  for (SuggestedParameter& parameter : all) {
    if (valid.size() == suggested_max) break;
    std::erase_if(parameter.values, [&](const std::string& value) {
      return !load_scenario(file, {.set = {parameter.path + "=" + value}}).scenario;
    });
    if (parameter.values.size() > 1) valid.push_back(parameter);
  }
  return valid;
}

/// The higher of two percentiles for which 10 runs have enough units, even if a fault costs a quarter of them.
std::optional<MainFigure> first_tail_metric(const Scenario& scenario) {
  constexpr std::uint64_t kRequestsForP99 = 70, kRequestsForP90 = 7;
  std::uint64_t requests = 0;
  for (const GroupSection& group : scenario.groups)
    if (group.workload) requests += std::min(group.workload->requests, kRequestsForP99) * group.count;

  if (requests >= kRequestsForP99) return MainFigure{"p99_latency", "p99 latency", "performance.latency_ns.p99"};
  if (requests >= kRequestsForP90) return MainFigure{"p90_latency", "p90 latency", "performance.latency_ns.p90"};
  return std::nullopt;
}

/// A metric that no run has fails a sweep. So the figure's outcome must account for the scenario's work if it has any,
/// and the figure must not lie in a section of the outcome, which can be absent.
bool is_sure_outcome_figure(const MainFigure& figure, const Scenario& scenario) {
  const ResultLookup result = look_up_result(figure.path);
  if (absence_of(result, scenario) || std::ranges::count(figure.name, '.') > 1) return false;
  const std::vector<std::string> kinds = measured_kinds(scenario);
  return std::ranges::none_of(declared_outcomes(), [&](const OutcomeKeys& keys) {
    return keys.outcome == result.outcome && !keys.work.empty() &&
           std::ranges::find_first_of(kinds, keys.work) == kinds.end();
  });
}

/// Faults hardly move the median. Failed runs and undone work need no metric, because tables and figures mark them.
std::vector<MainFigure> first_metrics(const Scenario& scenario) {
  std::vector<MainFigure> metrics{{"messages", "messages sent", "metrics.messages_sent"},
                                  {"passed", "runs that pass", "verdict"}};
  if (measured_kinds(scenario).size() == 1) {
    metrics = {{"mean_latency", "mean latency", "performance.latency_ns.mean"}};
    if (const std::optional<MainFigure> tail = first_tail_metric(scenario)) metrics.push_back(*tail);
    metrics.push_back({"messages", "messages per unit of work", "performance.messages_per_unit"});
  }

  for (const MainFigure& figure : all_main_figures())
    if (figure.is_of_outcome() && is_sure_outcome_figure(figure, scenario)) metrics.push_back(figure);
  return metrics;
}

std::string first_metrics_text(const Scenario& scenario) {
  std::string paths, labels;
  for (const MainFigure& metric : first_metrics(scenario)) {
    paths += fmt::format("  {}: {}\n", metric.name, metric.path);
    labels += fmt::format("  {}: {}\n", metric.name, flow_text(Value::scalar(metric.label, true)));
  }
  return paths + "labels:\n" + labels;
}

std::string first_sweep_text(const fs::path& named, const Scenario& scenario) {
  std::string grids;
  for (const SuggestedParameter& parameter : suggested_parameters(scenario.file))
    grids += fmt::format("{}- grid: {{ \"{}\": [{}] }}\n", grids.empty() ? "parameters:\n  " : "  # ", parameter.path,
                         join_text(parameter.values, ", "));

  return fmt::format(
      "# `conclave explain sweep` lists all keys, such as `designs` to compare alternatives.\n"
      "scenario: {}\n"
      "# A parameter is a path into the scenario, as for `--set`. All combinations are run.\n"
      "{}"
      "repetitions: 10   # seeds for each combination\n"
      "metrics:          # `conclave explain metrics` lists them\n"
      "{}"
      "# references: {{ messages: {{ paper: {{ file: published.csv }} }} }}   # expected values: a table or a "
      "formula\n",
      flow_text(Value::scalar(named.string(), true)),
      grids.empty() ? "# parameters: [{ grid: { platform.star.latency: [1ms, 10ms] } }]\n" : grids,
      first_metrics_text(scenario));
}

int create_sweep(const NewInputCommand& command) {
  const fs::path given = command.subject, file = or_shipped(given);
  std::error_code failed;
  if (!fs::exists(file, failed) && command.out.empty())
    return write_new_input(given, starter_text("sweep"),
                           "a sweep with a scenario of its own, because no scenario had that name", "sweep run");

  require_scenario(file);
  const Loaded loaded = load_scenario(file);
  if (!loaded.scenario) {
    fmt::print(stderr, "{}", loaded.errors);
    return kExitUsage;
  }

  const fs::path target = command.out.empty() ? file.stem().string() + "_sweep.yaml" : command.out;
  const fs::path named = file == given ? fs::proximate(file, fs::absolute(target).parent_path()) : given;
  return write_new_input(target, first_sweep_text(named, *loaded.scenario), "a sweep of " + command.subject,
                         "sweep run");
}

}  // namespace

void add_new_inputs(const Command& parent) {
  auto command = std::make_shared<NewInputCommand>();
  const Command scenario = parent.add("scenario", "write a short scenario with the usual faults of a family");
  scenario.option("NAME", command->subject, "a family, such as consensus or auction, or a protocol, such as raft")
      .required()
      .such_as(starter_names);
  scenario.option("-o,--out", command->out, "the file to create (default: NAME.yaml)").of("FILE");
  scenario.examples("conclave new scenario consensus\nconclave new scenario auction -o market.yaml");
  scenario.runs([command] { return create_scenario(*command); });

  const Command sweep = parent.add("sweep", "write a sweep that varies a scenario and repeats it with several seeds");
  sweep.option("FILE", command->subject, "the scenario; if there is no such file, it is created as a complete sweep")
      .required();
  sweep.option("-o,--out", command->out, "the file to create (default: NAME_sweep.yaml)").of("FILE");
  sweep.examples("conclave new sweep consensus.yaml");
  sweep.runs([command] { return create_sweep(*command); });
}

}  // namespace conclave
