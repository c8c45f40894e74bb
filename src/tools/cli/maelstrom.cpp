// conclave maelstrom test: Maelstrom's command line (github.com/jepsen-io/maelstrom). Its options become a scenario,
// which runs like any other. `--scenario` prints it as a starting point for your own.

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <filesystem>

#include "core/diagnostics.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/user_error.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/causes/cause_tester.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/judged_run.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/determinism_check.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/maelstrom_scenario.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run/node_logs.hpp"
#include "tools/cli/run/run_progress.hpp"
#include "tools/cli/run/run_summary.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

struct MaelstromCommand {
  MaelstromTest test;
  std::string rate = "5", time_limit = "60", latency = "0", interval = "10", concurrency, nodes, names;
  std::string availability, nemesis, consistency = MaelstromTest().consistency.front();
  std::vector<std::string> single_names;
  std::uint64_t count = 1;
  std::optional<std::uint64_t> seed;
  std::string out;
  bool scenario = false, json = false, no_trace = false, twice = false;
  bool log_stderr = false, ignored = false;
};

double number(const std::string& option, const std::string& text, double least) {
  double value = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (problem != std::errc() || end != text.data() + text.size() || !(value >= least) || value > 1e9)
    throw UserError(fmt::format("{}: found `{}`, expected a number of at least {}", option, text, least));
  return value;
}

