#include "tools/cli/run/run_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <span>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "core/derivation.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/run/causes/cause_summary.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/run/causes/run_causes.hpp"
#include "simulator/run/judge/case_counts.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/run/judge/strict_check.hpp"
#include "simulator/run/results/usage/resource_names.hpp"
#include "simulator/run/results/usage/tcp_summary.hpp"
#include "simulator/run/results/verdicts/inapplicable_checks.hpp"
#include "simulator/run/results/verdicts/requirement.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/scenario/assumed_values.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/planned_times.hpp"
#include "simulator/trace/counters/usage_history.hpp"
#include "tools/cli/run/instance_summary.hpp"
#include "tools/cli/run/waits_row.hpp"
#include "tools/cli/run/work_rows.hpp"
#include "tools/cli/style.hpp"
#include "tools/report/wrapped_line.hpp"

namespace conclave {

namespace {

/// Relative if it lies below the current folder, as the user would name it.
std::string as_typed(const std::string& folder) {
  std::error_code none;
  const std::filesystem::path relative =
      std::filesystem::path(folder).lexically_relative(std::filesystem::current_path(none));
  return relative.empty() || *relative.begin() == ".." ? folder : relative.string();
}

std::string per_second(std::uint64_t count, double wall_s) {
  return rounded_count(static_cast<std::uint64_t>(static_cast<double>(count) / std::max(wall_s, 1e-6)));
}

/// The utilisation from which the full summary names a bottleneck.
constexpr double kBusy = 0.1;

/// The causes that the short summary shows. The results list them with the most telling first.
constexpr std::size_t kCausesShown = 3;
/// The lines of a passing run's short summary, and those of one with a single family and no warning.
constexpr std::ptrdiff_t kScreenLines = 24, kPlainScreenLines = 20;

/// What a short summary leaves out in order to fit the screen. Each step includes the earlier ones.
enum class Abridgement : std::uint8_t { none, placement, further_faults, further_waits, further_causes, all_waits };

/// The executor affects only the speed of a run, so the full summary names it from this many agents on.
constexpr std::uint32_t kAgentsForExecutor = 100;

std::string queueing_text(const Metrics& metrics) {
  std::vector<std::string> waits;
  const auto add = [&](Duration mean, std::string_view what) {
    if (mean > Duration::zero()) waits.push_back(fmt::format("{} {}", rounded(mean), what));
  };

  // TCP has its own row, with the wait at core links.
  const Duration at_core = metrics.tcp ? Duration() : metrics.waited_at_core_links;
  add(metrics.waited_to_leave - at_core, "at the sender's link");
  add(at_core, "at core links");
  add(metrics.waited_to_come_in, "at the receiver's link");
  add(metrics.waited_to_be_handled, "at the agent");
  return waits.empty() ? "" : "mean queueing delay " + join_text(waits, ", ");
}

void add_bottleneck(const ResourceUse& use, const Report& report, const Placement& placement, SummaryFigures& figures) {
  const Roster& roster = report.scenario.roster;
  const std::string figure =
      fmt::format("{}, {:.0f}% utilised", resource_label(use, placement, roster), use.utilisation * 100);

  // A note on an overload measures only the period of the work, in which another resource can be busier.
  std::vector<std::string> of_overloads;
  for (const Advisory& note : report.notes())
    if (note.kind == "saturated") of_overloads.emplace_back(text_named(note.values, "bottleneck"));
  if (!of_overloads.empty() && std::ranges::count(of_overloads, resource_name(use, placement, roster)) == 0) {
    figures.add("busiest over the whole run: " + figure);
    return;
  }

  const std::string text = "bottleneck: " + figure;
  figures.add(text, use.utilisation < kVeryBusy ? "" : text);
}

/// Many zones and groups are counted instead of named.
std::string placement_text(const std::vector<GroupZones>& groups, bool full) {
  const std::size_t named_most = full ? 12 : 3;
  std::vector<std::string> parts;
  for (const auto& [group, agents] : std::span(groups).first(std::min(groups.size(), named_most))) {
    std::vector<std::string> counts;
    counts.reserve(agents.size());
    for (const auto& [zone, count] : agents) counts.push_back(fmt::format("{} in {}", count, zone));
    parts.push_back(
        fmt::format("{}: {}", group,
                    agents.size() > named_most ? fmt::format("in {} zones", agents.size()) : join_text(counts, ", ")));
  }
  if (groups.size() > named_most) parts.push_back("and " + counted(groups.size() - named_most, "more group"));
  return join_text(parts, " · ");
}

/// The messages by their fate, then queueing delays and the busiest resource if that reaches kBusy. The row's
/// text begins after `indent` columns.
SummaryFigures network_figures(const Report& report, const Placement& placement, std::size_t indent) {
  const Metrics& metrics = report.result.metrics;
  const std::uint64_t copies = metrics.messages_sent + metrics.messages_duplicated;
  const std::uint64_t ended = metrics.messages_delivered + metrics.dropped();
  std::string counts = counted(metrics.messages_sent, "message") + " sent";
  constexpr std::uint64_t kNotableOneIn = 20;
  if (metrics.messages_to_self > 0 && metrics.messages_to_self * kNotableOneIn >= metrics.messages_sent)
    counts += fmt::format(" ({} by agents to themselves)", metrics.messages_to_self);
  if (metrics.messages_duplicated > 0) counts += " and " + counted(metrics.messages_duplicated, "duplicate");
  counts += fmt::format(": {} delivered", metrics.messages_delivered);
  if (metrics.messages_to_crashed > 0) counts += fmt::format(" ({} unread after a crash)", metrics.messages_to_crashed);
  if (metrics.dropped() > 0) counts += fmt::format(", {} dropped", metrics.dropped());
  if (copies > ended) counts += fmt::format(", {} in flight", copies - ended);
  SummaryFigures figures;
  figures.add_key(counts);

  // The short row omits the bytes if they would need a line of their own.
  constexpr std::size_t kSeparatorColumns = 3;
  const std::string bytes = rounded_bytes(metrics.bytes_sent);
  const bool is_crowded = indent + counts.size() + kSeparatorColumns + bytes.size() > kConsoleColumns ||
                          (metrics.messages_to_crashed > 0 && busiest_resource(metrics).utilisation >= kVeryBusy);
  figures.add(bytes, is_crowded ? "" : bytes);
  figures.new_line();
  if (metrics.latency.count() > 0)
    figures.add(fmt::format("latency about {} median, about {} p99, {} worst", rounded(metrics.latency.percentile(50)),
                            rounded(metrics.latency.percentile(99)), rounded(metrics.latency.most())));

  // Flows fill a link without any queueing delay.
  const NetworkSection& network = report.scenario.network;
  const bool has_flows = metrics.transfers_begun > 0 || network.model == NetworkModel::flow;
  const std::string queueing = queueing_text(metrics);
  if ((queueing.empty() && !has_flows) || busiest_resource(metrics).utilisation < kBusy) return figures;

  figures.new_line();
  if (!queueing.empty()) figures.add(queueing);
  if (const ResourceUse use = report.measurements.bottleneck; !use.is_device())
    add_bottleneck(use, report, placement, figures);
  return figures;
}

SummaryFigures disk_figures(const DiskUse& disk, const Report& report, const Placement& placement) {
  SummaryFigures figures;
  figures.add_key(disk.summary());
  figures.new_line();
  if (disk.bottleneck) add_bottleneck(disk.resource(), report, placement, figures);
  return figures;
}

SummaryFigures execution_figures(const ExecutorUse& use, const Report& report, const Placement& placement) {
  SummaryFigures figures;
  if (use.busiest.utilisation >= kVeryBusy && report.measurements.bottleneck.kind == ResourceUse::Kind::executor) {
    add_bottleneck(use.busiest, report, placement, figures);
  } else {
    figures.add_key(fmt::format("executors up to {:.0f}% utilised", use.busiest.utilisation * 100));
  }
  figures.add_key(fmt::format("ordering up to {} ahead", counted(use.lag_max, "block")));
  return figures;
}

SummaryFigures energy_figures(const Report& report) {
  SummaryFigures figures;
  figures.add_key(rounded_number(total_joules(report.result.metrics.energy), 6) + " J");
  if (const auto each = report.measurements.performance.find("joules_per_unit");
      each != report.measurements.performance.end() && each->is_number())
    figures.add_key(rounded_number(each->get<double>(), 6) + " J per completed unit");
  return figures;
}

std::string rounded_ns(const nlohmann::ordered_json& time_ns) {
  return rounded(Duration(time_ns.get<std::int64_t>()));
}

std::string series_text(const nlohmann::ordered_json& series) {
  if (series.at("done_per_s").is_null())
    return fmt::format("nothing to measure from {}", rounded_ns(series.at("from_ns")));
  const auto& mean = series.at("latency_ns").at("mean");
  return fmt::format("{} completed per second, {} open on average, {} mean latency, measured from {} to {}",
                     rounded_number(series.at("done_per_s").get<double>()),
                     rounded_number(series.at("open").get<double>()), mean.is_null() ? "no" : rounded_ns(mean),
                     rounded_ns(series.at("from_ns")), rounded_ns(series.at("until_ns")));
}

/// Wraps the lines of a summary. Text in backticks and the scenario's path are never broken, because users copy them.
/// A time stays with its unit.
class SummaryLines {
 public:
  explicit SummaryLines(const Scenario& scenario) : paths_{scenario.file.string()} {
    std::error_code none;
    paths_.push_back(std::filesystem::absolute(scenario.file, none).parent_path().string());
    paths_.push_back(scenario.file.parent_path().string());
  }

