#include "cli/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/units.hpp"
#include "scenario/yaml.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// Agents by name; events as the trace calls them.
Json value_of(const Subject& subject, const Roster& roster) {
  Json agents = Json::array(), events = Json::array();
  for (const AgentId id : subject.agents)
    if (id != kNobody) agents.push_back(roster.name(id));
  for (const EventPlace& event : subject.events)
    events.push_back({{"t", nanoseconds(event.time)}, {"agent", index(event.agent)}, {"n", event.number}});
  Json out{{"agents", std::move(agents)}};
  for (const auto& [kind, number] : subject.things) out[std::string(kind)] = number;
  out["events"] = std::move(events);
  return out;
}

Json value_of(const CheckResult& check, const Roster& roster) {
  const Verdict& verdict = check.verdict;
  Json out{{"name", check.name}, {"verdict", verdict.holds ? "pass" : "fail"}, {"detail", verdict.detail}};
  if (verdict.judged) out["judged"] = *verdict.judged;
  if (!verdict.holds) out["subject"] = value_of(verdict.subject, roster);
  return out;
}

Json outcome_value(const Report& report) {
  Json out = Json::object();
  for (const OutcomeResult& outcome : report.outcomes)
    if (!outcome.value.is_null()) out[outcome.family] = outcome.value;
  return out;
}

/// The part of the results that is equal for equal runs.
Json verdict_value(const Report& report) {
  Json checks = Json::array();
  for (const CheckResult& check : report.checks) checks.push_back(value_of(check, report.scenario.roster));
  return {{"scenario", report.scenario.file.string()},
          {"title", report.scenario.title},
          {"seed", report.scenario.seed},
          {"version", CONCLAVE_VERSION},
          {"executor", report.plan.executor},
          {"fingerprint", report.result.fingerprint.text()},
          {"decisions_fingerprint", report.result.decisions_fingerprint.text()},
          {"verdict", report.verdict()},
          {"checks", std::move(checks)},
          {"warnings", report.warnings},
          {"sim_time_s", seconds(report.result.last_event)}};
}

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

/// Hosts that are busy for less of the time are nobody's bottleneck.
constexpr double kBusy = 0.1;

/// Where time went: what messages waited for, and who was busiest. Empty if nobody was busy.
std::string use_text(const Metrics& metrics) {
  std::string waited;
  const auto add = [&](Duration mean, std::string_view what) {
    if (mean > Duration::zero()) waited += fmt::format("{}{} {}", waited.empty() ? "" : ", ", rounded(mean), what);
  };
  add(metrics.waited_to_leave, "to leave");
  add(metrics.waited_to_come_in, "to come in");
  add(metrics.waited_to_be_handled, "for a free agent");
  if (waited.empty() || metrics.hosts.empty() || metrics.hosts.front().most() < kBusy) return {};
  const HostUse& busiest = metrics.hosts.front();
  const auto share = [&](double use) { return use == busiest.most(); };
  const std::string_view doing = share(busiest.sending)     ? "sent"
                                 : share(busiest.receiving) ? "received"
                                 : share(busiest.handling)  ? "handled inputs"
                                                            : "computed";
  return fmt::format("waited {} on average · {} {} {:.0f} % of the time", waited, busiest.host, doing,
                     busiest.most() * 100);
}

}  // namespace

bool Report::passed() const {
  return std::all_of(checks.begin(), checks.end(), [](const CheckResult& check) { return check.verdict.holds; });
}

std::string Report::verdict() const {
  if (result.end.interrupted) return "interrupted";
  return passed() ? "pass" : "fail";
}

Json report_value(const Report& report) {
  Json out = verdict_value(report);
  out["drawn"] = report.scenario.drawn;
  out["wall_time_s"] = report.wall_time_s;
  out["results"] = report.folder;
  out["metrics"] = report.result.metrics.value();
  out["outcome"] = outcome_value(report);
  if (!report.over_time.is_null()) out["over_time"] = report.over_time;
  return out;
}

std::string trace_header(const Scenario& scenario, const RunPlan& plan) {
  Json header{{"conclave", CONCLAVE_VERSION},
              {"scenario", scenario.name},
              {"seed", scenario.seed},
              {"network", plan.network},
              {"simgrid", plan.simgrid_version},
              {"executor", plan.executor},
              {"hosts", plan.hosts}};
  for (const AgentId id : scenario.suspects) header["suspects"].push_back(index(id));
  return json_line(header);
}

void write_file(const std::filesystem::path& path, std::string_view text) {
  Output out(path);
  out.write(text);
  out.write("\n");
  out.close();
}

void write_results(const Report& report, const RunFolder& folder) {
  write_file(folder.path() / "scenario.yaml", write_yaml(report.scenario.resolved));
  write_file(folder.path() / "metrics.json", json_line(report.result.metrics.value()));
  write_file(folder.path() / "outcome.json", json_line(outcome_value(report)));
  if (!report.over_time.is_null()) write_file(folder.path() / "over_time.json", json_line(report.over_time));
  write_file(folder.path() / kVerdictFile, json_line(verdict_value(report)));
}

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
  for (const std::string& fault : scenario.drawn) out += fmt::format("  drawn: {}\n", fault);
  if (!scenario.drawn.empty()) out += '\n';
  std::size_t width = 11;
  for (const CheckResult& check : report.checks) width = std::max(width, check.name.size());
  for (const CheckResult& check : report.checks) {
    out += fmt::format("  {} {:<{}}  {}\n", check.verdict.holds ? style.green("✔") : style.red("✘"), check.name, width,
                       check.verdict.detail);
  }
  if (report.checks.empty()) out += "  no checks: nothing was judged\n";
  for (const std::string& warning : report.warnings) out += fmt::format("  {} warning: {}\n", style.red("!"), warning);
  out += '\n';
  const auto line = [&](std::string_view name, std::string_view text) {
    out += fmt::format("    {:<{}}  {}\n", name, width, text);
  };
  for (const OutcomeResult& outcome : report.outcomes)
    if (!outcome.summary.empty()) line(outcome.family, outcome.summary);
  for (const auto& [work, course] : report.over_time.items()) {
    const auto mean = course["latency_ns"]["mean"].get<std::int64_t>();
    line(work, fmt::format("{:.4g} done a second, {:.4g} open at a time, {} each, after {}",
                           course["done_per_s"].get<double>(), course["open"].get<double>(), rounded(Duration(mean)),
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
  if (const std::string use = use_text(metrics); !use.empty()) line("", use);
  line("time",
       fmt::format("{} simulated in {:.3f} s · {} deliveries/s", rounded(report.result.last_event.time_since_epoch()),
                   report.wall_time_s, per_second(metrics.messages_delivered, report.wall_time_s)));
  line("fingerprint", report.result.fingerprint.text());
  line("results", as_typed(report.folder));
  const std::string verdict = report.verdict();
  out += fmt::format("\n{}", verdict == "pass"   ? style.green("PASS")
                             : verdict == "fail" ? style.red("FAIL")
                                                 : style.red("INTERRUPTED"));
  out += fmt::format("   {}\n", style.dim("again: " + report.command));
  return out;
}

}  // namespace conclave
