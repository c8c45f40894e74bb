// The figures of each instance, which stand beside the totals if a family has several. The totals come from outcomes
// that see the whole run, because percentiles cannot be added up.
//
// Instances of different families that have the same name share a member of `instances`. The long lists of an instance,
// such as its `rounds`, are shortened so that all instances together list about 100 entries. A list is complete if a
// path names it, or with `--tables`. `performance` and `over_time` exist only for the whole run, which is incomplete or
// saturated if one instance is.
//
// An instance's `bottleneck` is among the resources of its own agents. Its shares, such as a hierarchy's `busy_share`,
// refer to the period of its own work, so a team that finishes early does not look idle because another one goes on. An
// instance without work uses the period of the run.
#pragma once

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "observers/ledgers/user_work.hpp"
#include "simulator/run/judge/run_instances.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"
#include "simulator/run/results/work/work_assessment.hpp"

namespace conclave {

struct InstanceFigures {
  std::vector<InstanceResult> results{};
  std::vector<WorkAssessment> work{};  ///< It has one entry for each instance of each family.
};

class InstanceOutcomes {
 public:
  /// Borrows both arguments.
  InstanceOutcomes(RunInstances& instances, const ResultDetail& detail) : instances_(instances), detail_(detail) {}
  InstanceOutcomes(const InstanceOutcomes&) = delete;
  InstanceOutcomes& operator=(const InstanceOutcomes&) = delete;

  /// Makes this outcome for each instance of its family, if there are several. Borrows `totals`, the whole run's
  /// outcome.
  void add(const std::string& name, const Outcome& totals);
  /// Returns the accounts of the family's instance with this first group; none if the family has one instance.
  std::vector<const WorkAccount*> accounts(std::string_view family, std::size_t first_group) const;
  /// Returns the results of each instance, and adds the notes about the instances.
  InstanceFigures conclude(const PartResources& resources, const FinishedRun& run, const Verdicts& verdicts,
                           Advisories& advisories) const;
  /// The outcomes of the instances that have failed a check or left work undone, or else those of the sound ones.
  /// `assessed` is the `work` that conclude() returns.
  std::vector<const Outcome*> outcomes(bool of_failed, const std::vector<WorkAssessment>& assessed,
                                       const Verdicts& verdicts) const;
  /// Replaces those totals of an outcome that the metric catalogue declares as sums of the instances' values.
  static void add_up(std::string_view name, std::span<const InstanceResult> instances, nlohmann::ordered_json& totals);
  /// True if add_up() has something to replace. The summary of the whole run's outcome then mixes the instances up.
  static bool is_summed(std::string_view name, std::span<const InstanceResult> instances);

 private:
  struct Named {
    std::string name;
    std::unique_ptr<Outcome> outcome;
  };
  struct Entry {
    std::string_view family;
    const RunPart* part;
    std::vector<Named> outcomes{};
    /// The source of the work that replicas serve themselves; null if they serve none.
    const UserWork* own_work = nullptr;
  };

  Entry& entry_of(std::string_view family, const RunPart& part);
  /// Adds the figures of one instance, whose shares refer to the period of its own work.
  static WorkAssessment add_figures(const Entry& entry, const PartResources& resources, const FinishedRun& run,
                                    InstanceResult& result);

  RunInstances& instances_;
  const ResultDetail& detail_;
  /// Each outcome's detail, with shorter lists: all instances together list about as many entries as a run with short
  /// lists.
  std::map<std::string_view, ResultDetail> details_;
  std::vector<Entry> entries_;
};

}  // namespace conclave
