#include "tools/report/explanations/unit_path.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

namespace conclave {

namespace {

/// Returns the row of the input of a stored step, or CausalTrace::kNone. It is the agent's last input before the step's
/// first effect.
std::size_t input_of_stored_step(const CausalTrace& trace, const nlohmann::ordered_json& step) {
  if (step.is_null()) return CausalTrace::kNone;
  const auto done_ns = step.at(0).get<std::int64_t>();
  const auto stepping = step.at(1).get<std::uint32_t>();
  const auto first_effect = step.at(2).get<std::uint64_t>();

  const CausalRows& rows = trace.rows();
  std::size_t low = 0, after = rows.size();
  while (low < after) {
    const std::size_t middle = low + (after - low) / 2;
    if (rows[middle].time_ns <= done_ns) {
      low = middle + 1;
    } else {
      after = middle;
    }
  }

  for (std::size_t i = after; i-- > 0;)
    if (rows[i].agent == stepping && rows[i].number < first_effect && rows[i].input()) return i;
  return CausalTrace::kNone;
}

std::optional<PathWait> traced_wait(const CausalTrace& trace, const nlohmann::ordered_json& stored) {
  const auto* part = std::ranges::find(kWaitPartNames, current_part_name(stored.at("part").get<std::string>()));
  const std::size_t input = input_of_stored_step(trace, stored.at("step"));
  if (part == kWaitPartNames.end() || input == CausalTrace::kNone) return std::nullopt;

  PathWait wait{.part = static_cast<WaitPart>(part - kWaitPartNames.begin()),
                .timer = stored.value("timer", ""),
                .waits_for = stored.value("waits_for", ""),
                .count = stored.at("count"),
                .total_ns = stored.at("total_ns"),
                .from_ns = stored.at("from_ns"),
                .until_ns = stored.at("until_ns"),
                .input = input,
                .origin = input_of_stored_step(trace, stored.at("origin")),
                .circumstance = stored.value("while", ""),
                .fault = stored.value("fault", "")};
  if (stored.contains("agent")) wait.faulty_agent = stored.at("agent").get<std::uint32_t>();
  return wait;
}

}  // namespace

bool UnitPath::contains(const CausalTrace& trace, std::size_t row) const {
  const CausalTraceRow event = trace.rows()[row];
  const bool is_effect = event.kind == EventKind::emitted || event.kind == EventKind::sent;
  return std::ranges::binary_search(inputs, is_effect ? std::size_t{event.cause} : row);
}

std::optional<UnitPath> traced_path(const CausalTrace& trace, const nlohmann::ordered_json& stored) {
  UnitPath path{.ended_ns = stored.at("ended_ns")};
  for (const nlohmann::ordered_json& step : stored.at("steps"))
    path.inputs.push_back(input_of_stored_step(trace, step));
  std::ranges::sort(path.inputs);
  if (std::ranges::binary_search(path.inputs, CausalTrace::kNone)) return std::nullopt;

  for (const nlohmann::ordered_json& each : stored.at("waits")) {
    std::optional<PathWait> wait = traced_wait(trace, each);
    if (!wait) return std::nullopt;
    path.waits.push_back(std::move(*wait));
  }
  return path;
}

}  // namespace conclave