/// Parses a count such as `10`, or `2n` for two per node.
std::uint32_t count_of(const std::string& option, const std::string& text, std::uint32_t nodes) {
  const bool each = text.ends_with('n');
  const double value = number(option, each ? text.substr(0, text.size() - 1) : text, 1) * (each ? nodes : 1);
  if (value != std::floor(value) || value > 100'000)
    throw UserError(fmt::format("{}: found `{}`, expected a whole number of at most 100000", option, text));
  return static_cast<std::uint32_t>(value);
}

std::vector<std::string> split_at_commas(const std::string& list) {
  std::vector<std::string> items;
  for (std::size_t from = 0; from < list.size();) {
    const std::size_t end = std::min(list.find(',', from), list.size());
    std::string& item = items.emplace_back(list.substr(from, end - from));
    item.erase(item.find_last_not_of(' ') + 1).erase(0, item.find_first_not_of(' '));
    from = end + 1;
  }
  return items;
}

std::vector<std::string> known_items(std::string_view option, std::string_view noun, const std::string& list,
                                     const std::vector<std::string>& known) {
  std::vector<std::string> items = split_at_commas(list);
  for (const std::string& item : items)
    if (std::find(known.begin(), known.end(), item) == known.end())
      throw UserError(fmt::format("{}: unknown {} `{}`: {}", option, noun, item, suggestion(item, known)));
  return items;
}

std::vector<std::string> consistency_models() {
  return {"read-uncommitted",
          "read-committed",
          "monotonic-atomic-view",
          "read-atomic",
          "cursor-stability",
          "consistent-view",
          "repeatable-read",
          "snapshot-isolation",
          "serializable",
          "strong-session-read-committed",
          "strong-session-snapshot-isolation",
          "strong-session-serializable",
          "strong-snapshot-isolation",
          "strict-serializable",
          "strong-serializable"};
}

/// As in Maelstrom, --node-count overrides the names.
void choose_nodes(const MaelstromCommand& command, MaelstromTest& test) {
  test.first = command.nodes.empty() ? 1 : 0;
  if (!command.nodes.empty()) {
    test.nodes = count_of("--node-count", command.nodes, 1);
    return;
  }

  test.names = split_at_commas(command.names);
  test.names.insert(test.names.end(), command.single_names.begin(), command.single_names.end());
  if (!test.names.empty()) test.nodes = static_cast<std::uint32_t>(test.names.size());
}

/// Turns the texts of the command line into numbers, and validates them.
MaelstromTest understood(const MaelstromCommand& command) {
  MaelstromTest test = command.test;
  const std::vector<std::string> known = maelstrom_workloads();
  if (std::find(known.begin(), known.end(), test.workload) == known.end())
    throw UserError(fmt::format("-w: unknown workload `{}`: {}", test.workload, suggestion(test.workload, known)));

  choose_nodes(command, test);
  const bool pairs = test.workload == "lin-kv";  // readers and writers
  test.clients = command.concurrency.empty() ? test.nodes * (pairs ? 2 : 1)
                                             : count_of("--concurrency", command.concurrency, test.nodes);

  test.rate = number("--rate", command.rate, 0);
  if (test.rate > 0) test.rate = number("--rate", command.rate, 0.001);
  test.time_limit_s = number("--time-limit", command.time_limit, 0.001);
  test.latency_ms = number("--latency", command.latency, 0);
  test.interval_s = number("--nemesis-interval", command.interval, 0.001);
  if (command.availability == "total") test.available = 1;
  if (!command.availability.empty() && command.availability != "total")
    test.available = std::min(1.0, number("--availability", command.availability, 0));

  test.faults = known_items("--nemesis", "fault", command.nemesis, maelstrom_faults());
  for (const std::string& fault : test.faults)
    if (test.nodes < 2 && !maelstrom_link_rule(fault).empty())
      throw UserError(
          fmt::format("--nemesis: `{}` affects the links between nodes, and there is only one node", fault));
  test.consistency = known_items("--consistency-models", "model", command.consistency, consistency_models());
  if (test.consistency.empty()) throw UserError("--consistency-models: expected a model, such as `serializable`");

  if (access(test.program[0].c_str(), X_OK) != 0)
    throw UserError(
        fmt::format("--bin: `{}` cannot be run: {}", test.program[0],
                    access(test.program[0].c_str(), F_OK) == 0 ? "try `chmod +x`" : "there is no such file"));
  if (std::error_code ignored; std::filesystem::is_directory(test.program[0], ignored))
    throw UserError(
        fmt::format("--bin: `{}` cannot be run: it is a folder; expected an executable file", test.program[0]));
  test.program[0] = std::filesystem::absolute(test.program[0]).lexically_normal().native();
  return test;
}

std::string repeat_command(const MaelstromCommand& command, const MaelstromTest& test) {
  std::string text = fmt::format("conclave maelstrom test -w {} --bin {}", test.workload, shell_word(test.program[0]));
  const auto option = [&text](std::string_view name, const std::string& value, std::string_view by_default) {
    if (value != by_default) text += fmt::format(" {} {}", name, shell_word(value));
  };

  option("--node-count", command.nodes, "");
  option("--nodes", join_text(test.names, ","), "");
  option("--disk", test.disk, MaelstromTest().disk);
  option("--concurrency", command.concurrency, "");
  option("--time-limit", command.time_limit, "60");
  option("--rate", command.rate, "5");
  option("--latency", command.latency, "0");
  option("--latency-dist", test.latency_shape, MaelstromTest().latency_shape);
  option("--topology", test.topology, MaelstromTest().topology);
  option("--availability", command.availability, "");
  option("--consistency-models", command.consistency, MaelstromTest().consistency.front());
  option("--nemesis", command.nemesis, "");
  option("--nemesis-interval", command.interval, "10");
  option("--key-count", std::to_string(test.keys), std::to_string(MaelstromTest().keys));
  option("--max-txn-length", std::to_string(test.operations_most), std::to_string(MaelstromTest().operations_most));
  option("--max-writes-per-key", std::to_string(test.writes_per_key), std::to_string(MaelstromTest().writes_per_key));

  text += fmt::format(" --seed {}", test.seed);
  if (test.program.size() > 1) text += " --";
  for (std::size_t i = 1; i < test.program.size(); i++) text += " " + shell_word(test.program[i]);
  return text;
}

void warn_about_unused_options(const MaelstromCommand& command, const MaelstromTest& test) {
  const auto check = [&](std::string_view option, auto member, bool used) {
    if (!used && test.*member != MaelstromTest().*member)
      fmt::print(stderr, "conclave: warning: {} has no effect on this test\n", option);
  };

  const bool transactions = test.workload.starts_with("txn-");
  check("--topology", &MaelstromTest::topology, test.workload == "broadcast");
  check("--consistency-models", &MaelstromTest::consistency, transactions);
  check("--latency-dist", &MaelstromTest::latency_shape, test.latency_ms > 0);
  check("--nemesis-interval", &MaelstromTest::interval_s, !test.faults.empty());
  check("--key-count", &MaelstromTest::keys, transactions || test.workload == "kafka");
  check("--max-txn-length", &MaelstromTest::operations_most, transactions);
  check("--max-writes-per-key", &MaelstromTest::writes_per_key, transactions || test.workload == "kafka");
  check("--disk", &MaelstromTest::disk, std::find(test.faults.begin(), test.faults.end(), "kill") != test.faults.end());

  if (!command.nodes.empty() && (!command.names.empty() || !command.single_names.empty()))
    fmt::print(stderr, "conclave: warning: --node-count overrides --nodes\n");
  if (command.scenario &&
      (!command.out.empty() || command.json || command.twice || command.no_trace || command.count > 1))
    fmt::print(
        stderr,
        "conclave: warning: --out, --json, --twice, --test-count and --no-trace have no effect with --scenario\n");
}

/// The link faults are generated, so a warning about one line does not help. A nemesis that never acted is reported.
void warn_about_nemeses(const MaelstromTest& test, const Scenario& scenario, Report& report) {
  std::erase_if(report.setup_advisories.warnings,
                [](const Advisory& warning) { return warning.kind == kIdleLinkFault; });
  for (const std::string& fault : test.faults) {
    const std::string_view rule = maelstrom_link_rule(fault);
    bool acted = rule.empty();  // a behaviour has its own warning
    for (std::size_t i = 0; i < scenario.link_faults.size(); i++)
      acted = acted || (scenario.link_faults[i].rule.name == rule && !report.result.first_link_effects[i].empty());
    if (acted) continue;

    report.amendments.warnings.push_back(
        {"idle_nemesis",
         fmt::format("the nemesis `{}` never acted: no message between nodes was affected while it was active; it does "
                     "not affect links to clients or to services such as `lin-kv`",
                     fault),
         {{"nemesis", fault}}});
  }
}

/// Such a test still runs, because its logs show what the nodes do on their own, such as an election.
void fail_without_operations(const MaelstromTest& test, Report& report) {
  if (test.rate > 0 || !report.passed()) return;
  report.verdicts.checks.emplace_back(
      std::string(kMistakeCheck),
      Verdict{.holds = false, .detail = "with --rate 0 the clients start no operations", .judged = 0});
}

/// Tests of different programs have different default folders. Empty with `--out`.
std::string test_origin(const MaelstromCommand& command, const MaelstromTest& test) {
  return command.out.empty() ? join_text(test.program, "\n") : "";
}

std::filesystem::path test_folder(const MaelstromCommand& command, const MaelstromTest& test) {
  const std::string name = fmt::format("maelstrom-{}-{}", test.workload, test.seed);
  if (command.out.empty()) return default_run_folder("results/" + name, test_origin(command, test));
  return command.count > 1 ? std::filesystem::path(command.out) / name : std::filesystem::path(command.out);
}

Scenario scenario_of(const MaelstromTest& test) {
  Loaded loaded = load_scenario_text(maelstrom_scenario(test), "maelstrom-" + test.workload);
  if (loaded.scenario) return std::move(*loaded.scenario);
  const Diagnostic& first = loaded.found.front();
  throw UserError(first.hint.empty() ? first.message : fmt::format("{}\n      = {}", first.message, first.hint));
}

int run_one_test(const MaelstromCommand& command, const MaelstromTest& test) {
  const Scenario scenario = scenario_of(test);
  const std::filesystem::path folder = test_folder(command, test);
  const InputPaths inputs(test.program.begin(), test.program.end());
  check_run_folder(folder, scenario, inputs);
  NodeLogs logs(scenario, folder, inputs, command.log_stderr);
  if (command.out.empty()) logs.require_unedited();

  std::optional<std::string> second;
  if (command.twice && !(second = second_fingerprint(test.seed))) return kExitInterrupted;

  const auto wall_start = std::chrono::steady_clock::now();
  PreparedRun run(scenario);
  RunOptions options{.observers = {&logs}};
  RunProgressLine progress(scenario, run, options);
  Recording recording{folder, command.no_trace ? Recording::Trace::none : Recording::Trace::plain};
  recording.origin = test_origin(command, test);
  recording.amend = [&](Report& report) {
    warn_about_nemeses(test, scenario, report);
    fail_without_operations(test, report);
    if (second) check_determinism(report, *second);
    if (report.verdict() == "fail")
      report.explanation.cause_test =
          untested_causes(fmt::format("this command repeats no runs; `{} run {}` does", program_name(),
                                      shell_word((folder / "scenario.yaml").string())));
  };

  Report report = perform_run(run, {.options = std::move(options), .recording = std::move(recording)});
  logs.publish(report.provenance.folder);
  progress.finish(report.result.end.at);

  report.provenance.command = repeat_command(command, test);
  report.provenance.wall_time_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - wall_start).count();
  fmt::print("{}", command.json ? json_line(report_value(report)) + "\n"
                                : report_text(report, run.placement(), colour_allowed(stdout), true));
  if (report.result.end.interrupted) return kExitInterrupted;
  if (second) print_determinism(report, command.json);
  return report.passed() ? kExitOk : kExitCheckFailed;
}