  /// `head` takes `indent` columns. Line ends in the text stay.
  std::string wrapped(std::string head, std::size_t indent, std::string text, LineBreaks breaks) const {
    for (const std::string& path : paths_)
      for (std::size_t at = path.empty() ? text.npos : text.find(path); at != text.npos; at = text.find(path, at + 1))
        bind(text, at, at + path.size());
    for (std::size_t open = text.find('`'); open != text.npos;) {
      const std::size_t close = text.find('`', open + 1);
      if (close == text.npos) break;
      bind(text, open, close);
      open = text.find('`', close + 1);
    }
    for (std::size_t space = text.find(' ', 1); space != text.npos; space = text.find(' ', space + 1)) {
      const std::string word = text.substr(space + 1, text.find_first_of(" ,.:;)", space + 1) - space - 1);
      const bool unit = word == "h" || word == "s" || word == "ms" || word == "us" || word == "ns";
      if (unit && is_digit(text[space - 1])) text[space] = kBoundSpace;
    }
    std::string out;
    std::istringstream lines(text + '\n');
    for (std::string line; std::getline(lines, line);)
      out += wrapped_line(std::exchange(head, std::string(indent, ' ')), indent, line, breaks,
                          console_columns(kConsoleColumns));
    std::ranges::replace(out, kBoundSpace, ' ');
    return out;
  }

