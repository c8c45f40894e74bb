#include <doctest/doctest.h>

#include "core/summary_figures.hpp"
#include "core/text/wording.hpp"

using namespace conclave;

TEST_CASE("a count agrees with its noun") {
  CHECK(counted(0, "job") == "0 jobs");
  CHECK(counted(1, "copy", "copies") == "1 copy");
  CHECK(counted(2, "copy", "copies") == "2 copies");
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
