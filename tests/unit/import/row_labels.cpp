#include "simulator/import/tables/row_labels.hpp"

#include <doctest/doctest.h>

#include "words/auction/ability.hpp"

namespace conclave {
namespace {

RowLabels labelled_rows(const std::string& title, std::vector<std::string> cells) {
  RowLabels labels;
  labels.add_column(title, std::move(cells));
  return labels;
}

TEST_CASE("row labels: a match gives the order of the reference") {
  const RowLabels reference = labelled_rows("name", {"a", "b", "c"});
  RowLabels own = labelled_rows("model", {"C", "a", "b"});
  const RowMatch match = own.match(reference);
  REQUIRE(match.order == std::vector<std::size_t>{1, 2, 0});
  own.reorder(match.order);
  CHECK(own.match(reference).order == std::vector<std::size_t>{0, 1, 2});
}

TEST_CASE("row labels: only a shared label in another row is a conflict") {
  const RowLabels reference = labelled_rows("name", {"a", "b", "c"});
  CHECK(labelled_rows("name", {"a", "b", "d"}).match(reference).kind == RowMatch::Kind::unrelated);
  CHECK(labelled_rows("name", {"b", "a", "d"}).match(reference).kind == RowMatch::Kind::conflict);
  CHECK(labelled_rows("", {"1", "2"}).match(labelled_rows("", {"0", "1"})).kind == RowMatch::Kind::unlabelled);
  CHECK(labelled_rows("rank", {"2", "1"}).match(labelled_rows("id", {"1", "2"})).kind == RowMatch::Kind::unlabelled);
}

TEST_CASE("row labels: a declared column joins the rows in place of all others") {
  RowLabels reference = labelled_rows("name", {"a", "b"}), own = labelled_rows("name", {"a", "b"});
  reference.declare_column("firm", {"1", "2"});
  own.declare_column("supplier", {"2", "01"});
  CHECK(own.match(reference).order == std::vector<std::size_t>{1, 0});
}

TEST_CASE("column labels: the index finds the same column as the linear search") {
  const std::vector<std::string> columns{"Paint", "paint", "weld", "weld", "a[", "a{"};
  for (const std::string_view task : {"paint", "PAINT", "Weld", "weld", "A{", "drill", ""}) {
    CHECK(CostColumnIndex(columns).find(columns, task) == cost_column(columns, task));
    CHECK(CostColumnIndex().find(columns, task) == cost_column(columns, task));
  }
}

}  // namespace
}  // namespace conclave
