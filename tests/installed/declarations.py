"""Lists what the installed headers of a release offered, and other headers no longer do.

    declarations.py [--release COMMIT] [FOLDER...]

The folders are the include path of the other headers: `PREFIX/include/conclave` of an installation, or by default
`src src/compat build/forwarding` of a configured source tree. The release is read from the git history, and is the
Makefile's NEWEST_RELEASE by default.

Each public or protected declaration yields facts, such as its type, or that a class can be moved. Declarations are matched by
their qualified names, so they may move between files, and members may move to a base. A released header must still include
whatever it made visible. Additions, private members and the release's `detail/` folders are ignored.

It does not compare the values of constants, the constraints of templates, or whether a class template can be copied.
"""

import argparse
import collections
import functools
import io
import pathlib
import re
import subprocess
import sys
import tarfile
import tempfile

from clang import cindex
from clang.cindex import AccessSpecifier, AvailabilityKind, CursorKind, TypeKind

PROJECT = pathlib.Path(__file__).resolve().parents[2]
ACCEPTED = pathlib.Path(__file__).with_name("accepted_changes.txt")

PLAIN_CLASSES = {CursorKind.STRUCT_DECL, CursorKind.CLASS_DECL, CursorKind.UNION_DECL}
CLASSES = PLAIN_CLASSES | {CursorKind.CLASS_TEMPLATE, CursorKind.CLASS_TEMPLATE_PARTIAL_SPECIALIZATION}
FUNCTIONS = {CursorKind.FUNCTION_DECL, CursorKind.FUNCTION_TEMPLATE, CursorKind.CXX_METHOD, CursorKind.CONSTRUCTOR,
             CursorKind.CONVERSION_FUNCTION}
TEMPLATE_PARAMETERS = {CursorKind.TEMPLATE_TYPE_PARAMETER, CursorKind.TEMPLATE_NON_TYPE_PARAMETER,
                       CursorKind.TEMPLATE_TEMPLATE_PARAMETER}
# Of these only the name is known. Concepts and variable templates are among the unexposed declarations.
NAMED_ONLY = {CursorKind.UNEXPOSED_DECL, CursorKind.USING_DECLARATION, CursorKind.NAMESPACE_ALIAS}
# The compiler deletes each of these members of a probe if the class inside the probe lacks the ability.
SPECIAL_MEMBERS = {"can be default-constructed": "{0}()", "can be copied": "{0}(const {0}&)", "can be moved": "{0}({0}&&)",
                   "can be copy-assigned": "{0}& operator=(const {0}&)", "can be move-assigned": "{0}& operator=({0}&&)"}
# This header and those of the hierarchy give one name to two types, so they fit into one translation unit only if one is renamed.
CLASHING = "checkers/auction_book.hpp"
RENAMING = f'#define TaskName AuctionTaskName\n#include "{CLASHING}"\n#undef TaskName\n'
CONTAINER = re.compile(r"(const )?std::(array|deque|list|optional|pair|tuple|variant|vector|(unordered_)?(multi)?(map|set))<")


def is_deleted(function):
    return function.availability == AvailabilityKind.NOT_AVAILABLE


def is_defaulted_special_member(cursor):
    return cursor.is_default_method() and (cursor.kind == CursorKind.CONSTRUCTOR or cursor.spelling == "operator=")


def is_class(cursor):
    return cursor.kind in CLASSES


def spelled(of_type):
    """The type without aliases, and without the positions of unnamed types."""
    return re.sub(r" at [^()]*:\d+:\d+\)", ")", of_type.get_canonical().spelling)


def class_name(cursor):
    """A specialisation keeps its arguments."""
    return cursor.spelling if cursor.kind == CursorKind.CLASS_TEMPLATE else cursor.displayname


def qualified_name(cursor):
    if cursor.kind == CursorKind.TRANSLATION_UNIT:
        return ""
    return f"{qualified_name(cursor.semantic_parent)}::{class_name(cursor)}".removeprefix("::")


def parse(text, folder, arguments):
    source = folder / "headers.cpp" if "-include-pch" not in arguments else folder / "probes.cpp"
    source.write_text(text)
    eigen = subprocess.check_output(["pkg-config", "--cflags", "eigen3"], text=True).split()
    unit = cindex.Index.create(excludeDecls=True).parse(str(source), ["-std=c++20", "-w", *eigen, *arguments],
                                                        options=cindex.TranslationUnit.PARSE_SKIP_FUNCTION_BODIES)
    errors = [str(each) for each in unit.diagnostics if each.severity >= cindex.Diagnostic.Error]
    if errors:
        raise ValueError("the headers do not compile:\n" + "\n".join(errors))
    return unit


