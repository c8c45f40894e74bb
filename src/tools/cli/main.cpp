// The command line: parses it, hands over to a command, and answers what it cannot understand.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <initializer_list>
#include <iostream>
#include <new>
#include <sstream>
#include <system_error>

#include "core/assert.hpp"
#include "core/diagnostics.hpp"
#include "simulator/process/interpreter_libraries.hpp"
#include "simulator/process/shell_word.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/out_of_memory.hpp"
#include "tools/cli/terminal.hpp"

namespace conclave {

namespace {

constexpr const char* kExamples = R"(Examples:
  conclave new scenario consensus                     write a first scenario, consensus.yaml
  conclave run scenarios/gallery/pbft.yaml            run a scenario
  conclave run FILE --seed 8 --set stop_at=10s        run it with another seed and an override
  conclave validate scenarios/gallery/*.yaml          check for errors without running
  conclave list protocol                              list the available protocols
  conclave explain pbft                               describe the options of one

Exit codes: 0 all checks hold, 1 a check failed, 2 bad usage or scenario, 3 internal error,
130 interrupted)";

/// The command that the arguments have led to: the app itself, `run`, `trace export`…
const CLI::App& reached(const CLI::App& app) {
  const CLI::App* command = &app;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
  return *command;
}

/// `conclave trace export`
std::string full_name(const CLI::App& command) {
  const CLI::App* parent = command.get_parent();
  return parent ? full_name(*parent) + " " + command.get_name() : command.get_name();
}

std::vector<std::string> command_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* child : command.get_subcommands([](const CLI::App* each) { return !each->get_group().empty(); }))
    names.push_back(child->get_name());
  return names;
}

std::vector<std::string> option_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options())
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  return names;
}

/// Returns an option that takes one value and has got several, or null.
const CLI::Option* repeated_option(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options())
    if (option->get_multi_option_policy() == CLI::MultiOptionPolicy::Throw && option->get_items_expected_max() == 1 &&
        option->count() > 1)
      return option;
  return nullptr;
}

/// True if the standard output of this command is meant for programs or files, even if it goes to a terminal.
bool prints_data(const CLI::App& command) {
  for (const char* name : {"schema", "completion", "manual", "table", "export"})
    if (command.get_name() == name) return true;

  for (const char* name : {"--json", "--tap", "--all", "--reference", "--scenario", "--dry-run", "--list"})
    if (const CLI::Option* option = command.get_option_no_throw(name); option && option->count() > 0) return true;

  const CLI::Option* output = command.get_option_no_throw("-o");
  return output && std::ranges::count(output->results(), "-") > 0;
}

void complain(const std::string& problem, const std::string& hint) {
  fmt::print(stderr, "conclave: error: {}\n", problem);
  if (!hint.empty()) fmt::print(stderr, "      = {}\n", hint);
}

/// The hint for a word that is none of the commands below `command`. A YAML file is most likely meant to be run.
std::string command_hint(const CLI::App& command, const std::string& word) {
  const std::vector<std::string> names = command_names(command);
  if ((word.ends_with(".yaml") || word.ends_with(".yml")) && std::ranges::count(names, "run") > 0)
    return fmt::format("did you mean `{} run {}`?", full_name(command), shell_word(word));
  return suggestion(word, names);
}

/// Says what was wrong with the arguments, in terms of what was meant: the parser itself suggests nothing.
void report_bad_usage(const CLI::App& app, const CLI::ParseError& error) {
  const CLI::App& command = reached(app);
  std::vector<std::string> unknown = app.remaining(true);
  std::erase(unknown, "--");  // it only parts the arguments
  const std::string help = fmt::format("see `{} --help`", full_name(command));
  if (unknown.empty() && !command_names(command).empty()) {
    fmt::print(stderr, "{}", app.help());  // It shows the command that was reached, with its full name.
  } else if (unknown.empty()) {
    const CLI::Option* repeated = repeated_option(command);
    complain(repeated ? fmt::format("`{}` is given more than once", repeated->get_name()) : error.what(), help);
  } else if (unknown[0].starts_with('-')) {
    const std::string hint = nearest(unknown[0].substr(0, unknown[0].find('=')), option_names(command));
    complain(fmt::format("unknown option `{}`", unknown[0]),
             hint.empty() ? help : fmt::format("did you mean `{}`?", hint));
  } else if (!command_names(command).empty()) {
    complain(fmt::format("unknown command `{}`", unknown[0]), command_hint(command, unknown[0]));
  } else {
    complain(fmt::format("`{}` is one argument too many", unknown[0]), help);
  }
}

/// Adds commands that the help lists under one title. Hidden commands have an empty group, and keep it.
void add_group(CLI::App& app, const Command& program, const std::string& title,
               std::initializer_list<void (*)(const Command&)> commands) {
  for (const auto add : commands) add(program);
  const auto lacks_title = [&app](const CLI::App* command) { return command->get_group() == app.get_group(); };
  for (CLI::App* command : app.get_subcommands(lacks_title)) command->group(title);
}

int run_command_line(int argc, char** argv) {
  CLI::App app("Conclave: a deterministic simulator for distributed protocols under Byzantine and network faults",
               program_name());
  app.set_version_flag("-V,--version", "conclave " CONCLAVE_VERSION);
  app.require_subcommand(1);
  app.footer(kExamples);
  int exit_code = kExitOk;
  const Command program(app, exit_code);
  add_group(app, program, "Write and run scenarios", {add_new, add_run, add_validate, add_list, add_explain});
  add_group(app, program, "Find bugs", {add_test, add_swarm, add_explore, add_shrink, add_maelstrom});
  add_group(app, program, "Measure and examine runs",
            {add_sweep, add_report, add_waits, add_diff, add_trace, add_table});
  add_group(app, program, "Set up an editor or shell", {add_schema, add_completion, add_manual});
  // `conclave help run` means `conclave run --help`.
  std::vector<const char*> arguments(argv, argv + argc);
  if (argc > 1 && std::string_view(argv[1]) == "help") {
    arguments.erase(arguments.begin() + 1);
    arguments.push_back("--help");
  }
  if (argc == 2 && std::string_view(argv[1]) == "version") arguments[1] = "--version";
  app.parse_complete_callback([&app] {
    if (prints_data(reached(app))) keep_lines_of_standard_output();
  });
  try {
    app.parse(argc, arguments.data());
  } catch (const CLI::Success& asked) {  // for help or the version
    std::ostringstream text;
    const int code = app.exit(asked, text);
    if (std::fputs(text.str().c_str(), stdout) != EOF) return code;
    complain("cannot write to the standard output", "");
    return kExitUsage;
  } catch (const CLI::ParseError& error) {
    report_bad_usage(app, error);
    return kExitUsage;
  }
  return exit_code;
}

/// All that is ours has been written and closed: what is left is what libraries set up before main, and taking it down
/// would take a short run a tenth of its time.
[[noreturn]] void leave(int exit_code) {
#ifdef __SANITIZE_ADDRESS__
  std::exit(exit_code);  // leaks are looked for there
#else
  std::quick_exit(exit_code);
#endif
}

}  // namespace

}  // namespace conclave

int main(int argc, char** argv) {
  // A file that reaches the size limit then fails at write(), which is reported, instead of killing the process.
  std::signal(SIGXFSZ, SIG_IGN);
  try {
    conclave::load_interpreter_libraries(argv);
    conclave::filter_standard_streams();
    std::string command;
    for (int i = 0; i < argc; i++) command += (i > 0 ? " " : "") + conclave::shell_word(argv[i]);
    conclave::set_reproducing_command(std::move(command));
    const int exit_code = conclave::run_command_line(argc, argv);
    // Users' components may print through std::cout, which still has the original stream.
    if (std::fflush(stdout) == 0 && std::cout.flush()) conclave::leave(exit_code);
    fmt::print(stderr, "conclave: error: cannot write to the standard output\n");
    return conclave::kExitUsage;
  } catch (const std::bad_alloc&) {
    conclave::print_out_of_memory();
  } catch (const std::exception& error) {
    const auto* refusal = dynamic_cast<const std::system_error*>(&error);
    if (refusal && refusal->code() == std::errc::resource_unavailable_try_again)
      std::fputs("conclave: error: out of memory or threads\n      = use fewer `--threads`, or raise the limit\n",
                 stderr);
    else
      fmt::print(stderr, "conclave: internal error: {}\n", error.what());
  } catch (...) {
    fmt::print(stderr, "conclave: internal error\n");
  }
  // SimGrid's exit handlers can crash on an abandoned simulation, which would replace the exit code.
  static_cast<void>(std::fflush(nullptr));
  conclave::leave(conclave::kExitInternal);
}
