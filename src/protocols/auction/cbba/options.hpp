// The options of CBBA.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>

#include "core/derivation.hpp"
#include "protocols/auction/own_data.hpp"

namespace conclave {

/// The largest number of unfinished tasks of a group. It is limited because every table lists them all.
inline constexpr std::uint32_t kBundleTasksMax = 10'000;
/// The number of rounds for which an agent waits for the first table of each neighbour, and for which a table may
/// travel.
inline constexpr std::int64_t kSilentRoundsMost = 100;

/// The communication graph of a group without an overlay.
enum class Neighbours { all, ring };
template <>
struct Choices<Neighbours> {
  static constexpr std::pair<Neighbours, std::string_view> kNames[] = {{Neighbours::all, "all"},
                                                                       {Neighbours::ring, "ring"}};
};

/// How an agent gets to its tasks.
enum class Travel { none, shuttle, tour };
template <>
struct Choices<Travel> {
  static constexpr std::pair<Travel, std::string_view> kNames[] = {
      {Travel::none, "none"}, {Travel::shuttle, "shuttle"}, {Travel::tour, "tour"}};
};

/// The properties in which a task differs from the defaults. All agents know them.
struct BundleTask {
  std::string name{kUnnamedTask};
  std::optional<Factor> value;
  std::optional<ComputeSpeed> operations;
  std::optional<Coordinate> x, y;
  static const ParamTable& params() {
    static const auto table = Params<BundleTask>()
                                  .add("name", &BundleTask::name, "name in reports, and of its column in `costs`")
                                  .add("value", &BundleTask::value, "the value of the task")
                                  .add("operations", &BundleTask::operations, "work computed on its agent's host")
                                  .add("x", &BundleTask::x, "its x coordinate; random if neither coordinate is given")
                                  .only_if("travel is not none")
                                  .add("y", &BundleTask::y, "its y coordinate")
                                  .only_if("travel is not none");
    return table;
  }
};

/// The number of tasks, or their list.
struct BundleTasks {
  std::uint32_t count = 10;
  /// The properties of each task. The list is empty if only the number of tasks is given.
  TableOf<BundleTask> list;
};
template <>
struct ParamType<BundleTasks> {
  using List = ParamType<TableOf<BundleTask>>;
  static std::string name() { return "integer, or " + List::name(); }
  static std::string schema() { return R"({"anyOf":[{"type":"integer","minimum":0},)" + List::schema() + "]}"; }
  static std::optional<BundleTasks> read(const Value& value, Diagnostics& diagnostics) {
    BundleTasks tasks;
    if (value.is_list()) {
      std::optional<TableOf<BundleTask>> list = List::read(value, diagnostics);
      if (!list) return std::nullopt;
      tasks.list = std::move(*list);
    }

    const std::optional<std::uint32_t> count = value.is_list() ? static_cast<std::uint32_t>(tasks.list.size())
                                                               : ParamType<std::uint32_t>::read(value, diagnostics);
    if (!count) return std::nullopt;

    tasks.count = *count;
    if (*count <= kBundleTasksMax) return tasks;
    diagnostics.error(value.at, fmt::format("{} tasks", *count), fmt::format("expected at most {}", kBundleTasksMax));
    return std::nullopt;
  }
  static Value write(const BundleTasks& tasks) {
    return tasks.list.empty() ? ParamType<std::uint32_t>::write(tasks.count) : List::write(tasks.list);
  }
};
template <>
struct SectionOf<BundleTasks> : SectionOf<BundleTask> {};

/// The properties in which an agent differs from its group.
struct BundleMember {
  std::optional<std::uint32_t> capacity;
  std::optional<Coordinate> x, y;
  static const ParamTable& params() {
    static const auto table = Params<BundleMember>()
                                  .add("capacity", &BundleMember::capacity, "maximum number of its tasks", {.least = 1})
                                  .add("x", &BundleMember::x, "x coordinate of its home; random if neither is given")
                                  .only_if("travel is not none")
                                  .add("y", &BundleMember::y, "y coordinate of its home")
                                  .only_if("travel is not none");
    return table;
  }
};

/// The options that are equal for all agents of the group.
struct CbbaRules {
  std::uint32_t capacity = 2;
  Factor value = Factor::of(100);
  Factor cost_least = Factor::of(10);
  Factor cost_most = Factor::of(90);
  ComputeSpeed operations{0};
  /// The agent's computing speed. The engine fills it in if it is not given.
  std::optional<ComputeSpeed> speed;
  Travel travel = Travel::none;
  Duration crossing = std::chrono::seconds(10);
  Duration half_life = std::chrono::seconds(10);
  Neighbours neighbours = Neighbours::all;
  Duration round = std::chrono::milliseconds(10);
  bool pace = true;
  std::optional<std::uint32_t> quiet;
  bool quorum = false;
  std::optional<bool> reallocate;
  Duration heartbeat = std::chrono::milliseconds(100);
  Duration silence = std::chrono::seconds(3);
};

struct CbbaOptions : CbbaRules {
  BundleTasks tasks;
  TableOf<BundleMember> members;
  CostTable costs;
  std::optional<Duration> given_crossing{};  ///< the option `crossing`

  static const ParamTable& params();
  static void check(const CbbaOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(CbbaOptions& options, const Deployment& deployment, Derivation& derivation);

  /// True if the group has a workload or reallocates tasks.
  bool continuous(const Deployment& deployment) const;
  /// The time until the last neighbour has a board of continuous CBBA.
  Duration board_delay(const Deployment& deployment) const;
};

}  // namespace conclave