  /// `head` is ASCII without colour.
  std::string prose(const std::string& head, std::string text) const {
    return wrapped(head, head.size(), std::move(text), LineBreaks::between_words);
  }

 private:
  static constexpr char kBoundSpace = '\x1f';

  static void bind(std::string& text, std::size_t begin, std::size_t end) {
    for (std::size_t i = begin; i < end; i++)
      if (text[i] == ' ') text[i] = kBoundSpace;
  }

  std::vector<std::string> paths_;
};

/// The verdict of the run without faults is left out if a check of this run shows the same text. An unfinished test is
/// left out if there is no fault to test.
std::string cause_test_text(const CauseTest& test, const Report& report, const SummaryLines& lines) {
  const Verdicts& verdicts = report.verdicts;
  if (test.findings.value("status", "") != "tested" && list_faults(report.scenario.resolved).empty()) return {};

  std::string out;
  for (const CauseTestLine& line : cause_summary(test.findings)) {
    const auto shows_it = [&](const CheckResult& check) { return verdict_of(check).text() == line.verdict; };
    const bool is_new = line.verdict && std::ranges::none_of(verdicts.checks, shows_it);
    out += lines.prose("    " + line.label + ": ", is_new ? line.clause + ": " + *line.verdict : line.clause);
  }
  return out;
}

/// Warnings, the cause test, and the evidence that it has not superseded.
std::string findings_text(const Report& report, const SummaryLines& lines, const Style& style,
                          std::size_t causes_most) {
  std::string out;
  const std::size_t indent = std::string_view("  ! warning: ").size();
  for (const Advisory& warning : report.all_warnings())
    out +=
        lines.wrapped(fmt::format("  {} warning: ", style.red("!")), indent, warning.text, LineBreaks::between_words);

  const std::optional<CauseTest>& test = report.explanation.cause_test;
  if (test) out += cause_test_text(*test, report, lines);

  std::vector<std::string> causes;
  for (const RunCause& cause : report.explanation.causes)
    if (!test || !test->supersedes(cause)) causes.push_back(cause.sentence());
  if (causes.size() > causes_most) {
    causes[causes_most - 1] += fmt::format(" · {} more with --verbose", causes.size() - causes_most);
    causes.resize(causes_most);
  }
  for (const std::string& cause : causes) out += lines.prose("    cause: ", cause);
  return out;
}

std::string notes_text(const Report& report, const SummaryLines& lines) {
  std::string out;
  for (const Advisory& note : report.notes())
    if (note.kind != kAssumedValues) out += lines.prose("    note: ", note.text);
  return out;
}

/// The command gets a line of its own if only that makes it fit.
std::string verdict_text(const Report& report, const Style& style) {
  const std::string verdict = report.verdict();
  const std::string word = verdict == "pass" ? "PASS" : verdict == "fail" ? "FAIL" : "INTERRUPTED";
  const std::size_t count = report.all_warnings().size();
  const std::string warnings = count == 0 ? "" : " with " + counted(count, "warning");
  const std::string reproduce = "reproduce: " + report.provenance.command;
  const std::string_view gap = "   ";
  const std::size_t columns = console_columns(kConsoleColumns);
  const bool own_line =
      word.size() + warnings.size() + gap.size() + reproduce.size() > columns && reproduce.size() <= columns;
  return fmt::format("{}{}{}{}\n", verdict == "pass" ? style.green(word) : style.red(word), warnings,
                     own_line ? "\n" : gap, style.dim(reproduce));
}

class RunSummary {
 public:
  RunSummary(const Report& report, const Placement& placement, bool colour, bool full, Abridgement abridgement)
      : report_(report),
        placement_(placement),
        scenario_(report.scenario),
        lines_(scenario_),
        style_(colour),
        full_(full),
        abridgement_(abridgement) {
    for (const CheckResult& check : report.verdicts.checks)
      if (has_own_line(check) && !shares_line(check)) width_ = std::max(width_, check.name().size());
    for (const WorkCount& work : report.measurements.work) width_ = std::max(width_, work.kind.size());
  }

