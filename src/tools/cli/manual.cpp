// conclave manual: the man page, written from what the commands declare.

#include <fmt/format.h>

#include <algorithm>

#include "simulator/process/shell_word.hpp"
#include "tools/cli/commands.hpp"

namespace conclave {

namespace {

/// Escapes a text for troff, so that it has no escape sequence, and no request at the beginning of a line.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if ((c == '.' || c == '\'') && (out.empty() || out.back() == '\n')) out += "\\&";
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
  }
  return out;
}

/// Returns a synopsis such as `conclave run FILE [OPTION…]`.
std::string usage(const DeclaredCommand& command, const std::string& name) {
  std::string out = fmt::format(".B {}\n", plain(name));
  bool options = false;
  for (const DeclaredOption& option : command.options) {
    options = options || !option.argument;
    if (!option.argument) continue;
    const std::string word = option.names[0] + (option.many ? "..." : "");
    out += fmt::format("{}\n", plain(option.required ? word : "[" + word + "]"));
  }
  return out + (command.commands.empty() ? "" : "COMMAND\n") + (options ? "[OPTION...]\n" : "");
}

void print_options(const DeclaredCommand& command) {
  for (const DeclaredOption& option : command.options) {
    if (std::find(option.names.begin(), option.names.end(), "--help") != option.names.end()) continue;
    std::string names;
    for (const std::string& name : option.names) names += (names.empty() ? "" : ", ") + name;
    fmt::print(".TP\n.B {}\n{}\n", plain(names), plain(option.about));
  }
}

void print_command(const DeclaredCommand& command, const std::string& above) {
  const std::string name = above + " " + command.name;
  if (command.commands.empty()) {
    fmt::print(".SS {}\n{}.PP\n{}.\n", plain(name), usage(command, name), plain(command.about));
    print_options(command);
  }
  for (const DeclaredCommand& each : command.commands) print_command(each, name);
}

int print_manual(const DeclaredCommand& program) {
  const std::string about = program.about.substr(program.about.find(": ") + 2);
  fmt::print(".TH {0} 1 \"\" \"Conclave {1}\"\n.SH NAME\n{0} \\- {2}\n.SH SYNOPSIS\n{3}", plain(program.name),
             CONCLAVE_VERSION, plain(about), usage(program, program.name));

  fmt::print(".SH COMMANDS\n");
  for (const DeclaredCommand& each : program.commands) print_command(each, program.name);

  fmt::print(
      ".SH FILES\n.TP\n.I share/conclave\n"
      "Shipped scenarios, platforms and the JSON Schema, below the installation prefix. A file that is not in the "
      "current folder is looked up there, so \\(lqscenarios/gallery/pbft.yaml\\(rq works in any folder.\n"
      ".TP\n.I share/doc/conclave\nThe manual, below the installation prefix. Start with the tutorial.\n"
      ".TP\n.I results\nResults of runs and sweeps, in the current folder.\n"
      ".SH EXIT STATUS\n"
      "0 all checks passed, 1 a check failed, 2 invalid usage or input, 3 internal error, 130 interrupted.\n");
  return kExitOk;
}

}  // namespace

void add_manual(const Command& app) {
  const Command command = app.add("manual", "print the man page");
  command.runs([app] { return print_manual(app.declared()); });
}

}  // namespace conclave