class IncludePath:
    """Our own headers, and which of them each one includes."""

    def __init__(self, folders):
        self.folders = [pathlib.Path(folder).resolve() for folder in folders]
        self.text = functools.cache(pathlib.Path.read_bytes)
        self.included = functools.cache(self._included)
        self.own_file = functools.cache(self._own_file)

    def find(self, name, *first):
        return next((file.resolve() for folder in (*first, *self.folders) if (file := folder / name).is_file()), None)

    def _own_file(self, name):
        file = pathlib.Path(name).resolve()
        return file if any(file.is_relative_to(folder) for folder in self.folders) else None

    def file_of(self, cursor):
        """None for the declarations of other libraries."""
        file = cursor.location.file
        return file and self.own_file(file.name)

    def is_detail(self, file):
        return any(file.is_relative_to(folder) and "detail" in file.relative_to(folder).parts for folder in self.folders)

    def _included(self, file):
        names = re.findall(rb'(?m)^\s*#\s*include\s+"([^"]+)"', self.text(file))
        return {self.find(name.decode(), file.parent) for name in names} - {None}

    def closure(self, headers):
        files = new = {self.find(header) for header in headers} - {None}
        while new := {each for file in new for each in self.included(file)} - files:
            files = files | new
        return files

    def source(self, cursor, end=None):
        """The text of a declaration, or of its part before the location `end`, without comments."""
        text = self.text(self.file_of(cursor))[cursor.extent.start.offset:(end or cursor.extent.end).offset].decode()
        return " ".join(re.sub(r"//.*|/\*.*?\*/", "", text).split())


