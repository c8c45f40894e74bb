#include "tools/regression/test_junit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "simulator/trace/export/xml_text.hpp"

namespace conclave {

namespace {

std::string case_xml(const TestCase& test) {
  const std::string opening = fmt::format(R"(    <testcase classname="{}" name="{}" time="{:.3f}")",
                                          xml_text(test.folder), xml_text(test.name), test.wall_time_s);
  std::string body, figures, warnings;
  if (!test.failure.empty())
    body = fmt::format("      <failure message=\"{}\">{}</failure>\n",
                       xml_text(test.failure.substr(0, test.failure.find('\n'))), xml_text(test.failure));
  for (const FigureChange& figure : test.figures) figures += figure.text() + "\n";
  for (const std::string& warning : test.warnings) warnings += fmt::format("warning: {}\n", warning);
  if (!figures.empty()) body += fmt::format("      <system-out>{}</system-out>\n", xml_text(figures));
  if (!warnings.empty()) body += fmt::format("      <system-err>{}</system-err>\n", xml_text(warnings));
  return body.empty() ? opening + "/>\n" : fmt::format("{}>\n{}    </testcase>\n", opening, body);
}

}  // namespace

std::string junit_xml(std::string_view suite, const std::vector<TestCase>& cases) {
  std::string body;
  double wall_time_s = 0;
  for (const TestCase& test : cases) body += case_xml(test), wall_time_s += test.wall_time_s;
  const auto failures =
      std::count_if(cases.begin(), cases.end(), [](const auto& test) { return !test.failure.empty(); });
  const std::string totals =
      fmt::format(R"(tests="{}" failures="{}" errors="0" time="{:.3f}")", cases.size(), failures, wall_time_s);
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite name=\"{2}\" {0}>\n{1}"
      "  </testsuite>\n</testsuites>\n",
      totals, body, suite);
}

}  // namespace conclave
