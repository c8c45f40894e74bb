"""`conclave new variant` writes a renamed copy that needs only installed headers. tests/installed builds such copies."""

import re
import unittest

import yaml

from sizes import count, in_both_sizes
from source_tree import PUBLIC_HEADERS, files_in
from support import OK, PROJECT, USAGE, CliTest, limit_files

PROTOCOLS = PROJECT / "src/protocols"
CONSENSUS = PROTOCOLS / "consensus"
# The sources of a small Conclave, whose component needs a private part, a private function and a public record.
SOURCES = {
    "protocols/relay/node/node.cpp": '#include "protocols/detail/part.hpp"\n#include "words/shown.hpp"\n'
                                     'class Node {\n  Part part_;\n  Shown shown_;\n};\n'
                                     'const bool registered = ProtocolCatalog::add<Node>({.name = "node"});\n',
    "protocols/detail/part.hpp": '#include "words/size.hpp"\nclass Part {\n  ~Part();\n};\n',
    "protocols/detail/part.cpp": "void Shown::hide() {}\nPart::~Part() {}\nint Shown::size() {\n  return 1;\n}\n",
    "words/size.hpp": "[[nodiscard]] int size_of(int items);\n",
    "words/measures.cpp": "int size_of(int items) {\n  return items;\n}\n",
    "words/size.cpp": '#include "words/size.hpp"\nconst int kUnrelated = size_of(1);\n',
    "include/conclave/words/shown.hpp": "struct Shown {};\n"}


def defined_types(files):
    """A type in an unnamed namespace is left out, because it cannot clash with one of the library."""
    unnamed = re.compile(r"(?ms)^namespace \{$.*?^\}  // namespace$")
    definition = re.compile(r"(?m)^(?:struct|class|enum class) (\w+) (?:final|\{|: )")
    return {name for file in files for name in definition.findall(unnamed.sub("", file.read_text()))}


