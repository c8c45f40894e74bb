#include "tools/sweep/storage/merge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "tools/sweep/storage/journal.hpp"
#include "tools/sweep/storage/run_inputs.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using PointNumbers = std::map<std::string, std::size_t>;  ///< The key is Point::key().

PointNumbers numbered(const std::vector<Point>& points) {
  PointNumbers numbers;
  for (std::size_t i = 0; i < points.size(); i++) numbers.emplace(points[i].key(), i);
  return numbers;
}

/// A plan with the points and the seeds of both. The order is that of the larger one. The stop rule is that of `later`.
SweepPlan united(const SweepPlan& earlier, const SweepPlan& later) {
  const bool larger = later.points.size() > earlier.points.size();
  SweepPlan plan = larger ? later : earlier;
  const SweepPlan& smaller = larger ? earlier : later;

  const PointNumbers present = numbered(plan.points);
  for (const Point& point : smaller.points)
    if (!present.contains(point.key())) plan.points.push_back(point);
  for (const std::string& path : smaller.paths)
    if (std::find(plan.paths.begin(), plan.paths.end(), path) == plan.paths.end()) plan.paths.push_back(path);

  const std::uint64_t first = std::min(earlier.provenance.first_seed, later.provenance.first_seed);
  const std::uint64_t end =
      std::max(earlier.provenance.first_seed + earlier.repetitions, later.provenance.first_seed + later.repetitions);
  plan.held.insert(smaller.held.begin(), smaller.held.end());
  plan.title = later.title;
  plan.presentation = later.presentation;
  plan.until = later.until;
  plan.repetitions_least = later.repetitions_least;
  plan.provenance.first_seed = first;
  plan.repetitions = earlier.repetitions == 0 || later.repetitions == 0 ? 0 : end - first;
  return plan;
}

std::string foreign_journal(const fs::path& file, const Provenance& from, const Provenance& database) {
  const char* why = from.program != database.program   ? "it comes from another build of the program"
                    : from.content != database.content ? "its scenario differs"
                                                       : "it keeps other metrics";
  return fmt::format(
      "{}: this journal does not belong to the database: {}\n"
      "      = `--campaign {}` makes its runs the current ones and keeps the others",
      file.string(), why, from.campaign());
}

/// Gives the runs the numbers of their points in another plan, and drops those of other points.
void renumber(Journal& journal, const PointNumbers& numbers) {
  const std::vector<Point>& points = journal.plan->points;
  std::erase_if(journal.runs, [&](const RunRecord& run) {
    return run.point >= points.size() || !numbers.contains(points[run.point].key());
  });
  for (RunRecord& run : journal.runs) run.point = numbers.at(points[run.point].key());
}

/// The points and seeds at which a database has a run.
class StoredRuns {
 public:
  StoredRuns(const Store& store, const SweepPlan& plan) : plan_(plan), numbers_(numbered(plan.points)) {
    store.each_run([&](RunRecord&& run) { places_.emplace(run.point, run.seed); }, true);
  }

  /// Counts the journal's runs that the database's plan asks for, but that the database lacks.
  std::size_t count_missing(const Journal& journal) const {
    std::size_t missing = 0;
    for (const RunRecord& run : journal.runs) {
      if (run.point >= journal.plan->points.size()) continue;
      const auto number = numbers_.find(journal.plan->points[run.point].key());
      if (number == numbers_.end() || !plan_.repetition_of(number->second, run.seed)) continue;
      if (!places_.contains({number->second, run.seed})) missing++;
    }
    return missing;
  }

 private:
  const SweepPlan& plan_;
  PointNumbers numbers_;
  std::set<std::pair<std::size_t, std::uint64_t>> places_;
};

class JournalMerger {
 public:
  JournalMerger(const fs::path& database, const std::string& campaign)
      : store_(database, Store::Access::write), chosen_(!campaign.empty()), campaign_(campaign) {}

  MergeResult merge(const std::vector<fs::path>& files) {
    read(files);
    if (!chosen_ && store_.has_plan()) plan_ = std::make_shared<const SweepPlan>(store_.plan());
    if (!chosen_ && !journals_.empty())
      campaign_ = (plan_ ? plan_ : journals_.back().second.plan)->provenance.campaign();

    const std::shared_ptr<const SweepPlan> former = plan_;
    choose_plan();
    if (chosen_ && !plan_) result_.problems.push_back(fmt::format("no journal belongs to the campaign {}", campaign_));
    if (!plan_) return result_;

    result_.kept = keep_runs_of_other_release(store_, plan_->provenance.version);
    if (plan_ != former) store_.plan(*plan_);
    store_runs(*plan_);
    report_other_campaigns(*plan_);
    result_.points = plan_->points.size();
    result_.points_without_runs = store_.points_without_runs();
    return result_;
  }