/// A process can hold only one simulation. The child prints where this process does.
int run_test_in_child(const MaelstromCommand& command, const MaelstromTest& test) {
  const int output = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), errors = ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  const std::optional<std::string> result = in_child([&]() -> std::string {
    ::dup2(output, STDOUT_FILENO);
    ::dup2(errors, STDERR_FILENO);
    try {
      const int code = run_one_test(command, test);
      if (std::fflush(stdout) != 0) throw UserError("cannot write to the standard output");
      return std::to_string(code);
    } catch (const UserError& error) {
      return std::to_string(kExitUsage) + " " + error.what();
    }
  });
  ::close(output);
  ::close(errors);

  if (!result || interrupt_asked) return kExitInterrupted;
  if (std::stoi(*result) == kExitUsage) throw UserError(result->substr(result->find(' ') + 1));
  return std::stoi(*result);
}

int execute(MaelstromCommand command, const std::string& file, const std::vector<std::string>& arguments) {
  command.test.program = {or_shipped(file).string()};
  command.test.program.insert(command.test.program.end(), arguments.begin(), arguments.end());
  MaelstromTest test = understood(command);
  test.seed = command.seed.value_or(1);

  if (const std::optional<SecondRun> second = command.twice ? SecondRun::requested() : std::nullopt) {
    test.seed = second->seed();
    second->perform(scenario_of(test));
    return kExitOk;
  }

  warn_about_unused_options(command, test);
  if (command.scenario) {
    fmt::print("{}", maelstrom_scenario(test));
    return kExitOk;
  }
  if (command.count == 1) return run_one_test(command, test);

  hear_interrupts();
  for (std::uint64_t done = 0; done < command.count; done++, test.seed++)
    if (const int code = run_test_in_child(command, test); code != kExitOk) return code;
  if (!command.json) fmt::print("\nall {} tests passed\n", command.count);
  return kExitOk;
}

}  // namespace