class NewVariant(CliTest):
    def test_the_copy_has_its_own_names(self):
        shown = self.expect(OK, self.conclave("new", "variant", "mine", "--of", CONSENSUS / "tendermint")).stdout
        self.assertIn("`mine`, a copy of `tendermint`", shown)
        self.assertIn("target_sources", shown)
        folder = self.folder / "variants/mine"
        self.assertRegex((folder / "tendermint.cpp").read_text(), r'(?s)add<Mine>.*declare_promises\(\s*"mine"')
        self.assertIn('kName = "mine_vote"', (folder / "messages.hpp").read_text())

    @in_both_sizes
    def test_a_copy_depends_only_on_public_headers(self):
        library = defined_types((PROJECT / "src").rglob("*.hpp"))
        parts = defined_types(file for file in files_in("protocols") if file.match("detail/*.hpp"))
        observers = " ".join(file.read_text() for file in files_in("behaviours", "checkers", "engine", "ledgers", "outcomes"))
        sources = [file for file in PROTOCOLS.rglob("*.cpp") if "Catalog::add<" in file.read_text()]
        every = sorted({*sources, *(file.parent for file in sources)})
        some = [CONSENSUS / "tendermint", *PROTOCOLS.rglob("bidder.cpp"), *PROTOCOLS.rglob("auctioned.cpp")]
        for number, original in enumerate(count(some, every)):
            done = self.conclave("new", "variant", f"v{number}", "--of", original)
            self.assertIn(done.returncode, (OK,) if original in some else (OK, USAGE), done.stderr)
            files = list((self.folder / f"variants/v{number}").rglob("*.?pp"))
            self.assertEqual(set(), defined_types(files) & library, original)
            for file in (self.folder / f"variants/v{number}/support").rglob("*.hpp"):
                path = file.relative_to(self.folder / f"variants/v{number}/support")
                header = PUBLIC_HEADERS / path if (PUBLIC_HEADERS / path).exists() else PROJECT / "src" / path
                shared = [kind for kind in re.findall(r"RecordOf<(\w+)>", header.read_text()) if f"<{kind}>" in observers]
                self.assertEqual([], shared, f"{header} must be public, because the library reads its records")
            for file in files:
                self.assertEqual(set(), parts & set(re.findall(r"\w+", re.sub(r"//.*", "", file.read_text()))), original)
                for header in re.findall(r'#include "(.*)"', file.read_text()):
                    self.assertTrue((file.parent / header).exists() or (PUBLIC_HEADERS / header).exists(), f"{original}: {header}")

    def write_sources(self):
        self.write("conclave/docs/templates/searches/none.txt", "")
        for path, text in SOURCES.items():
            self.write(f"conclave/src/{path}", text)

    def test_private_code_is_copied_and_renamed_with_the_sources_that_define_it(self):
        self.write_sources()
        self.expect(OK, self.conclave("new", "variant", "mine", "--of", "conclave/src/protocols/relay/node/node.cpp"))
        folder = self.folder / "variants/mine"
        copied = {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*.?pp")}
        self.assertRegex(copied.pop("node.cpp"), r'(?s)"support/protocols/detail/part.hpp".*"words/shown.hpp".* MinePart .* Shown ')
        self.assertIn('declare_variant("mine", "node")', copied.pop("support/originals.cpp"))
        self.assertEqual({"support/protocols/detail/part.hpp": '#include "../../words/size.hpp"\n'
                                                               "class MinePart {\n  ~MinePart();\n};\n",
                          "support/protocols/detail/part.cpp": "MinePart::~MinePart() {}\n",
                          "support/words/size.hpp": "[[nodiscard]] int mine_size_of(int items);\n",
                          "support/words/measures.cpp": "int mine_size_of(int items) {\n  return items;\n}\n"}, copied)

    def test_a_folder_is_copied_with_its_public_headers(self):
        self.expect(OK, self.conclave("new", "variant", "mine", "--of", PROTOCOLS / "gossip"))
        self.assertTrue((PUBLIC_HEADERS / "protocols/gossip/dissemination.hpp").exists())
        self.assertEqual(["dissemination.cpp", "dissemination.hpp"],
                         sorted(file.name for file in self.folder.glob("variants/mine/dissemination.*")))

    def test_the_searches_of_the_original_share_one_budget(self):
        self.write("scenarios/ferry/raft_reads.yaml", "# edited")
        shown = self.expect(OK, self.conclave("new", "variant", "ferry", "--of", CONSENSUS / "raft")).stdout
        self.assertIn("3 searches for bugs in it; 1 existed", shown)
        self.assertEqual("# edited", (self.folder / "scenarios/ferry/raft_reads.yaml").read_text())
        original = yaml.safe_load((PROJECT / "docs/templates/searches/raft.yaml").read_text())
        copy = yaml.safe_load((self.folder / "scenarios/ferry/raft.yaml").read_text())
        self.assertEqual((["ferry"], original["agents"][0]["raft"]), (copy["agents"][0]["stack"], copy["agents"][0]["ferry"]))
        self.assertEqual(original["explore"]["schedules"] // 3, copy["explore"]["schedules"])

    def test_a_copy_without_a_search_says_so(self):
        shown = self.expect(OK, self.conclave("new", "variant", "mine", "--of", CONSENSUS / "../gossip/flood.cpp")).stdout
        self.assertIn("No test runs it yet", shown)

    def test_a_failed_write_leaves_no_files(self):
        done = self.conclave("new", "variant", "mine", "--of", CONSENSUS / "raft", preexec_fn=limit_files(4096))
        self.assertNotEqual(OK, done.returncode)
        self.assertEqual([], list(self.folder.iterdir()))

    def test_mistakes_write_nothing(self):
        self.write("variants/old/kept.cpp", "")
        for name, original, said in (("mine", CONSENSUS / "tendermnt", "`tendermint`"), ("pbft", CONSENSUS / "raft", "is taken"),
                                     ("mine", "variants", "not part of Conclave"), ("old", CONSENSUS / "raft", "exists already"),
                                     ("mine", CONSENSUS / "../hierarchy/member", "hierarchy/schedulers"),
                                     ("mine", CONSENSUS / "raft/raft.cpp", "expected its folder"),
                                     ("mine", CONSENSUS, "several protocols"), ("batch", CONSENSUS / "raft", "`Batch`"),
                                     ("mine", CONSENSUS / "pacing.cpp", "registers no component")):
            self.assertIn(said, self.expect(USAGE, self.conclave("new", "variant", name, "--of", original)).stderr)
        self.assertEqual(["old", "kept.cpp"], [path.name for path in (self.folder / "variants").rglob("*")])


if __name__ == "__main__":
    unittest.main()
