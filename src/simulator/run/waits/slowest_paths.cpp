#include "simulator/run/waits/slowest_paths.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/run/waits/waits_json.hpp"

namespace conclave {

namespace {

/// A path behind a backlog can have any number of steps, so only its longest ones are kept.
constexpr std::size_t kStoredStepsMax = 256;
/// A wait is stored if it takes at least 1 / kStoredWaitShare of the latency.
constexpr std::int64_t kStoredWaitShare = 10;

/// The segments of one path with the same part, timer and fault. The agent with the fault may differ.
struct AlikeSegments {
  const PathSegment* longest = nullptr;
  std::uint64_t count = 0;
  Duration total{};
};

nlohmann::ordered_json stored_step(const RunPaths& paths, StepId id) {
  if (!id) return nullptr;
  const LoggedStep& step = paths.step(id);
  return {nanoseconds(step.done), index(id.agent), step.first_event};
}

nlohmann::ordered_json stored_steps(const RunPaths& paths, std::span<const PathSegment> segments) {
  std::vector<std::pair<Duration, StepId>> steps;
  for (const PathSegment& segment : segments) {
    if (steps.empty() || steps.back().second != segment.step) steps.emplace_back(Duration::zero(), segment.step);
    steps.back().first += segment.length();
  }
  if (steps.size() > kStoredStepsMax) {
    std::ranges::sort(steps, std::greater());
    steps.resize(kStoredStepsMax);
  }

  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const auto& [length, step] : steps) list.push_back(stored_step(paths, step));
  return list;
}

nlohmann::ordered_json stored_wait(RunPaths& paths, const AlikeSegments& alike) {
  const PathSegment& longest = *alike.longest;
  nlohmann::ordered_json wait{{"part", name_of(longest.part)},
                              {"count", alike.count},
                              {"total_ns", alike.total.count()},
                              {"from_ns", nanoseconds(longest.from)},
                              {"until_ns", nanoseconds(longest.until)},
                              {"step", stored_step(paths, longest.step)},
                              {"origin", stored_step(paths, paths.parent(longest.step))}};
  if (longest.timer != kNoTimer) wait["timer"] = paths.timer(longest.timer).name;
  if (!longest.waits_for.empty()) wait["waits_for"] = longest.waits_for;
  if (!longest.beside) return wait;

  wait["while"] = circumstance_text(paths, longest.beside);
  wait["fault"] = fault_name_at(paths.scenario(), longest.beside.fault);
  if (longest.beside.agent != kNobody) wait["agent"] = index(longest.beside.agent);
  return wait;
}

/// Joins the pieces into which a fault or a milestone has divided one timer. It keeps the facts of its longest piece.
std::vector<PathSegment> with_whole_timers(std::span<const PathSegment> segments) {
  std::vector<PathSegment> joined;
  Duration longest{};
  for (const PathSegment& segment : segments) {
    const bool continues = segment.part == WaitPart::timer && !joined.empty() &&
                           joined.back().part == WaitPart::timer && joined.back().step == segment.step;
    if (!continues) {
      joined.push_back(segment);
      longest = segment.length();
      continue;
    }

    PathSegment& whole = joined.back();
    whole.until = segment.until;
    if (segment.length() > longest) {
      longest = segment.length();
      whole.beside = segment.beside;
      whole.waits_for = segment.waits_for;
    }
  }
  return joined;
}

nlohmann::ordered_json stored_waits(RunPaths& paths, std::span<const PathSegment> segments, Duration latency) {
  std::map<std::tuple<WaitPart, std::uint32_t, std::uint32_t, std::string_view>, AlikeSegments> by_kind;
  for (const PathSegment& segment : segments) {
    const std::string_view stage = is_told_by_stage(segment.part) ? segment.waits_for : std::string_view();
    AlikeSegments& alike = by_kind[{segment.part, segment.timer, segment.beside.fault, stage}];
    if (!alike.longest || segment.length() > alike.longest->length()) alike.longest = &segment;
    alike.count++;
    alike.total += segment.length();
  }

  std::vector<AlikeSegments> notable;
  for (const auto& [kind, alike] : by_kind)
    if (alike.total >= latency / kStoredWaitShare) notable.push_back(alike);
  std::ranges::stable_sort(notable, std::greater(), &AlikeSegments::total);

  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const AlikeSegments& alike : notable) list.push_back(stored_wait(paths, alike));
  return list;
}

}  // namespace

void SlowestPaths::read_paths(RunPaths& paths) {
  value_ = nlohmann::ordered_json::object();
  for (const KindPaths& kind : paths.kinds()) {
    if (kind.all_units.empty()) continue;
    const EndedUnit& unit = *std::ranges::max_element(kind.all_units, {}, &EndedUnit::latency);
    const std::vector<PathSegment> segments = paths.path(kind, unit);
    value_[kind.name] = {{"ended_ns", nanoseconds(unit.ended)},
                         {"steps", stored_steps(paths, segments)},
                         {"waits", stored_waits(paths, with_whole_timers(segments), unit.latency())}};
  }
}

}  // namespace conclave
