// The runs of `conclave test`: each scenario twice, with a trace and without, and both must give the same.
#pragma once

#include <array>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "process/scratch.hpp"
#include "process/workers.hpp"
#include "regression/test_expectations.hpp"

namespace conclave {

/// What the two runs of a scenario gave.
struct Trial {
  std::optional<Expectation> found;
  std::string failed_checks;  ///< what they say, a line each
  std::string unmet;          ///< what the scenario's own `expect` finds wrong, a line each
  std::string failure;        ///< why nothing was found: a sentence, perhaps with lines of detail
  double wall_time_s = 0;
};

/// Every line after the first begins so many columns in.
std::string indented(std::string_view text, std::size_t columns);

class Trials {
 public:
  /// Runs `jobs` at a time, each killed at the limit. Throws OutputError.
  Trials(const std::vector<std::filesystem::path>& scenarios, unsigned jobs, Duration limit);
  /// The next scenario's, in their order; nothing if somebody has pressed Ctrl-C.
  std::optional<Trial> next();

 private:
  struct Runs {
    std::array<std::optional<Workers::Ended>, 2> ended;  ///< with a trace, without
  };
  void start_next();
  Trial judge(const Runs& runs) const;

  const std::vector<std::filesystem::path>& scenarios_;
  const Duration limit_;
  std::vector<Runs> runs_;
  std::size_t started_ = 0;  ///< runs
  std::size_t told_ = 0;     ///< scenarios
  Scratch scratch_;
  Workers workers_;  ///< after the folder that they write into
};

}  // namespace conclave
