// The results of tests in JUnit's XML, which CI servers read.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/regression/test_figures.hpp"

namespace conclave {

/// One test and what came of it.
struct TestCase {
  std::string folder;
  std::string name;
  double wall_time_s = 0;
  std::string failure;  ///< empty if it passed; the first line sums it up
  std::vector<std::string> warnings{};
  std::vector<FigureChange> figures{};  ///< those that differ from the record
};

/// The whole document; `suite` is the command that ran them.
std::string junit_xml(std::string_view suite, const std::vector<TestCase>& cases);

}  // namespace conclave
