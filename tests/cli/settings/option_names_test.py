"""The names by which code reads options. A misspelt name gives no value and no error, so the compiler and the runs miss it."""

import json
import re
import unittest

from support import CliTest, OK, PROJECT

# Each of these functions takes the name of an option as its last argument.
READER = re.compile(r"\b(?:option_in|configured_option|given|is_given)(?:<[^()]*>)?\(")
# A literal in angle brackets is a template argument, and forms a token that is ignored.
TOKEN = re.compile(r'<"\w+">|"(?:[^"\\]|\\.)*"|[(){},]')


def literals_of_last_argument(code, start):
    """Returns the string literals of the last argument of the call whose arguments begin at `start`, without nested calls."""
    depth, literals = 0, []
    for token in (match[0] for match in TOKEN.finditer(code, start)):
        if token == ")" and depth == 0:
            break
        depth += (token in "({") - (token in ")}")
        if depth == 0 and token == ",":
            literals = []
        elif depth == 0 and token.startswith('"'):
            literals.append(token[1:-1])
    return literals


def names_read_in(source):
    code = re.sub(r"(?m)(?:^| )//.*", "", source)
    return [name for call in READER.finditer(code) for name in literals_of_last_argument(code, call.end())]


def declared_names(options):
    """Yields the name of each option, and each dotted path that leads to a nested one."""
    for option in options:
        yield option["name"]
        for nested in declared_names(option.get("options", [])):
            yield nested
            yield f"{option['name']}.{nested}"


class OptionNamesTest(CliTest):
    def test_the_scan_finds_the_name_in_each_form_of_call(self):
        source = '''option_in<std::vector<int>>(options(group, "raft"),
                                                "first");  // given("commented")
                    derivation.given(wide ? "second" : "retry.third") && is_given(written.find("layer"), "fourth");
                    configured_option<Duration>(estimate, group, timer_of("pbft"));
                    const ScheduledCall given(call, interned<"delay">());'''
        self.assertEqual(["first", "second", "retry.third", "fourth"], names_read_in(source))

    def test_every_literal_name_is_a_declared_option(self):
        components = json.loads(self.expect(OK, self.conclave("explain", "--all", "--json")).stdout)
        declared = {name for each in components for name in declared_names(each["options"])}
        # The loader reads the keys of a scenario with the same functions.
        reference = self.expect(OK, self.conclave("explain", "--reference", "scenario")).stdout
        declared |= set(re.findall(r"^\| `(\w+)`", reference, re.MULTILINE))

        read = [(file.relative_to(PROJECT).as_posix(), name)
                for file in (PROJECT / "src").rglob("*.[ch]pp") for name in names_read_in(file.read_text())]
        self.assertGreater(len(read), 100, "The readers seem to have other names now.")
        self.assertEqual([], sorted(f"{path}: {name}" for path, name in read if name not in declared))


if __name__ == "__main__":
    unittest.main()
