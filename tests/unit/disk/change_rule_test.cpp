#include "simulator/process/guard/change_rule.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "simulator/process/scratch.hpp"

namespace conclave {
namespace {

TEST_CASE("the change rule names the real target of a change outside the own folder") {
  namespace fs = std::filesystem;
  using Kind = PathChange::Kind;
  const Scratch scratch;
  const fs::path top = fs::canonical(scratch.path());
  for (const char* folder : {"own", "owner", "tmp"}) fs::create_directory(top / folder);
  std::ofstream(top / "tmp/old") << "mine";
  fs::create_symlink("../owner/new", top / "own/link");

  ChangeRule rule({top / "tmp"});
  const auto target = [&](Kind kind, const char* path) {
    return rule.outside_target({kind, top / path}, top / "own").value_or(top).lexically_relative(top).string();
  };

  CHECK(target(Kind::write, "own/new") == ".");
  CHECK(target(Kind::remove, "own/link") == ".");
  CHECK(target(Kind::write, "own/link") == "owner/new");
  CHECK(target(Kind::remove, "own/../owner/") == "owner");

  // These calls fail by themselves.
  CHECK(target(Kind::create, "owner") == ".");
  CHECK(target(Kind::modify, "owner/new") == ".");

  // Only a scratch file that was created exclusively can be changed, also by a repeated call.
  CHECK(target(Kind::create, "tmp/old") == ".");
  CHECK(target(Kind::modify, "tmp/old") == "tmp/old");
  CHECK(target(Kind::create, "tmp/new") == ".");
  std::ofstream(top / "tmp/new") << "scratch";
  CHECK(target(Kind::modify, "tmp/new") == ".");
  CHECK(target(Kind::remove, "tmp/new") == ".");
  CHECK(target(Kind::remove, "tmp/new") == ".");

  // So can the entries of a scratch folder, however many scratch files come and go meanwhile.
  CHECK(target(Kind::create, "tmp/folder") == ".");
  fs::create_directory(top / "tmp/folder");
  for (int i = 0; i < 9000; i++) target(Kind::create, ("tmp/" + std::to_string(i)).c_str());
  CHECK(target(Kind::write, "tmp/folder/file") == ".");
  CHECK(target(Kind::write, "tmp/0") == "tmp/0");
}

}  // namespace
}  // namespace conclave
