// A quick, reproducible counterpart of the fuzzer tests/campaigns/fuzz/imports.cpp: seeded mutations of its seed files.

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "campaigns/fuzz/import_properties.hpp"
#include "core/random.hpp"
#include "unit/source_dir.hpp"
#include "unit/test_size.hpp"

namespace conclave {
namespace {

/// The tokens of a libFuzzer dictionary whose only escape is the doubled backslash.
std::vector<std::string> import_dictionary(const std::filesystem::path& file) {
  std::vector<std::string> tokens{",", ";", "\t", " ", "\n", "\"", "#", "-", ".", "0", "{", "}", "[", "]", "<", ">"};
  std::ifstream stream(file);
  for (std::string line; std::getline(stream, line);) {
    if (const std::size_t escape = line.find('\\'); escape != std::string::npos) line.erase(escape, 1);
    tokens.push_back(line.substr(1, line.size() - 2));
  }
  return tokens;
}

void mutate_import(std::string& text, const std::vector<std::string>& tokens, const Stream& random) {
  const std::size_t at = random.at(0) % (text.size() + 1), length = 1 + random.at(1) % 12;
  const std::string& token = tokens[random.at(2) % tokens.size()];
  switch (random.at(3) % 4) {
    case 0: text.erase(at, length); break;
    case 1: text.insert(at, token); break;
    case 2: text.replace(at, length, token); break;
    default: text.insert(random.at(4) % (text.size() + 1), text.substr(at, 3 * length));
  }
}

}  // namespace

TEST_CASE("imports: mutated tables and workflows are rejected cleanly or give well-formed results") {
  const std::uint64_t mutants = test_size(20, 400);
  const std::filesystem::path folder = std::filesystem::path(source_dir()) / "tests/campaigns/fuzz";
  const std::vector<std::string> tokens = import_dictionary(folder / "imports.dict");
  const std::set<std::filesystem::path> seeds(std::filesystem::directory_iterator(folder / "imports"), {});
  REQUIRE(!seeds.empty());
  for (const std::filesystem::path& seed : seeds) {
    std::ifstream stream(seed, std::ios::binary);
    const std::string original(std::istreambuf_iterator<char>(stream), {});
    CAPTURE(seed);
    REQUIRE(fuzz::check_imports(original).accepted > 0);
    std::uint64_t accepted = 0;
    for (std::uint64_t i = 0; i < mutants; i++) {
      std::string text = original;
      const Stream random = Stream(1, seed.filename().string()).child(i);
      for (std::uint64_t step = 0; step <= i % 4; step++) mutate_import(text, tokens, random.child(step));
      CAPTURE(text);
      const fuzz::ImportResult result = fuzz::check_imports(text);
      REQUIRE(result.violation == "");
      accepted += result.accepted > 0;
    }
    if (mutants < 100) continue;  // too few to tell
    // The mutants must reach both the error paths and the code behind them.
    CHECK(accepted > 0);
    CHECK(accepted < mutants);
  }
}

}  // namespace conclave
