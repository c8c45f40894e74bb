#include "cli/run_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/style.hpp"
#include "cli/wrapped_line.hpp"
#include "core/units.hpp"
#include "run/tcp_summary.hpp"
#include "run/work_summary.hpp"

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

/// The utilisation from which a host is reported as the bottleneck.
constexpr double kBusy = 0.1;

/// Queueing delays and the busiest resource. Empty if no host reaches kBusy.
std::string use_text(const Metrics& metrics, bool disk_is_bottleneck) {
  std::string waited;
  const auto add = [&](Duration mean, std::string_view what) {
    if (mean > Duration::zero()) waited += fmt::format("{}{} {}", waited.empty() ? "" : ", ", rounded(mean), what);
  };
  add(metrics.waited_to_leave, "at the sender's link");
  add(metrics.waited_to_come_in, "at the receiver's link");
  add(metrics.waited_to_be_handled, "at the agent");
  if (waited.empty() || metrics.hosts.empty() || metrics.hosts.front().most() < kBusy) return {};
  if (disk_is_bottleneck) return "mean queueing delay " + waited;
  const HostUse& busiest = metrics.hosts.front();
  const auto share = [&](double use) { return use == busiest.most(); };
  const std::string_view doing = share(busiest.sending)     ? "uplink"
                                 : share(busiest.receiving) ? "downlink"
                                 : share(busiest.handling)  ? "message handling"
                                                            : "CPU";
  return fmt::format("mean queueing delay {} · bottleneck: {} {}, {:.0f} % utilised", waited, busiest.host, doing,
                     busiest.most() * 100);
}

std::string rounded_ns(const nlohmann::ordered_json& time_ns) {
  return rounded(Duration(time_ns.get<std::int64_t>()));
}

/// The families report the latency of their own work.
std::string work_line(const Report& report, const WorkCount& work) {
  std::string text = work_text(work);
  if (std::ranges::find(report.user_work, work.kind) == report.user_work.end()) return text;
  const auto& latency = report.work_timing.at(work.kind).at("latency_ns");
  if (latency.at("count") == 0) return text;
  return text +
         fmt::format(" · latency {} median, {} worst", rounded_ns(latency.at("p50")), rounded_ns(latency.at("max")));
}

std::string series_text(const nlohmann::ordered_json& series) {
  if (series.at("done_per_s").is_null())
    return fmt::format("nothing to measure from {}", rounded_ns(series.at("from_ns")));
  const auto& mean = series.at("latency_ns").at("mean");
  return fmt::format("{:.4g} completed per second, {:.4g} open on average, {} mean latency, measured from {} to {}",
                     series.at("done_per_s").get<double>(), series.at("open").get<double>(),
                     mean.is_null() ? "no" : rounded_ns(mean), rounded_ns(series.at("from_ns")),
                     rounded_ns(series.at("until_ns")));
}

/// Wraps the lines of a summary. Text in backticks and the scenario's path are never broken, because users copy them.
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
    std::string out;
    std::istringstream lines(text + '\n');
    for (std::string line; std::getline(lines, line);)
      out += wrapped_line(std::exchange(head, ""), indent, line, breaks);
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

/// Warnings, the cause test, the evidence that it has not superseded, and notes.
std::string findings_text(const Report& report, const SummaryLines& lines, const Style& style) {
  std::string out;
  const std::size_t indent = std::string_view("  ! warning: ").size();
  for (const Advisory& warning : report.warnings)
    out +=
        lines.wrapped(fmt::format("  {} warning: ", style.red("!")), indent, warning.text, LineBreaks::between_words);
  const auto of_test = [&](const char* key) {
    return report.cause_test.contains(key) ? report.cause_test.at(key).get<std::vector<std::string>>()
                                           : std::vector<std::string>();
  };
  for (const std::string& line : of_test("summary")) {
    const std::size_t clause = line.find(": ") + 2;
    out += lines.prose("    " + line.substr(0, clause), line.substr(clause));
  }
  const std::vector<std::string> superseded = of_test("superseded_causes");
  for (const std::string& cause : report.causes)
    if (std::ranges::find(superseded, cause) == superseded.end()) out += lines.prose("    cause: ", cause);
  for (const Advisory& note : report.notes) out += lines.prose("    note: ", note.text);
  return out;
}

/// The command gets a line of its own if only that makes it fit.
std::string verdict_text(const Report& report, const Style& style) {
  const std::string verdict = report.verdict();
  const std::string word = verdict == "pass" ? "PASS" : verdict == "fail" ? "FAIL" : "INTERRUPTED";
  const std::size_t count = report.warnings.size() + report.result.warnings.size();
  const std::string warnings = count == 0 ? "" : fmt::format(" with {} warning{}", count, count == 1 ? "" : "s");
  const std::string reproduce = "reproduce: " + report.command;
  const std::string_view gap = "   ";
  const bool own_line = word.size() + warnings.size() + gap.size() + reproduce.size() > kConsoleColumns &&
                        reproduce.size() <= kConsoleColumns;
  return fmt::format("{}{}{}{}\n", verdict == "pass" ? style.green(word) : style.red(word), warnings,
                     own_line ? "\n" : gap, style.dim(reproduce));
}

