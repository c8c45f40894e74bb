// A scenario as a command line names it: a file, or `-` for the standard input.
#pragma once

#include <cstdio>
#include <string>
#include <utility>

#include "core/text/byte_order_mark.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/load.hpp"
#include "simulator/scenario/scenario_text.hpp"

namespace conclave {

/// Throws UserError, naming the right command, if the file is a sweep or holds the results of one. It also
/// refuses a name with a line break.
void require_scenario(const std::filesystem::path& file);

class GivenScenario {
 public:
  /// Reads the standard input if that is meant.
  explicit GivenScenario(std::string file) : file_(std::move(file)) {
    if (file_ != "-") return;
    text_.resize(kScenarioBytesMax + 1);  // A longer input is refused like a file of that size.
    text_.resize(std::fread(text_.data(), 1, text_.size(), stdin));
    text_ = std::string(without_byte_order_mark(text_));
  }
  /// A scenario from the standard input is called `stdin`, and finds its platform file from the current folder.
  Loaded load(const Overrides& overrides = {}) const {
    return file_ == "-" ? load_scenario_text(text_, "stdin", overrides) : load_scenario(file_, overrides);
  }
  /// Parses the scenario once, so that it can be loaded many times. Throws InputError.
  ScenarioText parsed() const;
  /// The text that was read from the standard input; empty for a file.
  const std::string& input() const { return text_; }

 private:
  const std::string file_;
  std::string text_;
};

}  // namespace conclave
