// Counts how jobs have changed while they ran.
//
// `outcome.hierarchy.changes` has `created`, `reviews`, `failed_attempts`, `rejections`, `preemptions` and
// `stopped_by_limit`, unless all are 0.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

class JobChanges {
 public:
  static bool reads_record(const RecordType& kind) {
    return is_kind_among<TaskCreated, AttemptFailed, TaskPreempted>(kind);
  }
  /// Takes the records that honest members emit. An event that a new root or a second execution repeats counts once.
  void observe(const Record& record) {
    if (const auto* task = record.as<TaskCreated>(); task && created_.emplace(task->job, task->task).second) {
      children_ += task->cause == "created";
      reviews_ += task->cause == "review";
    } else if (const auto* end = record.as<AttemptFailed>(); end && failed_.emplace(end->job, end->task).second) {
      failures_ += end->cause == "failed" || end->cause == "budget";
      rejections_ += end->cause == "rejected";
      refused_ += end->cause == "limit";
    } else if (record.as<TaskPreempted>()) {
      preemptions_++;
    }
  }

  void add_to(nlohmann::ordered_json& outcome) const {
    outcome["changes"] = {{"created", children_},      {"reviews", reviews_},         {"failed_attempts", failures_},
                          {"rejections", rejections_}, {"preemptions", preemptions_}, {"stopped_by_limit", refused_}};
  }

  /// Returns the text for the console, which is empty if nothing has changed.
  std::string summary() const {
    std::vector<std::string> parts;
    const auto add = [&](std::uint64_t count, std::string_view noun, std::string_view rest = {}) {
      if (count > 0) parts.push_back(counted(count, noun).append(rest));
    };
    add(children_, "task", " created");
    add(failures_, "failed attempt");
    add(reviews_, "review");
    add(rejections_, "rejection");
    add(preemptions_, "preemption");
    add(refused_, "task", " stopped by `created_most`");
    return join_text(parts, ", ");
  }

 private:
  std::set<std::pair<std::uint64_t, std::uint32_t>> created_, failed_;  ///< jobs and tasks
  std::uint64_t children_ = 0, reviews_ = 0, failures_ = 0, rejections_ = 0, refused_ = 0, preemptions_ = 0;
};

}  // namespace conclave