  /// Checks, figures and advice. The findings of a run that did not pass stay with the checks that they explain.
  std::string text() const {
    const std::string findings = findings_text(report_, lines_, style_, causes_most());
    return heading() + own_checks() + passing_checks() + checks_without_case() +
           (report_.passed() ? figures() + findings : findings + figures()) + notes_text(report_, lines_) +
           verdict_text(report_, style_);
  }

  std::string failures() const {
    if (report_.passed()) return {};

    std::string out;
    for (std::size_t i = 0; i < report_.verdicts.checks.size(); i++)
      if (const CheckResult& check = report_.verdicts.checks[i]; !check.passes() && !shares_line(check))
        out += check_lines(check, i);
    return out + checks_without_work() + findings_text(report_, lines_, style_, causes_most());
  }

 private:
  /// The causes of a warning are never abridged.
  std::size_t causes_most() const {
    if (full_) return report_.explanation.causes.size();
    return abridgement_ >= Abridgement::further_causes && report_.all_warnings().empty() ? 1 : kCausesShown;
  }

  static bool passes_as_promise(const CheckResult& check) {
    return check.ruling().acceptance() == Acceptance::only_promised;
  }

  static bool has_few_cases(const CheckResult& check) {
    return is_mostly_unjudged(cases_of(check.reported()).value_or(CaseCounts()));
  }

