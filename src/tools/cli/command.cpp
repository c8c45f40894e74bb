#include "tools/cli/command.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <limits>
#include <map>
#include <set>

#include "core/units.hpp"
#include "core/user_error.hpp"
#include "simulator/engine/system/cores.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "tools/cli/commands.hpp"

namespace conclave {

namespace {

/// A validator for CLI11: returns why `text` is no seed, or an empty text. CLI11 alone would wrap a number that is
/// negative or too large.
std::string is_seed(const std::string& text) {
  std::uint64_t seed = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), seed);
  if (failed == std::errc() && end == text.data() + text.size()) return {};
  return fmt::format("`{}` is no seed: expected an integer from 0 to {}", text,
                     std::numeric_limits<std::uint64_t>::max());
}

/// The completions of each option. A process has only one command line, so they can be static.
std::map<const CLI::Option*, Candidates>& candidates() {
  static std::map<const CLI::Option*, Candidates> all;
  return all;
}

std::set<const CLI::Option*>& shipped_options() {
  static std::set<const CLI::Option*> all;
  return all;
}

/// The names that the command line has given to shipped files, by their paths.
std::map<std::string, std::string>& shipped_names() {
  static std::map<std::string, std::string> all;
  return all;
}

std::string resolve_shipped(const std::string& name) {
  std::string path = or_shipped(name).string();
  shipped_names()[path] = name;
  return path;
}

DeclaredOption declared_option(const CLI::Option& option) {
  DeclaredOption declared{.about = option.get_description(),
                          .argument = option.get_positional(),
                          .flag = option.get_expected_max() == 0,
                          .many = option.get_items_expected_max() > 1,
                          .required = option.get_required()};

  for (const std::string& name : option.get_snames()) declared.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) declared.names.push_back("--" + name);
  if (declared.argument) declared.names = {option.get_name(true)};
  if (const auto known = candidates().find(&option); known != candidates().end()) declared.candidates = known->second;
  declared.shipped = shipped_options().contains(&option);
  return declared;
}

DeclaredCommand declared_command(const CLI::App& app) {
  DeclaredCommand declared{.name = app.get_name(), .about = app.get_description(), .options = {}, .commands = {}};
  for (const CLI::Option* option : app.get_options()) declared.options.push_back(declared_option(*option));
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    if (!command->get_group().empty()) declared.commands.push_back(declared_command(*command));
  return declared;
}

}  // namespace

std::string typed_name(const std::string& path) {
  const auto name = shipped_names().find(path);
  return name == shipped_names().end() ? path : name->second;
}

Option Option::required() const {
  return Option(option_->required());
}
Option Option::needs(Option other) const {
  return Option(option_->needs(other.option_));
}
Option Option::between(std::uint64_t least, std::uint64_t most) const {
  return Option(option_->check(CLI::Range(least, most).description(""))->type_name("N"));
}
Option Option::one_of(std::vector<std::string> names) const {
  such_as([names] { return names; });
  return Option(option_->check(CLI::IsMember(std::move(names))));
}
Option Option::such_as(Candidates names) const {
  candidates()[option_] = std::move(names);
  return *this;
}
Option Option::of(std::string type) const {
  return Option(option_->type_name(std::move(type)));
}
Option Option::shipped() const {
  shipped_options().insert(option_);
  return Option(option_->transform(resolve_shipped));
}

Command Command::add(std::string name, std::string about) const {
  // Without this, a command inherits the examples of its parent.
  return {*app_->add_subcommand(std::move(name), std::move(about))->footer(""), *exit_code_};
}
void Command::examples(const std::string& lines) const {
  std::string text = "Examples:\n  ";
  for (const char c : lines) text += c == '\n' ? "\n  " : std::string(1, c);
  app_->footer(text);
}
DeclaredCommand Command::declared() const {
  return declared_command(*app_);
}
bool Command::has(const std::string& option) const {
  return app_->count(option) > 0;
}
void Command::hide() const {
  app_->group("");
}
void Command::asks_for_command() const {
  app_->require_subcommand(1);
}
void Command::runs(std::function<int()> execute) const {
  app_->callback([execute = std::move(execute), exit_code = exit_code_] {
    try {
      *exit_code = execute();
    } catch (const UserError& error) {
      fmt::print(stderr, "conclave: error: {}\n", error.what());
      *exit_code = interrupt_asked ? kExitInterrupted : kExitUsage;
    } catch (const std::filesystem::filesystem_error& error) {  // A folder has gone, or may not be read.
      if (std::string_view(error.what()).find("temp_directory_path") != std::string_view::npos) {
        const char* folder = std::getenv("TMPDIR");
        fmt::print(stderr, "conclave: error: there is no folder for temporary files: TMPDIR is `{}`\n",
                   folder ? folder : "");
        *exit_code = kExitUsage;
        return;
      }
      fmt::print(stderr, "conclave: error: {}\n", error.what());
      *exit_code = kExitUsage;
    }
  });
}

Option Command::option(std::string names, std::string& value, std::string about) const {
  return Option(app_->add_option(std::move(names), value, std::move(about)));
}
Option Command::option(std::string names, std::vector<std::string>& values, std::string about) const {
  return Option(app_->add_option(std::move(names), values, std::move(about)));
}
Option Command::option(std::string names, std::uint64_t& value, std::string about) const {
  return Option(app_->add_option(std::move(names), value, std::move(about)));
}
Option Command::option(std::string names, unsigned& value, std::string about) const {
  return Option(app_->add_option(std::move(names), value, std::move(about)));
}
Option Command::flag(std::string names, bool& value, std::string about) const {
  return Option(app_->add_flag(std::move(names), value, std::move(about)));
}

Option Command::seed(std::optional<std::uint64_t>& value, std::string about) const {
  return Option(app_->add_option("--seed", value, std::move(about))->check(is_seed)->type_name("N"));
}
Option Command::changes(std::string name, std::vector<std::string>& values, std::string about) const {
  CLI::Option* option = app_->add_option(std::move(name), values, std::move(about));
  // It takes one value each time, so that it does not swallow a file name that follows.
  return Option(option->expected(1)
                    ->allow_extra_args(false)
                    ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
                    ->type_name("PATH=VALUE"));
}
Option Command::jobs(unsigned& value) const {
  value = usable_cores();
  return option("-j,--jobs", value, "number of parallel runs (default: the available cores)").between(1, 1024);
}
Option Command::time_limit(Duration& value) const {
  const auto read = [&value](const std::string& written) {
    const auto wrong = parse(written, value);
    if (wrong) throw CLI::ValidationError("--time-limit", wrong->problem + "; expected " + wrong->expected);
    if (value <= Duration::zero()) throw CLI::ValidationError("--time-limit", "no run can end within " + written);
  };

  const std::string usual = value == kNoTimeLimit       ? "none"
                            : value == Duration::zero() ? "derived from the first run"
                                                        : text(value);
  return Option(app_->add_option_function<std::string>(
                        "--time-limit", read, fmt::format("wall-clock limit for each run (default: {})", usual))
                    ->type_name("TIME"));
}

}  // namespace conclave
