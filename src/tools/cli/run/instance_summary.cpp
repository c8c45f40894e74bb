#include "tools/cli/run/instance_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/units.hpp"
#include "simulator/run/results/work/work_summary.hpp"

namespace conclave {

namespace {

constexpr std::size_t kInstanceLinesMost = 6;

/// One kind of work in one instance.
struct InstanceWork {
  std::string instance;
  std::uint64_t offered = 0;
  std::uint64_t completed = 0;
  std::optional<Duration> median{};  ///< The median of its latencies.
};

InstanceWork instance_work(const InstanceResult& instance, const std::string& kind) {
  const auto& counts = instance.value.at("work").at(kind);
  InstanceWork work{instance.name, counts.at("offered").get<std::uint64_t>(),
                    counts.at("completed").get<std::uint64_t>()};
  if (const auto& timing = instance.value.at("work_timing"); timing.contains(kind))
    if (const auto& latency = timing.at(kind).at("latency_ns"); latency.at("count") != 0)
      work.median = Duration(latency.at("p50").get<std::int64_t>());
  return work;
}

std::string instance_text(const InstanceResult& instance, bool full) {
  SummaryFigures figures;
  for (const auto& [kind, counts] : instance.value.at("work").items()) {
    const InstanceWork work = instance_work(instance, kind);
    figures.add_key(fmt::format("{} of {} {}{}", work.completed, work.offered, kind_in_words(kind),
                                work.median ? fmt::format(", median {}", rounded(*work.median)) : ""));
  }

  for (const OutcomeResult& outcome : instance.outcomes) {
    figures.new_line();
    figures.add(outcome.summary.all(), outcome.summary.key());
  }
  return full ? figures.all() : figures.key();
}

std::string range_text(const std::string& kind, std::vector<InstanceWork> all) {
  const auto share = [](const InstanceWork& work) {
    return work.offered == 0 ? 1 : static_cast<double>(work.completed) / static_cast<double>(work.offered);
  };
  const auto incomplete = std::ranges::count_if(all, [&](const InstanceWork& work) { return share(work) < 1; });
  const InstanceWork worst = std::ranges::min(all, {}, share);
  std::string text = incomplete == 0
                         ? fmt::format("all {} completed", kind_in_words(kind))
                         : fmt::format("{} incomplete in {}, least in `{}` with {} of {}", kind_in_words(kind),
                                       incomplete, worst.instance, worst.completed, worst.offered);

  std::erase_if(all, [](const InstanceWork& work) { return !work.median; });
  if (all.empty()) return text;
  const auto [fastest, slowest] = std::ranges::minmax(all, {}, [](const InstanceWork& work) { return *work.median; });
  return text + fmt::format(" · median latency from {} (`{}`) to {} (`{}`)", rounded(*fastest.median), fastest.instance,
                            rounded(*slowest.median), slowest.instance);
}

}  // namespace

std::vector<InstanceLine> instance_lines(std::span<const InstanceResult> instances, bool full) {
  std::vector<InstanceLine> lines;
  // An instance can be without figures, such as the delivery layers that carry the messages of a market.
  for (const InstanceResult& instance : instances)
    if (std::string figures = instance_text(instance, full); !figures.empty())
      lines.push_back({instance.name, std::move(figures)});
  if (lines.size() <= kInstanceLinesMost) return lines;

  std::map<std::string, std::vector<InstanceWork>> kinds;
  for (const InstanceResult& instance : instances)
    for (const auto& [kind, counts] : instance.value.at("work").items())
      kinds[kind].push_back(instance_work(instance, kind));
  std::string text = fmt::format("{}, whose figures are under `instances` in the results", instances.size());
  for (auto& [kind, all] : kinds) text += "\n" + range_text(kind, std::move(all));
  return {{"instances", text}};
}

}  // namespace conclave