  /// A check that passes can still have something to say: that it examined little or nothing, or whom it convicts.
  bool has_own_line(const CheckResult& check) const {
    if (passes_as_promise(check)) return false;
    return full_ || !check.ruling().is_proven() || !check.reported().subject.events.empty() || has_few_cases(check);
  }

  /// The checks that fail because nothing offered work have one reason, which the short summary gives once.
  bool shares_line(const CheckResult& check) const {
    return !full_ && check.facts().missing_work && check.state() == CheckState::vacuous;
  }

  std::string checks_without_work() const {
    const std::vector<CheckResult>& checks = report_.verdicts.checks;
    const auto shares = [this](const CheckResult& check) { return shares_line(check); };
    const auto first = std::ranges::find_if(checks, shares);
    if (first == checks.end()) return {};

    const auto count = std::ranges::count_if(checks, shares);
    const std::string names = count == 1 ? first->name() : counted(count, "check");
    return lines_.wrapped(fmt::format("  {} {:<{}}  ", style_.red("?"), names, width_), width_ + 6,
                          "untested: " + missing_work_text(first->facts().missing_work.value_or(MissingWork())),
                          LineBreaks::between_words);
  }

  std::string heading() const {
    std::string title = lines_.prose("", scenario_.title);
    title.pop_back();
    std::string out = (scenario_.title == scenario_.name ? "" : style_.bold(title) + "\n") + style_.dim(setting());
    for (const std::string& fault : scenario_.drawn) out += lines_.prose("  generated fault: ", fault);
    return out;
  }

  /// The network model is named only if the scenario has chosen one.
  std::string setting() const {
    const RunPlan& plan = report_.plan;
    std::string rest;
    if (report_.placement.agents_per_host_max > 1)
      rest = fmt::format(" (up to {} share a host)", report_.placement.agents_per_host_max);
    if (!full_) rest += " · more with --verbose";
    if (full_ && scenario_.roster.size() >= kAgentsForExecutor)
      rest += fmt::format(" · {} executor ({})", plan.executor, plan.executor_reason);
    std::string text = lines_.wrapped(
        "", 0,
        fmt::format("{}, seed {}: {} on {}{}", scenario_.file.string(), scenario_.seed,
                    counted(scenario_.roster.size(), "agent"), counted(report_.placement.hosts_in_use, "host"), rest),
        LineBreaks::between_items);
    const NetworkSection &chosen = scenario_.network, usual;
    if (full_ && (chosen.model != usual.model || chosen.fluid != usual.fluid || chosen.tcp()))
      text += wrapped_line("", 0, fmt::format("network: {}; SimGrid {}", plan.network, plan.simgrid_version));
    for (const Advisory& note : report_.notes())
      if (note.kind == kAssumedValues && !text_named(note.values, "shown").empty())
        text += lines_.prose("assumed: ", std::string(text_named(note.values, "shown")));
    return text;
  }

  /// Untested checks come last, because they are usually the consequence of another failure.
  std::string own_checks() const {
    std::string out = report_.verdicts.checks.empty() ? "  no checks: the scenario lists none\n" : "", untested;
    for (std::size_t i = 0; i < report_.verdicts.checks.size(); i++) {
      const CheckResult& check = report_.verdicts.checks[i];
      if (!has_own_line(check) || shares_line(check)) continue;
      (check.state() == CheckState::vacuous ? untested : out) += check_lines(check, i);
    }
    return out + untested + checks_without_work();
  }

  /// An exception in a checker fails two checks with one text, and `strict` quotes a warning that has its own line.
  std::string without_repetition(const CheckVerdict& listed, std::size_t position) const {
    if (is_warning_check(listed.name) && listed.state != CheckState::holds) {
      const std::string reference = strict_reference(report_.verdicts.checks[position].reported());
      if (!reference.empty())
        return listed.state == CheckState::vacuous ? "the run has tested too little; " + reference : reference;
    }

    if (listed.state != CheckState::violated) return listed.shown();
    for (const CheckResult& earlier : std::span(report_.verdicts.checks).first(position))
      if (describe(earlier).detail == listed.detail) return fmt::format("the same as `{}`", earlier.name());
    return listed.shown();
  }