class Declarations:
    """The facts about all that some headers declare."""

    def __init__(self, path, headers, with_detail):
        self.path = path
        self.facts = collections.defaultdict(set)  # by qualified name
        self.bases = collections.defaultdict(list)  # the names of the accessible bases, by class
        self.virtuals = collections.defaultdict(dict)  # whether each virtual function is pure, by class
        self.declared_in = collections.defaultdict(set)  # the names at namespace scope, by file
        self._with_detail = with_detail
        self._probed = {}
        self._uncopyable = {}
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            arguments = [f"-I{each}" for each in path.folders]
            includes = "".join(f'#include "{each}"\n' for each in headers if path.find(each))
            unit = parse((RENAMING if path.find(CLASHING) else "") + includes, folder, arguments)
            self._add_namespace(unit.cursor, "")
            unit.save(str(folder / "headers.pch"))
            self._add_abilities(folder, [*arguments, "-include-pch", str(folder / "headers.pch")])
        for file in filter(self._reads, path.closure(headers)):
            for macro in re.findall(rb"(?m)^\s*#\s*define\s+(\w+)", path.text(file)):
                self.facts[macro.decode()].add("is a macro")
                self.declared_in[file].add(macro.decode())

    def visible_through(self, header):
        return set().union(*(self.declared_in[file] for file in self.path.closure([header])))

    def all_bases(self, name):
        return [each for base in self.bases.get(name, []) if base != name for each in (base, *self.all_bases(base))]

    def pure_functions(self, name):
        """Those that a subclass must define."""
        own = self.virtuals.get(name, {})
        inherited = set().union(*(self.pure_functions(base) for base in self.bases.get(name, []) if base != name))
        return {function for function in {*inherited, *own} if own.get(function, True)}

    def facts_of(self, name):
        """Includes what a class inherits."""
        if name in self.facts:
            inherited = {fact for base in self.all_bases(name) for fact in self.facts.get(base, ()) if " base " in fact}
            return self.facts[name] | inherited
        scope, _, member = name.rpartition("::")
        return next((self.facts[each] for base in self.all_bases(scope) if (each := f"{base}::{member}") in self.facts), set())

    def _reads(self, file):
        return file and (self._with_detail or not self.path.is_detail(file))

    def _add_namespace(self, namespace, prefix):
        for cursor in namespace.get_children():
            file = self.path.file_of(cursor)
            if not self._reads(file):
                continue
            if cursor.kind == CursorKind.NAMESPACE:
                self._add_namespace(cursor, f"{prefix}{cursor.spelling}::")
            elif cursor.semantic_parent is not None and not is_class(cursor.semantic_parent):
                self.declared_in[file].update(self._add(cursor, prefix, is_public=True))

    def _note(self, name, is_public, *facts):
        self.facts[name].update(facts)
        if is_public:
            self.facts[name].add(f"{facts[0]} with public access")

    def _add(self, cursor, prefix, is_public, is_nameable=True):
        """Returns the names that it adds to its scope. That of a function includes the type."""
        kind, name = cursor.kind, prefix + cursor.spelling
        if kind in CLASSES:
            if not cursor.is_definition():
                return []
            name = prefix + class_name(cursor)
            self._add_class(cursor, name, is_public, is_nameable and is_public)
        elif kind in FUNCTIONS:
            return self._add_function(cursor, name, is_public)
        elif kind == CursorKind.ENUM_DECL and cursor.is_definition():
            self._note(name, is_public, "is an enum class" if cursor.is_scoped_enum() else "is an enum")
            for each in cursor.get_children():
                if each.kind == CursorKind.ENUM_CONSTANT_DECL:
                    self.facts[f"{name}::{each.spelling}"].add(f"is the enumerator {each.enum_value}")
        elif kind in (CursorKind.TYPE_ALIAS_DECL, CursorKind.TYPEDEF_DECL):
            self._note(name, is_public, f"is an alias of `{spelled(cursor.underlying_typedef_type)}`")
        elif kind == CursorKind.TYPE_ALIAS_TEMPLATE_DECL:
            self._add(next(each for each in cursor.get_children() if each.kind == CursorKind.TYPE_ALIAS_DECL), prefix, is_public)
        elif kind in (CursorKind.FIELD_DECL, CursorKind.VAR_DECL):
            what = "field" if kind == CursorKind.FIELD_DECL else "variable"
            self._note(name, is_public, f"is a {what} of type `{spelled(cursor.type)}`", *self._specifiers(cursor))
        elif kind in NAMED_ONLY and cursor.spelling:
            self._note(name, is_public, "is declared")
        else:
            return []
        return [name]

    def _specifiers(self, cursor):
        return [f"is {word}" for word in re.findall(r"\b(constexpr|mutable)\b", self.path.source(cursor, cursor.location))]

    def _defaults(self, parameters, what):
        found = ((at, re.search(r"(?<![=!<>])=(?!=) ?(.*)", self.path.source(each))) for at, each in enumerate(parameters, 1))
        return [f"has the default `{default[1]}` for {what} {at}" for at, default in found if default]

    def _add_function(self, cursor, name, is_public):
        if is_deleted(cursor):
            return []
        children = list(cursor.get_children())
        parameters = [each for each in children if each.kind == CursorKind.PARM_DECL]
        signature = ("static " if cursor.is_static_method() else "") + spelled(cursor.type)
        facts = self._specifiers(cursor) + self._defaults(parameters, "parameter")
        facts += self._defaults((each for each in children if each.kind in TEMPLATE_PARAMETERS), "template parameter")
        signature, is_noexcept = re.subn(r" noexcept$", "", signature)
        if is_noexcept:
            facts.append("is noexcept")
        if cursor.kind in (CursorKind.CONSTRUCTOR, CursorKind.CONVERSION_FUNCTION):
            facts += [] if re.search(r"\bexplicit\b", self.path.source(cursor, cursor.location)) else ["is implicit"]
        if cursor.is_virtual_method() and all(each.kind != CursorKind.CXX_FINAL_ATTR for each in children):
            facts.append("can be overridden")
        self._note(name, is_public, f"is a function `{signature}`", *(f"`{signature}` {fact}" for fact in facts))
        return [f"{name} `{signature}`"]

    def _add_class(self, cursor, name, is_public, is_nameable):
        children = list(cursor.get_children())
        parameters = [each for each in children if each.kind in TEMPLATE_PARAMETERS]
        is_template = cursor.kind not in PLAIN_CLASSES
        self._note(name, is_public, f"is a class template with {len(parameters)} parameters" if is_template else "is a class",
                   *self._defaults(parameters, "template parameter"))
        if all(each.kind != CursorKind.CXX_FINAL_ATTR for each in children):
            self.facts[name].add("can be derived from")
        is_nameable = is_nameable and not is_template and bool(cursor.spelling) and "<" not in name
        if is_nameable:
            self._probed[name] = cursor
        for member in children:
            self._add_member(member, name, is_nameable)

    def _add_member(self, member, owner, is_nameable):
        kind, is_public = member.kind, member.access_specifier == AccessSpecifier.PUBLIC
        if kind == CursorKind.CXX_METHOD and member.is_virtual_method():
            signature = spelled(member.type).removesuffix(" noexcept")
            self.virtuals[owner][f"{member.spelling} `{signature}`"] = member.is_pure_virtual_method()
        if kind == CursorKind.FRIEND_DECL:
            for friend in member.get_children():
                if friend.kind in FUNCTIONS and not is_class(friend.semantic_parent):
                    self._add(friend, qualified_name(friend.semantic_parent) + "::", is_public=True)
        elif member.access_specifier == AccessSpecifier.PRIVATE and not member.is_pure_virtual_method():
            return
        elif kind == CursorKind.CXX_BASE_SPECIFIER:
            self._note(owner, is_public, f"has the base `{spelled(member.type)}`")
            base = member.type.get_canonical().get_declaration()
            if is_class(base):
                self.bases[owner].append(qualified_name(cindex.conf.lib.clang_getSpecializedCursorTemplate(base) or base))
        elif kind == CursorKind.DESTRUCTOR:
            if member.is_virtual_method():
                self.facts[f"{owner}::~"].add("is a virtual destructor")
        elif not (is_nameable and is_public and is_defaulted_special_member(member)):  # the probes cover those
            definition = member.get_definition() if kind in CLASSES else None
            self._add(definition if definition is not None else member, f"{owner}::", is_public, is_nameable)

    def _add_abilities(self, folder, arguments):
        """Asks the compiler about each class, through a probe that holds it or, if it is abstract, derives from it."""
        text = ""
        for number, (name, cursor) in enumerate(self._probed.items()):
            probe, key = f"Probe{number}", "union" if cursor.kind == CursorKind.UNION_DECL else "struct"
            text += f"struct {probe} : ::{name} {{" if cursor.is_abstract_record() else f"struct {probe} {{ {key} ::{name} held;"
            text += "".join(f" {member.format(probe)} = default;" for member in SPECIAL_MEMBERS.values())
            text += f" enum {{ is_aggregate = __is_aggregate({key} ::{name}) }}; }};\n"
        probes = [each for each in parse(text, folder, arguments).cursor.get_children() if each.spelling.startswith("Probe")]
        for (name, cursor), probe in zip(self._probed.items(), probes, strict=True):
            members = [each for each in probe.get_children() if each.kind in FUNCTIONS | {CursorKind.ENUM_DECL}]
            abilities = {fact for fact, member in zip(SPECIAL_MEMBERS, members) if not is_deleted(member)}
            if self._is_uncopyable(cursor.type):
                abilities -= {"can be copied", "can be copy-assigned"}
            self.facts[name] |= abilities
            if next(members[-1].get_children()).enum_value:
                self.facts[name].add("is an aggregate")
                for at, field in enumerate(cursor.type.get_fields(), 1):
                    self.facts[f"{name}::{field.spelling}"].add(f"is field {at} of its aggregate")

    def _is_uncopyable(self, of_type):
        """A standard container declares a copy constructor even if its elements have none, so the probes miss that case."""
        of_type = of_type.get_canonical()
        name = of_type.spelling
        if of_type.kind != TypeKind.RECORD:
            return False
        if name not in self._uncopyable:
            self._uncopyable[name] = False  # ends the recursion of a class that contains itself
            self._uncopyable[name] = self._has_uncopyable_part(of_type, name)
        return self._uncopyable[name]

    def _has_uncopyable_part(self, of_type, name):
        if CONTAINER.match(name):
            return any(self._is_uncopyable(of_type.get_template_argument_type(at))
                       for at in range(of_type.get_num_template_arguments()))
        declaration = of_type.get_declaration()
        if not self.path.file_of(declaration):
            return name.removeprefix("const ").startswith("std::unique_ptr<")
        members = list((cindex.conf.lib.clang_getSpecializedCursorTemplate(declaration) or declaration).get_children())
        copy = next((each for each in members if each.is_copy_constructor()), None)
        if copy is not None and (is_deleted(copy) or not copy.is_default_method()):
            return is_deleted(copy)
        if copy is None and any(each.is_move_constructor() for each in members):
            return True
        bases = [each for each in members if each.kind == CursorKind.CXX_BASE_SPECIFIER]
        return any(self._is_uncopyable(part.type) for part in (*bases, *of_type.get_fields()))


