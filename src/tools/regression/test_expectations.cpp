#include "tools/regression/test_expectations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <fstream>
#include <iterator>
#include <sstream>
#include <system_error>

#include "core/text/byte_order_mark.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

namespace {

constexpr std::string_view kHeader =
    "# What each scenario of this folder gives: file, verdict, fingerprint, fingerprint of decisions. `conclave test`\n"
    "# compares with it, and `conclave test --update` rewrites it: know the reason of a difference before you commit "
    "it.\n";

/// As in `# NAME.yaml fails: progress agreement?`, where `?` marks a vacuous check. These lines are comments, so that
/// earlier releases read the file too.
constexpr std::string_view kFailsMark = " fails: ";

void read_failed_checks(const std::string& comment, Expectations& expectations) {
  const std::size_t mark = comment.rfind(kFailsMark);
  const auto entry = mark == std::string::npos ? expectations.end() : expectations.find(comment.substr(0, mark));
  if (entry == expectations.end() || entry->second.verdict != "fail") return;
  std::istringstream names(comment.substr(mark + kFailsMark.size()));
  for (std::string name; names >> name;)
    entry->second.failed[name.substr(0, name.find('?'))] =
        name.ends_with('?') ? CheckState::vacuous : CheckState::violated;
}

/// As in `# NAME.yaml passes: agreement validity`, which is a comment for the same reason.
constexpr std::string_view kPassesMark = " passes: ";

void read_passed_checks(const std::string& comment, Expectations& expectations) {
  const std::size_t mark = comment.rfind(kPassesMark);
  const auto entry = mark == std::string::npos ? expectations.end() : expectations.find(comment.substr(0, mark));
  if (entry == expectations.end()) return;
  std::istringstream names(comment.substr(mark + kPassesMark.size()));
  for (std::string name; names >> name;) entry->second.passed.insert(name);
}

/// As in `# NAME.yaml recorded by 0.15.0`, which is a comment for the same reason.
constexpr std::string_view kReleaseMark = " recorded by ";

void read_release(const std::string& comment, Expectations& expectations) {
  const std::size_t mark = comment.rfind(kReleaseMark);
  if (mark == std::string::npos) return;

  const auto entry = expectations.find(comment.substr(0, mark));
  const std::string release = comment.substr(mark + kReleaseMark.size());
  const bool is_version = release.find_first_not_of("0123456789.") == std::string::npos;
  if (entry != expectations.end() && is_version) entry->second.release = release;
}

/// As in `# NAME.yaml main figures of 1 seed: {"messages_sent": 29}`, which is a comment for the same reason. Release
/// 0.7 wrote its partial records without the word `main`, and ignores the others.
constexpr std::string_view figures_mark(bool partial) {
  return partial ? " figures of " : " main figures of ";
}

/// As in `# NAME.yaml values of 2 seeds: {"first_seed": 1, "messages_sent": [29, 31]}`, which follows their figures.
constexpr std::string_view kSeedValuesMark = " values of ";

/// False if the comment begins like the figures or values of a listed scenario, but is damaged or repeats them.
bool read_figures(std::string_view comment, std::string_view mark, Expectations& expectations) {
  for (std::size_t at = comment.find(mark); at != comment.npos; at = comment.find(mark, at + 1)) {
    const auto entry = expectations.find(std::string(comment.substr(0, at)));
    if (entry == expectations.end()) continue;
    const std::string_view rest = comment.substr(at + mark.size());
    std::uint64_t seeds = 0;
    std::from_chars(rest.data(), rest.data() + rest.size(), seeds);
    const std::string_view object = rest.substr(rest.find(':') + 1);
    FiguresBySeeds& known = entry->second.figures;
    if (mark == kSeedValuesMark) return !known.contains(seeds) || parse_seed_values(object, seeds, known.at(seeds));
    const std::optional<TestFigures> figures = parse_test_figures(object, mark == figures_mark(true));
    return seeds > 0 && figures && known.emplace(seeds, *figures).second;
  }
  return true;
}

std::string read_all(const std::filesystem::path& file) {
  std::error_code ignored;
  if (!std::filesystem::exists(std::filesystem::symlink_status(file, ignored))) return {};

  std::ifstream stream(file, std::ios::binary);
  if (!stream || std::filesystem::is_directory(file, ignored))
    throw UserError(fmt::format("{}: cannot be read: {}", file.string(),
                                std::generic_category().message(stream ? EISDIR : errno)));

  std::string text{std::istreambuf_iterator<char>(stream), {}};
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  return text;
}

bool is_digest(std::string_view text) {
  return text.size() == 32 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

/// Takes the last word off a line; empty if there is none before it.
std::string take_word(std::string& line) {
  const std::size_t blank = line.rfind(' ');
  if (blank == std::string::npos || blank == 0) return {};
  std::string word = line.substr(blank + 1);
  line.erase(blank);
  return word;
}

/// Splits `NAME VERDICT FINGERPRINT DECISIONS`, or the same without the last; a name may hold blanks.
std::optional<std::pair<std::string, Expectation>> parse_line(std::string line) {
  Expectation expectation;
  expectation.fingerprint = take_word(line);
  expectation.verdict = take_word(line);
  if (is_digest(expectation.verdict)) {
    expectation.decisions = expectation.fingerprint;
    expectation.fingerprint = expectation.verdict;
    expectation.verdict = take_word(line);
    if (!is_digest(expectation.decisions)) return std::nullopt;
  }
  const bool known = expectation.verdict == "pass" || expectation.verdict == "fail";
  if (!known || !is_digest(expectation.fingerprint)) return std::nullopt;
  return std::pair(line, std::move(expectation));
}

std::string record_text(const std::string& name, const Expectation& expectation) {
  std::string text;
    if (!expectation.release.empty()) text += fmt::format("# {}{}{}\n", name, kReleaseMark, expectation.release);
    if (!expectation.passed.empty())
      text += fmt::format("# {}{}{}\n", name, kPassesMark, fmt::join(expectation.passed, " "));

    std::vector<std::string> names;
    for (const auto& [check, state] : expectation.failed)
      names.push_back(check + (state == CheckState::vacuous ? "?" : ""));
    if (!names.empty()) text += fmt::format("# {}{}{}\n", name, kFailsMark, join_text(names, " "));

    for (const auto& [seeds, figures] : expectation.figures) {
      text += fmt::format("# {}{}{}: {}\n", name, figures_mark(figures.partial), counted(seeds, "seed"),
                          stored_test_figures(figures));
      if (figures.seeds > 0)
        text += fmt::format("# {}{}{} seeds: {}\n", name, kSeedValuesMark, seeds, stored_seed_values(figures));
    }
  return text + fmt::format("{} {}\n", name, expectation.text());
}

}  // namespace

Expectations read_expectations(const std::filesystem::path& folder, std::vector<std::string>& problems) {
  const std::filesystem::path file = folder / kExpectedFile;
  Expectations expectations;
  std::istringstream lines{std::string(without_byte_order_mark(read_all(file)))};
  std::size_t number = 0;
  std::error_code ignored;
  std::map<std::size_t, std::string> comments;  // by line
  for (std::string line; std::getline(lines, line);) {
    number++;
    line.erase(line.find_last_not_of(" \t\r") + 1);  // Git and editors on Windows
    if (line.starts_with("# ")) comments[number] = line.substr(2);
    const auto entry = parse_line(line);
    // A file name may begin with `#`; a commented-out entry names no existing file.
    if (line.empty() || (line.starts_with('#') && !(entry && std::filesystem::exists(folder / entry->first, ignored))))
      continue;
    if (!entry) {
      problems.push_back(fmt::format("{}:{}: error: `{}` is not `NAME.yaml VERDICT FINGERPRINT DECISIONS`",
                                     file.string(), number, line));
    } else if (!expectations.insert(*entry).second) {
      problems.push_back(fmt::format("{}:{}: error: `{}` is here twice", file.string(), number, entry->first));
    }
  }
  for (const auto& [line, comment] : comments) {
    read_release(comment, expectations);
    read_failed_checks(comment, expectations);
    read_passed_checks(comment, expectations);
    if (!read_figures(comment, figures_mark(false), expectations) ||
        !read_figures(comment, figures_mark(true), expectations))
      problems.push_back(
          fmt::format("{}:{}: error: `# {}` is damaged or here twice; expected `# NAME.yaml main figures of N seeds: "
                      "{{\"FIGURE\": NUMBER, ...}}`, which --update writes",
                      file.string(), line, comment));
  }
  for (const auto& [line, comment] : comments)
    if (!read_figures(comment, kSeedValuesMark, expectations))
      problems.push_back(
          fmt::format("{}:{}: error: `# {}` is damaged or here twice; expected `# NAME.yaml values of N seeds: "
                      "{{\"first_seed\": SEED, \"FIGURE\": [NUMBER, ...], ...}}`, which --update writes",
                      file.string(), line, comment));
  return expectations;
}

bool write_expectations(const std::filesystem::path& folder, const Expectations& expectations) {
  const std::filesystem::path file = folder / kExpectedFile;
  std::string text(kHeader);
  // Git merges changes of two records only if an unchanged line is between them.
  for (const auto& [name, expectation] : expectations) text += "\n" + record_text(name, expectation);

  std::string present = read_all(file);
  std::erase(present, '\r');
  if (text == present) return false;
  std::vector<std::string> problems;
  if (present.find("`conclave test") == std::string::npos && read_expectations(folder, problems).empty() &&
      !problems.empty())
    throw OutputError(file, "holds no expected results of `conclave test` and would be overwritten; move it first");
  Output out(file);
  out.write(text);
  out.close();
  return true;
}

}  // namespace conclave
