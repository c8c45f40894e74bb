// Options that are given as table files. Where an option's type is a list "or a table" (core/options/table_of.hpp), a
// text or a map with `file` names a file, whose rows replace it. All later stages, and the resolved scenario, see a
// list. A recording of model calls (core/options/recording.hpp) keeps its file's name, and gets the rows attached.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/params.hpp"
#include "simulator/scenario/files/data_files.hpp"

namespace conclave {

class RowLabels;
struct RecordedCalls;
enum class RecordingUse : std::uint8_t;

class OptionTables {
 public:
  /// Borrows `files`.
  explicit OptionTables(DataFiles& files) : files_(files) {}

  struct Agents {
    std::string_view group;
    std::size_t count = 0;  ///< It is the expected number of rows in a table of costs.
  };

  /// The options of a component with each named table replaced by its rows. Matrices and the option `members` have a
  /// row for each of the agents, and are joined by their labels (agent_tables.hpp).
  Value in_place(const Value& options, const ParamTable& declared, Agents agents, Diagnostics& diagnostics);

 private:
  Value read_table(const Value& option, const ParamTable::Param& declared, std::size_t agents, RowLabels* labels);
  /// Reads the recordings in a section, a list of sections, or a map of names to sections, at any depth.
  void read_recordings(Value& value, const ParamTable& section);
  void read_recording(Value& option, RecordingUse use);

  DataFiles& files_;
  /// The recordings by their use and options, so that each is read once. One with an error is null. Configured
  /// components own them afterwards.
  std::map<std::string, std::shared_ptr<const RecordedCalls>> recordings_;
};

}  // namespace conclave