def lost_facts(old, new):
    for name, facts in old.facts.items():
        kept = new.facts_of(name)
        scope = name.rpartition("::")[0]
        if kept:
            lost = facts - kept
            # If a type has changed, the further facts that name it say nothing new.
            gone = [fact.partition("`")[2].partition("`")[0] for fact in lost if re.fullmatch(r"(is|has) [^`]*`[^`]*`", fact)]
            yield from (f"{name}: no longer holds: {fact}" for fact in lost
                        if not (fact.endswith(" with public access") and fact.removesuffix(" with public access") in lost)
                        and not any(fact.startswith(f"`{each}`") for each in gone))
        elif scope not in old.facts or new.facts_of(scope):
            yield f"{name}: is no longer declared"
    for name in old.facts.keys() & new.facts.keys():
        for function in new.pure_functions(name) - old.pure_functions(name):
            yield f"{name}: subclasses must now define {function}"


def lost_includes(old, new, headers):
    still_declared = set().union(*new.declared_in.values())
    for header in headers:
        if not new.path.find(header):
            yield f"{header}: is missing"
        elif lost := sorted((old.visible_through(header) & still_declared) - new.visible_through(header)):
            yield f"{header}: no longer includes {lost[0]}" + (f" and {len(lost) - 1} more" if len(lost) > 1 else "")


