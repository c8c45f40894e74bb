// The text of a scenario, parsed once and loaded many times, each time with other values.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/value.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {

struct FileReading;

class ScenarioText {
 public:
  ScenarioText() = default;
  /// Parses `text` as if it were the content of `file`.
  ScenarioText(std::string text, std::filesystem::path file);
  Loaded load(const Overrides& overrides = {}) const;
  /// This overload also reports what was read of each table, graph and workflow.
  Loaded load(const Overrides& overrides, std::vector<FileReading>& readings) const;
  /// The document as the user states it: with its includes and overrides, but without defaults. Requires that it loads.
  Value stated(const Overrides& overrides) const;

 private:
  std::string text_;
  std::filesystem::path file_;
  Diagnostics diagnostics_;        ///< why there is no document
  std::optional<Value> document_;  ///< the document before its includes are resolved
};

}  // namespace conclave
