// Options that are given as table files. Where an option's type is a list "or a table" (core/table_of.hpp), a text
// names a file, and the file's rows replace the name. All later stages, and the resolved scenario, see a plain list.
#pragma once

#include <string>
#include <vector>

#include "core/params.hpp"
#include "scenario/other_files.hpp"

namespace conclave {

class OptionTables {
 public:
  /// Borrows `files`, to which each table is added, and `warnings`.
  OptionTables(OtherFiles& files, std::vector<std::string>& warnings) : files_(files), warnings_(warnings) {}

  /// The options of a component with each named table replaced by its rows. `agents` is the size of the group, which
  /// is the expected number of rows in a table of costs.
  Value in_place(const Value& options, const ParamTable& declared, std::size_t agents, Diagnostics& diagnostics);

 private:
  Value read_table(const Value& name, const ParamTable* keys, std::size_t agents, Diagnostics& diagnostics);

  OtherFiles& files_;
  std::vector<std::string>& warnings_;
};

/// Appends each of `found` to `warnings` with the name of its file in front, unless it is there already.
void add_file_warnings(const std::string& file, const std::vector<std::string>& found,
                       std::vector<std::string>& warnings);

}  // namespace conclave