def incompatibilities(old_folders, headers, new_folders):
    """Returns one line for each. `headers` are the paths by which users include the old ones."""
    old_path = IncludePath(old_folders)
    if missing := [header for header in headers if not old_path.find(header)]:
        raise ValueError(f"the release lacks its headers {missing}")
    old = Declarations(old_path, headers, with_detail=False)
    new = Declarations(IncludePath(new_folders), headers, with_detail=True)
    return sorted({*lost_facts(old, new), *lost_includes(old, new, headers)})


def git(*arguments):
    return subprocess.run(["git", "-C", PROJECT, *arguments], check=True, capture_output=True).stdout


def newest_release():
    return re.search(r"(?m)^NEWEST_RELEASE := (\w+)$", (PROJECT / "Makefile").read_text())[1]


def write_forwarding_headers(release, sources):
    """The build of a release generates these at the former paths of its headers."""
    table = "src/cmake/moved_files.txt"
    rows = git("show", f"{release}:{table}").decode() if git("ls-tree", release, table) else ""
    for former, present in re.findall(r"(?m)^(\S+\.hpp) (\S+)$", rows):
        (sources / former).parent.mkdir(parents=True, exist_ok=True)
        (sources / former).write_text(f'#pragma once\n#include "{present}"\n')


def incompatibilities_with(release, folders):
    headers = git("show", f"{release}:src/cmake/public_headers.txt").decode().split()
    with tempfile.TemporaryDirectory() as name:
        with tarfile.open(fileobj=io.BytesIO(git("archive", release, "src/*.hpp"))) as archive:
            archive.extractall(name)
        write_forwarding_headers(release, pathlib.Path(name, "src"))
        return incompatibilities([f"{name}/src", f"{name}/src/compat"], headers, folders)


def accepted_changes(text):
    """Reads a list in the form of accepted_changes.txt. Raises ValueError for a change without a reason."""
    entries = re.findall(r"(?m)^([^#\s].*)\n?((?: +\S.*\n?)*)", text)
    if unexplained := [change for change, reason in entries if not reason]:
        raise ValueError(f"these accepted changes have no reason: {unexplained}")
    return {change for change, _ in entries}


def problems(found, accepted):
    return [each for each in found if each not in accepted] + [f"accepted, but not found: {each}"
                                                               for each in sorted(accepted - set(found))]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--release", default=newest_release())
    parser.add_argument("folders", nargs="*", default=[PROJECT / name for name in ("src", "src/compat", "build/forwarding")])
    arguments = parser.parse_args()
    accepted = accepted_changes(ACCEPTED.read_text()) if arguments.release == newest_release() else set()
    found = problems(incompatibilities_with(arguments.release, arguments.folders), accepted)
    print("\n".join(found) or f"the headers offer all that those of {arguments.release} did")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