 private:
  /// Journals with the same plan share one copy of it.
  void read(const std::vector<fs::path>& files) {
    std::optional<JournalHead> head;
    for (const fs::path& file : files) {
      Journal journal = read_journal(file, head ? &*head : nullptr);
      if (journal.plan && (!head || journal.plan != head->plan())) journal.plan = head.emplace(*journal.plan).plan();
      if (chosen_ && journal.plan && journal.plan->provenance.campaign() != campaign_) continue;
      result_.problems.insert(result_.problems.end(), journal.problems.begin(), journal.problems.end());
      if (journal.plan) journals_.emplace_back(file, std::move(journal));
    }
  }

  void choose_plan() {
    const SweepPlan* last = nullptr;
    for (const auto& [file, journal] : journals_) {
      if (journal.plan.get() == last || journal.plan->provenance.campaign() != campaign_) continue;
      last = journal.plan.get();
      plan_ = chosen_ || !plan_ ? journal.plan : std::make_shared<const SweepPlan>(united(*plan_, *journal.plan));
    }
  }

  void store_runs(const SweepPlan& plan) {
    RunInputs inputs(plan, RunInputs::Variables::ignored);
    for (const auto& [file, journal] : journals_)
      if (is_current(journal))
        for (const RunRecord& run : journal.runs) inputs.note_outputs(run.inputs);
    if (chosen_) inputs.supersede_stale_runs(store_);

    PointNumbers numbers;
    for (auto& [file, journal] : journals_) {
      if (!is_current(journal)) continue;
      if (journal.plan != plan_ && numbers.empty()) numbers = numbered(plan.points);
      if (journal.plan != plan_) renumber(journal, numbers);
      if (chosen_) std::erase_if(journal.runs, [&](const RunRecord& run) { return inputs.changed(run.inputs); });
      store_.add(journal.runs);
      result_.runs += journal.runs.size();
      result_.journals++;
    }
    store_.hide_surplus();
  }

  bool is_current(const Journal& journal) const { return journal.plan->provenance.campaign() == campaign_; }

  /// Counts the journals that an edit of `metrics` has superseded. Any other journal of another campaign is a problem.
  void report_other_campaigns(const SweepPlan& plan) {
    std::size_t last_current = 0;
    for (std::size_t i = 0; i < journals_.size(); i++)
      if (is_current(journals_[i].second)) last_current = i;

    std::optional<StoredRuns> stored;
    for (std::size_t i = 0; i < journals_.size(); i++) {
      const auto& [file, journal] = journals_[i];
      if (is_current(journal)) continue;

      const Provenance& from = journal.plan->provenance;
      if (i > last_current || from.program != plan.provenance.program || from.content != plan.provenance.content) {
        result_.problems.push_back(foreign_journal(file, from, plan.provenance));
        continue;
      }

      if (!stored) stored.emplace(store_, plan);
      if (const std::size_t missing = stored->count_missing(journal); missing > 0) {
        result_.problems.push_back(
            fmt::format("{}: this journal keeps earlier metrics, and the database lacks {} of its runs\n"
                        "      = run its shard again, which reuses them, and then merge again",
                        file.string(), missing));
      } else {
        result_.superseded_journals++;
      }
    }
  }

  Store store_;
  const bool chosen_;  ///< the caller has named the campaign
  std::string campaign_;
  std::vector<std::pair<fs::path, Journal>> journals_;
  std::shared_ptr<const SweepPlan> plan_;
  MergeResult result_;
};

}  // namespace

std::vector<fs::path> journals_in(const std::vector<std::string>& given) {
  std::vector<fs::path> all;
  for (const std::string& path : given) {
    if (!fs::is_directory(path)) {
      all.emplace_back(path);
      continue;
    }
    for (const fs::directory_entry& entry : fs::directory_iterator(path)) {
      const std::string name = entry.path().filename().string();
      if (name.ends_with(".journal") || name.ends_with(".journal.partial")) all.push_back(entry.path());
    }
  }
  sort_by_age(all);
  return all;
}

MergeResult merge_journals(const fs::path& database, const std::vector<fs::path>& journals,
                           const std::string& campaign) {
  if (journals.empty()) throw StoreError("there are no journals to merge");
  return JournalMerger(database, campaign).merge(journals);
}

}  // namespace conclave
