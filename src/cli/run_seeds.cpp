#include "cli/run_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "cli/commands.hpp"
#include "cli/progress.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/result_units.hpp"
#include "core/units.hpp"
#include "core/wording.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "run/seed_range.hpp"
#include "run/shown_verdict.hpp"
#include "sweep/stop_rule.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

constexpr double kConfidence = 0.95;
/// Seeds that failed and are named in text: after that many, they are counted.
constexpr std::size_t kFailedSeedsShown = 10;

/// Times with the unit that suits them.
std::string number_text(const std::string& path, double value) {
  return unit_of_path(path) == "ns" ? rounded(Duration(std::llround(value))) : fmt::format("{:.5g}", value);
}

class SeedsPrinter {
 public:
  SeedsPrinter(const SeedsCommand& command, const SeedResults& results) : command_(command), results_(results) {}

  std::string repeat_command(std::uint64_t number) const {
    std::string text =
        fmt::format("{} run {} --seed {}", program_name(), shell_word(command_.file), command_.first + number);
    if (command_.swarm) text += " --swarm";
    for (const std::string& change : command_.set) text += " --set " + shell_word(change);
    return text;
  }

  Json value() const {
    Json failures = Json::array(), results = Json::object();
    for (const std::uint64_t number : results_.failed)
      failures.push_back({{"seed", command_.first + number},
                          {"checks", results_.runs[number]["failed"]},
                          {"repeat", repeat_command(number)}});
    for (const auto& [path, values] : results_.numbers()) {
      const MeanEstimate estimate = estimate_mean(values, kConfidence);
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      results[path] = {{"mean", estimate.mean},
                       {"half_width", estimate.half_width},
                       {"least", *least},
                       {"most", *most},
                       {"runs", values.size()}};
    }
    return {{"scenario", command_.file},     {"first_seed", command_.first},
            {"runs", results_.done},         {"passed", results_.done - results_.failed.size()},
            {"failed", std::move(failures)}, {"all_equal", results_.all_equal()},
            {"confidence", kConfidence},     {"numbers", std::move(results)},
            {"warnings", warnings()}};
  }

  std::string text() const {
    const Style style(colour_allowed(stdout));
    std::string out = fmt::format("{}, seeds {} to {}\n\n", style.bold(command_.file), command_.first,
                                  command_.first + command_.count - 1);
    std::size_t shown = 0;
    for (const std::uint64_t number : results_.failed) {
      if (shown++ == kFailedSeedsShown) break;
      for (const ShownFailure& check : shown_failures(results_.runs[number]["failed"]))
        out += fmt::format("  {} {}  {}\n", style.red(check.untested ? "?" : "✘"), check.name, check.text);
      out += fmt::format("    {}\n", style.dim("reproduce: " + repeat_command(number)));
    }
    if (shown > 0) out += '\n';
    out += table();
    for (const Json& each : warnings())
      out +=
          fmt::format("  {} warning in {}, first with seed {}: {}\n", style.red("!"), counted(each.at("runs"), "run"),
                      each.at("seed").get<std::uint64_t>(), shown_finding(each.at("warning").get<std::string>()));
    if (results_.all_equal())
      out +=
          fmt::format("\n  {} every seed gave the same numbers: nothing in this scenario is random\n", style.red("!"));
    return out + fmt::format("\n{}   {} of {} runs passed\n",
                             results_.failed.empty() ? style.green("PASS") : style.red("FAIL"),
                             results_.done - results_.failed.size(), results_.done);
  }

 private:
  /// For each topic, its first warning and the number of runs that have it.
  Json warnings() const {
    Json all = Json::array();
    std::map<std::string, std::size_t> positions;
    for (std::size_t number = 0; number < results_.runs.size(); number++) {
      if (!results_.runs[number].contains("warnings")) continue;
      for (const auto& [topic, warning] : results_.runs[number].at("warnings").items()) {
        const auto [position, added] = positions.try_emplace(topic, all.size());
        if (added) all.emplace_back(warning)["seed"] = command_.first + number;
        Json& first = all[position->second];
        first["runs"] = first.value("runs", 0) + 1;
      }
    }
    return all;
  }

  /// The numbers that differ between seeds.
  std::string table() const {
    std::string rows;
    for (const auto& [path, values] : results_.numbers()) {
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      if (*least == *most) continue;
      const MeanEstimate estimate = estimate_mean(values, kConfidence);
      const auto shown = [&name = path](double value) { return number_text(name, value); };
      rows += fmt::format("  {:<52} {:>12} ± {:<10} {:>12} {:>12} {:>6}\n", path, shown(estimate.mean),
                          shown(estimate.half_width), shown(*least), shown(*most), values.size());
    }
    if (rows.empty()) return rows;
    return fmt::format("  {:<52} {:>12}   {:<10} {:>12} {:>12} {:>6}\n", "", "mean", "95 %", "minimum", "maximum",
                       "runs") +
           rows;
  }

  const SeedsCommand& command_;
  const SeedResults& results_;
};

}  // namespace

int run_seeds(const SeedsCommand& command, const GivenScenario& given) {
  hear_interrupts();
  Progress progress;
  const SeedResults results =
      run_seed_range(given, {.set = command.set, .seed = command.first, .swarm = command.swarm}, command.count,
                     command.jobs, [&](std::uint64_t done) {
                       progress.show([&] { return fmt::format("{} of {} seeds done", done, command.count); });
                     });
  progress.clear();
  const SeedsPrinter printer(command, results);
  fmt::print("{}", command.json ? json_line(printer.value()) + "\n" : printer.text());
  if (interrupt_asked) return kExitInterrupted;
  return results.failed.empty() ? kExitOk : kExitCheckFailed;
}

}  // namespace conclave