  std::string deadline_remark(const CheckResult& check, std::size_t position) const {
    if (!check.ruling().is_proven() || position >= scenario_.checks.size()) return {};
    const CheckerCatalog::Chosen& chosen = scenario_.checks[position];
    const bool is_derived = chosen.options.find("within") && !(chosen.written && is_given(*chosen.written, "within"));
    return is_derived ? " · the deadline is derived, not measured" : "";
  }

  std::string check_lines(const CheckResult& check, std::size_t position) const {
    const bool untested = check.ruling().is_untested(), has_tick = check.ruling().is_proven();
    const std::string mark = has_tick ? style_.green("✔") : style_.red(untested ? "?" : "✘");
    CheckVerdict listed = verdict_of(check);
    if (untested) listed.state = CheckState::vacuous;
    const std::string cases = check.violated() ? "" : unjudged_cases_text(describe(check).cases.value_or(CaseCounts()));
    std::string out = lines_.wrapped(
        fmt::format("  {} {:<{}}  ", mark, check.name(), width_), width_ + 6,
        without_repetition(listed, position) + deadline_remark(check, position) + (cases.empty() ? "" : " · " + cases),
        has_tick ? LineBreaks::between_items : LineBreaks::between_words);
    const bool is_of_scenario = position < scenario_.checks.size();
    const std::string required =
        check.passes() || !is_of_scenario ? "" : requirement_text(scenario_.resolved, position);
    if (required.empty()) return out;
    return out + lines_.prose(std::string(width_ + 6, ' ') + "required: ", required);
  }

  /// The short summary names as many as fit about two lines, or one if it is abridged.
  std::string injected_faults() const {
    const std::vector<std::string>& all = report_.injected_faults;
    if (all.empty() || full_) return join_text(all, " · ");
    const std::size_t characters_most = abridgement_ >= Abridgement::further_faults ? 80 : 150;
    std::string text = all.front();
    std::size_t named = 1;
    for (; named < all.size() && text.size() + all[named].size() <= characters_most; named++)
      text += " · " + all[named];
    return named == all.size() ? text : fmt::format("{} · and {} more", text, all.size() - named);
  }

  /// Counts the checks without a line of their own. The full summary names each.
  std::string passing_checks() const {
    const auto count = std::ranges::count_if(report_.verdicts.checks, [&](const CheckResult& check) {
      return !has_own_line(check) && !passes_as_promise(check);
    });
    if (count == 0) return {};
    return fmt::format("  {} {}\n", style_.green("✔"), counted(count, "check passes", "checks pass"));
  }

  std::string checks_without_case() const {
    std::string out;
    for (const CheckResult& check : report_.verdicts.checks) {
      if (!passes_as_promise(check)) continue;
      if (full_ || has_few_cases(check) || !could_not_apply(check.name(), scenario_.resolved))
        out += lines_.prose("  - untested: ", fmt::format("{}: {}", check.name(), verdict_of(check).text()));
    }
    return out;
  }

  /// Empty if the text is.
  std::string row(std::string_view name, const std::string& text) const {
    const std::string head = fmt::format("    {:<{}}  ", name, width_);
    std::string out;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
      out += lines_.wrapped(out.empty() ? head : std::string(head.size(), ' '), head.size(), line,
                            LineBreaks::between_items);
    return out;
  }

  std::string row(std::string_view name, const SummaryFigures& figures) const {
    return row(name, full_ ? figures.all() : figures.key());
  }

