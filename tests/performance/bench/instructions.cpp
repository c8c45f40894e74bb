#include "performance/bench/instructions.hpp"

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

double count_instructions(const Row& row) {
  const bool is_command = row.instructions && row.instructions->scope == InstructionGuard::Scope::command;
  const conclave::Scratch profiles;
  // A dump before each fork resets the counters, so that no child repeats the count of its parent.
  output_of({"/usr/bin/env", "valgrind", "--quiet", "--tool=callgrind", "--trace-children=yes", "--dump-before=fork",
             "--collect-atstart=no", is_command ? "--toggle-collect=main" : "--toggle-collect=conclave::perform_run(*",
             fmt::format("--callgrind-out-file={}/%p", profiles.path().string()),
             std::filesystem::read_symlink("/proc/self/exe"), "--count", row.title});
  constexpr std::string_view kTotal = "totals: ";
  double instructions = 0;
  for (const auto& profile : std::filesystem::directory_iterator(profiles.path())) {
    std::ifstream lines(profile.path());
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with(kTotal)) instructions += std::stod(line.substr(kTotal.size()));
  }
  if (instructions == 0) throw std::runtime_error(row.title + ": Callgrind counted no instruction");
  return instructions;
}

Target instruction_target(const Row& row, double instructions) {
  constexpr double kTolerated = 1.05, kMillion = 1e6;
  const auto record = nlohmann::json::parse(std::ifstream(CONCLAVE_SOURCE_DIR "/tests/performance/bench/record.json"));
  const double recorded = record.value(row.title, nlohmann::json::object()).value("instructions", std::nan(""));
  constexpr double kStep = 1e4;  // The limit is printed with two decimals.
  return as_guard({.against = 0,
                   .sense = Target::Sense::at_most,
                   .limit = std::ceil(kTolerated * recorded / kStep) * kStep / kMillion,
                   .unit = "M instr.",
                   .figure = [instructions](const Medians&) { return instructions / kMillion; }});
}

}  // namespace conclave::bench
