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
#include "core/units.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "process/workers.hpp"
#include "run/judged_run.hpp"
#include "sweep/stop_rule.hpp"
#include "sweep/units.hpp"
#include "trace/result_path.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

constexpr double kConfidence = 0.95;
/// Seeds that failed and are named in text: after that many, they are counted.
constexpr std::size_t kFailuresShown = 10;
/// A run has no time limit, and neither have many of them.
constexpr auto kNoLimit = std::chrono::hours(24 * 365);

/// In the child: what the parent wants to know of a run.
std::string run_one(const Scenario& scenario) {
  Run run(scenario);
  const nlohmann::json results = report_value(judge_run(scenario, run));
  Json numbers = Json::object(), failed = Json::array();
  for (const std::string& path : number_paths(results)) numbers[path] = *find_number(results, path);
  for (const auto& check : results.at("checks"))
    if (check.at("verdict") == "fail") failed.push_back({{"name", check.at("name")}, {"detail", check.at("detail")}});
  return json_line({{"failed", failed}, {"numbers", numbers}});
}

/// Times with the unit that suits them.
std::string number_text(const std::string& path, double value) {
  return unit_of_path(path) == "ns" ? rounded(Duration(std::llround(value))) : fmt::format("{:.5g}", value);
}

class Seeds {
 public:
  Seeds(const SeedsCommand& command, const GivenScenario& given)
      : command_(command), given_(given), workers_(command.jobs, kNoLimit), results_(command.count) {}

  int run() {
    Progress progress;
    for (std::uint64_t next = 0; !interrupt_asked && (next < command_.count || !workers_.idle());) {
      while (next < command_.count && !workers_.full()) start(next++);
      for (const Workers::Ended& ended : workers_.wait()) take(ended);
      progress.show([this] { return fmt::format("{} of {} seeds done", done_, command_.count); });
    }
    progress.clear();
    command_.json ? fmt::print("{}\n", json_line(value())) : fmt::print("{}", text());
    if (interrupt_asked) return kExitInterrupted;
    return failures_.empty() ? kExitOk : kExitCheckFailed;
  }

 private:
  void start(std::uint64_t number) {
    workers_.start(number, [this, number] {
      const Loaded loaded =
          given_.load({.set = command_.set, .seed = command_.first + number, .swarm = command_.swarm});
      if (!loaded.scenario) throw std::runtime_error(loaded.errors);
      return run_one(*loaded.scenario);
    });
  }

  void take(const Workers::Ended& run) {
    done_++;
    Json result = run.crash.empty() ? parse_json<Json>(run.output)
                                    : Json{{"failed", {{{"name", "crash"}, {"detail", run.crash}}}}};
    if (!result["failed"].empty()) failures_.insert(run.tag);
    results_[run.tag] = std::move(result);
  }

  std::string repeat_command(std::uint64_t number) const {
    std::string text =
        fmt::format("{} run {} --seed {}", program_name(), shell_word(command_.file), command_.first + number);
    if (command_.swarm) text += " --swarm";
    for (const std::string& change : command_.set) text += " --set " + shell_word(change);
    return text;
  }

  /// By name, the numbers that at least two runs gave. What a run did not count was not there: it is zero.
  std::map<std::string, std::vector<double>> numbers() const {
    std::map<std::string, std::vector<double>> all;
    std::size_t runs = 0;
    for (const Json& result : results_) {
      if (!result.contains("numbers")) continue;
      runs++;
      for (const auto& [path, number] : result["numbers"].items()) all[path].push_back(number);
    }
    for (auto& [path, values] : all)
      if (path.starts_with("metrics.")) values.resize(runs);
    std::erase_if(all, [](const auto& entry) { return entry.second.size() < 2; });
    return all;
  }

  /// More seeds tell nothing more. Fingerprints differ even so: the seed is in every key and signature.
  bool all_equal() const {
    return done_ > 1 && std::all_of(results_.begin(), results_.end(), [this](const Json& result) {
             return result.is_null() || result == results_.front();
           });
  }

  Json value() const {
    Json failures = Json::array(), results = Json::object();
    for (const std::uint64_t number : failures_)
      failures.push_back({{"seed", command_.first + number},
                          {"checks", results_[number]["failed"]},
                          {"repeat", repeat_command(number)}});
    for (const auto& [path, values] : numbers()) {
      const MeanEstimate estimate = estimate_mean(values, kConfidence);
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      results[path] = {{"mean", estimate.mean},
                       {"half_width", estimate.half_width},
                       {"least", *least},
                       {"most", *most},
                       {"runs", values.size()}};
    }
    return {{"scenario", command_.file},          {"first_seed", command_.first},  {"runs", done_},
            {"passed", done_ - failures_.size()}, {"failed", std::move(failures)}, {"all_equal", all_equal()},
            {"confidence", kConfidence},          {"numbers", std::move(results)}};
  }

  std::string text() const {
    const Style style(colour_allowed(stdout));
    std::string out = fmt::format("{}, seeds {} to {}\n\n", style.bold(command_.file), command_.first,
                                  command_.first + command_.count - 1);
    std::size_t shown = 0;
    for (const std::uint64_t number : failures_) {
      if (shown++ == kFailuresShown) break;
      for (const Json& check : results_[number]["failed"])
        out += fmt::format("  {} {}  {}\n", style.red("✘"), check["name"].get<std::string>(),
                           check["detail"].get<std::string>());
      out += fmt::format("    {}\n", style.dim("again: " + repeat_command(number)));
    }
    if (shown > 0) out += '\n';
    out += table();
    if (all_equal())
      out +=
          fmt::format("\n  {} every seed gave the same numbers: nothing in this scenario is random\n", style.red("!"));
    return out + fmt::format("\n{}   {} of {} runs\n", failures_.empty() ? style.green("PASS") : style.red("FAIL"),
                             done_ - failures_.size(), done_);
  }

  /// What differs from seed to seed; what does not is left out.
  std::string table() const {
    std::string rows;
    for (const auto& [path, values] : numbers()) {
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      if (*least == *most) continue;
      const MeanEstimate estimate = estimate_mean(values, kConfidence);
      const auto shown = [&name = path](double value) { return number_text(name, value); };
      rows += fmt::format("  {:<52} {:>12} ± {:<10} {:>12} {:>12}\n", path, shown(estimate.mean),
                          shown(estimate.half_width), shown(*least), shown(*most));
    }
    if (rows.empty()) return rows;
    return fmt::format("  {:<52} {:>12}   {:<10} {:>12} {:>12}\n", "", "mean", "95 %", "least", "most") + rows;
  }

  const SeedsCommand& command_;
  const GivenScenario& given_;
  Workers workers_;
  std::vector<Json> results_;  ///< null for those that have not ended
  std::set<std::uint64_t> failures_;
  std::uint64_t done_ = 0;
};

}  // namespace

int run_seeds(const SeedsCommand& command, const GivenScenario& given) {
  hear_interrupts();
  return Seeds(command, given).run();
}

}  // namespace conclave