  std::string figures() const {
    std::string out;
    for (const InstanceLine& line : work_rows(report_, full_)) out += row(line.name, line.text);
    if (abridgement_ < Abridgement::further_waits || is_waits_row_needed(report_)) {
      out += row("waits", waits_row(report_, false));
    } else if (abridgement_ < Abridgement::all_waits) {
      out += row("waits", waits_row(report_, true));
    }
    for (const OutcomeResult& outcome : report_.measurements.outcomes) out += row(outcome.family, outcome.summary);
    for (const InstanceLine& line : instance_lines(report_.measurements.instances, full_))
      out += row(line.name, line.text);
    std::string series_lines;
    for (const auto& [work, series] : report_.measurements.over_time.items())
      if (full_) series_lines += fmt::format("{}: {}\n", kind_in_words(work), series_text(series));
    out += row("over time", series_lines);
    // The cause test of a failing run names the faults, but neither their leaders nor their messages.
    const auto has_messages = [](const nlohmann::ordered_json& fault) { return fault.at("messages") > 0; };
    if (report_.passed() || !report_.result.leaders_found.empty() ||
        std::any_of(report_.fault_counts.begin(), report_.fault_counts.end(), has_messages))
      out += row("faults", injected_faults());
    if (full_) out += row("derived", join_text(report_.explanation.long_timers, " · "));
    if (abridgement_ < Abridgement::placement)
      out += row("placement", placement_text(report_.placement.group_zones, full_));
    out += row("network", network_figures(report_, placement_, width_ + 6));
    const Metrics& metrics = report_.result.metrics;
    if (metrics.tcp) out += row("tcp", tcp_text(metrics));
    if (report_.measurements.disk) out += row("disk", disk_figures(*report_.measurements.disk, report_, placement_));
    if (const std::optional<ExecutorUse>& executors = report_.measurements.executors)
      out += row("execution", execution_figures(*executors, report_, placement_));
    if (!metrics.energy.empty()) out += row("energy", energy_figures(report_));
    SummaryFigures time;
    time.add_key(fmt::format("{} simulated in {:.3f} s", rounded(report_.result.simulated_until().time_since_epoch()),
                             report_.provenance.wall_time_s));
    time.add(per_second(metrics.messages_delivered, report_.provenance.wall_time_s) + " deliveries/s");
    if (report_.result.settled_at != kNever) time.add_key("ended when all work had settled");
    if (report_.result.end_moved && !has_derived_end(scenario_)) time.add_key("ended by `stop_after_work`");
    if (report_.result.trace_omitted) time.add_key("no trace; --trace keeps it");
    out += row("time", time) + row("fingerprint", report_.result.fingerprint.text());
    return out + fmt::format("    {:<{}}  {}\n", "results", width_, as_typed(report_.provenance.folder));
  }

  const Report& report_;
  const Placement& placement_;
  const Scenario& scenario_;
  SummaryLines lines_;
  Style style_;
  bool full_;
  Abridgement abridgement_;
  std::size_t width_ = std::string_view("fingerprint").size();  ///< of the column of names
};

}  // namespace

std::string quiet_report_text(const Report& report, const Placement& placement, bool colour) {
  return RunSummary(report, placement, colour, false, Abridgement::none).failures() +
         verdict_text(report, Style(colour));
}

std::string report_text(const Report& report, const Placement& placement, bool colour, bool verbose) {
  std::string whole = RunSummary(report, placement, colour, verbose, Abridgement::none).text();
  if (verbose || !report.passed()) return whole;

  const auto has_row = [](const OutcomeResult& outcome) { return !outcome.summary.key().empty(); };
  const bool is_plain =
      std::ranges::count_if(report.measurements.outcomes, has_row) <= 1 && report.all_warnings().empty();
  const auto fits = [is_plain](const std::string& text) {
    return std::ranges::count(text, '\n') <= (is_plain ? kPlainScreenLines : kScreenLines);
  };
  if (fits(whole)) return whole;

  // If no abridgement makes the summary fit, it loses nothing.
  for (const Abridgement step : {Abridgement::placement, Abridgement::further_faults, Abridgement::further_waits,
                                 Abridgement::further_causes, Abridgement::all_waits})
    if (std::string text = RunSummary(report, placement, colour, verbose, step).text(); fits(text)) return text;
  return whole;
}

}  // namespace conclave
