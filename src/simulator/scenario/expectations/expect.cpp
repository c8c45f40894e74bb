#include "simulator/scenario/expectations/expect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "core/variants.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/expectations/advisory_kinds.hpp"
#include "simulator/scenario/expectations/failing_warnings.hpp"
#include "simulator/scenario/expectations/known_results.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/schema/choices.hpp"

namespace conclave {

enum class ExpectedCheckVerdict : std::uint8_t { pass, fail, untested };

template <>
struct Choices<ExpectedCheckVerdict> {
  static constexpr std::pair<ExpectedCheckVerdict, std::string_view> kNames[] = {
      {ExpectedCheckVerdict::pass, "pass"},
      {ExpectedCheckVerdict::fail, "fail"},
      {ExpectedCheckVerdict::untested, "untested"}};
};

namespace {

struct CheckTerms {
  ExpectedCheckVerdict verdict = ExpectedCheckVerdict::pass;
  std::string says;
};

const ParamTable& check_params() {
  static const auto table = Params<CheckTerms>()
                                .add("verdict", &CheckTerms::verdict, "expected verdict of the checker")
                                .add("says", &CheckTerms::says, "text that the checker's message must contain");
  return table;
}

void read_check(const Value::Entry& entry, Expect& expect, Diagnostics& diagnostics) {
  CheckTerms terms;
  if (entry.value.is_map()) {
    check_params().read(entry.value, &terms, diagnostics);
  } else if (const auto verdict = ParamType<ExpectedCheckVerdict>::read(entry.value, diagnostics)) {
    terms.verdict = *verdict;
  }
  expect.checks.push_back({entry.key, terms.verdict != ExpectedCheckVerdict::fail, terms.says,
                           terms.verdict == ExpectedCheckVerdict::untested});
}

Expect read_expect(const ExpectSection& section, Diagnostics& diagnostics) {
  Expect expect{.because = section.because, .warnings = section.warnings, .variations = section.variations.value_or(0)};
  if (section.verdict) expect.passes = *section.verdict == ExpectedVerdict::pass;
  for (const Value::Entry& entry : section.checks.written.entries) read_check(entry, expect, diagnostics);
  for (const Value::Entry& entry : section.values.written.entries)
    expect.values.push_back(read_expected_value(entry, diagnostics));
  return expect;
}

/// A component in C++ can give kinds of its own, which it does not declare. So a program with one accepts any kind.
void refuse_unknown_warnings(const Expect& expect, const Value& written, Diagnostics& diagnostics) {
  const auto is_users = [](const ComponentInfo& component) {
    return component.source.empty() && (!component.built_in || original_of(component.name) != component.name);
  };
  if (!expect.warnings || std::ranges::any_of(all_components(), is_users)) return;

  std::vector<std::string> known{std::string(kOtherAdvisory)};
  for (const AdvisoryKind& kind : advisory_kinds()) known.emplace_back(kind.name);

  for (const std::string& kind : stated_warning_kinds(expect)) {
    if (contains(known, kind)) continue;
    const std::string meant = nearest(kind, known);
    diagnostics.error(place_of(written, "warnings"), fmt::format("unknown kind of warning `{}`", kind),
                      meant.empty() ? std::string("`conclave explain --reference advisories` lists the kinds")
                                    : fmt::format("did you mean `{}`?", meant));
  }
}

}  // namespace

const ParamTable& ExpectSection::params() {
  static const auto table =
      Params<ExpectSection>()
          .add("verdict", &ExpectSection::verdict, "expected overall verdict")
          .add("because", &ExpectSection::because,
               "reason for an expected failure; required if a check is expected to fail")
          .add("checks", &ExpectSection::checks,
               "expected verdicts: `NAME: pass`, which needs evidence; `NAME: untested`, which accepts a check with or "
               "without it; `NAME: fail`; or `NAME: { verdict: fail, says: TEXT }`, where the checker's message must "
               "contain TEXT")
          .add("values", &ExpectSection::values,
               "expected results as `PATH: VALUE`, where VALUE is a number, a quantity, a text, a bound such as "
               "`\"< 3s\"`, a range such as `1ms..2ms` or `10..`, or `{ value: 1450, tolerance: 2% }`")
          .add("warnings", &ExpectSection::warnings,
               "the kinds of all warnings of the run, which then fail neither it nor `strict`; `optional KIND` need "
               "not occur, and `[]` expects none")
          .add("lost_from", &ExpectSection::lost_from,
               "point of no return of a failing run; `conclave explore` writes it, and reports show the events at that "
               "time")
          .add("good", &ExpectSection::good,
               "an almost identical scenario in the same folder that passes; `conclave explore` writes it")
          .add("causes", &ExpectSection::causes,
               "what each fault of a failing run does and causes; `conclave explore` and `conclave shrink` write it, "
               "and reports show it")
          .add("variations", &ExpectSection::variations,
               "number of variations of the faults under which `conclave test` also requires that no check is "
               "violated; `--regression` writes it");
  return table;
}

bool Expect::names_failure_of(const std::string& check) const {
  return std::ranges::any_of(checks, [&](const ExpectedCheck& each) { return each.name == check && !each.holds; });
}

bool Expect::names_pass_of(const std::string& check) const {
  return std::ranges::any_of(
      checks, [&](const ExpectedCheck& each) { return each.name == check && each.holds && !each.may_be_untested; });
}

bool Expect::accepts_untested(const std::string& check) const {
  return std::ranges::any_of(checks,
                             [&](const ExpectedCheck& each) { return each.name == check && each.may_be_untested; });
}

void check_expect(Draft& draft) {
  if (!draft.section.expect) return;
  const Expect expect = read_expect(*draft.section.expect, draft.diagnostics);
  const Value& written = *draft.document.find("expect");
  std::vector<std::string> names;
  for (const auto& check : draft.scenario.checks) names.push_back(check.name);
  bool fails = expect.passes == false;
  for (const ExpectedCheck& check : expect.checks) {
    fails = fails || !check.holds;
    if (contains(names, check.name) || (check.name == kMistakeCheck && !check.holds)) continue;
    draft.diagnostics.error(place_of(*written.find("checks"), check.name),
                            fmt::format("`{}` is not among the checks of this scenario", check.name),
                            suggestion(check.name, names));
  }
  for (const ExpectedValue& value : expect.values)
    if (const auto absence = absence_of(look_up_result(value.path), draft.scenario); absence && absence->misspelt)
      draft.diagnostics.error(place_of(*written.find("values"), value.path), absence->problem, absence->hint);
  refuse_unknown_warnings(expect, written, draft.diagnostics);
  if (fails && expect.passes == true)
    draft.diagnostics.error(place_of(written, "verdict"), "`pass` can never match, because a check is expected to fail",
                            "expected `fail`");
  if (fails && expect.variations > 0)
    draft.diagnostics.error(place_of(written, "variations"), "`variations` must pass, but the scenario expects to fail",
                            "remove it, or expect `verdict: pass`");
  if (fails && draft.section.explore && draft.section.explore->enabled)
    draft.diagnostics.error(written.at, "the search of `explore` must pass, but the scenario expects to fail",
                            "write `explore: false`, or expect `verdict: pass`");
  if (fails && expect.because.empty())
    draft.diagnostics.error(written.at, "an expected failure needs a reason",
                            "add one, such as `because: no quorum is left`");
}

std::optional<Expect> load_expect(const std::filesystem::path& file) {
  std::ifstream stream(file, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(stream), {}};
  Diagnostics diagnostics;
  const std::optional<Value> document = read_document(text, file, diagnostics);
  return document && document->is_map() ? expect_in(*document) : std::nullopt;
}

std::optional<Expect> expect_in(const Value& document) {
  const Value* written = document.find("expect");
  if (!written) return std::nullopt;
  Diagnostics diagnostics;
  ExpectSection section;
  ExpectSection::params().read(*written, &section, diagnostics);
  return read_expect(section, diagnostics);
}

}  // namespace conclave
