// Commands and their options, as a command declares them. CLI11 is large, so only command.cpp and main.cpp include it.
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

/// Returns the values of an option that a shell offers as completions.
using Candidates = std::function<std::vector<std::string>()>;

/// An option, to be refined where it is declared.
class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}
  Option required() const;
  Option needs(Option other) const;
  Option between(std::uint64_t least, std::uint64_t most) const;
  Option one_of(std::vector<std::string> names) const;
  /// Sets the completions that a shell offers. Other values are accepted too.
  Option such_as(Candidates names) const;
  /// Sets the name of its value in the help.
  Option of(std::string type) const;
  /// The value names a file or a folder. If none has that name, a shipped one is used.
  Option shipped() const;

 private:
  CLI::Option* option_;
};

/// Returns the name that the user has typed for a value of an Option::shipped(), and any other path as it is.
std::string typed_name(const std::string& path);

/// The declaration of an option, for the manual and for shell completion.
struct DeclaredOption {
  std::vector<std::string> names;  ///< The names with their dashes. An argument has one name, without dashes.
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
  /// Keeps the command out of the help, because only programs call it.
  void hide() const;
  /// Requires that a subcommand follows.
  void asks_for_command() const;
  /// Sets the function that does the command and returns its exit code. A UserError is printed, and counts as bad
  /// usage.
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
  /// Declares an option that can be repeated, with one value each time.
  Option changes(std::string name, std::vector<std::string>& values, std::string about) const;
  /// Declares the number of parallel runs, which is by default the number of cores.
  Option jobs(unsigned& value) const;
  /// Declares the time limit of each run. It keeps what `value` holds if it is not given.
  Option time_limit(Duration& value) const;

 private:
  CLI::App* app_;
  int* exit_code_;
};

}  // namespace conclave
