#include "cli/run_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <system_error>

#include "cli/style.hpp"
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
  add(metrics.waited_to_leave, "egress");
  add(metrics.waited_to_come_in, "ingress");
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

}  // namespace

std::string report_text(const Report& report, bool colour) {
  const Style style(colour);
  const Scenario& scenario = report.scenario;
  const Metrics& metrics = report.result.metrics;
  std::string out = fmt::format("{}\n", style.bold(scenario.title));
  out += style.dim(fmt::format("{}, seed {}: {} agents on {} hosts, {} executor ({})\nnetwork: {}; SimGrid {}\n\n",
                               scenario.file.string(), scenario.seed, scenario.roster.size(), report.plan.hosts,
                               report.plan.executor, report.plan.executor_reason, report.plan.network,
                               report.plan.simgrid_version));
  for (const std::string& warning : report.result.warnings) out += fmt::format("  warning: {}\n", warning);
  if (!report.result.warnings.empty()) out += '\n';
  for (const std::string& fault : scenario.drawn) out += fmt::format("  generated fault: {}\n", fault);
  if (!scenario.drawn.empty()) out += '\n';
  std::size_t width = 11;
  for (const CheckResult& check : report.checks) width = std::max(width, check.name.size());
  for (const CheckResult& check : report.checks) {
    out += fmt::format("  {} {:<{}}  {}\n", check.verdict.holds ? style.green("✔") : style.red("✘"), check.name, width,
                       check.verdict.detail);
  }
  if (report.checks.empty()) out += "  no checks: the scenario lists none\n";
  for (const std::string& warning : report.warnings) out += fmt::format("  {} warning: {}\n", style.red("!"), warning);
  for (const std::string& cause : report.causes) out += fmt::format("    cause: {}\n", cause);
  for (const std::string& note : report.notes) out += fmt::format("    note: {}\n", note);
  out += '\n';
  const auto line = [&](std::string_view name, std::string_view text) {
    out += fmt::format("    {:<{}}  {}\n", name, width, text);
  };
  for (const WorkCount& work : report.work) line(&work == &report.work.front() ? "work" : "", work_text(work));
  for (const OutcomeResult& outcome : report.outcomes) {
    std::istringstream lines(outcome.summary);
    std::string name = outcome.family;
    for (std::string text; std::getline(lines, text); name.clear()) line(name, text);
  }
  for (const auto& [work, series] : report.over_time.items()) {
    const auto& mean = series["latency_ns"]["mean"];
    line(work, fmt::format("{:.4g} completed per second, {:.4g} open on average, {} mean latency, measured from {}",
                           series["done_per_s"].get<double>(), series["open"].get<double>(),
                           mean.is_null() ? "no" : rounded(Duration(mean.get<std::int64_t>())),
                           rounded(scenario.over_time->after)));
  }
  line("messages", fmt::format("{} sent, {} delivered, {} dropped · {}", rounded_count(metrics.messages_sent),
                               rounded_count(metrics.messages_delivered), rounded_count(metrics.dropped()),
                               rounded_bytes(metrics.bytes_sent)));
  if (metrics.latency.count() > 0) {
    line("", fmt::format("latency {} median, {} p99 (within {}), {} worst", rounded(metrics.latency.percentile(50)),
                         rounded(metrics.latency.percentile(99)), DurationHistogram::kWithin,
                         rounded(metrics.latency.most())));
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
  line("results", as_typed(report.folder));
  const std::string verdict = report.verdict();
  out += fmt::format("\n{}", verdict == "pass"   ? style.green("PASS")
                             : verdict == "fail" ? style.red("FAIL")
                                                 : style.red("INTERRUPTED"));
  if (const std::size_t count = report.warnings.size() + report.result.warnings.size(); count > 0)
    out += fmt::format(" with {} warning{}", count, count == 1 ? "" : "s");
  out += fmt::format("   {}\n", style.dim("reproduce: " + report.command));
  return out;
}

}  // namespace conclave