void add_maelstrom(const Command& app) {
  auto command = std::make_shared<MaelstromCommand>();
  auto file = std::make_shared<std::string>();
  auto arguments = std::make_shared<std::vector<std::string>>();
  const Command maelstrom = app.add("maelstrom", "test an external program that speaks Maelstrom's protocol");
  maelstrom.asks_for_command();
  const Command test = maelstrom.add("test", "run a workload against instances of a program and check the history");

  MaelstromTest& given = command->test;
  test.option("-w,--workload", given.workload,
              "workload to run: echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, …")
      .required();
  test.option("--bin", *file, "executable of the node under test").required();
  test.option("--node-count", command->nodes, "number of nodes, named n0, n1, … (default: 5, named n1 to n5)");
  test.option("--nodes", command->names, "comma-separated names of the nodes");
  test.changes("-n,--node", command->single_names, "name of one node; can be repeated").of("NAME");
  test.option("--concurrency", command->concurrency,
              "number of clients; 2n means two per node (default: 1n, or 2n for lin-kv)");
  test.option("--time-limit", command->time_limit, "simulated seconds during which operations start (default: 60)");
  test.option("--rate", command->rate, "operations per second, in total over all clients (default: 5)");
  test.option("--latency", command->latency, "mean latency between nodes, in milliseconds (default: 0)");
  test.option("--latency-dist", given.latency_shape, "distribution of the latency")
      .one_of({"constant", "uniform", "exponential"});
  test.option("--topology", given.topology,
              "topology for the broadcast workload: grid, line, tree, tree2, tree3, tree4 or total");
  test.option("--availability", command->availability,
              "share of operations that must succeed, from 0 to 1, or `total`");
  test.option("--consistency-models", command->consistency,
              "comma-separated models that transactions must satisfy (default: strict-serializable)")
      .such_as(consistency_models);

  test.option("--nemesis", command->nemesis, "comma-separated faults to inject: partition, loss, delay, …");
  test.option("--nemesis-interval", command->interval, "mean seconds between fault changes (default: 10)");
  test.option("--disk", given.disk, "whether a node keeps its working folder when it is killed (default: kept)")
      .one_of({"kept", "lost"});
  test.option("--test-count", command->count, "run this many consecutive seeds, and stop at the first failure")
      .between(1, 100'000);
  test.option("--key-count", given.keys, "number of keys in use at once").between(1, 1000);
  test.option("--max-txn-length", given.operations_most, "maximum number of operations per transaction")
      .between(1, 1000);
  test.option("--max-writes-per-key", given.writes_per_key, "writes to a key before it is replaced by a new one")
      .between(1, 1'000'000);

  test.seed(command->seed, "random seed; the same seed reproduces the run (default: 1)");
  test.option("--out", command->out, "folder for the results (default: results/maelstrom-WORKLOAD-SEED)");
  test.flag("--scenario", command->scenario, "print the scenario instead of running it");
  test.flag("--json", command->json, "print one JSON object instead of the summary");
  test.flag("--no-trace", command->no_trace, "do not write the trace");
  test.flag("--twice", command->twice, "run twice and fail if the fingerprints differ");
  test.flag("--log-stderr", command->log_stderr, "also print the programs' standard error while the test runs");
  for (const char* name : {"--log-net-send", "--log-net-recv"})
    test.flag(name, command->ignored, "accepted for compatibility; the trace always contains this");
  test.option("ARGUMENTS", *arguments, "arguments for the program, after --");

  const std::string examples = R"(conclave maelstrom test -w echo --bin ./node --node-count 1 --time-limit 10
conclave maelstrom test -w broadcast --bin ./node --node-count 5 --nemesis partition)";
  maelstrom.examples(examples);
  test.examples(examples);
  test.runs([command, file, arguments] { return execute(*command, *file, *arguments); });
}

}  // namespace conclave
