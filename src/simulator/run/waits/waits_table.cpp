#include "simulator/run/waits/waits_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>
#include <vector>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/waits_json.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

using WaitRows = std::vector<std::vector<std::string>>;

constexpr std::size_t kRankedRowsMax = 10;
/// A path is folded where a sequence of at most so many segments comes at least three times in a row.
constexpr std::size_t kFoldedSegmentsMax = 24, kFoldedRoundsLeast = 3;

/// `right_aligned` has an `r` for each column of numbers.
std::string aligned_rows(const WaitRows& rows, std::string_view right_aligned) {
  std::vector<std::size_t> widths(right_aligned.size());
  for (const std::vector<std::string>& row : rows)
    for (std::size_t i = 0; i < row.size() && row.size() > 1; i++) widths[i] = std::max(widths[i], row[i].size());

  std::string text;
  for (const std::vector<std::string>& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); i++) {
      const std::string padding(widths[i] - std::min(widths[i], row[i].size()), ' ');
      line += "  " + (right_aligned[i] == 'r' && row.size() > 1 ? padding + row[i] : row[i] + padding);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + '\n';
  }
  return text;
}

std::string time_cell(Duration time) {
  return time == Duration::zero() ? "-" : rounded(time);
}

std::string share_cell(Duration time, Duration whole) {
  return time == Duration::zero() ? "-" : fmt::format("{:.0f}%", 100 * seconds(time) / seconds(whole));
}

std::vector<std::string> row_of_times(std::string name, Duration mean, Duration median, Duration slowest,
                                      Duration whole) {
  return {std::move(name), time_cell(mean), share_cell(mean, whole), time_cell(median), time_cell(slowest)};
}

/// Adds the rows below a part: its timers, its faults, and the faults that stood beside it.
void add_item_rows(const nlohmann::ordered_json& waits, const std::string& part, Duration whole, WaitRows& rows) {
  const auto add = [&](std::string name, const nlohmann::ordered_json& entry) {
    const auto time = [&](const char* key) { return Duration(entry.at(key).get<std::int64_t>()); };
    rows.push_back(row_of_times(std::move(name), time("mean_ns"), time("median_ns"), time("slowest_ns"), whole));
  };
  const auto add_circumstances = [&](const std::string& indent, const nlohmann::ordered_json& object, const char* key) {
    for (const auto& entry : object.at(key))
      if (entry.value("part", part) == part) add(indent + "while " + entry.at("text").get<std::string>(), entry);
  };

  if (part == name_of(WaitPart::fault_delay)) {
    for (const auto& fault : waits.at("faults"))
      add(fault.at("position").is_null() ? "  another fault"
                                         : fmt::format("  faults[{}]: {}", fault.at("position").get<std::uint32_t>(),
                                                       fault.at("name").get<std::string>()),
          fault);
  } else if (part == name_of(WaitPart::timer)) {
    for (const auto& timer : waits.at("timers")) {
      std::string name = timer.at(timer.at("option").is_null() ? "name" : "option").get<std::string>();
      if (timer.contains("length_ns"))
        name += fmt::format(" ({})", rounded(Duration(timer.at("length_ns").get<std::int64_t>())));
      add("  " + name, timer);
      add_circumstances("    ", timer, "faults");
    }
  } else if (part == name_of(WaitPart::waiting)) {
    for (const auto& entry : waits.at("waiting")) {
      const std::string words = waiting_text(entry);
      add("  " + (words.empty() ? "for something that no event names" : words), entry);
      add_circumstances("    ", entry, "faults");
    }
  } else if (part == name_of(WaitPart::earlier_work)) {
    for (const auto& entry : waits.value("earlier_work", nlohmann::ordered_json::array()))
      if (!entry.at("waits_for").is_null()) add("  in the wait for " + entry.at("waits_for").get<std::string>(), entry);
  } else {
    add_circumstances("  ", waits, "circumstances");
  }
}

/// The first line of a table. `waits` is the object that waits_value() makes.
std::string waits_heading(const std::string& kind, const nlohmann::ordered_json& waits) {
  const auto count = [&](const char* key) { return waits.at(key).get<std::uint64_t>(); };
  std::string text = fmt::format("{}: {} with a path", kind_in_words(kind), count("units"));
  if (count("without_path") > 0) text += fmt::format(", and {} without one", count("without_path"));
  if (waits.contains("from_ns")) text += ", after the warm-up";
  if (count("walked") < count("units")) text += fmt::format("; the parts come from a sample of {}", count("walked"));
  return text + '\n';
}

