#include "tools/regression/test_tap.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>

#include "core/codec.hpp"
#include "core/text/join_text.hpp"

namespace conclave {

namespace {

/// Rows of each table of the summary at most, far below what GitHub takes.
constexpr std::size_t kSummaryRowsMax = 500;

std::string path_of(const TestCase& test) {
  return (std::filesystem::path(test.folder) / test.name).string();
}

/// As GitHub names files: from the root of the repository, wherever the tests were started.
std::string annotated_path(const TestCase& test) {
  const char* workspace = std::getenv("GITHUB_WORKSPACE");
  std::error_code failed;
  const std::filesystem::path path = std::filesystem::absolute(path_of(test), failed).lexically_normal();
  const std::filesystem::path relative = workspace ? path.lexically_relative(workspace) : std::filesystem::path();
  return relative.empty() || *relative.begin() == ".." ? path_of(test) : relative.string();
}

std::string first_line(const std::string& text) {
  return text.substr(0, text.find('\n'));
}

/// The command in the failure that reproduces it.
std::string reproduction(const TestCase& test) {
  constexpr std::string_view kMark = "\nreproduce: ";
  const std::size_t at = test.failure.rfind(kMark);
  return at == std::string::npos ? std::string() : first_line(test.failure.substr(at + kMark.size()));
}

/// In a TAP description `#` would begin a directive.
std::string tap_name(const std::string& name) {
  std::string out;
  for (const char c : name) out += c == '#' || c == '\\' ? std::string("\\") + c : std::string(1, c == '\n' ? ' ' : c);
  return out;
}

std::string yaml_text(std::string_view text) {
  std::string out;
  codec::append_json_string(out, text);  // JSON is YAML
  return out;
}

std::string escaped(std::string_view text, bool property) {
  std::string out;
  for (const char c : text) {
    if (c == '%' || c == '\r' || c == '\n' || (property && (c == ':' || c == ','))) {
      out += fmt::format("%{:02X}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    } else {
      out += c;
    }
  }
  return out;
}

/// A code span, in which Markdown interprets nothing. Its delimiter is longer than any run of backticks inside it.
std::string code_cell(const std::string& text) {
  if (text.empty()) return {};
  std::string out, delimiter = "`";
  for (const char c : text) out += c == '|' ? "\\|" : std::string(1, static_cast<unsigned char>(c) < ' ' ? ' ' : c);
  while (out.find(delimiter) != std::string::npos) delimiter += '`';
  return fmt::format("{0}{1}{2}{1}{0}", delimiter, delimiter.size() > 1 ? " " : "", out);
}

/// Plain text, unless a part of it could be markup, a link or an emoji.
std::string table_cell(const std::string& text) {
  for (std::size_t i = 0; i < text.size(); i++) {
    const bool plain = std::isalnum(static_cast<unsigned char>(text[i])) != 0 || text.compare(i, 2, ": ") == 0 ||
                       std::string_view(" .,;/%+-()'").find(text[i]) != std::string_view::npos;
    if (!plain || text.compare(i, 4, "www.") == 0) return code_cell(text);
  }
  return text;
}

using SummaryRows = std::vector<std::vector<std::string>>;

/// Empty without rows. `omitted` follows the number of rows beyond the limit.
std::string summary_table(const std::vector<std::string>& titles, const SummaryRows& rows, std::string_view omitted) {
  if (rows.empty()) return {};
  std::string out = fmt::format("| {} |\n|{}|\n", join_text(titles, " | "),
                                join_text(std::vector<std::string>(titles.size(), "---"), "|"));
  for (std::size_t i = 0; i < std::min(rows.size(), kSummaryRowsMax); i++)
    out += fmt::format("| {} |\n", join_text(rows[i], " | "));
  if (rows.size() > kSummaryRowsMax) out += fmt::format("\n{} {}.\n", rows.size() - kSummaryRowsMax, omitted);
  return out + "\n";
}

std::vector<std::string> figure_texts(const TestCase& test) {
  std::vector<std::string> texts;
  texts.reserve(test.figures.size());
  for (const FigureChange& figure : test.figures) texts.push_back(figure.text());
  return texts;
}

/// Items are maps, because `prove` takes an item that is a text with a colon for one.
std::string tap_list(std::string_view key, const std::vector<std::string>& texts) {
  std::string out = texts.empty() ? "" : fmt::format("  {}:\n", key);
  for (const std::string& text : texts) out += fmt::format("    - message: {}\n", yaml_text(text));
  return out;
}

/// One for each case whose message is not empty.
std::string annotations(const std::vector<TestCase>& cases, std::string_view level, std::string_view omitted,
                        std::string (*message_of)(const TestCase&)) {
  std::vector<std::string> lines;
  for (const TestCase& test : cases)
    if (const std::string message = message_of(test); !message.empty())
      lines.push_back(fmt::format("::{} file={},title={}::{}\n", level, escaped(annotated_path(test), true),
                                  escaped("conclave test: " + test.name, true), escaped(message, false)));
  if (const std::size_t all = lines.size(); all > kAnnotationsMax) {
    lines.resize(kAnnotationsMax - 1);
    lines.push_back(
        fmt::format("::{} title=conclave test::{} more scenarios {}\n", level, all - lines.size(), omitted));
  }
  return join_text(lines, "");
}

}  // namespace

std::string tap(const std::vector<TestCase>& cases) {
  std::string out = fmt::format("TAP version 13\n1..{}\n", cases.size());
  for (std::size_t i = 0; i < cases.size(); i++) {
    const TestCase& test = cases[i];
    out += fmt::format("{} {} - {}\n", test.failure.empty() ? "ok" : "not ok", i + 1, tap_name(path_of(test)));
    std::string block;
    if (!test.failure.empty())
      block = fmt::format("  message: {}\n  severity: fail\n  reproduce: {}\n  detail: {}\n",
                          yaml_text(first_line(test.failure)), yaml_text(reproduction(test)), yaml_text(test.failure));
    block += tap_list("warnings", test.warnings) + tap_list("figures", figure_texts(test));
    if (!block.empty()) out += fmt::format("  ---\n{}  ...\n", block);
  }
  return out;
}

std::string github_annotations(const std::vector<TestCase>& cases) {
  const auto failure = [](const TestCase& test) { return test.failure; };
  const auto warnings = [](const TestCase& test) { return join_text(test.warnings, "\n"); };
  const auto figures = [](const TestCase& test) { return join_text(figure_texts(test), "\n"); };
  return annotations(cases, "error", "failed", failure) + annotations(cases, "warning", "have warnings", warnings) +
         annotations(cases, "notice", "have changed figures", figures);
}

std::string github_summary(const std::vector<TestCase>& cases) {
  SummaryRows failures, figures, warnings;
  for (const TestCase& test : cases) {
    const std::string name = code_cell(path_of(test));
    if (!test.failure.empty())
      failures.push_back({name, table_cell(first_line(test.failure)), code_cell(reproduction(test))});
    for (const FigureChange& figure : test.figures) {
      const auto [before, after] = figure.shown_values();
      figures.push_back({name, table_cell(figure.label()), before, after, figure.shown_change()});
    }
    for (const std::string& warning : test.warnings) warnings.push_back({name, table_cell(warning)});
  }
  return fmt::format("### Conclave: {} passed, {} failed\n\n", cases.size() - failures.size(), failures.size()) +
         summary_table({"scenario", "what went wrong", "reproduce it"}, failures, "more failed") +
         summary_table({"scenario", "figure", "recorded", "now", "change"}, figures, "more figures changed") +
         summary_table({"scenario", "warning"}, warnings, "more warnings");
}

}  // namespace conclave
