#include "performance/bench/beside.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <future>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>

#include "core/statistics/median.hpp"

namespace conclave::bench {

namespace {

constexpr double kSlowerAbove = 1.05;
/// A case is reported as slower only after so many turns.
constexpr int kConfirmingTurns = 3;

struct Comparison {
  Measurement ours, theirs;  ///< of the last turn
  std::vector<double> ratios;

  bool slower() const { return median(ratios) > kSlowerAbove; }
};

/// Has no ratios if the case cannot run through a program.
Comparison compare_programs(const std::string& other, const Row& row, const std::string& name) {
  Comparison found;
  const Stopwatch spent;
  for (int turn = 0; row.has_turn(turn, spent.seconds()) || (turn < kConfirmingTurns && found.slower()); turn++) {
    auto theirs = std::async(std::launch::async, [&] { return measure_apart(row.title, name, other); });
    found.ours = measure_apart(row.title, name, CONCLAVE_PROGRAM);
    found.theirs = theirs.get();
    if (found.ours.seconds == 0) break;
    found.ratios.push_back(found.ours.seconds / found.theirs.seconds);
  }
  return found;
}

void print_comparison_line(std::string_view work, std::string_view ours, std::string_view theirs,
                           std::string_view ratio, std::string_view verdict) {
  fmt::print("| {:<80} | {:>36} | {:>36} | {:>5} | {:<12} |\n", work, ours, theirs, ratio, verdict);
  std::fflush(stdout);
}

std::string side_text(const Measurement& side) {
  return fmt::format("{:.3f} s, {:.0f} MiB", side.seconds, side.peak_mib) +
         (side.events > 0 ? fmt::format(", {:.0f} events", side.events) : "");
}

nlohmann::ordered_json side_value(const Measurement& side) {
  return {{"seconds", side.seconds}, {"peak_mib", side.peak_mib}, {"events", side.events}};
}

}  // namespace

bool measure_beside(const std::string& other, const std::vector<Row>& rows, nlohmann::ordered_json& lines) {
  stay_on_one_core();
  fmt::print(
      "CPU time of whole commands that share one core. The ratio is the median of all turns, and the other figures\n"
      "are of the last. A `library only` case needs code that no `conclave` program has.\n\n");
  print_comparison_line("work", "this program", other, "ratio", "");
  print_comparison_line("---", "---:", "---:", "---:", "---");
  bool complete = true;
  for (const Row& row : rows) {
    std::set<std::size_t> ours{0};
    for (const Target& target : row.targets) ours.insert(target.ours);
    for (const std::size_t each : ours) {
      const std::string& name = row.cases[each].name;
      const std::string label = each == 0 ? row.title : "  " + name;
      try {
        const Comparison found = compare_programs(other, row, name);
        if (found.ratios.empty()) {
          print_comparison_line(label, "", "", "", "library only");
          continue;
        }
        print_comparison_line(label, side_text(found.ours), side_text(found.theirs),
                              fmt::format("{:.3f}", median(found.ratios)), found.slower() ? "slower" : "holds");
        lines.push_back({{"work", row.title},
                         {"case", name},
                         {"this", side_value(found.ours)},
                         {"other", side_value(found.theirs)},
                         {"ratios", found.ratios},
                         {"slower", found.slower()}});
      } catch (const std::runtime_error& error) {
        fmt::print(stderr, "{}\n", error.what());
        print_comparison_line(label, "", "", "", "failed");
        complete = false;
      }
    }
  }
  return complete;
}

}  // namespace conclave::bench
