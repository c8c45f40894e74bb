// The C++ API: load a scenario, override keys, run it and read the results, any number of times in one process.
//
//   const ExperimentResult result = Experiment::from_file("pbft.yaml").set("agents.replica.count", "7").run();
//
// SimGrid allows one engine per process, so each run happens in a fork of the calling process. Components that the
// program has registered are available there. Changes that they make to global variables do not come back. Call run()
// from one thread, while no other thread holds a lock that a component needs.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The scenario is invalid, its results cannot be written, or its run crashed or exceeded the time limit. A failed
/// check is not an error.
class ExperimentError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct ExperimentCheck {
  std::string name;
  bool passed = false;
  std::string detail;
  std::string kind{};       ///< `holds`, `vacuous`, `violation`, or the checker's own word for the failure
  nlohmann::json values{};  ///< an object with the facts behind `detail`
};

struct ExperimentResult {
  bool passed = false;  ///< all checks hold
  std::vector<ExperimentCheck> checks;
  std::vector<std::string> warnings;
  std::string fingerprint;
  std::string decisions_fingerprint;
  nlohmann::json metrics;          ///< as in metrics.json
  nlohmann::json outcome;          ///< as in outcome.json
  nlohmann::json all;              ///< the object that `conclave run --json` prints
  std::vector<std::string> notes;  ///< advice that does not fail `strict`
  nlohmann::json advisories{};     ///< the warnings and notes, each as `{level, kind, text, values}`

  /// Throws ExperimentError if the scenario has no such check.
  const ExperimentCheck& check(std::string_view name) const;
};

/// A scenario with overrides. It is a value: the modifiers return a changed copy. Files are read by validate() and
/// run().
class Experiment {
 public:
  /// Finds shipped files as the command line does, if the program was linked with conclave_link_library().
  static Experiment from_file(const std::filesystem::path& file);
  /// Relative paths in the YAML text start in `folder`.
  static Experiment from_text(std::string yaml, const std::filesystem::path& folder = {});

  /// Like `--set path=value`; `value` is YAML.
  [[nodiscard]] Experiment set(std::string_view path, std::string_view value) const;
  [[nodiscard]] Experiment seed(std::uint64_t seed) const;
  /// Adds the faults that the scenario's `swarm` section generates for the seed.
  [[nodiscard]] Experiment swarm() const;
  /// Wall-clock limit for a run. There is none by default.
  [[nodiscard]] Experiment time_limit(std::chrono::nanoseconds limit) const;
  /// Writes a run folder, as `conclave run --out` does. By default nothing is written.
  [[nodiscard]] Experiment record_to(std::filesystem::path folder, bool trace = true) const;
  /// Like `--tables`: keeps every list in the results whole, and adds work_units.csv to a run folder without a trace.
  [[nodiscard]] Experiment tables() const;

  /// The errors that `conclave validate` would print; empty if there are none.
  std::string validate() const;
  /// Throws ExperimentError.
  ExperimentResult run() const;

 private:
  struct Loader;
  Experiment() = default;

  std::filesystem::path file_;
  std::optional<std::string> text_;
  std::vector<std::string> set_;
  std::optional<std::uint64_t> seed_;
  bool swarm_ = false;
  std::optional<std::chrono::nanoseconds> time_limit_;
  std::filesystem::path folder_;
  bool trace_ = false;
  bool tables_ = false;
};

}  // namespace conclave
