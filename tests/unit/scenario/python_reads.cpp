#include "simulator/scenario/python/python_reads.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "simulator/process/scratch.hpp"
#include "simulator/scenario/files/file_identity.hpp"

namespace conclave {

TEST_CASE("the reads of Python code keep the state in which the code saw each file") {
  const Scratch scratch;
  const std::filesystem::path file = scratch.path() / "table.json";
  std::ofstream(file) << "1";
  PythonReads reads;
  const auto identities = [&] { return reads.identities([](const std::filesystem::path&) { return true; }); };

  SUBCASE("a file that may be written is an input until it is") {
    reads.note_read(file);
    reads.note_write(file);
    CHECK(identities().at(file) == identity_of_file(file));
    std::ofstream(file) << "22";
    CHECK(identities().empty());
  }

  SUBCASE("a file that was written first is an output") {
    reads.note_write(file);
    reads.note_read(file);
    CHECK(identities().empty());
  }

  SUBCASE("a file that somebody else has changed matches nothing") {
    reads.note_read(file);
    std::ofstream(file) << "22";
    reads.note_read(file);
    CHECK(identities().at(file) != identity_of_file(file));
  }

  SUBCASE("a listing covers only the kinds of files that were read") {
    reads.note_listing(scratch.path());
    reads.note_read(file);
    std::ofstream(scratch.path() / "plot.svg") << "1";
    CHECK(identities().at(pattern_of(file)) == identity_of_file(pattern_of(file)));
    std::ofstream(scratch.path() / "other.json") << "1";
    CHECK(identities().at(pattern_of(file)) != identity_of_file(pattern_of(file)));
  }
}

}  // namespace conclave
