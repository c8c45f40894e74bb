// Options that stand in tables of their own. Where a component takes a list "or a table" (core/table_of.hpp), a text
// names a file, and what is in it takes the place of the name: so all that follows, the resolved scenario included,
// sees a list as if it had been written out.
#pragma once

#include "core/params.hpp"
#include "scenario/other_files.hpp"

namespace conclave {

class OptionTables {
 public:
  /// Borrows `files`, to which each table is added.
  explicit OptionTables(OtherFiles& files) : files_(files) {}

  /// The options of a component that declares them so, each named table replaced by what is in it.
  Value in_place(const Value& options, const ParamTable& declared, Diagnostics& diagnostics);

 private:
  OtherFiles& files_;
};

}  // namespace conclave
