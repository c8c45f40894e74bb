#include "simulator/run/trials/given_scenario.hpp"

#include <fmt/format.h>

#include "core/user_error.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

void require_scenario(const std::filesystem::path& file) {
  if (file.filename().native().find_first_of("\n\r") != std::string::npos)
    throw UserError(
        fmt::format("{:?}: the name of a scenario's file must not contain a line break\n      = rename it, "
                    "because records and counterexamples hold the name in one line",
                    file.string()));

  const auto refuse = [&](std::string_view found, std::string_view command) {
    throw UserError(fmt::format("{} is {}, not a scenario\n      = use `{} {} {}`", file.string(), found,
                                program_name(), command, shell_word(file.string())));
  };
  switch (file_kind(file)) {
    case FileKind::sweep:
      if (!holds_its_scenario(file)) refuse("a sweep", "sweep run");
      return;
    case FileKind::database: return refuse("a database", "sweep status");
    case FileKind::journal: return refuse("a journal of a sweep", "sweep merge");
    case FileKind::other: return;
  }
}

ScenarioText GivenScenario::parsed() const {
  return file_ == "-" ? ScenarioText(text_, "stdin") : ScenarioText(*read_input(file_, InputKind::yaml).text, file_);
}

}  // namespace conclave
