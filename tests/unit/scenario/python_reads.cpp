#include "simulator/scenario/python/python_reads.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "simulator/process/scratch.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave {

TEST_CASE("the reads of Python code keep the answers that the code has got") {
  const Scratch scratch;
  const std::filesystem::path file = scratch.path() / "table.json";
  std::ofstream(file) << "1";
  const Question content{QuestionKind::content, file}, listing{QuestionKind::listing, scratch.path() / "*.json"};
  PythonReads reads;

  SUBCASE("a file that may be written is an input until it is") {
    reads.note_question(content);
    reads.note_question(listing);
    reads.note_write(file);
    CHECK(reads.answers().at(content) == answer_to(content));
    CHECK(reads.outputs().empty());

    std::ofstream(file) << "22";
    CHECK(reads.answers().empty());
    CHECK(reads.outputs().contains(file));
  }

  SUBCASE("a file that somebody else has changed matches nothing") {
    reads.note_question(content);
    std::ofstream(file) << "22";
    reads.note_question(content);
    CHECK(reads.answers().at(content) != answer_to(content));
    CHECK(kind_of_answer(reads.answers().at(content)) == QuestionKind::content);
  }

  SUBCASE("a listing covers only the names that it selects") {
    reads.note_question(listing);
    std::ofstream(scratch.path() / "plot.svg") << "1";
    CHECK(reads.answers().at(listing) == answer_to(listing));
    std::ofstream(scratch.path() / "other.json") << "1";
    CHECK(reads.answers().at(listing) != answer_to(listing));
  }

  SUBCASE("a test for existence does not depend on the size") {
    const Question type{QuestionKind::type, file}, size{QuestionKind::size, file};
    reads.note_question(type);
    reads.note_question(size);
    std::ofstream(file) << "22";
    CHECK(reads.answers().at(type) == answer_to(type));
    CHECK(reads.answers().at(size) != answer_to(size));
  }

  SUBCASE("a test for existence does not depend on the permissions") {
    const Question type{QuestionKind::type, file}, permissions{QuestionKind::permissions, file};
    reads.note_question(type);
    reads.note_question(permissions);
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    CHECK(reads.answers().at(type) == answer_to(type));
    CHECK(reads.answers().at(permissions) != answer_to(permissions));
  }
}

TEST_CASE("a value from the shell is replaced by the name of its variable") {
  ConcealedValues values;
  values.add("KEY", "made/up+1");
  values.add("LONGER", "made/up+12");
  values.add("DEBUG", "1");
  CHECK(values.replaced_in("made/up+1, made/up+12 and ?key=made%2Fup%2B1") == "$KEY, $LONGER and ?key=$KEY");
  CHECK_FALSE(values.occur_in("exit code 1"));

  values.add("URL", "db://a b/c");
  CHECK(values.referenced_in("made/up+1/made%2Fup%2B1") == "${KEY}/${KEY:query}");
  CHECK(values.referenced_in("db:/a b/c and db%3A%2F%2Fa%20b%2Fc") == "${URL:normal} and ${URL:segment}");
}

}  // namespace conclave
