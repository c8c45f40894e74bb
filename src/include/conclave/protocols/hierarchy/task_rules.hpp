// The options that a scenario can give to one task, or to a job as the default for all of its tasks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/params.hpp"
#include "core/random.hpp"
#include "words/models/conversation.hpp"

namespace conclave {

enum class WorkDistribution { lognormal, exponential, pareto };
template <>
struct Choices<WorkDistribution> {
  static constexpr std::pair<WorkDistribution, std::string_view> kNames[] = {
      {WorkDistribution::lognormal, "lognormal"},
      {WorkDistribution::exponential, "exponential"},
      {WorkDistribution::pareto, "pareto"}};
};

/// The ratio of the actual work to its estimate.
struct VariationSection {
  WorkDistribution distribution = WorkDistribution::lognormal;
  Factor sigma = Factor::of(1);
  Factor alpha = Factor::of(2);
  std::optional<Factor> most;
  static const ParamTable& params();

  /// The mean is 1, unless `most` cuts the tail off.
  double sample(const Stream& draws) const;
};

struct ReviewSection {
  ComputeSpeed work{10'000'000};
  Probability accept = Probability::of(1);
  std::string skill;
  std::optional<CallPlan> calls{};
  static const ParamTable& params();
};

struct CreationSection {
  std::string type;
  std::uint32_t count = 1;
  Probability probability = Probability::of(1);
  static const ParamTable& params();
};

inline constexpr std::uint32_t kDefaultAttempts = 3;
/// The upper limit of `attempts` for a task with calls, whose script has all of them.
inline constexpr std::uint32_t kCallAttemptsMax = 100;

struct TaskRules {
  std::optional<std::uint32_t> priority{};
  std::optional<Duration> time_slice{};
  std::optional<std::uint32_t> cores{};
  std::optional<ByteCount> memory{};
  std::optional<VariationSection> variation{};
  std::optional<Probability> fails{};
  std::optional<ReviewSection> review{};
  std::optional<std::uint32_t> attempts{};
  std::optional<std::vector<CreationSection>> creates{};
  std::optional<CallPlan> calls{};

  /// Returns these rules, with `defaults` for those that are not set.
  TaskRules over(const TaskRules& defaults) const;
  bool any() const {
    return priority || time_slice || cores || memory || variation || fails || review || attempts || creates || calls;
  }
  /// True if the task or its review calls a model, so that the end of an attempt is not known in advance.
  bool has_calls() const { return calls || (review && review->calls); }
};

/// A preemptible task is computed in slices, each of which is an activity of SimGrid.
inline constexpr Duration kTimeSliceMin = std::chrono::milliseconds(1);

}  // namespace conclave