/// A division without units has null for each part.
Duration time_of_part(const nlohmann::ordered_json& waits, const char* division, const std::string& part) {
  const nlohmann::ordered_json& time = waits.at(division).at(part);
  return Duration(time.is_null() ? 0 : time.get<std::int64_t>());
}

/// The titles, and the rows of each part that took time.
WaitRows rows_of_parts(const nlohmann::ordered_json& waits, Duration whole) {
  WaitRows rows{{"part", "mean", "share", "middle 10%", "slowest 5%"}};
  for (const auto& entry : waits.at("mean_ns").items()) {
    const std::string& part = entry.key();
    const Duration mean = time_of_part(waits, "mean_ns", part), median = time_of_part(waits, "median_ns", part),
                   slowest = time_of_part(waits, "slowest_ns", part);
    if (mean + median + slowest == Duration::zero()) continue;

    rows.push_back(row_of_times(part, mean, median, slowest, whole));
    add_item_rows(waits, part, whole, rows);
  }
  return rows;
}

/// Adds the largest entries as means over the units. `sums_s` are seconds, of which all paths together have `all_s`.
void add_ranking(const std::string& title, const std::map<std::string, double>& sums_s, double all_s, Duration whole,
                 WaitRows& rows) {
  if (sums_s.empty()) return;
  std::vector<std::pair<std::string, double>> ranked(sums_s.begin(), sums_s.end());
  std::ranges::stable_sort(ranked, std::greater(), &std::pair<std::string, double>::second);

  rows.emplace_back();
  rows.push_back({title, "mean", "share"});
  for (std::size_t i = 0; i < std::min(ranked.size(), kRankedRowsMax); i++) {
    const Duration mean(std::llround(ranked[i].second / all_s * static_cast<double>(whole.count())));
    rows.push_back({"  " + ranked[i].first, time_cell(mean), share_cell(mean, whole)});
  }
  if (ranked.size() > kRankedRowsMax) rows.push_back({fmt::format("  and {} more", ranked.size() - kRankedRowsMax)});
}

bool is_spent_at_agent(WaitPart part) {
  return part == WaitPart::handling || part == WaitPart::stopped || part == WaitPart::computation ||
         part == WaitPart::disk || part == WaitPart::execution;
}

void add_rankings(RunPaths& paths, const KindPaths& kind, WaitRows& rows) {
  std::map<std::string_view, double> by_message;
  std::map<AgentId, double> by_agent;
  double all_s = 0;
  paths.divide(kind, kind.units, [&](const EndedUnit& unit, std::span<const PathSegment> segments) {
    all_s += seconds(unit.latency());
    for (const PathSegment& segment : segments) {
      if (const RecordType* type = paths.step(segment.step).type) by_message[type->name] += seconds(segment.length());
      if (is_spent_at_agent(segment.part)) by_agent[segment.step.agent] += seconds(segment.length());
    }
  });

  std::map<std::string, double> agents;
  for (const auto& [agent, sum] : by_agent) agents[paths.scenario().roster.name(agent)] = sum;
  add_ranking("by kind of message, with its handling", {by_message.begin(), by_message.end()}, all_s, kind.mean.latency,
              rows);
  add_ranking("by agent: handling, stops, computation, disk", agents, all_s, kind.mean.latency, rows);
}

/// Segments are alike if they differ only in their times and agents.
auto likeness_of(const RunPaths& paths, const PathSegment& segment) {
  return std::tuple(segment.part, segment.timer, segment.beside, segment.waits_for, paths.step(segment.step).type);
}

struct Fold {
  std::size_t segments = 1;
  std::size_t rounds = 1;
};

/// Finds the repeated sequence at the front that covers most segments.
Fold longest_fold(const RunPaths& paths, std::span<const PathSegment> rest) {
  Fold best;
  for (std::size_t period = 1; period <= kFoldedSegmentsMax && period * kFoldedRoundsLeast <= rest.size(); period++) {
    std::size_t alike = period;
    while (alike < rest.size() && likeness_of(paths, rest[alike]) == likeness_of(paths, rest[alike - period])) alike++;
    const std::size_t rounds = alike / period;
    if (rounds >= kFoldedRoundsLeast && rounds * period > best.rounds * best.segments) best = {period, rounds};
  }
  return best;
}