/// The network model is named only if the scenario has chosen one.
std::string setting_text(const Report& report, const SummaryLines& lines) {
  const Scenario& scenario = report.scenario;
  std::string text = lines.wrapped(
      "", 0,
      fmt::format("{}, seed {}: {} agents on {} hosts · {} executor ({})", scenario.file.string(), scenario.seed,
                  scenario.roster.size(), report.plan.hosts, report.plan.executor, report.plan.executor_reason),
      LineBreaks::between_items);
  const NetworkSection &chosen = scenario.network, usual;
  if (chosen.model != usual.model || chosen.fluid != usual.fluid || chosen.flow_above || chosen.tcp())
    text +=
        wrapped_line("", 0, fmt::format("network: {}; SimGrid {}", report.plan.network, report.plan.simgrid_version));
  return text + '\n';
}

}  // namespace

std::string report_text(const Report& report, bool colour) {
  const Style style(colour);
  const Scenario& scenario = report.scenario;
  const Metrics& metrics = report.result.metrics;
  const SummaryLines summary(scenario);
  std::string title = summary.prose("", scenario.title);
  title.pop_back();
  std::string out = fmt::format("{}\n", style.bold(title));
  out += style.dim(setting_text(report, summary));
  for (const Advisory& warning : report.result.warnings) out += summary.prose("  warning: ", warning.text);
  if (!report.result.warnings.empty()) out += '\n';
  for (const std::string& fault : scenario.drawn) out += summary.prose("  generated fault: ", fault);
  if (!scenario.drawn.empty()) out += '\n';
  std::size_t width = 11;
  for (const CheckResult& check : report.checks) width = std::max(width, check.name.size());
  for (const CheckResult& check : report.checks) {
    const std::string head =
        fmt::format("  {} {:<{}}  ", check.verdict.holds ? style.green("✔") : style.red("✘"), check.name, width);
    out +=
        summary.wrapped(head, width + 6, check.verdict.reworded.empty() ? check.verdict.detail : check.verdict.reworded,
                        check.verdict.holds ? LineBreaks::between_items : LineBreaks::between_words);
  }
  if (report.checks.empty()) out += "  no checks: the scenario lists none\n";
  out += findings_text(report, summary, style) + '\n';
  const auto line = [&](std::string_view name, std::string_view text) {
    const std::string head = fmt::format("    {:<{}}  ", name, width);
    out += summary.wrapped(head, head.size(), std::string(text), LineBreaks::between_items);
  };
  for (const WorkCount& work : report.work) line(&work == &report.work.front() ? "work" : "", work_line(report, work));
  for (const OutcomeResult& outcome : report.outcomes) {
    std::istringstream lines(outcome.summary);
    std::string name = outcome.family;
    for (std::string text; std::getline(lines, text); name.clear()) line(name, text);
  }
  for (const auto& [work, series] : report.over_time.items())
    if (!series.contains("same_as")) line(work, series_text(series));
  line("messages", fmt::format("{} sent, {} delivered, {} dropped · {}", rounded_count(metrics.messages_sent),
                               rounded_count(metrics.messages_delivered), rounded_count(metrics.dropped()),
                               rounded_bytes(metrics.bytes_sent)));
  if (metrics.latency.count() > 0) {
    line("", fmt::format("latency about {} median, about {} p99, {} worst", rounded(metrics.latency.percentile(50)),
                         rounded(metrics.latency.percentile(99)), rounded(metrics.latency.most())));
  }
  const bool disk_is_bottleneck = report.disk && report.disk->bottleneck;
  if (const std::string use = use_text(metrics, disk_is_bottleneck); !use.empty()) line("", use);
  if (metrics.tcp) line("tcp", tcp_text(metrics));
  if (report.disk) line("disk", report.disk->summary());
  if (disk_is_bottleneck)
    line("",
         fmt::format("bottleneck: {} disk, {:.0f} % utilised", report.disk->busiest, report.disk->utilisation * 100));
  line("time",
       fmt::format("{} simulated in {:.3f} s · {} deliveries/s", rounded(report.result.last_event.time_since_epoch()),
                   report.wall_time_s, per_second(metrics.messages_delivered, report.wall_time_s)));
  line("fingerprint", report.result.fingerprint.text());
  out += fmt::format("    {:<{}}  {}\n", "results", width, as_typed(report.folder));
  return out + '\n' + verdict_text(report, style);
}

}  // namespace conclave
