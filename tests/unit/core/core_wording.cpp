#include <doctest/doctest.h>

#include "core/summary_figures.hpp"
#include "core/text/wording.hpp"

using namespace conclave;

TEST_CASE("a count agrees with its noun") {
  CHECK(counted(0, "job") == "0 jobs");
  CHECK(counted(1, "copy", "copies") == "1 copy");
  CHECK(counted(2, "copy", "copies") == "2 copies");
}

TEST_CASE("a text of the results is shown with singulars") {
  CHECK(with_singulars("1 jobs, 11 tasks completed, 1 roots") == "1 job, 11 tasks completed, 1 root");
  CHECK(with_singulars("1 of 1 faulty agents caught (1 messages were lost)") ==
        "1 of 1 faulty agent caught (1 message was lost)");
  CHECK(with_singulars("1 job tasks; 1 copies of messages") == "1 job task; 1 copy of a message");
  for (const char* text : {"1 of 3 requests", "0.1 messages", "21 jobs", "job 1 calls", "replica[1] votes", "1 job",
                           "1 is less", "1 failed, 2 tasks", "1 ", ""})
    CHECK(with_singulars(text) == text);
}

TEST_CASE("the short summary has the key figures on one line") {
  SummaryFigures figures;
  figures.new_line();
  figures.add("a");
  figures.add_key("b");
  figures.add_key("");
  figures.new_line();
  figures.new_line();
  figures.add("c in full", "c");
  figures.new_line();
  CHECK(figures.all() == "a · b\nc in full");
  CHECK(figures.key() == "b · c");
}