std::string segment_detail(const RunPaths& paths, const PathSegment& segment) {
  const LoggedStep& step = paths.step(segment.step);
  std::string text;
  if (segment.timer != kNoTimer) {
    const KnownTimer& timer = paths.timer(segment.timer);
    text = timer.is_named ? timer.name : fmt::format("{} ({})", timer.name, rounded(timer.length));
    if (segment.part == WaitPart::waiting) text.insert(0, "ended by ");
  } else if (step.type && segment.part != WaitPart::waiting) {
    text = fmt::format("{} from {}", step.type->name, paths.scenario().roster.name(AgentId{step.source}));
  }
  if (!segment.beside) return text;
  return fmt::format("{}{}while {}", text, text.empty() ? "" : ", ", circumstance_text(paths, segment.beside));
}

}  // namespace

std::string waits_table(RunPaths& paths, const KindPaths& kind) {
  const nlohmann::ordered_json waits = waits_value(paths, kind);
  std::string text = waits_heading(kind.name, waits);
  if (kind.mean.latency == Duration::zero()) return text;

  const Duration whole = kind.mean.latency;
  WaitRows rows = rows_of_parts(waits, whole);
  rows.push_back(row_of_times("latency", whole, kind.median.latency, kind.slowest.latency, whole));
  add_rankings(paths, kind, rows);

  const EndedUnit& slowest = *std::ranges::max_element(kind.units, {}, &EndedUnit::latency);
  return fmt::format("{}{}\n  the slowest is {}, with {}; `--unit slowest` prints its path\n", text,
                     aligned_rows(rows, "lrrrr"), unit_name(paths, slowest), rounded(slowest.latency()));
}

std::string stored_waits_table(const std::string& kind, const nlohmann::ordered_json& waits) {
  const auto latency = [&](const char* division) {
    Duration sum{};
    for (const auto& part : waits.at(division).items()) sum += time_of_part(waits, division, part.key());
    return sum;
  };
  const Duration whole = latency("mean_ns");
  if (whole == Duration::zero()) return waits_heading(kind, waits);

  WaitRows rows = rows_of_parts(waits, whole);
  rows.push_back(row_of_times("latency", whole, latency("median_ns"), latency("slowest_ns"), whole));
  return waits_heading(kind, waits) + aligned_rows(rows, "lrrrr");
}

std::string path_table(RunPaths& paths, const KindPaths& kind, const EndedUnit& unit) {
  const Roster& roster = paths.scenario().roster;
  const std::vector<PathSegment> segments = paths.path(kind, unit);
  WaitRows rows{{"after", "takes", "part", "at", ""}};
  std::string_view stage;
  const auto name_stage = [&](const PathSegment& segment) {
    if (std::exchange(stage, segment.waits_for) != segment.waits_for && !stage.empty())
      rows.push_back({fmt::format("it waits for {}:", stage)});
  };

  for (std::span<const PathSegment> rest = segments; !rest.empty();) {
    name_stage(rest.front());
    const Fold fold = longest_fold(paths, rest);
    if (fold.rounds > 1)
      rows.push_back({fmt::format("the next {} {}; the times are their sums:",
                                  fold.segments == 1 ? "line comes" : counted(fold.segments, "line") + " come",
                                  counted(fold.rounds, "time"))});

    for (std::size_t i = 0; i < fold.segments; i++) {
      name_stage(rest[i]);

      Duration takes{};
      for (std::size_t round = 0; round < fold.rounds; round++) takes += rest[round * fold.segments + i].length();
      const Duration after = rest[i].from - unit.offered;
      rows.push_back({after == Duration::zero() ? "0 s" : rounded(after), rounded(takes),
                      std::string(name_of(rest[i].part)), roster.name(rest[i].step.agent),
                      segment_detail(paths, rest[i])});
    }
    rest = rest.subspan(fold.segments * fold.rounds);
  }

  const std::string peer = unit.peer == kNobody ? "" : fmt::format(" ({})", roster.name(unit.peer));
  return fmt::format("{}: {}{} was offered at {:.6f} s, and took {}\n{}", kind_in_words(kind.name),
                     unit_name(paths, unit), peer, seconds(unit.offered), rounded(unit.latency()),
                     segments.empty() ? "" : aligned_rows(rows, "rrlll"));
}

std::string unit_name(const RunPaths& paths, const EndedUnit& unit) {
  if (unit.owner == kNobody) return std::to_string(unit.number);
  return fmt::format("{}:{}", paths.scenario().roster.name(unit.owner), unit.number);
}

}  // namespace conclave
