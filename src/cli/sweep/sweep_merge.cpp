// conclave sweep merge DB JOURNAL…: folds what the shards of a sweep have found into one database.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "cli/commands.hpp"
#include "cli/sweep/sweep.hpp"
#include "sweep/journal.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct SweepMergeCommand {
  std::string database;
  std::vector<std::string> journals;
};

using PointNumbers = std::map<std::string, std::size_t>;  ///< by Point::key()

PointNumbers numbered(const std::vector<Point>& points) {
  PointNumbers numbers;
  for (std::size_t i = 0; i < points.size(); i++) numbers.emplace(points[i].key(), i);
  return numbers;
}

/// A plan that has the points and the seeds of both; the order is that of the larger, and the stop rule that of
/// `other`, which is the later version of the sweep file.
SweepPlan united(const SweepPlan& known, const SweepPlan& other) {
  const bool larger = other.points.size() > known.points.size();
  SweepPlan plan = larger ? other : known;
  const PointNumbers present = numbered(plan.points);
  for (const Point& point : (larger ? known : other).points)
    if (!present.contains(point.key())) plan.points.push_back(point);
  const std::uint64_t first = std::min(known.provenance.first_seed, other.provenance.first_seed);
  const std::uint64_t end =
      std::max(known.provenance.first_seed + known.repetitions, other.provenance.first_seed + other.repetitions);
  plan.title = other.title;
  plan.until = other.until;
  plan.repetitions_least = other.repetitions_least;
  plan.provenance.first_seed = first;
  plan.repetitions = known.repetitions == 0 || other.repetitions == 0 ? 0 : end - first;
  return plan;
}

/// Why the two cannot be in one database; empty if they can.
std::string difference(const Provenance& a, const Provenance& b) {
  if (a.program != b.program) return "it comes from another build of the program";
  if (a.content != b.content) return "its scenario differs";
  if (a.metrics != b.metrics) return "it keeps other metrics";
  return {};
}

/// Gives the runs the numbers that their points have in the united plan.
void renumber(Journal& journal, const PointNumbers& numbers) {
  const std::vector<Point>& points = journal.plan->points;
  std::erase_if(journal.runs, [&](const RunRecord& run) { return run.point >= points.size(); });
  for (RunRecord& run : journal.runs) run.point = numbers.at(points[run.point].key());
}

/// Journals that are given, and those in folders that are given, the latest last.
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
  std::error_code failed;
  const auto age = [&](const fs::path& file) { return std::pair(fs::last_write_time(file, failed), file); };
  std::sort(all.begin(), all.end(), [&](const fs::path& a, const fs::path& b) { return age(a) < age(b); });
  return all;
}

/// The journals that belong together and to the plan, which grows by theirs; adds to `problems`.
std::vector<Journal> read_journals(const std::vector<fs::path>& files, std::optional<JournalHead>& head,
                                   std::vector<std::string>& problems) {
  std::vector<Journal> journals;
  for (const fs::path& file : files) {
    Journal journal = read_journal(file, head ? &*head : nullptr);
    problems.insert(problems.end(), journal.problems.begin(), journal.problems.end());
    if (!journal.plan) continue;
    const std::string why = head ? difference(head->plan()->provenance, journal.plan->provenance) : "";
    if (!why.empty()) {
      problems.push_back(fmt::format("{}: this journal does not belong to the database: {}", file.string(), why));
      continue;
    }
    if (!head) {
      head.emplace(*journal.plan);
      journal.plan = head->plan();
    } else if (journal.plan != head->plan()) {
      head.emplace(united(*head->plan(), *journal.plan));
    }
    journals.push_back(std::move(journal));
  }
  return journals;
}

int execute(const SweepMergeCommand& command) {
  const std::vector<fs::path> files = journals_in(command.journals);
  if (files.empty()) throw StoreError("there are no journals to merge");
  Store store(command.database, Store::Access::write);
  std::optional<JournalHead> head;
  if (store.has_plan()) head.emplace(store.plan());
  const std::shared_ptr<const SweepPlan> former = head ? head->plan() : nullptr;
  std::vector<std::string> problems;
  std::vector<Journal> journals = read_journals(files, head, problems);
  std::size_t runs = 0;
  if (!journals.empty()) {
    const std::shared_ptr<const SweepPlan> plan = head->plan();
    if (plan != former) store.plan(*plan);
    PointNumbers numbers;
    for (Journal& journal : journals) {
      if (journal.plan != plan && numbers.empty()) numbers = numbered(plan->points);
      if (journal.plan != plan) renumber(journal, numbers);
      store.add(journal.runs);
      runs += journal.runs.size();
    }
    store.hide_surplus();
  }
  fmt::print("{} runs of {} journals are in {}\n", runs, files.size(), command.database);
  if (const std::size_t missing = head ? store.points_without_runs() : 0; missing > 0)
    fmt::print("{} of {} points have no run yet\n", missing, head->plan()->points.size());
  for (const std::string& problem : problems) fmt::print(stderr, "conclave: error: {}\n", problem);
  return problems.empty() ? kExitOk : kExitUsage;
}

}  // namespace

void add_sweep_merge(const Command& sweep) {
  auto command = std::make_shared<SweepMergeCommand>();
  const Command merge = sweep.add("merge", "fold the journals of shards into a database");
  merge.option("DB", command->database, "database").required();
  merge.option("JOURNAL", command->journals, "journals, or folders of them").required();
  merge.runs([command] { return execute(*command); });
}

}  // namespace conclave
