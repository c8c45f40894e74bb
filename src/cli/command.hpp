// Commands and their options, as a command declares them. CLI11 behind it is large, so command.cpp and main.cpp alone
// read it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace conclave {

/// Words that an option can take: for a shell that completes it.
using Candidates = std::function<std::vector<std::string>()>;

/// An option, to be refined where it is declared.
class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}
  Option required() const;
  Option needs(Option other) const;
  Option between(std::uint64_t least, std::uint64_t most) const;
  Option one_of(std::vector<std::string> names) const;
  /// What a shell offers for it. Others may be taken all the same.
  Option such_as(Candidates names) const;
  /// What help calls its value.
  Option of(std::string type) const;
  /// It names a file or a folder; where there is none of that name, a shipped one.
  Option shipped() const;

 private:
  CLI::Option* option_;
};

/// What has been declared: for the manual, and for shells.
struct DeclaredOption {
  std::vector<std::string> names;  ///< with their dashes; of an argument one without
  std::string about;
  bool argument = false;
  bool flag = false;
  bool many = false;
  bool required = false;
  Candidates candidates;
  bool shipped = false;  ///< see Option::shipped()
};
struct DeclaredCommand {
  std::string name;
  std::string about;
  std::vector<DeclaredOption> options;
  std::vector<DeclaredCommand> commands;
};

/// The program, one of its commands, or a command of a command. What an option writes to must outlive the command line.
class Command {
 public:
  Command(CLI::App& app, int& exit_code) : app_(&app), exit_code_(&exit_code) {}

  Command add(std::string name, std::string about) const;
  /// The command and all below it, as declared so far.
  DeclaredCommand declared() const;
  /// Sets the examples at the end of its help, one per line.
  void examples(const std::string& lines) const;
  /// Keeps it out of help: it is for programs.
  void hide() const;
  /// One of its own commands must follow.
  void asks_for_command() const;
  /// What the command does; gives the exit code. A UserError is printed, and is bad usage.
  void runs(std::function<int()> execute) const;
  /// Whether the command line has this option of the command. Call it from runs().
  bool has(const std::string& option) const;

  // A name without dashes is an argument.
  Option option(std::string names, std::string& value, std::string about) const;
  Option option(std::string names, std::vector<std::string>& values, std::string about) const;
  Option option(std::string names, std::uint64_t& value, std::string about) const;
  Option option(std::string names, unsigned& value, std::string about) const;
  Option flag(std::string names, bool& value, std::string about) const;

  // Options that several commands have.
  Option seed(std::optional<std::uint64_t>& value, std::string about) const;
  /// Can be given again and again, a value each.
  Option changes(std::string name, std::vector<std::string>& values, std::string about) const;
  /// Runs at a time: as many as there are cores, unless told otherwise.
  Option jobs(unsigned& value) const;
  /// Of each run. Keeps what `value` holds when it is not given.
  Option time_limit(Duration& value) const;

 private:
  CLI::App* app_;
  int* exit_code_;
};

}  // namespace conclave
