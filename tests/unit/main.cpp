// The runner of all doctest programs. Unlike doctest's own, it fails if a filter selects no test: otherwise a renamed
// test would drop out of `make chaos` or ctest unnoticed.

#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdio>

namespace {

bool selected_nothing = false;

struct EmptyRunListener final : doctest::IReporter {
  explicit EmptyRunListener(const doctest::ContextOptions&) {}
  void test_run_end(const doctest::TestRunStats& stats) override {
    selected_nothing = stats.numTestCasesPassingFilters == 0;
  }
  void report_query(const doctest::QueryData&) override {}
  void test_run_start() override {}
  void test_case_start(const doctest::TestCaseData&) override {}
  void test_case_reenter(const doctest::TestCaseData&) override {}
  void test_case_end(const doctest::CurrentTestCaseStats&) override {}
  void test_case_exception(const doctest::TestCaseException&) override {}
  void subcase_start(const doctest::SubcaseSignature&) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData&) override {}
  void log_message(const doctest::MessageData&) override {}
  void test_case_skipped(const doctest::TestCaseData&) override {}
};

}  // namespace

REGISTER_LISTENER("empty_run", 1, EmptyRunListener);

int main(int argc, char** argv) {
  const int exit_code = doctest::Context(argc, argv).run();
  if (selected_nothing) std::fputs("no test matches the filter\n", stderr);
  return selected_nothing ? 1 : exit_code;
}
